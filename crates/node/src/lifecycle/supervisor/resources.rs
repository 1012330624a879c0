//! Restores single resources in a running cluster.

use super::Supervisor;
use crate::NodeError;
use crate::base::messages::v1::restore_resources_request::Resource;
use crate::base::messages::v1::{RestoreResourcesRequest, RestoreResourcesResponse};
use crate::state::member::Member;
use crate::tasks::backup::{self, Moments, RestoreLog, Wanted};
use crate::tasks::services;
use access::{Authority, SoftPolicies};
use operation::Host;
use state_machine::{AccountId, Replica as _};
use std::sync::Arc;

impl Supervisor {
    /// Restores resources of an account from a scheduled backup. The services run once more, on its tables.
    pub(crate) async fn restore_resources(
        &self,
        member: &Arc<Member>,
        request: RestoreResourcesRequest,
    ) -> Result<RestoreResourcesResponse, NodeError> {
        let busy = |_| NodeError::Refused("a backup is being saved or read here already".to_owned());
        let _one = member.saving.try_lock().map_err(busy)?;
        let account = match request.account.as_str() {
            "" => state_machine::cluster::record(&member.node.local()).unwrap_or_default().default_account,
            account => account.to_owned(),
        };
        let account: AccountId =
            account.parse().map_err(|_| NodeError::Refused("an account is twelve digits".to_owned()))?;
        let wanted = match request.resource {
            Some(Resource::Secret(name)) => Wanted::Secret(name),
            Some(Resource::Parameter(name)) => Wanted::Parameter(name),
            Some(Resource::Key(id)) => Wanted::Key(id),
            None => Wanted::All,
        };
        let (past, past_vault, saved_at) = backup::open_past(member, &self.config(), request.at).await?;
        // The operator decides, and not the policies: some let only their applications use a secret or key.
        let home = Arc::new(self.client_port.home.clone());
        let authority = Authority::new(home, Arc::new(SoftPolicies::new(Box::new(|_, _| {}))));
        let present = Host { authority, ..self.host_of(member) };
        let then = Host { replica: past.clone(), vault: past_vault.clone(), ..present.clone() };
        let offers = |host| {
            let (regions, recorder) = (self.client_port.other_regions(), self.client_port.recorder());
            services::start(host, (regions, Arc::default()), member, recorder, &self.config).0.into_offers()
        };
        let recorder = self.client_port.recorder();
        let log = RestoreLog {
            recorder: &*recorder,
            region: self.config().region(),
            account: account.clone(),
            now: self.clock.now(),
        };
        let moments = Moments {
            member,
            account,
            region: self.config().region(),
            past: &past,
            saved_at,
            past_vault: &past_vault,
            then: &offers(then),
            now: &offers(present),
            log,
        };
        let resources = backup::restore_resources(&moments, wanted).await?;
        Ok(RestoreResourcesResponse { saved_at: saved_at.as_millis(), resources })
    }
}
