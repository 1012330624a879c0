//! ResendValidationEmail: sends the e-mails about a domain again, and to another domain's mailboxes if the request names one.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_ResendValidationEmail.html>. The leader sends them within a second.
//! Development clusters send none: every domain counts as validated at once, before a client could ask for another e-mail.

use crate::renewal::is_being_renewed;
use crate::tables::state::{Domain, ResendEmailCommand};
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError, domain_validation};
use operation::{Call, Conditions};
use proto::acm::v1::{
    CertificateStatus, ResendValidationEmailRequest, ResendValidationEmailResponse, ValidationMethod,
};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: ResendValidationEmailRequest,
) -> Result<ResendValidationEmailResponse, AcmError> {
    let name = request.domain();
    let validation_domain = request.validation_domain().to_ascii_lowercase();
    let find = |view: &dyn View| {
        acm.permitted(view, &call, "acm:ResendValidationEmail", request.certificate_arn.as_deref(), Conditions::NONE)
    };
    let is_development = acm.public.is_none() && acm.host.is_dev();
    let command = |record: &CertificateRecord| {
        if !(is_development && is_by_email(record)) {
            check_waiting(record)?;
        }

        let invalid = |text: String| Err(AcmError::InvalidDomainValidation(text));
        let Some(domain) = record.domains.iter().find(|domain| domain.name.eq_ignore_ascii_case(name)) else {
            return invalid(format!("The domain {name} is not in the certificate."));
        };
        if !domain_validation::covers(&validation_domain, name) {
            return invalid(format!(
                "The validation domain {validation_domain} must be the domain {name} or a superdomain of it."
            ));
        }

        Ok(ResendEmailCommand {
            account: call.caller.account.to_string(),
            id: record.id.clone(),
            domain: domain.name.clone(),
            validation_domain: domain_validation::stored_validation_domain(
                &*acm.host.replica.local(),
                &validation_domain,
            ),
        })
    };

    if is_development {
        // Only validate the request: a development cluster sends no e-mails.
        command(&acm.host.decide(find).await?.record)?;
        return Ok(ResendValidationEmailResponse {});
    }
    acm.change(&call, find, command).await?;
    Ok(ResendValidationEmailResponse {})
}

fn is_by_email(record: &CertificateRecord) -> bool {
    record.validation_method == i32::from(ValidationMethod::Email)
}

/// Rejects a certificate that is not waiting for approval.
fn check_waiting(record: &CertificateRecord) -> Result<(), AcmError> {
    let is_pending = record.status == i32::from(CertificateStatus::PendingValidation);
    if is_by_email(record) && (is_pending || is_being_renewed(record)) {
        return Ok(());
    }
    let text = "Validation e-mails can only be sent for a certificate that waits for its validation by e-mail.";
    Err(AcmError::InvalidState(text.to_owned()))
}

impl Command for ResendEmailCommand {
    const KIND: u32 = kind::ACM + 13;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        check_waiting(&record)?;

        // Resetting `mailed_at` makes the domain's e-mails due at the next attempt.
        let again = |domain: Domain| match domain.name == self.domain {
            true => Domain { validation_domain: self.validation_domain.clone(), mailed_at: 0, ..domain },
            false => domain,
        };
        let mut changed = CertificateRecord { retry_at: at.as_millis(), ..record.clone() };
        changed.set_domains_to_validate(record.domains_to_validate().into_iter().map(again).collect());

        let mut writes = Writes::new();
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
