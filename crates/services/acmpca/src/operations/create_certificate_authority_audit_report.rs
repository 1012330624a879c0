//! CreateCertificateAuthorityAuditReport: writes every certificate that an authority has issued to a bucket.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_CreateCertificateAuthorityAuditReport.html>,
//! <https://docs.aws.amazon.com/privateca/latest/userguide/PcaUpdateStatus.html>. The report is complete before the response.

use crate::authority_arn::AuthorityArn;
use crate::authority_event::AuthorityEvent;
use crate::limits::{REPORT_BYTES_MAX, REPORT_PAUSE_MILLIS, SMALL_REPORT_BYTES_MAX};
use crate::tables::state::CreateAuditReportCommand;
use crate::tables::{self, AuditReportRecord, AuthorityRecord, FORMAT};
use crate::{AcmPca, PcaError, audit_report};
use operation::{Call, Conditions};
use proto::acmpca::v1::{
    AuditReportResponseFormat as Format, CertificateAuthorityStatus as Status,
    CreateCertificateAuthorityAuditReportRequest, CreateCertificateAuthorityAuditReportResponse,
};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: CreateCertificateAuthorityAuditReportRequest,
) -> Result<CreateCertificateAuthorityAuditReportResponse, PcaError> {
    const ACTION: &str = "acm-pca:CreateCertificateAuthorityAuditReport";
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let format = request.audit_report_response_format();
    let bucket = request.s3_bucket_name().to_owned();

    // A second call for the same authority waits here, and then fails in `check_pause`.
    let _own_turn = pca.reports.acquire(call.caller.account.clone()).await;
    let mut large_turn = None;
    let (permit, report) = loop {
        let view = pca.host.read().await?;
        let (authority, permit) = pca.find(&*view, &call, ACTION, &name, Conditions::NONE)?;
        authority.record.check_not_deleted()?;
        let now = call.time(&*view);
        if ![Status::Active, Status::Disabled].contains(&authority.status(now)) {
            return Err(PcaError::InvalidState("is not in a valid state for creating an audit report.".to_owned()));
        }
        check_pause(&authority.record, now)?;
        if !pca.buckets.knows(&bucket, &call.caller.account) {
            return Err(PcaError::NotFound(format!("S3 bucket {bucket}.")));
        }

        let bytes_max = if large_turn.is_some() { REPORT_BYTES_MAX } else { SMALL_REPORT_BYTES_MAX };
        if let Some(report) = audit_report::write(&*view, &authority, format, bytes_max) {
            break (permit, report);
        }
        if large_turn.is_some() {
            let too_large = "The audit report would be too large. The option limits.expired_certificate_days deletes old certificates.";
            return Err(PcaError::Failed(too_large.to_owned()));
        }

        // One large report at a time, because each can need a gigabyte. The wait can be long, so everything is checked again.
        drop(view);
        large_turn = Some(pca.large_report.acquire(call.caller.account.clone()).await);
    };

    let report_id = operation::random_uuid().to_string();
    let extension = if format == Format::Csv { "csv" } else { "json" };
    let key = format!("audit-report/{}/{report_id}.{extension}", name.id);
    let written = pca.buckets.put(&bucket, &key, report).await;
    written.map_err(|cause| PcaError::Failed(format!("The audit report could not be written: {cause}")))?;

    let command = CreateAuditReportCommand {
        account: name.account.to_string(),
        authority_id: name.id,
        report_id: report_id.clone(),
        report: Some(AuditReportRecord { format: FORMAT, bucket, key: key.clone(), created_at: 0 }),
    };
    pca.host.propose::<_, PcaError>(&call, permit, command).await?;
    Ok(CreateCertificateAuthorityAuditReportResponse { audit_report_id: Some(report_id), s3_key: Some(key) })
}

fn check_pause(record: &AuthorityRecord, now: Timestamp) -> Result<(), PcaError> {
    let is_early = record.reported_at != 0 && now.as_millis() < record.reported_at + REPORT_PAUSE_MILLIS;
    if is_early { Err(PcaError::ReportTooEarly) } else { Ok(()) }
}

impl Command for CreateAuditReportCommand {
    const KIND: u32 = kind::ACMPCA + 14;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let report = self.report.expect("a command carries its report");
        tables::change(view, &self.account, &self.authority_id, |record, writes| {
            check_pause(record, at)?;
            record.reported_at = at.as_millis();
            let row = tables::report_rows(&account, &self.authority_id).text(&self.report_id);
            writes.put_message(row, &AuditReportRecord { created_at: at.as_millis(), ..report });
            let event = AuthorityEvent::ReportGeneration(&self.report_id);
            event.emit(view, writes, at, &account, &self.authority_id);
            Ok(())
        })
    }
}
