//! DescribeCertificateAuthorityAuditReport: where an audit report was written.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_DescribeCertificateAuthorityAuditReport.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::{self, AuditReportRecord};
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions};
use proto::acmpca::v1::{
    AuditReportStatus, DescribeCertificateAuthorityAuditReportRequest, DescribeCertificateAuthorityAuditReportResponse,
};
use proto::timestamp;
use state_machine::get_message;
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: DescribeCertificateAuthorityAuditReportRequest,
) -> Result<DescribeCertificateAuthorityAuditReportResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let view = pca.host.read().await?;
    // Authorizes the call, and checks that the authority exists.
    let _found = pca.find(&*view, &call, "acm-pca:DescribeCertificateAuthorityAuditReport", &name, Conditions::NONE)?;

    let row = tables::report_rows(&name.account, &name.id).text(request.audit_report_id());
    let report: Option<AuditReportRecord> = get_message(&*view, row.as_bytes());
    let report = report.ok_or_else(|| PcaError::NotFound("specified audit report.".to_owned()))?;

    Ok(DescribeCertificateAuthorityAuditReportResponse {
        audit_report_status: Some(AuditReportStatus::Success.into()),
        s3_bucket_name: Some(report.bucket),
        s3_key: Some(report.key),
        created_at: Some(timestamp(report.created_at)),
    })
}
