//! CloudWatch: metrics of the other services and of callers, and alarms.
//!
//! Follows <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/>. Data points are rows of the cluster's
//! tables: [`point_retention`] adds and expires them. Each node counts the calls that it serves ([`measurements`]), and
//! adds them to these rows twice a minute. Metrics that count down to an expiry are computed when they are read. The
//! leader evaluates the alarms ([`alarm_evaluation`]) and publishes new states to SNS topics ([`alarm_actions`]).
//!
//! `docs/decisions/0098-metrics-are-rows-of-minutes.md` has the reasons.

mod alarm;
mod alarm_actions;
mod alarm_configuration;
mod alarm_evaluation;
mod alarm_history;
mod alarm_message;
mod alarm_state;
mod dynamic_label;
mod error;
mod limits;
mod measurements;
mod metric;
mod operations;
mod point_retention;
mod points;
mod rates;
mod region_name;
mod resource_count;
mod series;
mod service;
mod summary;
mod tables;
#[cfg(test)]
mod tests;
mod time;

use error::CloudWatchError;
pub use service::CloudWatch;

use operation::{Handlers, Jobs, Operations, Rate, Region, Service};
use state_machine::Machine;
use std::sync::Arc;

impl Service for CloudWatch {
    const NAME: &'static str = "monitoring";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    fn rate(region: &Region, operation: &'static str) -> Option<Rate> {
        rates::rate(region, operation)
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.repeat(self.clone(), |cloudwatch| async move { cloudwatch.flush_measurements().await });
        jobs.lead(self.clone(), |cloudwatch| async move { cloudwatch.count_resources().await });
        jobs.lead_slow(self.clone(), |cloudwatch| async move { cloudwatch.evaluate_alarms().await });
        jobs.add(self.clone(), CloudWatch::execute_actions);
    }
}
