//! The settings for revocation lists and OCSP: AWS's rules for them, and the URLs in certificates.
//!
//! <https://docs.aws.amazon.com/privateca/latest/userguide/revocation-setup.html>. AWS stores revocation lists in an S3 bucket.
//! Here every node serves them under the names in the certificates, so clients only need a DNS record.

use crate::PcaError;
use crate::tables::AuthorityRecord;
use prost::Message as _;
use proto::acmpca::v1::{CrlConfiguration, OcspConfiguration, RevocationConfiguration, RevocationReason, S3ObjectAcl};
use state_machine::Region;
use std::net::Ipv4Addr;

/// Validates the configuration of a request, and adds the defaults.
pub(crate) fn validate_with_defaults(
    given: Option<RevocationConfiguration>,
) -> Result<RevocationConfiguration, PcaError> {
    let given = given.unwrap_or_default();
    let mut crl =
        given.crl_configuration.unwrap_or_else(|| CrlConfiguration { enabled: Some(false), ..Default::default() });
    let ocsp =
        given.ocsp_configuration.unwrap_or_else(|| OcspConfiguration { enabled: Some(false), ..Default::default() });

    check_crl(&crl)?;
    if crl.enabled() {
        crl.s3_object_acl.get_or_insert(S3ObjectAcl::PublicRead.into());
    }

    if !ocsp.enabled() && ocsp != (OcspConfiguration { enabled: Some(false), ocsp_custom_cname: None }) {
        return Err(invalid("A disabled OCSP configuration can contain only the parameter Enabled."));
    }
    check_cname(ocsp.ocsp_custom_cname.as_deref())?;
    Ok(RevocationConfiguration { crl_configuration: Some(crl), ocsp_configuration: Some(ocsp) })
}

fn check_crl(crl: &CrlConfiguration) -> Result<(), PcaError> {
    if !crl.enabled() {
        let bare = CrlConfiguration { enabled: crl.enabled, ..CrlConfiguration::default() };
        let message = "A disabled CRL configuration can contain only the parameter Enabled.";
        return if *crl == bare { Ok(()) } else { Err(invalid(message)) };
    }

    if crl.s3_bucket_name.is_none() || crl.expiration_in_days.is_none() {
        return Err(invalid("An enabled CRL configuration needs S3BucketName and ExpirationInDays."));
    }
    if !is_bucket_name(crl.s3_bucket_name()) {
        return Err(invalid("The S3 bucket name of the CRL configuration is not valid."));
    }
    if omits_extension(crl) && crl.custom_cname.is_some() {
        return Err(invalid("OmitExtension cannot be combined with CustomCname."));
    }
    check_cname(crl.custom_cname.as_deref())
}

/// True if S3 allows the name for a bucket.
///
/// <https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucketnamingrules.html>
fn is_bucket_name(name: &str) -> bool {
    let is_alphanumeric = |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit();
    (3..=63).contains(&name.len())
        && name.chars().all(|letter| is_alphanumeric(letter) || ".-".contains(letter))
        && name.starts_with(is_alphanumeric)
        && name.ends_with(is_alphanumeric)
        && !name.contains("..")
        && name.parse::<Ipv4Addr>().is_err()
}

fn check_cname(name: Option<&str>) -> Result<(), PcaError> {
    let has_scheme = name.is_some_and(|name| name.contains("://"));
    if has_scheme { Err(invalid("A custom CNAME must not include a protocol prefix such as http://.")) } else { Ok(()) }
}

fn invalid(message: &str) -> PcaError {
    PcaError::InvalidArgs(message.to_owned())
}

/// The configuration of a new replica. It has no custom names, because they lead to a Region that does not know its revocations.
pub(crate) fn for_replica(mut configuration: RevocationConfiguration) -> RevocationConfiguration {
    configuration.crl_configuration.iter_mut().for_each(|crl| crl.custom_cname = None);
    configuration.ocsp_configuration.iter_mut().for_each(|ocsp| ocsp.ocsp_custom_cname = None);
    configuration
}

/// Whether certificates do not name the list.
pub(crate) fn omits_extension(crl: &CrlConfiguration) -> bool {
    crl.crl_distribution_point_extension_configuration.is_some_and(|extension| extension.omit_extension())
}

/// Whether the authority has a revocation list.
pub(crate) fn has_list(record: &AuthorityRecord) -> bool {
    let configuration = RevocationConfiguration::decode(record.revocation.as_slice()).unwrap_or_default();
    configuration.crl_configuration.is_some_and(|crl| crl.enabled())
}

/// Whether the authority serves OCSP.
pub(crate) fn has_responder(record: &AuthorityRecord) -> bool {
    let configuration = RevocationConfiguration::decode(record.revocation.as_slice()).unwrap_or_default();
    configuration.ocsp_configuration.is_some_and(|ocsp| ocsp.enabled())
}

