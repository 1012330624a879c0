//! The dry run of a restore is the real restore, in a transaction that is never committed.
//!
//! So it meets every check of the services and of apply, and a value sees the keys that were restored before it. [`DryRun`] stands
//! in for the node, its replica, its audit trail and the other Regions. So no change leaves it.

use crate::progress::Stages;
use crate::{Host, HostError, RestoreError, limits};
use async_trait::async_trait;
use audit_record::{NotRecorded, Record, Recorder};
use crypto::Vault;
use operation::{Call, NoRegion, RegionCommand, RegionResponse, Regions, Transaction, Transactions};
use state_machine::{Clock, Outcome, Proposal, Region, Replica, Unavailable, View};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// The cluster at one moment, with changes that only this dry run sees.
pub struct DryRun {
    node: Arc<dyn Host>,
    transactions: Arc<Transactions>,
    transaction: Transaction,
}

impl DryRun {
    /// Begins behind a read barrier. `call` names the account and the time.
    ///
    /// # Errors
    /// If the cluster is unavailable.
    pub async fn begin(
        node: Arc<dyn Host>,
        transactions: Arc<Transactions>,
        call: &Call,
    ) -> Result<Self, RestoreError> {
        let transaction = transactions.begin(call).await?;
        Ok(Self { node, transactions, transaction })
    }

    /// Checks that the dry run has room for more changes.
    ///
    /// # Errors
    /// If it has none. Its results then differ from those of a real run.
    pub fn check_size(&self) -> Result<(), RestoreError> {
        if self.transaction.bytes() > limits::DRY_RUN_BYTES_MAX {
            return Err(RestoreError::DryRunTooLarge);
        }
        Ok(())
    }
}

#[async_trait]
impl Replica for DryRun {
    fn local(&self) -> Box<dyn View + '_> {
        Box::new(self.transaction.clone())
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.check_size().map_err(|_| Unavailable::Overloaded)?;
        Ok(self.local())
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        self.transaction.run(self.transactions.propose(proposal)).await
    }
}

/// A write of a secret would send its uncommitted version to its replicas.
#[async_trait]
impl Regions for DryRun {
    async fn apply(&self, _region: &Region, _command: RegionCommand) -> Result<RegionResponse, NoRegion> {
        Err(NoRegion::Unavailable)
    }
}

/// The records would describe changes that have not happened. The operator's command has a record of its own.
impl Recorder for DryRun {
    fn record(&self, _record: &Record<'_>) -> Result<(), NotRecorded> {
        Ok(())
    }
}

#[async_trait]
impl Host for DryRun {
    fn replica(&self) -> &dyn Replica {
        self
    }

    fn vault(&self) -> &Arc<Vault> {
        self.node.vault()
    }

    fn clock(&self) -> &dyn Clock {
        self.node.clock()
    }

    fn region(&self) -> &str {
        self.node.region()
    }

    fn stages(&self) -> &Stages {
        self.node.stages()
    }

    fn stopping(&self) -> &CancellationToken {
        self.node.stopping()
    }

    async fn disable_access_key(&self, _id: &str) -> Result<(), HostError> {
        Err("a dry run cannot disable an access key".into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::cluster::{self, Birth};
    use state_machine::testing::Local;
    use state_machine::{Machine, RequestId, Timestamp};

    /// A node that a dry run must not need for its proposals.
    struct NoNode;

    #[async_trait]
    impl Host for NoNode {
        fn replica(&self) -> &dyn Replica {
            unreachable!()
        }

        fn vault(&self) -> &Arc<Vault> {
            unreachable!()
        }

        fn clock(&self) -> &dyn Clock {
            unreachable!()
        }

        fn region(&self) -> &str {
            unreachable!()
        }

        fn stages(&self) -> &Stages {
            unreachable!()
        }

        fn stopping(&self) -> &CancellationToken {
            unreachable!()
        }

        async fn disable_access_key(&self, _id: &str) -> Result<(), HostError> {
            unreachable!()
        }
    }

    #[tokio::test]
    async fn only_the_dry_run_sees_its_proposals() {
        let now = Timestamp::from_millis(1_000);
        let replica = Arc::new(Local::new(Machine::new(), now));
        let transactions = Transactions::new(replica.clone(), Arc::new(Machine::new()));
        let region = "eu-central-1".parse().expect("a Region");
        let call = Call::by_service("backup", &region, "111122223333".parse().expect("an account"), now);
        let dry_run = DryRun::begin(Arc::new(NoNode), transactions, &call).await.expect("begun");

        let reply = state_machine::propose(dry_run.replica(), RequestId([1; 16]), vec![], Birth::default()).await;
        assert!(matches!(reply, Ok(Ok(()))), "{reply:?}");
        assert!(cluster::record(&*dry_run.local()).is_some());
        assert_eq!(replica.tables().rows(), 0);
    }
}
