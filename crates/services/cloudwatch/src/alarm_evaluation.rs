//! Evaluates alarms. The leader does it every minute, and at once for a new configuration. Only a new state enters the log.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/alarm-evaluation.html>,
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/alarms-and-missing-data.html>

use crate::CloudWatch;
use crate::alarm_state::iso_8601;
use crate::limits::{EVALUATED_HOURS_MAX, EVALUATION_DELAY_MILLIS, EVALUATION_SPARE_PERIODS};
use crate::series::Periods;
use crate::summary::Summary;
use crate::tables::state::SetAlarmStateCommand;
use crate::tables::{self, AlarmConfiguration, AlarmRecord};
use access::quota::{self, Quota};
use fair_share::Pool;
use futures::future::try_join_all;
use proto::Enumeration as _;
use proto::cloudwatch::v1::{ComparisonOperator, StateValue, Statistic};
use serde_json::json;
use state_machine::{AccountId, MINUTE_MILLIS, ProposeError, RequestId, Timestamp, View, account};
use std::collections::BTreeMap;
use std::future::poll_fn;
use std::sync::{MutexGuard, PoisonError};
use std::task::Poll;

/// Alarms that were configured within this time are evaluated at once. The others wait for the next minute.
const NEW_MILLIS: u64 = 2 * MINUTE_MILLIS;

/// The last evaluation of this node as the leader.
#[derive(Debug, Default)]
pub(crate) struct EvaluationProgress {
    minute: u64,
    /// The value of [`tables::configurations`], which rises with every PutMetricAlarm.
    configurations: u64,
    /// The hours of data points that were read in this minute, by account.
    read_hours: BTreeMap<AccountId, u64>,
    /// The alarm with which the next minute begins, for accounts above [`EVALUATED_HOURS_MAX`].
    resume_at: BTreeMap<AccountId, String>,
}

/// The alarms to evaluate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Round {
    /// All of them: there is a new minute.
    All,
    /// Only new ones: an account can create many alarms, and each evaluation can read the data points of a week.
    New,
}

impl EvaluationProgress {
    /// Begins a round. `None` if there is neither a new minute nor a new configuration.
    fn begin(&mut self, minute: u64, configurations: u64) -> Option<Round> {
        let is_new_minute = self.minute != minute;
        let has_new_configuration = self.configurations != configurations;
        self.minute = minute;
        self.configurations = configurations;
        if is_new_minute {
            self.read_hours.clear();
            return Some(Round::All);
        }
        has_new_configuration.then_some(Round::New)
    }

    /// Counts the hours that an evaluation reads. Returns false if the account must wait for the next minute.
    fn charge_read_budget(&mut self, account: &AccountId, hours: u64) -> bool {
        let read = self.read_hours.entry(account.clone()).or_default();
        if *read >= EVALUATED_HOURS_MAX {
            return false;
        }
        *read += hours;
        true
    }
}

impl CloudWatch {
    /// Evaluates all alarms, if there is a new minute or a new configuration. Runs beside the due queue of the leader.
    pub(crate) async fn evaluate_alarms(&self) {
        let now = self.time();
        // A minute is evaluated after a delay, in which the nodes record most of their measurements.
        let minute = now.as_millis().saturating_sub(EVALUATION_DELAY_MILLIS) / MINUTE_MILLIS;
        let configurations = tables::configurations(&*self.host.replica.local());
        let Some(round) = self.evaluated().begin(minute, configurations) else { return };

        let accounts = quota::uses(&*self.host.replica.local(), Quota::Alarms);
        let turns = Pool::new(1);
        let mut evaluations = Vec::new();
        for (account, _) in accounts {
            evaluations.push(self.evaluate_account(&turns, account, now, minute, round));
        }
        if let Err(cause) = try_join_all(evaluations).await {
            tracing::warn!(%cause, "failed to change an alarm's state");
            // Forgets this round, so that the next run evaluates all alarms again.
            *self.evaluated() = EvaluationProgress::default();
        }
    }

