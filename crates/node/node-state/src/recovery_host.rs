//! A member as the crate `recovery` sees it.

use crate::member_state::MemberState;
use async_trait::async_trait;
use crypto::Vault;
use node_records::v1::CredentialChange;
use recovery::progress::Stages;
use recovery::{Host, HostError};
use state_machine::{Clock, Replica};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

#[async_trait]
impl Host for MemberState {
    fn replica(&self) -> &dyn Replica {
        &*self.node
    }

    fn vault(&self) -> &Arc<Vault> {
        &self.vault
    }

    fn clock(&self) -> &dyn Clock {
        &*self.clock
    }

    fn region(&self) -> &str {
        &self.identity.region
    }

    fn stages(&self) -> &Stages {
        &self.stages
    }

    fn stopping(&self) -> &CancellationToken {
        &self.stop
    }

    async fn disable_access_key(&self, id: &str) -> Result<(), HostError> {
        self.change_credential(id, CredentialChange::Disable).await?;
        Ok(())
    }
}
