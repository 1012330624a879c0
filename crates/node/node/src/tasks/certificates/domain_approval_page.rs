//! The page on which the owner of a domain approves a certificate. The link to it came by e-mail. Opening it changes nothing, because
//! mail filters do so too.

use acm::{Acm, Approval};
use async_trait::async_trait;
use audit_record::Resource;
use gateway::{Site, SiteRequest, SiteResponse};
use http::Method;
use operation::{Fault, FaultKind};
use std::sync::Arc;

/// The first part of its path.
pub(crate) const PATH: &str = "certificate-approval";

/// The page behind a link of a suspended account.
pub(crate) const SUSPENDED: &str = "<h1>The account is suspended</h1>";

/// The approvals of a Region.
pub(crate) struct ApprovalSite(pub(crate) Arc<Acm>);

#[async_trait]
impl Site for ApprovalSite {
    fn service(&self) -> &'static str {
        "acm"
    }

    async fn respond(&self, request: SiteRequest) -> SiteResponse {
        let approval = self.0.approval(&request.path).await;
        if request.method != Method::POST {
            return page("GetCertificateApproval", approval.map(|approval| approval_form(&approval)));
        }

        let certificate = approval.as_ref().ok().map(|approval| resource("AWS::ACM::Certificate", &approval.arn));
        let approved = match approval {
            Ok(approval) => self.0.approve(&request.path).await.map(|()| thanks(&approval)),
            Err(fault) => Err(fault),
        };
        SiteResponse { resource: certificate, ..page("ApproveCertificate", approved) }
    }
}

/// The approval form. Nothing is escaped: domain names, accounts and ARNs have no characters that HTML reserves.
fn approval_form(Approval { domain, account, arn, names }: &Approval) -> String {
    let names = names.join(", ");
    format!(
        "<h1>Approve a certificate for {domain}?</h1>\n<dl><dt>Names<dd>{names}<dt>AWS account<dd>{account}\
         <dt>Certificate<dd>{arn}</dl>\n<p>Approve only if you know of this request.</p>\n\
         <form method=\"post\"><button>I approve</button></form>"
    )
}

fn thanks(approval: &Approval) -> String {
    format!("<h1>Approved</h1>\n<p>Thank you. You approved a certificate for {}.</p>", approval.domain)
}

fn page(operation: &'static str, content: Result<String, Fault>) -> SiteResponse {
    let (status, content, error) = match content {
        Ok(content) => (200, content, None),
        Err(fault) if fault.kind == FaultKind::NotFound => {
            let text = "The certificate was issued or deleted, or the time for its approval is over.";
            (404, format!("<h1>This link is not valid any more</h1>\n<p>{text}</p>"), Some(fault))
        }
        Err(fault) if fault.kind == FaultKind::Denied => (403, SUSPENDED.to_owned(), Some(fault)),
        Err(fault) => (503, "<h1>Please try again</h1>".to_owned(), Some(fault)),
    };
    html("Certificate approval", operation, status, error, &content)
}

/// The resource of a link, for its audit record.
pub(crate) fn resource(kind: &'static str, arn: &str) -> Resource<'static> {
    // An ARN is `arn:partition:service:region:account:resource`.
    let account_id = arn.split(':').nth(4).unwrap_or_default().to_owned().into();
    Resource { account_id, kind, arn: arn.to_owned().into() }
}

/// A page for people.
pub(crate) fn html(
    title: &str,
    operation: &'static str,
    status: u16,
    error: Option<Fault>,
    content: &str,
) -> SiteResponse {
    let head = format!("<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>{title}</title>\n");
    SiteResponse {
        operation,
        resource: None,
        error,
        status,
        content_type: "text/html; charset=utf-8",
        // With `no-referrer`, browsers would hide the form's origin, which development clusters check.
        headers: vec![("referrer-policy", "same-origin".to_owned()), ("x-frame-options", "DENY".to_owned())],
        body: format!("{head}{content}\n").into_bytes(),
    }
}
