//! Sends audit records to syslog, one message each (RFC 5424), over TCP (RFC 6587) or TLS (RFC 5425).

use crate::limits;
use node_config::SyslogBucket;
use std::fmt::Write as _;

/// Facility 13 (log audit) and severity 6 (informational).
const PRIORITY: u8 = 13 * 8 + 6;

/// Sends records. Syslog acknowledges nothing: a server that stops may lose records that it has received.
///
/// # Errors
/// The reason why they were not sent.
pub(super) async fn send(bucket: &SyslogBucket, records: &[String]) -> Result<(), String> {
    let messages = messages(records);
    let tls = (bucket.tls, bucket.ca.as_deref());
    let sent = outbound::deliver(&bucket.address, tls, messages.as_bytes(), limits::BUCKET_TIMEOUT).await;
    sent.map_err(|cause| cause.to_string())
}

/// Frames the records by octet counting: each message follows its length in bytes.
fn messages(records: &[String]) -> String {
    let mut messages = String::new();
    for record in records {
        // The header is: priority and version, time, host, application, process, message id, structured data.
        // A `-` omits a field. The record itself contains its time.
        let message = format!("<{PRIORITY}>1 - - lockstep - cloudtrail - {record}");
        write!(messages, "{} {message}", message.len()).expect("a string takes all characters");
    }
    messages
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_message_has_its_length_in_front() {
        let records = ["{}", r#"{"a":1}"#].map(str::to_owned);
        let expected = r#"37 <110>1 - - lockstep - cloudtrail - {}42 <110>1 - - lockstep - cloudtrail - {"a":1}"#;
        assert_eq!(messages(&records), expected);
    }
}