    /// Takes a turn for each change, because thousands of an account's alarms can change at once.
    async fn evaluate_account(
        &self,
        turns: &Pool<AccountId>,
        account: AccountId,
        now: Timestamp,
        minute: u64,
        round: Round,
    ) -> Result<(), ProposeError> {
        let is_active = || account::is_active(&*self.host.replica.local(), account.as_str());
        let turn = turns.acquire(account.clone()).await;
        if !is_active() {
            return Ok(());
        }
        let changes = self.changes(&account, now, minute, round).await;
        drop(turn);

        for command in changes {
            let _turn = turns.acquire(account.clone()).await;
            if !is_active() {
                break;
            }

            let id = RequestId(crypto::random_bytes());
            // A rejection means that the alarm has been changed or deleted since.
            let _ = state_machine::propose(&*self.host.replica, id, vec![], command).await?;
        }
        Ok(())
    }

    fn evaluated(&self) -> MutexGuard<'_, EvaluationProgress> {
        self.evaluated.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The new states of an account's alarms. Those that had to wait in the last minute come first.
    async fn changes(
        &self,
        account: &AccountId,
        now: Timestamp,
        minute: u64,
        round: Round,
    ) -> Vec<SetAlarmStateCommand> {
        yield_now().await;
        let mut alarms = tables::alarms(&*self.host.replica.local(), account);
        alarms.retain(|alarm| alarm.configuration().is_evaluated() && (round == Round::All || is_new(alarm, now)));

        if round == Round::All {
            let resume_name = self.evaluated().resume_at.remove(account).unwrap_or_default();
            let resume_index = alarms.partition_point(|alarm| alarm.name < resume_name);
            alarms.rotate_left(resume_index);
        }

        let mut changes = Vec::new();
        for alarm in alarms {
            if !self.evaluated().charge_read_budget(account, lookback(alarm.configuration(), minute).hours()) {
                if round == Round::All {
                    self.evaluated().resume_at.insert(account.clone(), alarm.name);
                }
                break;
            }
            changes.extend(self.evaluate_alarm(&*self.host.replica.local(), now, minute, account, &alarm));
            yield_now().await;
        }
        changes
    }

    /// Evaluates one alarm. Returns a command only if its state changes.
    fn evaluate_alarm(
        &self,
        view: &dyn View,
        now: Timestamp,
        minute: u64,
        account: &AccountId,
        alarm: &AlarmRecord,
    ) -> Option<SetAlarmStateCommand> {
        let configuration = alarm.configuration();
        let lookback = lookback(configuration, minute);
        let series = self.series(view, now, account, &configuration.metric(), configuration.unit(), &lookback);

        // Merges the units of each period.
        let mut points: BTreeMap<u64, Summary> = BTreeMap::new();
        for ((minute, _), summary) in series {
            points.entry(minute).and_modify(|previous| *previous = previous.and(summary)).or_insert(summary);
        }
        let statistic = Statistic::try_from(configuration.statistic).unwrap_or_default();
        let points: Vec<Point> = points.iter().map(|(minute, all)| (*minute, all.get(statistic))).collect();

        let previous = StateValue::try_from(alarm.state().value).unwrap_or_default();
        let verdict = Verdict::of(configuration, &points, minute, previous);
        (verdict.state != previous).then(|| SetAlarmStateCommand {
            account: account.to_string(),
            name: alarm.name.clone(),
            value: verdict.state.into(),
            reason: verdict.reason(configuration),
            reason_data: verdict.reason_data(configuration, now),
            configured_at: alarm.configured_at,
        })
    }
}

/// The periods before `minute` that an evaluation reads.
fn lookback(configuration: &AlarmConfiguration, minute: u64) -> Periods {
    let period = u64::from(configuration.period_minutes);
    let periods = u64::from(configuration.evaluation_periods) + EVALUATION_SPARE_PERIODS;
    Periods { range: minute.saturating_sub(periods * period)..minute, minutes: period }
}

