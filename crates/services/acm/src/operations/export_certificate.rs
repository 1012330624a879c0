//! ExportCertificate: a certificate with its chain, and its private key encrypted under the caller's passphrase.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_ExportCertificate.html>

use crate::acme::check_has_key;
use crate::operations::get_certificate::check_issued;
use crate::tables::state::RecordExportCommand;
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError, pem};
use crypto::Secret;
use operation::Call;
use proto::acm::v1::{ExportCertificateRequest, ExportCertificateResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

/// Characters that are not allowed in a passphrase.
const FORBIDDEN: &[u8] = b"#$%";

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: ExportCertificateRequest,
) -> Result<ExportCertificateResponse, AcmError> {
    let passphrase = Secret::new(request.passphrase.unwrap_or_default().into());
    let is_allowed = |byte: &u8| byte.is_ascii() && !FORBIDDEN.contains(byte);
    if !passphrase.expose_secret().iter().all(is_allowed) {
        return Err(AcmError::validation("The passphrase can have any ASCII character except #, $, or %."));
    }

    let arn = request.certificate_arn.as_deref();
    let find = |view: &dyn View| {
        let (found, key_permit) = acm.permit_export(view, &call, arn)?;
        check_exportable(&found.record)?;
        Ok::<_, AcmError>((found.permit, (found.record.id, key_permit)))
    };
    let (permit, (id, key_permit)) = acm.host.decide(find).await?;

    // `decide` may have used a stale local view. Read the certificate and its key behind a barrier.
    let view = acm.host.read().await?;
    let account = &call.caller.account;
    let record = tables::existing(&*view, account, &id)?;
    let key = tables::key(&*view, account, &record.id).expect("an issued certificate has a key");
    let private_key = acm.open_key(&*view, &call, &key_permit, &key).await?;
    drop(view);
    let private_key = crypto::encrypt_private_key(&private_key, &passphrase)?;

    let command =
        RecordExportCommand { account: account.to_string(), id: record.id.clone(), issued_at: record.issued_at };
    acm.host.propose::<_, AcmError>(&call, permit, command).await?;
    Ok(ExportCertificateResponse {
        certificate: Some(pem::write([&record.certificate])),
        certificate_chain: (!key.chain.is_empty()).then(|| pem::write(&key.chain)),
        private_key: Some(private_key),
    })
}

/// Rejects a certificate that was never issued, or whose private key cannot be exported.
pub(crate) fn check_exportable(record: &CertificateRecord) -> Result<(), AcmError> {
    check_has_key(record)?;
    if !record.is_exportable() {
        return Err(AcmError::validation(
            "The certificate cannot be exported. Only private certificates, and public certificates that were requested \
             with the export option, can be exported.",
        ));
    }
    check_issued(record)
}

impl Command for RecordExportCommand {
    const KIND: u32 = kind::ACM + 6;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    /// The export of a certificate that was renewed meanwhile does not count.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        let mut writes = Writes::new();
        if record.issued_at == self.issued_at {
            let exported = CertificateRecord { exported_at: at.as_millis(), ..record.clone() };
            tables::put_certificate(view, &mut writes, &account, Some(&record), &exported);
        }
        Ok(writes.into())
    }
}
