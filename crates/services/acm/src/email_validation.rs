//! Validation by e-mail: five mailboxes of a domain get a link to a page that approves the certificate.
//!
//! <https://docs.aws.amazon.com/acm/latest/userguide/email-validation.html>. The link contains the sealed command, so it needs no
//! stored record. A new keyring makes older links invalid; ResendValidationEmail sends new ones.

use crate::domain_validation::mailboxes;
use crate::limits::REMINDER_MILLIS;
use crate::tables::state::{ApproveDomainCommand, Domain};
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError, Mailer};
use operation::{Call, Fault};
use prost::Message as _;
use proto::acm::v1::{CertificateStatus, DomainStatus};
use state_machine::{AccountId, Applied, Arn, Command, Refusal, Timestamp, View, Writes, cluster, kind};

/// The scope of links among the tokens of the vault.
const SCOPE: [&str; 2] = ["acm", "approval"];

/// The certificate that the owner of a domain can approve.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Approval {
    /// The domain.
    pub domain: String,
    /// The AWS account that requested the certificate.
    pub account: String,
    /// The ARN of the certificate.
    pub arn: String,
    /// All names of the certificate.
    pub names: Vec<String>,
}

fn invalid_link() -> AcmError {
    AcmError::NotFound { arn: "the certificate of this link".to_owned() }
}

impl Acm {
    /// Returns the certificate of a link. The token is the end of its URL.
    ///
    /// # Errors
    /// ResourceNotFoundException if the certificate no longer waits for an approval.
    pub async fn approval(&self, token: &str) -> Result<Approval, Fault> {
        let command = self.decrypt_link(token)?;
        let account: AccountId = command.account.parse().expect("a command names an account");
        let view = self.host.read().await?;
        access::check_active(&*view, &command.account)?;
        let record = tables::certificate(&*view, &account, &command.id);
        let record = record.filter(|record| awaits_approval(record, &command)).ok_or_else(invalid_link)?;
        let arn =
            Arn::new("acm", &cluster::region(&*view), &account, format!("certificate/{}", command.id)).to_string();
        Ok(Approval { domain: command.domain, account: command.account, arn, names: record.names })
    }

    /// Approves the certificate of a link.
    ///
    /// # Errors
    /// As [`Self::approval`].
    pub async fn approve(&self, token: &str) -> Result<(), Fault> {
        Ok(self.host.propose_without_call::<_, AcmError>(self.decrypt_link(token)?).await?)
    }

    fn decrypt_link(&self, token: &str) -> Result<ApproveDomainCommand, AcmError> {
        let plaintext = self.host.vault.open_token(&SCOPE, token).map_err(|_| invalid_link())?;
        ApproveDomainCommand::decode(plaintext.as_slice()).map_err(|_| invalid_link())
    }

    /// Sends the e-mails about a domain of a certificate. False if they could not be sent.
    pub(crate) async fn send_emails(
        &self,
        mailer: &dyn Mailer,
        url: &str,
        call: &Call,
        record: &CertificateRecord,
        domain: &Domain,
    ) -> Result<bool, AcmError> {
        let command = ApproveDomainCommand {
            account: call.caller.account.to_string(),
            id: record.id.clone(),
            domain: domain.name.clone(),
            issued_at: record.issued_at,
        };
        let link = format!("{url}{}", self.host.vault.seal_token(&SCOPE, &command.encode_to_vec())?);

        let subject = format!("Certificate approval for {}", domain.name);
        let text = format!(
            "A certificate for {} was requested.\n\n\
             Domain: {}\nAWS account: {}\nRegion: {}\nCertificate: {}\n\n\
             If you know of this request, approve it here:\n\n{link}\n\n\
             If you do not, there is nothing to do. Without your approval, no certificate is issued.\n",
            record.domain_name, domain.name, command.account, call.region, record.id
        );

        let sent = mailer.send(&mailboxes(&domain.validation_domain), &subject, &text).await;
        Ok(sent.inspect_err(|cause| tracing::warn!(cause, "failed to send a certificate e-mail")).is_ok())
    }
}

/// Whether a domain's owner is to get e-mails now. Those about a renewal are sent again.
pub(crate) fn is_due(record: &CertificateRecord, domain: &Domain, now: u64) -> bool {
    domain.mailed_at == 0 || record.is_issued() && now >= domain.mailed_at + REMINDER_MILLIS
}

/// Whether a certificate waits for this approval.
fn awaits_approval(record: &CertificateRecord, command: &ApproveDomainCommand) -> bool {
    let is_pending = record.status == i32::from(CertificateStatus::PendingValidation) || record.is_issued();
    let is_approved_domain = |domain: &Domain| domain.name == command.domain;
    is_pending && record.issued_at == command.issued_at && record.domains.iter().any(is_approved_domain)
}

impl Command for ApproveDomainCommand {
    const KIND: u32 = kind::ACM + 12;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::certificate(view, &account, &self.id);
        let record = record.filter(|record| awaits_approval(record, &self)).ok_or_else(invalid_link)?;

        let mut changed = record.clone();
        let mut domains = record.domains_to_validate();
        // A repeated approval changes nothing. Moving `retry_at` would make apply discard the attempt in progress.
        if domains.iter().all(|domain| domain.name != self.domain || domain.is_validated()) {
            return Ok(Writes::new().into());
        }

        domains.iter_mut().filter(|domain| domain.name == self.domain).for_each(|domain| {
            domain.status = DomainStatus::Success.into();
        });
        changed.set_domains_to_validate(domains);
        changed.retry_at = at.as_millis();

        let mut writes = Writes::new();
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
