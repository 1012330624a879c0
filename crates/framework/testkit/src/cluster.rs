//! A new cluster of one node at the newest feature level, with an open vault and an in-memory recorder.

use crate::caller::TestIdentities;
use crate::open_vault;
use crate::policies::WatchedPolicies;
use crate::regions::TestRegions;
use crate::test_replica::TestReplica;
use access::Authority;
use audit_record::MemoryRecorder;
use futures::executor::block_on;
use operation::Host;
use state_machine::cluster::{Birth, ClusterRecord};
use state_machine::testing::Tables;
use state_machine::{Machine, Region, RequestId, Timestamp, feature_level};
use std::sync::Arc;

/// The creation time of the cluster. It is long before the tests begin, because apply's time never goes back and tests
/// set the clock.
const BOOTSTRAPPED_AT: Timestamp = Timestamp::from_millis(1_600_000_000_000);
/// The time when tests begin.
pub(crate) const BEGINNING: Timestamp = Timestamp::from_millis(1_700_000_000_123);

/// The Region of tests that need only one.
const REGION: &str = "us-east-1";

/// The environment of services in tests.
pub struct TestCluster {
    pub(crate) replica: Arc<TestReplica>,
    pub(crate) recorder: Arc<MemoryRecorder>,
    pub(crate) policies: Arc<WatchedPolicies>,
    pub(crate) identities: Arc<TestIdentities>,
    pub(crate) region: Region,
    pub(crate) regions: Arc<TestRegions>,
    host: Host,
}

impl TestCluster {
    /// A cluster with the commands that the given functions register.
    pub fn new(services: &[fn(&mut Machine)]) -> Self {
        Self::in_region(REGION, &Arc::default(), services)
    }

    /// A cluster in another Region. Clusters created with the same `regions` can reach each other.
    pub fn in_region(region: &str, regions: &Arc<TestRegions>, services: &[fn(&mut Machine)]) -> Self {
        let mut machine = Machine::new();
        for register in services {
            register(&mut machine);
        }

        let replica = Arc::new(TestReplica::new(machine, BOOTSTRAPPED_AT));
        let bootstrapped =
            block_on(state_machine::propose(&*replica, RequestId([1; 16]), vec![], bootstrap_command(region)));
        bootstrapped.expect("a replica of one").expect("bootstrapped");
        replica.local.set_time(BEGINNING);

        let policies: Arc<WatchedPolicies> = Arc::default();
        let identities = regions.identities.clone();
        let authority = Authority::new(identities.clone(), policies.clone());
        let host = Host { replica: replica.clone(), authority, vault: Arc::new(open_vault()) };
        let region: Region = region.parse().expect("a Region");
        Self { replica, recorder: Arc::default(), policies, identities, region, regions: regions.clone(), host }
    }

    /// The Regions that this one can reach.
    pub fn regions(&self) -> Arc<TestRegions> {
        self.regions.clone()
    }

    /// The dependencies of services. All root users with an active credential are allowed everything.
    pub fn host(&self) -> Host {
        self.host.clone()
    }

    /// The in-memory recorder.
    pub fn recorder(&self) -> Arc<MemoryRecorder> {
        Arc::clone(&self.recorder)
    }
}

/// The tables of a new cluster, for tests of apply.
pub fn bootstrapped() -> Tables {
    let mut tables = Tables::default();
    tables.apply(BOOTSTRAPPED_AT, bootstrap_command(REGION)).expect("bootstrapped");
    tables
}

fn bootstrap_command(region: &str) -> Birth {
    let feature_level = feature_level::newest();
    let cluster = ClusterRecord { region: region.to_owned(), feature_level, ..ClusterRecord::default() };
    Birth { cluster: Some(cluster), keyring: None }
}
