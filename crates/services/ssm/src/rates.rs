//! The default request rates: those of AWS with higher throughput enabled.
//!
//! <https://docs.aws.amazon.com/general/latest/gr/ssm.html>

use operation::{Rate, Region};

/// Operations whose rates have the same name share one limit.
pub(crate) fn rate(_region: &Region, operation: &'static str) -> Option<Rate> {
    match operation {
        "GetParameter" => Some(Rate::per_second(operation, 10_000)),
        "GetParameters" => Some(Rate::per_second(operation, 1_000)),
        "GetParametersByPath" => Some(Rate::per_second(operation, 100)),
        // Unlike AWS, which allows 10 PutParameter calls per second.
        "PutParameter" => Some(Rate::per_second(operation, 40)),
        // AWS has no Watch. All streams of a node call it at once when that node fails.
        "Watch" => Some(Rate::per_second(operation, 10_000)),
        // AWS limits them, too, but does not document the rates. A small request can write a record of 50 KB at every node.
        "AddTagsToResource"
        | "DeleteParameter"
        | "DeleteParameters"
        | "DeleteResourcePolicy"
        | "LabelParameterVersion"
        | "PutResourcePolicy"
        | "RemoveTagsFromResource"
        | "UnlabelParameterVersion" => Some(Rate::per_second("changes", 40)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_change_of_a_parameter_has_a_rate() {
        let region = "us-east-1".parse().expect("a Region");
        for operation in ["PutParameter", "LabelParameterVersion", "AddTagsToResource", "DeleteParameters"] {
            assert!(rate(&region, operation).is_some_and(|rate| rate.calls == 40), "{operation}");
        }
    }
}
