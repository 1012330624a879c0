//! The list of scenarios.

mod backup;
mod clock;
mod damage;
mod delay;
mod disks;
mod full_disk;
mod kill;
mod lagging_follower;
mod members;
mod narrow_link;
mod network;
mod pause;
mod proxies;
mod read_replica;
mod replay;
mod rolling;
mod scheduled_backup;
mod sites;
mod slow_disk;
mod stalls;
mod torn_log;
mod writers;

use super::Scenario;

pub(super) use backup::Backup;
pub(super) use network::OnNetwork;
pub use proxies::Proxies;
use read_replica::ReadReplica;
pub(super) use read_replica::{add_replica, purges_past_replica};
pub(super) use scheduled_backup::ScheduledBackups;
pub(super) use sites::{SiteEvent, TwoSites};
pub(super) use stalls::Stalls;
pub(super) use writers::{delete_at, exists_at, write_at};

/// Creates a scenario.
pub type Make = fn() -> Box<dyn Scenario>;

/// The scenario of repeated kills. It runs only on request.
pub const KILLS: &str = "kills";

/// All scenarios.
pub fn all() -> Vec<Make> {
    vec![
        || Box::new(kill::KillLeader),
        || Box::new(kill::KillFollower),
        || Box::new(kill::KillAll),
        || Box::new(pause::PauseLeader),
        || Box::new(pause::PauseFollowers),
        || Box::new(OnNetwork::<network::LeaderCutOff>::default()),
        || Box::new(OnNetwork::<network::OneWay>::default()),
        || Box::new(OnNetwork::<network::Bridge>::default()),
        || Box::new(OnNetwork::<network::Flapping>::default()),
        || Box::new(OnNetwork::<network::Loss>::default()),
        || Box::new(delay::Delay::default()),
        || Box::new(OnNetwork::<narrow_link::NarrowLink>::default()),
        || Box::new(slow_disk::SlowSync::default()),
        || Box::new(slow_disk::FailedSync::default()),
        || Box::new(full_disk::FullDisk::default()),
        || Box::new(torn_log::TornTail),
        || Box::new(damage::BitFlips),
        || Box::new(slow_disk::PowerCut::default()),
        || Box::new(damage::WipedDisk),
        || Box::new(damage::RolledBack),
        || Box::new(clock::WrongClock::default()),
        || Box::new(members::Members),
        || Box::new(rolling::Rolling),
        || Box::new(Backup),
        || Box::new(lagging_follower::FarBehind::default()),
        || Box::new(replay::Forged::default()),
        || Box::new(ScheduledBackups),
        || Box::new(TwoSites::new(SiteEvent::Switchover)),
        || Box::new(TwoSites::new(SiteEvent::Lag)),
        || Box::new(TwoSites::new(SiteEvent::Loss)),
        || Box::new(OnNetwork::<ReadReplica>::default()),
        || Box::new(Stalls::default()),
        || Box::new(kill::Kills),
    ]
}
