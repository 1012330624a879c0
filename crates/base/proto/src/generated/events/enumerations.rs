//! AWS's strings for the enumerations of events, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::enumeration::Enumeration;
use crate::events::v1;

impl Enumeration for v1::IncludeDetail {
    const NAMES: &'static [&'static str] = &["", "NONE", "FULL"];
}

impl Enumeration for v1::Level {
    const NAMES: &'static [&'static str] = &["", "OFF", "ERROR", "INFO", "TRACE"];
}

impl Enumeration for v1::RuleState {
    const NAMES: &'static [&'static str] =
        &["", "ENABLED", "DISABLED", "ENABLED_WITH_ALL_CLOUDTRAIL_MANAGEMENT_EVENTS"];
}

impl Enumeration for v1::LaunchType {
    const NAMES: &'static [&'static str] = &["", "EC2", "FARGATE", "EXTERNAL"];
}

impl Enumeration for v1::AssignPublicIp {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::PlacementConstraintType {
    const NAMES: &'static [&'static str] = &["", "distinctInstance", "memberOf"];
}

impl Enumeration for v1::PlacementStrategyType {
    const NAMES: &'static [&'static str] = &["", "random", "spread", "binpack"];
}

impl Enumeration for v1::PropagateTags {
    const NAMES: &'static [&'static str] = &["", "TASK_DEFINITION"];
}
