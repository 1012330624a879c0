//! Records for syslog: one message each (RFC 5424), over TCP with the length of each in front (RFC 6587).

use crate::base::config::SyslogBucket;
use crate::base::limits;
use std::fmt::Write as _;
use std::io;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;

/// Facility 13 (log audit) and severity 6 (informational).
const PRIORITY: u8 = 13 * 8 + 6;

/// Sends records. Syslog acknowledges nothing: a server that stops may lose records that it has received.
///
/// # Errors
/// The reason why they were not sent.
pub(super) async fn send(bucket: &SyslogBucket, records: &[String]) -> Result<(), String> {
    let messages = messages(records);
    let sending = async {
        let mut stream = TcpStream::connect(&bucket.address).await?;
        stream.write_all(messages.as_bytes()).await?;
        stream.shutdown().await
    };
    let sent = tokio::time::timeout(limits::BUCKET_TIMEOUT, sending).await;
    sent.map_err(|_| "no answer in time".to_owned())?.map_err(|cause: io::Error| cause.to_string())
}

fn messages(records: &[String]) -> String {
    let mut messages = String::new();
    for record in records {
        // The time of the record is in its text.
        let message = format!("<{PRIORITY}>1 - - lockstep - cloudtrail - {record}");
        write!(messages, "{} {message}", message.len()).expect("a text takes all characters");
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
