//! AWS::ACMPCA::Certificate, which a private CA issues, and AWS::ACMPCA::CertificateAuthorityActivation, which gives a CA its own.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-acmpca-certificate.html>,
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-acmpca-certificateauthorityactivation.html>

use super::authority::{self, SERVICE, named};
use super::{attributes, members, pointer, text, with};
use crate::Account;
use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use serde_json::Value;
use template::{Attributes, Edit, Found, Wanted};

/// Returns a property as a member of the type blob.
fn blob(wanted: &Wanted<'_>, name: &str) -> Option<String> {
    wanted.value(name).map(|pem| BASE64.encode(text(pem)))
}

pub(super) async fn find_certificate(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let Some(arn) = pointer::read(account, wanted, name).await? else { return Ok(None) };
    // A certificate's ARN begins with its CA's. One of another CA counts as missing, so that a new one is issued.
    let issuer = wanted.value("CertificateAuthorityArn").map(text).filter(|issuer| arn.starts_with(issuer));
    let Some(issuer) = issuer else { return Ok(None) };
    Ok(issued(account, &issuer, &arn).await?.map(|attributes| Found { attributes, ..Found::default() }))
}

async fn issued(account: &Account, issuer: &str, arn: &str) -> Result<Option<Attributes>> {
    let response = account.find(SERVICE, "GetCertificate", with(named(issuer), "CertificateArn", arn).into()).await?;
    let certificate = response.map(|response| attributes(&["Certificate"], &text(&response["Certificate"])));
    Ok(certificate.map(|certificate| certificate.into_iter().chain(attributes(&["Ref", "Arn"], arn)).collect()))
}

pub(super) async fn issue(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    let names = [
        "ApiPassthrough",
        "CertificateAuthorityArn",
        "SigningAlgorithm",
        "TemplateArn",
        "Validity",
        "ValidityNotBefore",
    ];
    let request = with(wanted.request(&names), "Csr", blob(wanted, "CertificateSigningRequest"));
    let issuer = text(&request["CertificateAuthorityArn"]);

    let arn = text(&account.call(SERVICE, "IssueCertificate", request.into()).await?["CertificateArn"]);
    // A certificate has no name, so its ARN is recorded for `find_certificate`.
    pointer::write(account, wanted, name, &arn).await?;
    issued(account, &issuer, &arn).await?.context("the CA does not have the new certificate")
}

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, arn: &str) -> Result<Option<Found>> {
    let authority =
        authority::describe(account, arn).await?.filter(|authority| authority["Status"] != "PENDING_CERTIFICATE");
    let Some(authority) = authority else { return Ok(None) };

    let installed = account.call(SERVICE, "GetCertificateAuthorityCertificate", named(arn).into()).await?;
    let mut found = Found {
        attributes: chain(&installed["Certificate"], installed.get("CertificateChain")),
        ..members(&authority, &["Status"])
    };

    // If the template has the same certificate apart from white space, report its text, so that nothing differs.
    let is_installed =
        |pem: &&Value| text(pem).split_whitespace().eq(text(&installed["Certificate"]).split_whitespace());
    found.members.insert(
        "Certificate",
        wanted.value("Certificate").filter(is_installed).unwrap_or(&installed["Certificate"]).clone(),
    );
    Ok(Some(found))
}

fn chain(certificate: &Value, rest: Option<&Value>) -> Attributes {
    let parts: Vec<_> = [certificate].into_iter().chain(rest).map(|pem| text(pem).trim().to_owned()).collect();
    attributes(&["CompleteCertificateChain"], &parts.join("\n"))
}

pub(super) async fn activate(account: &Account, wanted: &Wanted<'_>, arn: &str, edits: &[Edit]) -> Result<Attributes> {
    if edits.iter().any(|edit| edit.name != "Status") {
        let request = with(named(arn), "Certificate", blob(wanted, "Certificate"));
        let request = with(request, "CertificateChain", blob(wanted, "CertificateChain"));
        account.call(SERVICE, "ImportCertificateAuthorityCertificate", request.into()).await?;
    }

    // A CA that an earlier activation has left disabled stays so after the import.
    let status = wanted.value("Status").map_or_else(|| "ACTIVE".to_owned(), text);
    if authority::describe(account, arn).await?.is_some_and(|authority| authority["Status"] != *status) {
        authority::set_status(account, arn, &status).await?;
    }
    Ok(chain(wanted.value("Certificate").unwrap_or(&Value::Null), wanted.value("CertificateChain")))
}
