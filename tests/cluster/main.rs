//! Clusters of real processes under real faults. Each test checks that its fault took effect, and reads every
//! acknowledged write back from each node.

mod acme;
mod apply;
mod audit;
mod backup;
mod canary;
mod certificates;
mod client_failover;
mod dev;
mod disk;
mod disk_full;
mod events;
mod failover;
mod identities;
mod keyring;
mod legacy;
mod locked_memory;
mod lost_answer;
mod membership;
mod operator;
mod overload;
mod peer_clusters;
mod quotas;
mod recorded;
mod recovery;
mod regions;
mod reset;
mod restart;
mod rolling;
mod scheduled_backup;
mod seals;
mod shredding;
mod snapshot;
mod theft;
mod traces;
mod unknown_format;
