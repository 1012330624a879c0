//! Domain validation: how a domain's owner authorizes an account to get certificates for it.
//!
//! <https://docs.aws.amazon.com/acm/latest/userguide/domain-ownership-validation.html>
//!
//! `docs/decisions/0086-one-record-validates-a-domain-and-its-challenges.md` has the reasons.

use crate::tables::CertificateRecord;
use crate::tables::state::{AdvanceOutcome, Domain};
use crate::{Acm, AcmError, email_validation};
use crypto::sha256;
use futures::future::join_all;
use operation::Call;
use proto::acm::v1::{RecordType, ResourceRecord, ValidationMethod};
use state_machine::{AccountId, View, cluster, feature_level};

/// The mailboxes of a domain that get e-mails.
const MAILBOXES: [&str; 5] = ["administrator", "hostmaster", "postmaster", "webmaster", "admin"];

/// The CNAME record for a domain. A wildcard has the record of its domain. The record of an account is always the same,
/// so it can stay in place for renewals. Where an ACME server issues certificates, the record also delegates its
/// challenges to the zone in which the cluster publishes the responses.
pub(crate) fn dns_record(
    view: &dyn View,
    challenge_zone: Option<&str>,
    account: &AccountId,
    domain: &str,
) -> ResourceRecord {
    const LABEL_CHARS: usize = 10;
    let domain = domain.strip_prefix("*.").unwrap_or(domain).to_ascii_lowercase();
    let cluster_id = cluster::record(view).map(|record| record.cluster_id).unwrap_or_default();
    let bound =
        [b"lockstep/acm/dns/v1".as_slice(), cluster_id.as_slice(), account.as_str().as_bytes(), domain.as_bytes()];
    let digest = sha256(&bound.join(&0));

    let hex = |bytes: &[u8]| bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>();
    let letters = sha256(&digest).into_iter().take(LABEL_CHARS).map(|byte| char::from(b'a' + byte % 26));
    let label: String = letters.collect();
    let (name, value) = match challenge_zone {
        None => (format!("_{}", hex(&digest[..16])), format!("{label}.acm-validations.aws")),
        Some(zone) => ("_acme-challenge".to_owned(), zone.to_owned()),
    };
    ResourceRecord {
        name: Some(format!("{name}.{domain}.")),
        r#type: Some(RecordType::Cname.into()),
        value: Some(format!("_{}.{value}.", hex(&digest[16..]))),
    }
}

impl Acm {
    /// Makes an attempt to validate the domains of a certificate: looks up their DNS records, or sends e-mails. Returns the
    /// results.
    pub(crate) async fn validate(&self, call: &Call, record: &CertificateRecord) -> Result<AdvanceOutcome, AcmError> {
        let unvalidated: Vec<Domain> =
            record.domains_to_validate().into_iter().filter(|domain| !domain.is_validated()).collect();
        let mut outcome = AdvanceOutcome::default();

        // In a development cluster without an issuer, every domain counts as validated.
        let Some(public) = &self.public else {
            let is_dev = self.host.is_dev();
            outcome.validated = unvalidated.into_iter().filter(|_| is_dev).map(|domain| domain.name).collect();
            return Ok(outcome);
        };

        if record.validation_method == i32::from(ValidationMethod::Dns) {
            let found = join_all(unvalidated.iter().map(|domain| self.has_dns_record(call, &domain.name))).await;
            let found = unvalidated.into_iter().zip(found).filter(|(_, is_found)| *is_found);
            outcome.validated = found.map(|(domain, _)| domain.name).collect();
            return Ok(outcome);
        }

        let Some(mailer) = &public.mailer else { return Ok(outcome) };
        let now = call.time(&*self.host.replica.local()).as_millis();
        for domain in unvalidated.iter().filter(|domain| email_validation::is_due(record, domain, now)) {
            if self.send_emails(&**mailer, &public.approval_url, call, record, domain).await? {
                outcome.mailed.push(domain.name.clone());
            }
        }
        Ok(outcome)
    }

    async fn has_dns_record(&self, call: &Call, domain: &str) -> bool {
        let wanted = {
            let view = self.host.replica.local();
            dns_record(&*view, self.challenge_zone(), &call.caller.account, domain)
        };
        let name = wanted.name.unwrap_or_default();
        let value = wanted.value.unwrap_or_default();
        let cname_target = self.acme.network.alias(name.trim_end_matches('.')).await.ok().flatten();
        cname_target.is_some_and(|cname_target| cname_target == value.trim_end_matches('.'))
    }
}

/// The mailboxes for the e-mails about a domain. Those of `*.example.com` are at `example.com`.
pub(crate) fn mailboxes(validation_domain: &str) -> Vec<String> {
    let validation_domain = validation_domain.strip_prefix("*.").unwrap_or(validation_domain);
    MAILBOXES.iter().map(|mailbox| format!("{mailbox}@{validation_domain}")).collect()
}

/// A validation domain for e-mails as records have it. During an upgrade it is no wildcard: a leader of version 0.1.0 would send to
/// `admin@*.example.com`.
pub(crate) fn stored_validation_domain(view: &dyn View, validation_domain: &str) -> String {
    let is_upgrading = feature_level::of(view) == feature_level::FIRST;
    validation_domain.strip_prefix("*.").filter(|_| is_upgrading).unwrap_or(validation_domain).to_owned()
}

/// True if e-mails to `validation_domain` can validate `domain`. It must be the same domain or a parent.
pub(crate) fn covers(validation_domain: &str, domain: &str) -> bool {
    if validation_domain.eq_ignore_ascii_case(domain) {
        return true;
    }

    let domain = domain.strip_prefix("*.").unwrap_or(domain).to_ascii_lowercase();
    let parent = validation_domain.to_ascii_lowercase();
    domain == parent || parent.contains('.') && domain.strip_suffix(&parent).is_some_and(|rest| rest.ends_with('.'))
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;

    #[test]
    fn a_domain_and_its_wildcard_have_one_record_for_each_account() {
        let record = |account: &str, domain: &str| {
            dns_record(&Tables::default(), None, &account.parse().expect("an account"), domain)
        };
        let own = record("111122223333", "example.com");
        assert_eq!(record("111122223333", "*.example.com"), own);
        assert_ne!(record("111122223333", "www.example.com"), own);
        assert_ne!(record("444455556666", "example.com"), own);
        let name = own.name.expect("a name");
        let value = own.value.expect("a value");
        assert!(name.starts_with('_') && name.ends_with(".example.com.") && name.len() == 46, "{name}");
        assert!(value.ends_with(".acm-validations.aws.") && value.len() == 65, "{value}");
    }

    #[test]
    fn the_record_of_an_acme_server_leads_to_the_zone_of_the_cluster() {
        let account = "111122223333".parse().expect("an account");
        let record = dns_record(&Tables::default(), Some("acme.example.net"), &account, "*.example.com");
        let name = record.name.expect("a name");
        let value = record.value.expect("a value");
        assert_eq!(name, "_acme-challenge.example.com.");
        assert!(value.starts_with('_') && value.ends_with(".acme.example.net.") && value.len() == 51, "{value}");
    }

    #[test]
    fn a_validated_domain_covers_its_subdomains() {
        for (above, domain, expected) in [
            ("example.com", "example.com", true),
            ("example.com", "*.example.com", true),
            ("Example.com", "a.b.example.com", true),
            ("com", "example.com", false),
            ("ample.com", "example.com", false),
            ("a.example.com", "example.com", false),
        ] {
            assert_eq!(covers(above, domain), expected, "{above} {domain}");
        }
    }
}
