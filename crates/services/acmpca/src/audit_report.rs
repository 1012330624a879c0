//! Audit reports: every certificate that an authority has issued and not deleted, as AWS writes them.
//!
//! <https://docs.aws.amazon.com/privateca/latest/userguide/PcaAuditReport.html>

use crate::Authority;
use crate::authority::hex_with_colons;
use crate::tables::{self, IssuedRecord};
use async_trait::async_trait;
use pki::Certificate;
use prost::Message as _;
use proto::Enumeration as _;
use proto::acmpca::v1::{AuditReportResponseFormat as Format, RevocationReason};
use serde_json::{Map, Value};
use state_machine::{AccountId, Table, View};

/// Stores audit reports. Replaces AWS's buckets.
#[async_trait]
pub trait Buckets: Send + Sync + 'static {
    /// Whether there is a bucket of this name that the account may write to.
    fn knows(&self, bucket: &str, account: &AccountId) -> bool;

    /// Writes an object.
    ///
    /// # Errors
    /// Why it was not written, for operators.
    async fn put(&self, bucket: &str, key: &str, body: Vec<u8>) -> Result<(), String>;
}

/// Storage without any buckets.
pub(crate) struct NoBuckets;

#[async_trait]
impl Buckets for NoBuckets {
    fn knows(&self, _bucket: &str, _account: &AccountId) -> bool {
        false
    }

    async fn put(&self, _bucket: &str, _key: &str, _body: Vec<u8>) -> Result<(), String> {
        Err("there are no buckets".to_owned())
    }
}

/// AWS's columns, in its order.
const COLUMNS: [&str; 11] = [
    "awsAccountId",
    "requestedByServicePrincipal",
    "certificateArn",
    "serial",
    "subject",
    "notBefore",
    "notAfter",
    "issuedAt",
    "revokedAt",
    "revocationReason",
    "templateArn",
];
/// Certificates that are read at a time.
const ROWS_PIECE: usize = 500;

/// The report on an authority as of `view`. `None` if it is longer than `bytes_max`.
pub(crate) fn write(view: &dyn View, authority: &Authority, format: Format, bytes_max: usize) -> Option<Vec<u8>> {
    const ARRAY: &str = "[";
    let prefix = tables::issued_rows(authority.account(), authority.id());
    let is_csv = format == Format::Csv;
    let mut text = if is_csv { COLUMNS.join(",") } else { ARRAY.to_owned() };

    let mut from = Vec::new();
    while text.len() <= bytes_max {
        let rows = view.scan(prefix.as_bytes(), &from, ROWS_PIECE);
        let Some((last, _)) = rows.last() else {
            text.push_str(if is_csv { "\n" } else { "\n]\n" });
            return Some(text.into_bytes());
        };
        // The smallest key after the last row.
        from = [last.as_slice(), &[0]].concat();

        for (key, row) in rows {
            let record = IssuedRecord::decode(row.as_slice()).expect("a row of certificates is a certificate");
            let serial = tables::serial_of_row(Table::IssuedCertificates, &key);
            // In JSON, a comma precedes every entry but the first.
            text.push_str(if is_csv || text == ARRAY { "\n" } else { ",\n" });
            text.push_str(&line(&entry(view, authority, &serial, &record), format));
        }
    }
    None
}

/// The values of the columns. `None` if the certificate has no such value.
fn entry(view: &dyn View, authority: &Authority, serial: &[u8], record: &IssuedRecord) -> [Option<String>; 11] {
    let certificate = Certificate::from_der(&record.certificate).expect("an issued certificate is one");
    let revoked = tables::revoked(view, authority.account(), authority.id(), serial);
    let reason = revoked.as_ref().and_then(|revoked| RevocationReason::name_of(revoked.reason)).map(str::to_owned);
    [
        Some(authority.account().to_string()),
        Some(record.requested_by.clone()).filter(|principal| principal.ends_with(".amazonaws.com")),
        Some(authority.name.certificate(serial)),
        Some(hex_with_colons(serial)),
        Some(pki::rfc2253(certificate.subject())),
        Some(time(certificate.not_before())),
        Some(time(certificate.not_after())),
        Some(time(record.issued_at / 1_000)),
        revoked.map(|revoked| time(revoked.revoked_at / 1_000)),
        reason,
        Some(record.template_arn.clone()),
    ]
}

fn line(values: &[Option<String>; 11], format: Format) -> String {
    if format == Format::Csv {
        return operation::csv::row(values.iter().map(|value| value.as_deref().unwrap_or_default()));
    }

    let named =
        COLUMNS.iter().zip(values).filter_map(|(name, value)| Some(((*name).to_owned(), value.clone()?.into())));
    Value::Object(named.collect::<Map<String, Value>>()).to_string()
}

fn time(seconds: u64) -> String {
    proto::format_time(seconds.saturating_mul(1_000), "%Y-%m-%dT%H:%M:%S+0000")
}
