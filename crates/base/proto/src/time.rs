//! Times in messages and in strings.

use jiff::{SignedDuration, civil};
use prost_types::Timestamp;

/// The pattern of [`format_time`] for RFC 3339 in whole seconds: `2019-10-02T17:04:40Z`.
pub const RFC_3339: &str = "%Y-%m-%dT%H:%M:%SZ";

/// The message for a time in milliseconds since the Unix epoch.
pub fn timestamp(millis: u64) -> Timestamp {
    let seconds = i64::try_from(millis / 1_000).expect("milliseconds in 64 bits are seconds in 63");
    let nanos = i32::try_from(millis % 1_000 * 1_000_000).expect("below a second");
    Timestamp { seconds, nanos }
}

/// Like [`timestamp`], for a time that may not exist: `None` for 0.
pub fn maybe_timestamp(millis: u64) -> Option<Timestamp> {
    (millis != 0).then(|| timestamp(millis))
}

/// Writes a time in milliseconds since the Unix epoch by a `strftime` pattern, in UTC. Times after the year 9999 become its last moment.
pub fn format_time(millis: u64, pattern: &str) -> String {
    // Uses a civil date, because `jiff::Timestamp` ends a day before 9999-12-31T23:59:59Z. That second is the
    // expiry of certificates that never expire (RFC 5280, 4.1.2.5).
    let since = SignedDuration::from_millis(i64::try_from(millis).unwrap_or(i64::MAX));
    civil::date(1970, 1, 1).at(0, 0, 0, 0).saturating_add(since).strftime(pattern).to_string()
}

/// Reads `grpc-timeout`: a number of at most eight digits, and a unit.
/// <https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md>
pub fn grpc_timeout(text: &str) -> Option<std::time::Duration> {
    use std::time::Duration;
    let (number, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let unit = match unit {
        "H" => Duration::from_secs(3_600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    Some(unit * number.parse().ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_written_up_to_the_end_of_the_year_9999() {
        for (millis, pattern, expected) in [
            (0, RFC_3339, "1970-01-01T00:00:00Z"),
            (1_570_035_880_985, RFC_3339, "2019-10-02T17:04:40Z"),
            (1_570_035_880_005, "%H:%M:%S.%3f", "17:04:40.005"),
            (253_402_300_799_000, RFC_3339, "9999-12-31T23:59:59Z"),
            (u64::MAX, RFC_3339, "9999-12-31T23:59:59Z"),
        ] {
            assert_eq!(format_time(millis, pattern), expected);
        }
    }

    #[test]
    fn timeouts_have_a_unit() {
        let millis = |text| grpc_timeout(text).map(|timeout| timeout.as_millis());
        assert_eq!(
            ["1H", "2M", "3S", "4m", "5000u", "6000000n"].map(millis),
            [3_600_000, 120_000, 3_000, 4, 5, 6].map(Some)
        );
        assert_eq!(["", "S", "5", "-1S", "1é", "99999999999S"].map(millis), [None; 6]);
    }
}