/// Yields to other tasks on this thread.
async fn yield_now() {
    let mut has_yielded = false;
    let yielding = poll_fn(|context| {
        if std::mem::replace(&mut has_yielded, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    });
    yielding.await;
}

/// True if the alarm was configured recently, and its state has not been set since. So a state from SetAlarmState
/// lasts until the next minute.
fn is_new(alarm: &AlarmRecord, now: Timestamp) -> bool {
    let since = now.as_millis().saturating_sub(NEW_MILLIS);
    alarm.configured_at >= since && alarm.state().updated_at <= alarm.configured_at
}

/// A minute and the statistic of the period that begins with it.
type Point = (u64, f64);

/// The result of an evaluation.
#[derive(Debug, Clone, PartialEq)]
struct Verdict {
    state: StateValue,
    /// The points that decided, newest first.
    points: Vec<Point>,
}

impl Verdict {
    /// Evaluates the newest points before the minute `end`; there are a few more than the alarm needs, in case some are missing.
    fn of(configuration: &AlarmConfiguration, points: &[Point], end: u64, previous: StateValue) -> Self {
        let wanted = usize::try_from(configuration.evaluation_periods).unwrap_or(usize::MAX);
        let points: Vec<Point> = points.iter().rev().take(wanted).copied().collect();
        let breaching = points.iter().filter(|(_, value)| is_breaching(configuration, *value)).count();
        let missing = wanted - points.len();
        let needed = match configuration.datapoints_to_alarm {
            // DatapointsToAlarm was not given.
            0 => wanted,
            some => usize::try_from(some).unwrap_or(usize::MAX),
        };

        // Some points are missing, and all others breach the threshold.
        let is_undecided = missing > 0 && breaching == points.len();
        // An undecided alarm fires once its oldest point is `needed` periods old. Until then, it waits for more points.
        let age = |(minute, _): &Point| end.saturating_sub(*minute) / u64::from(configuration.period_minutes.max(1));
        let is_old = points.last().is_some_and(|oldest| usize::try_from(age(oldest)).is_ok_and(|age| age >= needed));

        let state = match configuration.treat_missing_data.as_str() {
            "breaching" if breaching + missing >= needed => StateValue::Alarm,
            _ if breaching >= needed => StateValue::Alarm,
            "breaching" | "notBreaching" => StateValue::Ok,
            "ignore" if is_undecided => previous,
            "ignore" => StateValue::Ok,
            // The remaining arms are for `missing`, which is the default.
            _ if is_undecided && is_old => StateValue::Alarm,
            _ if is_undecided => StateValue::InsufficientData,
            _ => StateValue::Ok,
        };
        Self { state, points }
    }

    /// AWS's text for the new state. It is longer if the alarm has DatapointsToAlarm.
    fn reason(&self, configuration: &AlarmConfiguration) -> String {
        let count = u32::try_from(self.points.len()).unwrap_or(u32::MAX);
        let periods = configuration.evaluation_periods;
        let is_alarm = self.state == StateValue::Alarm;
        let is_decisive = |(_, value): &&Point| is_breaching(configuration, *value) == is_alarm;
        let decisive: Vec<&Point> = self.points.iter().filter(is_decisive).collect();
        if decisive.is_empty() {
            return self.reason_without_points(periods.saturating_sub(count));
        }

        let shown: Vec<String> = decisive
            .iter()
            .take(SHOWN_POINTS_MAX)
            .map(|(minute, value)| format!("{value:?} ({})", date(*minute)))
            .collect();
        let plural = |decisive_count: u32| if decisive_count == 1 { "" } else { "s" };
        let decisive_count = u32::try_from(decisive.len()).unwrap_or(u32::MAX);
        let comparison = format!(
            "[{}] {} {}{} the threshold ({:?})",
            shown.join(", "),
            if decisive_count == 1 { "was" } else { "were" },
            if is_alarm { "" } else { "not " },
            relation(configuration),
            configuration.threshold,
        );

        let (needed, transition) = match (configuration.datapoints_to_alarm, is_alarm) {
            (0, _) => {
                return format!(
                    "Threshold Crossed: {decisive_count} datapoint{} {comparison}.",
                    plural(decisive_count)
                );
            }
            (needed, true) => (needed, "OK -> ALARM"),
            (needed, false) => ((periods + 1).saturating_sub(needed), "ALARM -> OK"),
        };
        format!(
            "Threshold Crossed: {decisive_count} out of the last {count} datapoints {comparison} (minimum {needed} datapoint{} for \
             {transition} transition).",
            plural(needed),
        )
    }

    fn reason_without_points(&self, missing_periods: u32) -> String {
        let (plural, verb) = if missing_periods == 1 { ("", "was") } else { ("s", "were") };
        let treated = match self.state {
            StateValue::InsufficientData => {
                return format!("Insufficient Data: {missing_periods} datapoint{plural} {verb} unknown.");
            }
            StateValue::Alarm => "Breaching",
            _ => "NonBreaching",
        };
        format!(
            "Threshold Crossed: no datapoints were received for {missing_periods} period{plural} and {missing_periods} missing \
             datapoint{plural} {verb} treated as [{treated}]."
        )
    }

    /// AWS's StateReasonData. Without datapoints, it has no start date.
    fn reason_data(&self, configuration: &AlarmConfiguration, now: Timestamp) -> String {
        let statistic = Statistic::try_from(configuration.statistic).unwrap_or_default().aws_name();
        let shown = &self.points[..self.points.len().min(SHOWN_POINTS_MAX)];
        let recent: Vec<f64> = shown.iter().rev().map(|(_, value)| *value).collect();
        let evaluated =
            |(minute, value): &Point| json!({"timestamp": iso_8601(minute * MINUTE_MILLIS), "value": value});

        let mut data = json!({"version": "1.0", "queryDate": iso_8601(now.as_millis())});
        if let Some((oldest, _)) = self.points.last() {
            data["startDate"] = json!(iso_8601(oldest * MINUTE_MILLIS));
        }
        data["statistic"] = json!(statistic);
        data["period"] = json!(configuration.period_minutes * 60);
        data["recentDatapoints"] = json!(recent);
        data["threshold"] = json!(configuration.threshold);
        data["evaluatedDatapoints"] = shown.iter().map(evaluated).collect();
        data.to_string()
    }
}

/// Points in the reason of a state, which has at most 1,023 characters.
const SHOWN_POINTS_MAX: usize = 5;

fn comparison(configuration: &AlarmConfiguration) -> ComparisonOperator {
    ComparisonOperator::try_from(configuration.comparison).unwrap_or_default()
}

fn is_breaching(configuration: &AlarmConfiguration, value: f64) -> bool {
    let threshold = configuration.threshold;
    match comparison(configuration) {
        ComparisonOperator::GreaterThanOrEqualToThreshold => value >= threshold,
        ComparisonOperator::GreaterThanThreshold => value > threshold,
        ComparisonOperator::LessThanThreshold => value < threshold,
        ComparisonOperator::LessThanOrEqualToThreshold => value <= threshold,
        // PutMetricAlarm rejects the others, which need an anomaly detection model.
        _ => false,
    }
}

fn relation(configuration: &AlarmConfiguration) -> &'static str {
    match comparison(configuration) {
        ComparisonOperator::GreaterThanOrEqualToThreshold => "greater than or equal to",
        ComparisonOperator::GreaterThanThreshold => "greater than",
        ComparisonOperator::LessThanThreshold => "less than",
        _ => "less than or equal to",
    }
}

