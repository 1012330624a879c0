//! AWS::CertificateManager::Certificate.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-certificatemanager-certificate.html>

use super::{added_tags, attribute, attributes, keys, members, pointer, tags, text, wanted_tags, with};
use crate::{Account, Physical};
use anyhow::{Result, bail};
use serde_json::{Value, json};
use template::{Attributes, Edit, Found, Wanted};

const SERVICE: &str = "acm";
const TAG: [&str; 2] = ["Key", "Value"];
const LOGGING: &str = "CertificateTransparencyLoggingPreference";
const ALTERNATIVE_NAMES: &str = "SubjectAlternativeNames";

async fn describe(account: &Account, arn: &str) -> Result<Option<Value>> {
    let response = account.find(SERVICE, "DescribeCertificate", json!({ "CertificateArn": arn })).await?;
    Ok(response.map(|mut response| response["Certificate"].take()))
}

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let Some(arn) = pointer::read(account, wanted, name).await? else { return Ok(None) };
    let Some(certificate) = describe(account, &arn).await? else { return Ok(None) };

    let mut found = members(&certificate, &["CertificateAuthorityArn", "DomainName"]);
    found.attributes = attributes(&["Ref"], &arn);
    found.members.insert(LOGGING, certificate["Options"][LOGGING].clone());

    // ACM always adds the domain to the alternative names. Leave it out unless the template lists it, too.
    let is_listed =
        |name: &&Value| **name != certificate["DomainName"] || keys(wanted, ALTERNATIVE_NAMES).contains(&text(name));
    found.members.insert(
        ALTERNATIVE_NAMES,
        super::principal::set(certificate[ALTERNATIVE_NAMES].as_array().into_iter().flatten().filter(is_listed)),
    );

    if wanted.value("Tags").is_some() {
        let listed = account.call(SERVICE, "ListTagsForCertificate", json!({ "CertificateArn": arn })).await?;
        found.members.insert("Tags", tags(&listed["Tags"], TAG));
    }
    Ok(Some(found))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    let request = wanted.request(&[
        "CertificateAuthorityArn",
        "DomainName",
        "DomainValidationOptions",
        "KeyAlgorithm",
        "ValidationMethod",
    ]);
    let mut request = with(
        request,
        "Options",
        json!({ LOGGING: wanted.value(LOGGING), "Export": wanted.value("CertificateExport") }),
    );
    let lists: [(&str, Value); 2] =
        [(ALTERNATIVE_NAMES, keys(wanted, ALTERNATIVE_NAMES).into()), ("Tags", wanted_tags(wanted, TAG))];
    for (member, list) in lists {
        if list != json!([]) {
            request.insert(member.to_owned(), list);
        }
    }

    let arn = text(&account.call(SERVICE, "RequestCertificate", request.into()).await?["CertificateArn"]);
    // A certificate has no name, so its ARN is recorded for `find`.
    pointer::write(account, wanted, name, &arn).await?;
    Ok(attributes(&["Ref"], &arn))
}

/// As on AWS, a stack waits until the certificate is issued, and shows the DNS records that this needs.
pub(super) async fn awaited(account: &Account, created: &Physical) -> Result<Option<String>> {
    let Some(certificate) = describe(account, created.id()).await? else { bail!("the certificate was deleted") };
    match certificate["Status"].as_str().unwrap_or_default() {
        "ISSUED" => Ok(None),
        "PENDING_VALIDATION" => {
            let domains = certificate["DomainValidationOptions"].as_array().into_iter().flatten();
            let format_record = |record: &Value| {
                ["Name", "Type", "Value"].map(|part| format!("{part}: {}", text(&record[part]))).join(",")
            };
            let records: Vec<_> =
                domains.filter_map(|domain| domain.get("ResourceRecord")).map(format_record).collect();
            Ok(Some(match records.is_empty() {
                true => "The certificate is pending validation".to_owned(),
                false => format!("Content of DNS Record is: {{{}}}", records.join("} {")),
            }))
        }
        status => bail!(
            "the certificate has the status {status}: {}",
            certificate["FailureReason"].as_str().unwrap_or("no reason")
        ),
    }
}

pub(super) async fn change(account: &Account, found: &Found, edits: &[Edit]) -> Result<()> {
    let call = async |operation, member: &str, value: Value| {
        account
            .call(SERVICE, operation, json!({ "CertificateArn": attribute(found, "Ref"), member: value }))
            .await
            .map(drop)
    };

    for edit in edits {
        if edit.name == LOGGING {
            call("UpdateCertificateOptions", "Options", json!({ LOGGING: edit.value })).await?;
        }
        if edit.name == "Tags" && !edit.added.is_empty() {
            call("AddTagsToCertificate", edit.name, added_tags(edit, TAG)).await?;
        }
        if edit.name == "Tags" && !edit.removed.is_empty() {
            call(
                "RemoveTagsFromCertificate",
                edit.name,
                edit.removed.iter().map(|key| json!({ "Key": key })).collect(),
            )
            .await?;
        }
    }
    Ok(())
}

pub(super) async fn delete(account: &Account, certificate: &Physical) -> Result<()> {
    account.remove(SERVICE, "DeleteCertificate", json!({ "CertificateArn": certificate.id() })).await
}
