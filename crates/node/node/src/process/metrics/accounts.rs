//! The gauges by account. Only the largest accounts have a series, so the number of series does not grow with the cluster's.
//!
//! They are written without the recorder, which would keep the series of every account that was once among the largest.

use super::catalogue;
use crate::base::limits::ACCOUNT_GAUGES_MAX;
use crate::state::member::Member;
use state_machine::{Replica as _, stored_bytes};
use std::cmp::Reverse;
use std::fmt::Write as _;

/// The gauges, in Prometheus's text format.
pub(super) fn text(member: &Member) -> String {
    let recent = member.recent_calls.count(None, member.clock.now());
    let calls = recent.iter().map(|(account, counts)| (account.as_str(), counts.calls));
    let throttled = recent.iter().map(|(account, counts)| (account.as_str(), counts.throttled));
    let mut text = gauge("lockstep_account_recent_calls", calls);
    text += &gauge("lockstep_account_recent_throttled_calls", throttled);

    if let Some(stored) = stored_bytes::all(&*member.node.local()) {
        let bytes = stored.iter().map(|(account, bytes)| (account.as_str(), *bytes));
        text += &gauge("lockstep_account_stored_bytes", bytes);
    }
    text
}

/// The largest values, and the sum of the rest as the account `other`.
fn gauge<'a>(name: &str, values: impl Iterator<Item = (&'a str, u64)>) -> String {
    let mut series: Vec<_> = values.filter(|(_, value)| *value > 0).collect();
    series.sort_by_key(|(_, value)| Reverse(*value));
    let rest = series.iter().skip(ACCOUNT_GAUGES_MAX).map(|(_, value)| value).sum();
    series.truncate(ACCOUNT_GAUGES_MAX);
    series.push(("other", rest));

    let mut text = catalogue::gauge_header(name);
    for (account, value) in series {
        let _ = writeln!(text, "{name}{{account=\"{account}\"}} {value}");
    }
    text
}
