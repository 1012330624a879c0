//! UpdateCertificateOptions: changes whether a certificate is to be in transparency logs, and how its domains are validated.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_UpdateCertificateOptions.html>. The preference is kept and shown; logs
//! are the issuer's. Only development clusters change the validation method, from e-mail to DNS. There every domain counts as validated.

use crate::tables::state::UpdateOptionsCommand;
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError};
use operation::{Call, Conditions, one};
use proto::Enumeration as _;
use proto::acm::v1::{
    CertificateType, UpdateCertificateOptionsRequest, UpdateCertificateOptionsResponse, ValidationMethod,
};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: UpdateCertificateOptionsRequest,
) -> Result<UpdateCertificateOptionsResponse, AcmError> {
    let arn = request.certificate_arn.as_deref();
    let options = request.options.unwrap_or_default();
    let method = options.validation_method.and_then(ValidationMethod::name_of);
    let conditions = |key: &str| if key == "acm:ValidationMethod" { one(method?) } else { None };
    let find =
        |view: &dyn View| acm.permitted(view, &call, "acm:UpdateCertificateOptions", arn, Conditions::of(&conditions));
    let command = |record: &CertificateRecord| {
        if record.origin() != CertificateType::AmazonIssued {
            let kind = if record.origin() == CertificateType::Imported { "imported" } else { "private" };
            return Err(AcmError::InvalidState(format!(
                "The UpdateCertificateOptions command is not permitted for {kind} certificates."
            )));
        }
        if options.export.is_some_and(|export| export != i32::from(record.export_option())) {
            return Err(AcmError::validation("Export option for certificates cannot be updated"));
        }

        let validation_method = options.validation_method.filter(|method| *method != record.validation_method);
        let is_migration = validation_method == Some(ValidationMethod::Dns.into())
            && record.validation_method == i32::from(ValidationMethod::Email);
        if validation_method.is_some() && !(is_migration && acm.public.is_none() && acm.host.is_dev()) {
            return Err(AcmError::validation("This cluster does not change the validation method of a certificate."));
        }

        let kept = record.logging_preference;
        Ok(UpdateOptionsCommand {
            account: call.caller.account.to_string(),
            id: record.id.clone(),
            logging_preference: options.certificate_transparency_logging_preference.unwrap_or(kept),
            validation_method: validation_method.unwrap_or_default(),
        })
    };
    acm.change(&call, find, command).await?;
    Ok(UpdateCertificateOptionsResponse {})
}

impl Command for UpdateOptionsCommand {
    const KIND: u32 = kind::ACM + 11;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        let mut changed = CertificateRecord { logging_preference: self.logging_preference, ..record.clone() };
        // 0 keeps the method.
        if self.validation_method != 0 {
            changed.validation_method = self.validation_method;
            changed.method_changed_at = at.as_millis();
            changed.domains.iter_mut().for_each(|domain| domain.validation_domain.clone_from(&domain.name));
        }

        let mut writes = Writes::new();
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
