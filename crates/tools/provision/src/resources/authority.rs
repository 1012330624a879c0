//! AWS::ACMPCA::CertificateAuthority and AWS::ACMPCA::Permission.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-acmpca-certificateauthority.html>

use super::principal::set;
use super::{added_tags, attribute, attributes, keys, members, pointer, tags, text, wanted_tags, with};
use crate::{Account, Physical};
use anyhow::Result;
use serde_json::{Map, Value, json};
use template::{Attributes, Edit, Found, Wanted};

pub(super) const SERVICE: &str = "acm-pca";
const TAG: [&str; 2] = ["Key", "Value"];
const CONFIGURATION: [&str; 4] = ["CsrExtensions", "KeyAlgorithm", "SigningAlgorithm", "Subject"];
const SETTINGS: [&str; 3] = ["KeyStorageSecurityStandard", "RevocationConfiguration", "UsageMode"];
/// Maximum number of tags of a CA.
const TAGS_MAX: u32 = 50;

/// Returns a request with the CA's ARN.
pub(super) fn named(arn: &str) -> Map<String, Value> {
    with(Map::new(), "CertificateAuthorityArn", arn)
}

/// Returns a CA. `None` if it does not exist, or is deleted but still restorable.
pub(super) async fn describe(account: &Account, arn: &str) -> Result<Option<Value>> {
    let response = account.find(SERVICE, "DescribeCertificateAuthority", named(arn).into()).await?;
    Ok(response
        .map(|mut response| response["CertificateAuthority"].take())
        .filter(|authority| authority["Status"] != "DELETED"))
}

pub(super) async fn set_status(account: &Account, arn: &str, status: &str) -> Result<()> {
    account.call(SERVICE, "UpdateCertificateAuthority", with(named(arn), "Status", status).into()).await.map(drop)
}

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let Some(arn) = pointer::read(account, wanted, name).await? else { return Ok(None) };
    let Some(authority) = describe(account, &arn).await? else { return Ok(None) };

    let mut found = members(&authority, &[&SETTINGS[..], &["Type"]].concat());
    found.members.extend(members(&authority["CertificateAuthorityConfiguration"], &CONFIGURATION).members);
    found.attributes = read_attributes(account, &arn).await?;
    if wanted.value("Tags").is_some() {
        let listed = account.call(SERVICE, "ListTags", with(named(&arn), "MaxResults", TAGS_MAX).into()).await?;
        found.members.insert("Tags", tags(&listed["Tags"], TAG));
    }
    Ok(Some(found))
}

/// Returns the attributes, of which one is the CA's certificate signing request.
async fn read_attributes(account: &Account, arn: &str) -> Result<Attributes> {
    let response = account.call(SERVICE, "GetCertificateAuthorityCsr", named(arn).into()).await?;
    let mut all = attributes(&["Ref", "Arn"], arn);
    all.extend(attributes(&["CertificateSigningRequest"], &text(&response["Csr"])));
    Ok(all)
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    let mut request =
        with(wanted.request(&SETTINGS), "CertificateAuthorityConfiguration", wanted.request(&CONFIGURATION));
    let tags = wanted_tags(wanted, TAG);
    if tags != json!([]) {
        request.insert("Tags".to_owned(), tags);
    }
    let request = with(request, "CertificateAuthorityType", wanted.value("Type").cloned());

    let arn =
        text(&account.call(SERVICE, "CreateCertificateAuthority", request.into()).await?["CertificateAuthorityArn"]);
    // A CA has no name, so its ARN is recorded for `find`.
    pointer::write(account, wanted, name, &arn).await?;
    read_attributes(account, &arn).await
}

pub(super) async fn change(account: &Account, found: &Found, edits: &[Edit]) -> Result<()> {
    let call = async |operation, member, value: Value| {
        account.call(SERVICE, operation, with(named(attribute(found, "Arn")), member, value).into()).await.map(drop)
    };

    for edit in edits {
        if edit.name == "RevocationConfiguration" {
            let mut settings = edit.value.clone().unwrap_or_default();
            // A part that the template leaves out is disabled explicitly.
            for part in ["CrlConfiguration", "OcspConfiguration"] {
                if settings.get(part).is_none() {
                    settings[part] = json!({ "Enabled": false });
                }
            }
            call("UpdateCertificateAuthority", edit.name, settings).await?;
        } else if edit.name == "Tags" {
            if !edit.added.is_empty() {
                call("TagCertificateAuthority", edit.name, added_tags(edit, TAG)).await?;
            }
            if !edit.removed.is_empty() {
                call(
                    "UntagCertificateAuthority",
                    edit.name,
                    edit.removed.iter().map(|key| json!({ "Key": key })).collect(),
                )
                .await?;
            }
        }
    }
    Ok(())
}

/// Disables the CA first, because an active one cannot be deleted. It can be restored for 30 days.
pub(super) async fn delete(account: &Account, authority: &Physical) -> Result<()> {
    disable(account, authority.id()).await?;
    account.remove(SERVICE, "DeleteCertificateAuthority", named(authority.id()).into()).await
}

pub(super) async fn disable(account: &Account, arn: &str) -> Result<()> {
    match describe(account, arn).await? {
        Some(authority) if authority["Status"] == "ACTIVE" => set_status(account, arn, "DISABLED").await,
        _ => Ok(()),
    }
}

pub(super) async fn find_permission(account: &Account, wanted: &Wanted<'_>, arn: &str) -> Result<Option<Found>> {
    let listed = account.find(SERVICE, "ListPermissions", named(arn).into()).await?.unwrap_or_default();
    let mut all = listed["Permissions"].as_array().into_iter().flatten();
    let permission = all.find(|permission| Some(&permission["Principal"]) == wanted.value("Principal"));
    let actions = permission.map(|permission| set(permission["Actions"].as_array().into_iter().flatten()));
    Ok(actions.map(|actions| Found { members: [("Actions", actions)].into(), ..Found::default() }))
}

fn permission_request(arn: &str, members: &Map<String, Value>) -> Map<String, Value> {
    let member = |name: &str| Some((name.to_owned(), members.get(name)?.clone()));
    named(arn).into_iter().chain(["Principal", "SourceAccount"].into_iter().filter_map(member)).collect()
}

pub(super) async fn create_permission(account: &Account, wanted: &Wanted<'_>, arn: &str) -> Result<Attributes> {
    let request = with(
        permission_request(arn, &wanted.request(&["Principal", "SourceAccount"])),
        "Actions",
        keys(wanted, "Actions"),
    );
    account.call(SERVICE, "CreatePermission", request.into()).await?;
    Ok(Attributes::new())
}

/// Deletes and creates a permission, because the API cannot change one.
pub(super) async fn recreate_permission(account: &Account, wanted: &Wanted<'_>, arn: &str) -> Result<()> {
    delete_permission(account, arn, &wanted.request(&["Principal", "SourceAccount"])).await?;
    create_permission(account, wanted, arn).await.map(drop)
}

pub(super) async fn delete_permission(account: &Account, arn: &str, members: &Map<String, Value>) -> Result<()> {
    match describe(account, arn).await? {
        Some(_) => account.remove(SERVICE, "DeletePermission", permission_request(arn, members).into()).await,
        None => Ok(()),
    }
}