fn date(minute: u64) -> String {
    proto::format_time(minute * MINUTE_MILLIS, "%d/%m/%y %H:%M:%S")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::alarm_state;

    /// AWS's tables for three evaluation periods. `X` is a breaching point, `0` another one, and `-` a missing one. The states are
    /// those for missing data that are missing, ignored, breaching and not breaching.
    #[test]
    fn missing_data_are_treated_as_in_the_aws_documentation() {
        let rows = [
            ("0-X-X", 3, ["OK"; 4]),
            ("----0", 3, ["OK"; 4]),
            ("-----", 3, ["INSUFFICIENT_DATA", "retained", "ALARM", "OK"]),
            ("0XX-X", 3, ["ALARM"; 4]),
            ("--X--", 3, ["ALARM", "retained", "ALARM", "OK"]),
            ("---X-", 3, ["INSUFFICIENT_DATA", "retained", "ALARM", "OK"]),
            ("----X", 3, ["INSUFFICIENT_DATA", "retained", "ALARM", "OK"]),
            ("---XX", 3, ["INSUFFICIENT_DATA", "retained", "ALARM", "OK"]),
            ("0-X-X", 2, ["ALARM"; 4]),
            ("00X0X", 2, ["ALARM"; 4]),
            ("0-X--", 2, ["OK", "OK", "ALARM", "OK"]),
            ("----0", 2, ["OK", "OK", "ALARM", "OK"]),
            ("---X-", 2, ["ALARM", "retained", "ALARM", "OK"]),
            ("----X", 2, ["INSUFFICIENT_DATA", "retained", "ALARM", "OK"]),
        ];
        for (text, datapoints_to_alarm, expected) in rows {
            let points = text.chars().zip(1..).filter(|(letter, _)| *letter != '-');
            let points: Vec<Point> = points.map(|(letter, at)| (at, if letter == 'X' { 9.0 } else { 1.0 })).collect();
            let treated = ["", "ignore", "breaching", "notBreaching"].map(|treat_missing_data| {
                let configuration = AlarmConfiguration {
                    evaluation_periods: 3,
                    datapoints_to_alarm,
                    threshold: 5.0,
                    comparison: ComparisonOperator::GreaterThanThreshold.into(),
                    treat_missing_data: treat_missing_data.to_owned(),
                    ..AlarmConfiguration::default()
                };
                // A state that is never a verdict.
                match Verdict::of(&configuration, &points, 6, StateValue::Unspecified).state {
                    StateValue::Unspecified => "retained",
                    other => alarm_state::name(other.into()),
                }
            });
            assert_eq!(treated, expected, "{text} {datapoints_to_alarm}");
        }
    }

    /// The messages come from AWS's documentation and from notifications that users quote.
    #[test]
    fn reasons_match_aws() {
        let rows = [
            ("X", 0, "", "1 datapoint [9.0 (01/01/70 00:01:00)] was greater than the threshold (5.0)."),
            (
                "0XX",
                2,
                "",
                "2 out of the last 3 datapoints [9.0 (01/01/70 00:03:00), 9.0 (01/01/70 00:02:00)] were greater than the \
                 threshold (5.0) (minimum 2 datapoints for OK -> ALARM transition).",
            ),
            (
                "X0X",
                3,
                "",
                "1 out of the last 3 datapoints [1.0 (01/01/70 00:02:00)] was not greater than the threshold (5.0) \
                 (minimum 1 datapoint for ALARM -> OK transition).",
            ),
            (
                "X",
                2,
                "notBreaching",
                "no datapoints were received for 2 periods and 2 missing datapoints were treated as [NonBreaching].",
            ),
        ];
        for (text, datapoints_to_alarm, treat_missing_data, expected) in rows {
            let points = text.chars().zip(1..);
            let points: Vec<Point> = points.map(|(letter, at)| (at, if letter == 'X' { 9.0 } else { 1.0 })).collect();
            let configuration = AlarmConfiguration {
                evaluation_periods: if datapoints_to_alarm == 0 { 1 } else { 3 },
                datapoints_to_alarm,
                threshold: 5.0,
                comparison: ComparisonOperator::GreaterThanThreshold.into(),
                treat_missing_data: treat_missing_data.to_owned(),
                ..AlarmConfiguration::default()
            };
            let end = points.len() as u64 + 1;
            let reason = Verdict::of(&configuration, &points, end, StateValue::Ok).reason(&configuration);
            assert_eq!(reason, format!("Threshold Crossed: {expected}"));
        }
    }

    #[test]
    fn thresholds_are_compared_with_the_alarms_operator() {
        for (comparison, expected) in [
            (ComparisonOperator::GreaterThanOrEqualToThreshold, [false, true, true]),
            (ComparisonOperator::GreaterThanThreshold, [false, false, true]),
            (ComparisonOperator::LessThanThreshold, [true, false, false]),
            (ComparisonOperator::LessThanOrEqualToThreshold, [true, true, false]),
        ] {
            let configuration =
                AlarmConfiguration { threshold: 5.0, comparison: comparison.into(), ..AlarmConfiguration::default() };
            assert_eq!([4.0, 5.0, 6.0].map(|value| is_breaching(&configuration, value)), expected, "{comparison:?}");
        }
    }
}
