//! AWS::RAM::ResourceShare.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-ram-resourceshare.html>

use super::{attribute, attributes, keys, tag_pairs};
use crate::apply::accounts::{Account, answer};
use anyhow::{Context as _, Result, ensure};
use proto::ram::v1::ResourceShareAssociationStatus::{Associated, Associating};
use proto::ram::v1::{
    AssociateResourceShareRequest, CreateResourceShareRequest, DisassociateResourceShareRequest,
    GetResourceShareAssociationsRequest, GetResourceSharesRequest, ResourceOwner, ResourceShareAssociationType,
    ResourceShareStatus, Tag, TagResourceRequest, UntagResourceRequest, UpdateResourceShareRequest,
};
use serde_json::{Map, Value};
use template::{Attributes, Edit, Found, Wanted};

const ARN: [&str; 2] = ["Ref", "Arn"];

pub(super) async fn find(account: &Account, name: &str) -> Result<Option<Found>> {
    let mut request = GetResourceSharesRequest { name: Some(name.to_owned()), ..Default::default() };
    request.resource_owner = Some(ResourceOwner::Self_.into());
    request.set_resource_share_status(ResourceShareStatus::Active);
    let mut shares =
        answer("ram GetResourceShares", account.client.ram().get_resource_shares(request).await)?.resource_shares;
    ensure!(shares.len() < 2, "several resource shares have the name {name}");
    let Some(share) = shares.pop() else { return Ok(None) };
    let arn = share.resource_share_arn();
    let members = [
        ("AllowExternalPrincipals", share.allow_external_principals().into()),
        ("Principals", associated(account, arn, ResourceShareAssociationType::Principal).await?),
        ("ResourceArns", associated(account, arn, ResourceShareAssociationType::Resource).await?),
        ("Tags", share.tags.iter().map(|tag| (tag.key(), tag.value())).collect()),
    ];
    Ok(Some(Found { attributes: attributes(&ARN, arn), members: members.into() }))
}

/// Returns the principals or the resources of a share, also those with an open invitation.
async fn associated(account: &Account, arn: &str, kind: ResourceShareAssociationType) -> Result<Value> {
    let (mut all, mut next_token) = (Map::new(), None);
    loop {
        let (association_type, resource_share_arns) = (Some(kind.into()), vec![arn.to_owned()]);
        let request = GetResourceShareAssociationsRequest {
            association_type,
            resource_share_arns,
            next_token,
            ..Default::default()
        };
        let page = account.client.ram().get_resource_share_associations(request).await;
        let page = answer("ram GetResourceShareAssociations", page)?;
        let current =
            page.resource_share_associations.iter().filter(|one| matches!(one.status(), Associated | Associating));
        all.extend(current.map(|one| (one.associated_entity().to_owned(), Value::Null)));
        next_token = page.next_token;
        if next_token.is_none() {
            return Ok(all.into());
        }
    }
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    let request = CreateResourceShareRequest {
        name: Some(name.to_owned()),
        resource_arns: keys(wanted, "ResourceArns"),
        principals: keys(wanted, "Principals"),
        permission_arns: keys(wanted, "PermissionArns"),
        tags: tag_pairs(wanted.value("Tags").and_then(Value::as_object).into_iter().flatten(), tag),
        allow_external_principals: wanted.value("AllowExternalPrincipals").and_then(Value::as_bool),
        ..Default::default()
    };
    let share =
        answer("ram CreateResourceShare", account.client.ram().create_resource_share(request).await)?.resource_share;
    Ok(attributes(&ARN, share.context("the cluster's response has no share")?.resource_share_arn()))
}

fn tag(key: Option<String>, value: Option<String>) -> Tag {
    Tag { key, value }
}

/// Removes before it adds, so that a new principal never has a resource that is taken out.
pub(super) async fn change(account: &Account, found: &Found, edits: &[Edit]) -> Result<()> {
    let (mut ram, arn) = (account.client.ram(), || Some(attribute(found, "Arn").to_owned()));
    let edit = |name: &str| edits.iter().find(|edit| edit.name == name);
    let [principals, resource_arns, tag_keys] = ["Principals", "ResourceArns", "Tags"]
        .map(|name| edit(name).map(|edit| edit.removed.clone()).unwrap_or_default());
    if !principals.is_empty() || !resource_arns.is_empty() {
        let request = DisassociateResourceShareRequest {
            resource_share_arn: arn(),
            principals,
            resource_arns,
            ..Default::default()
        };
        answer("ram DisassociateResourceShare", ram.disassociate_resource_share(request).await)?;
    }
    if let Some(allow_external_principals) = edit("AllowExternalPrincipals").map(|edit| edit.value.as_ref()?.as_bool())
    {
        let request =
            UpdateResourceShareRequest { resource_share_arn: arn(), allow_external_principals, ..Default::default() };
        answer("ram UpdateResourceShare", ram.update_resource_share(request).await)?;
    }
    let added = |name| edit(name).into_iter().flat_map(|edit| &edit.added).map(|(key, value)| (key, value));
    let [principals, resource_arns] =
        ["Principals", "ResourceArns"].map(|name| added(name).map(|(key, _)| key.clone()).collect::<Vec<_>>());
    if !principals.is_empty() || !resource_arns.is_empty() {
        let request = AssociateResourceShareRequest {
            resource_share_arn: arn(),
            principals,
            resource_arns,
            ..Default::default()
        };
        answer("ram AssociateResourceShare", ram.associate_resource_share(request).await)?;
    }
    let tags = tag_pairs(added("Tags"), tag);
    if !tags.is_empty() {
        let request = TagResourceRequest { resource_share_arn: arn(), tags, ..Default::default() };
        answer("ram TagResource", ram.tag_resource(request).await)?;
    }
    if !tag_keys.is_empty() {
        let request = UntagResourceRequest { resource_share_arn: arn(), tag_keys, ..Default::default() };
        answer("ram UntagResource", ram.untag_resource(request).await)?;
    }
    Ok(())
}
