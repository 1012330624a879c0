//! The expiry of certificates in use, as a metric.

/// Sets the gauge of a certificate's end, in seconds since 1970: `node` and `cluster` on links between nodes, `clients` on the
/// clients' port. TLS has rejected an unreadable certificate before.
#[allow(clippy::cast_precision_loss, reason = "seconds stay far below 2^52")]
pub fn record(which: &'static str, der: &[u8]) {
    if let Some(ends_at) = ends_at(der) {
        metrics::gauge!("lockstep_certificate_ends_seconds", "certificate" => which).set(ends_at as f64);
    }
}

/// The end of a certificate, in seconds since 1970. `None` if it cannot be read.
pub fn ends_at(der: &[u8]) -> Option<u64> {
    let (_, certificate) = x509_parser::parse_x509_certificate(der).ok()?;
    u64::try_from(certificate.validity().not_after.timestamp()).ok()
}

/// Begin and end of a certificate's validity, in seconds since 1970.
pub fn validity(der: &[u8]) -> Option<(u64, u64)> {
    let (_, parsed) = x509_parser::parse_x509_certificate(der).ok()?;
    let seconds = |time: x509_parser::time::ASN1Time| u64::try_from(time.timestamp()).ok();
    Some((seconds(parsed.validity().not_before)?, seconds(parsed.validity().not_after)?))
}
