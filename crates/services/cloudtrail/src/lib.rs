//! CloudTrail: accounts search the audit records of their calls, and create trails that deliver them.
//!
//! Follows <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/>. The records are on disk and not in the tables: see
//! [`trail`]. The tables have the accounts' trails, and how far each was delivered.

mod advanced_selectors;
mod delivery;
mod digest;
mod error;
mod limits;
mod operations;
mod service;
mod settings;
mod tables;
#[cfg(test)]
mod tests;
mod trail_name;

pub use delivery::{DueTrails, Undelivered, backlogs};
use error::CloudTrailError;
pub use service::{BucketKind, Buckets, CloudTrail, Trails};

use operation::{Handlers, Operations, Rate, Region, SealedRecords, Service};
use state_machine::Machine;
use std::sync::Arc;

impl Service for CloudTrail {
    const NAME: &'static str = "cloudtrail";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    /// <https://docs.aws.amazon.com/awscloudtrail/latest/userguide/WhatIsCloudTrail-Limits.html>
    fn rate(_region: &Region, operation: &'static str) -> Option<Rate> {
        match operation {
            "LookupEvents" => Some(Rate::per_second(operation, 2)),
            "DescribeTrails" | "GetTrail" | "GetTrailStatus" | "ListPublicKeys" | "ListTrails" => {
                Some(Rate::per_second(operation, 10))
            }
            _ => Some(Rate::per_second(operation, 1)),
        }
    }

    fn sealed() -> Vec<SealedRecords> {
        vec![tables::sealed_key()]
    }
}