/// The URL of a revocation list, in AWS's naming scheme.
pub(crate) fn list_url(
    configuration: &RevocationConfiguration,
    region: &Region,
    authority_id: &str,
    partition: Option<u8>,
) -> Option<String> {
    let crl = configuration.crl_configuration.as_ref().filter(|crl| crl.enabled())?;
    let bucket = || format!("{}.s3.{region}.amazonaws.com", crl.s3_bucket_name());
    let host = crl.custom_cname.clone().filter(|name| !name.is_empty()).unwrap_or_else(bucket);
    let directory = crl.custom_path.as_deref().map_or("crl", |path| path.trim_matches('/'));
    let directory = if directory.is_empty() { String::new() } else { format!("{directory}/") };
    let partition = partition.map(|partition| format!("/{partition:02x}")).unwrap_or_default();
    Some(format!("http://{host}/{directory}{authority_id}{partition}.crl"))
}

/// The URL of the OCSP responder.
pub(crate) fn responder_url(configuration: &RevocationConfiguration, region: &Region) -> Option<String> {
    let ocsp = configuration.ocsp_configuration.as_ref().filter(|ocsp| ocsp.enabled())?;
    let default_host = || format!("ocsp.acm-pca.{region}.amazonaws.com");
    let host = ocsp.ocsp_custom_cname.clone().filter(|name| !name.is_empty()).unwrap_or_else(default_host);
    Some(format!("http://{host}"))
}

/// The CRLReason of RFC 5280, 5.3.1.
pub(crate) fn reason_code(reason: RevocationReason) -> u8 {
    match reason {
        RevocationReason::Unspecified | RevocationReason::AwsUnspecified => 0,
        RevocationReason::KeyCompromise => 1,
        RevocationReason::CertificateAuthorityCompromise => 2,
        RevocationReason::AffiliationChanged => 3,
        RevocationReason::Superseded => 4,
        RevocationReason::CessationOfOperation => 5,
        RevocationReason::PrivilegeWithdrawn => 9,
        RevocationReason::AACompromise => 10,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn crl() -> CrlConfiguration {
        CrlConfiguration {
            enabled: Some(true),
            s3_bucket_name: Some("lists".to_owned()),
            expiration_in_days: Some(7),
            ..CrlConfiguration::default()
        }
    }

    fn with(crl_configuration: CrlConfiguration) -> RevocationConfiguration {
        RevocationConfiguration { crl_configuration: Some(crl_configuration), ocsp_configuration: None }
    }

    #[test]
    fn a_configuration_must_follow_aws_rules() {
        let text = |text: &str| Some(text.to_owned());
        let off = CrlConfiguration { enabled: Some(false), ..CrlConfiguration::default() };
        for (crl, is_valid) in [
            (crl(), true),
            (off.clone(), true),
            (CrlConfiguration { expiration_in_days: Some(7), ..off }, false),
            (CrlConfiguration { s3_bucket_name: None, ..crl() }, false),
            (CrlConfiguration { s3_bucket_name: text("lists.example-1"), ..crl() }, true),
            (CrlConfiguration { s3_bucket_name: text("My_Lists"), ..crl() }, false),
            (CrlConfiguration { s3_bucket_name: text("lists/ca"), ..crl() }, false),
            (CrlConfiguration { s3_bucket_name: text("lists."), ..crl() }, false),
            (CrlConfiguration { s3_bucket_name: text("10.0.0.1"), ..crl() }, false),
            (CrlConfiguration { custom_cname: text("crl.example.com"), ..crl() }, true),
            (CrlConfiguration { custom_cname: text("http://crl.example.com"), ..crl() }, false),
        ] {
            assert_eq!(validate_with_defaults(Some(with(crl.clone()))).is_ok(), is_valid, "{crl:?}");
        }
        let ocsp = |enabled| OcspConfiguration { enabled: Some(enabled), ocsp_custom_cname: text("ocsp.example.com") };
        for (ocsp, is_valid) in [(ocsp(true), true), (ocsp(false), false)] {
            let given = RevocationConfiguration { ocsp_configuration: Some(ocsp), crl_configuration: None };
            assert_eq!(validate_with_defaults(Some(given)).is_ok(), is_valid);
        }
    }

    #[test]
    fn certificates_have_revocation_urls_in_the_aws_scheme() {
        let region: Region = "us-east-1".parse().expect("a Region");
        let url = |crl, partition| list_url(&with(crl), &region, "id", partition);
        assert_eq!(url(crl(), None).as_deref(), Some("http://lists.s3.us-east-1.amazonaws.com/crl/id.crl"));
        let named = CrlConfiguration {
            custom_cname: Some("crl.example.com".to_owned()),
            custom_path: Some("a/b".to_owned()),
            ..crl()
        };
        assert_eq!(url(named, Some(10)).as_deref(), Some("http://crl.example.com/a/b/id/0a.crl"));
    }
}
