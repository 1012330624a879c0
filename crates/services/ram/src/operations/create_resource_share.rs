//! CreateResourceShare: shares resources with principals of other accounts. Each of them gets an invitation.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_CreateResourceShare.html>. A second request with the same
//! client token returns the first one's share.

use crate::limits::{CLIENT_TOKEN_CHARACTERS_MAX, RESOURCES_MAX, SHARES_MAX};
use crate::share::{self, Share};
use crate::tables::state::{CreateShareCommand, NewResource, ShareReply};
use crate::tables::{FORMAT, PrincipalRecord, ShareRecord};
use crate::{Ram, RamError, permission, resource, tables};
use operation::{Call, Conditions, Resource, one, tag};
use prost::Message as _;
use proto::ram::v1::{CreateResourceShareRequest, CreateResourceShareResponse};
use state_machine::table_size::TableSize;
use state_machine::{
    AccountId, Applied, Command, Partition, Refusal, Table, Timestamp, View, Writes, feature_level, kind,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// From this feature level on, a resource counts once towards the limit of a share, however often it is added.
const DISTINCT_RESOURCES_LEVEL: u32 = 3;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: CreateResourceShareRequest,
) -> Result<CreateResourceShareResponse, RamError> {
    check_supported(&request)?;
    let request_hash = crypto::sha256(&request.encode_to_vec()).to_vec();
    let CreateResourceShareRequest { name, resource_arns, principals, client_token, .. } = request;
    let name = name.unwrap_or_default();
    share::check_name(&name)?;
    check_token(client_token.as_deref().unwrap_or_default())?;
    let is_external = request.allow_external_principals.unwrap_or(true);
    let tags = tag::parse(request.tags)?;
    let permissions = permission::parse(&request.permission_arns, &Partition::of(&call.region))?;

    let conditions = |key: &str| match key {
        "ram:RequestedAllowsExternalPrincipals" => one(is_external),
        _ => request_condition(&resource_arns, &principals, key).or_else(|| tag::condition(&tags, key)),
    };

    let share_id = operation::random_uuid().to_string();
    let decide = |view: &dyn View| {
        let all = share::all(&call);
        let permit = ram.host.permit(
            view,
            &call,
            "ram:CreateResourceShare",
            Resource::untagged(&all),
            Conditions::of(&conditions),
        )?;
        let (permit, resources) = ram.permit_resources(view, &call, permit, &resource_arns, &permissions)?;
        let share = ShareRecord {
            format: FORMAT,
            share_id: share_id.clone(),
            name: name.clone(),
            tags: call.with_stack_tags(&tags),
            principals: ram.invited(view, &call, &principals, &[], !is_external)?,
            permissions: permissions.clone(),
            internal: !is_external,
            client_token: client_token.clone().unwrap_or_default(),
            request_hash: request_hash.clone(),
            ..ShareRecord::default()
        };
        let account = call.caller.account.to_string();
        Ok((permit, CreateShareCommand { account, share: Some(share), resources, policy_id: String::new() }))
    };

    let record = ram.change(&call, decide).await?.share.expect("the reply has the share");
    call.details.set_created(&call.own_resource(operation::ResourceType::Share, &record.share_id));
    let resource_share = Some(Share::new(&call.caller.account, record).shown(&call));
    Ok(CreateResourceShareResponse { resource_share, client_token })
}

/// Rejects members that need an organization, service principals or customer managed permissions.
fn check_supported(request: &CreateResourceShareRequest) -> Result<(), RamError> {
    let unsupported = [
        ("sources", !request.sources.is_empty()),
        ("permissionTemplateParameters", !request.permission_template_parameters.is_empty()),
        ("resourceShareConfiguration", request.resource_share_configuration.is_some()),
    ];
    match unsupported.iter().find(|(_, is_given)| *is_given) {
        Some((member, _)) => Err(RamError::invalid(format!("{member} is not supported."))),
        None => Ok(()),
    }
}

/// Rejects a long client token, because the share's record contains it.
fn check_token(token: &str) -> Result<(), RamError> {
    let max = CLIENT_TOKEN_CHARACTERS_MAX;
    if token.chars().count() > max {
        return Err(RamError::invalid(format!("A client token has at most {max} characters.")));
    }
    Ok(())
}

/// The condition keys about the resources and principals in a request.
pub(crate) fn request_condition(resources: &[String], principals: &[String], key: &str) -> Option<Vec<String>> {
    let values = match key {
        "ram:ResourceArn" => resources.to_vec(),
        "ram:RequestedResourceType" => resource::requested_types(resources),
        "ram:Principal" => {
            principals.iter().map(|name| account_of_root(name).unwrap_or_else(|| name.clone())).collect()
        }
        _ => Vec::new(),
    };
    (!values.is_empty()).then_some(values)
}

/// The account of a root's ARN. Policies see an account by its id, however the request spells it.
fn account_of_root(principal: &str) -> Option<String> {
    let arn = principal.parse::<state_machine::Arn>().ok().filter(|arn| arn.resource() == "root")?;
    Some(arn.account().to_owned())
}

impl Command for CreateShareCommand {
    const KIND: u32 = kind::RAM;
    type Reply = ShareReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ShareReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut share = self.share.expect("a command has its share");

        if let Some(previous) = tables::share_of_token(view, &account, &share.client_token) {
            if previous.request_hash != share.request_hash {
                return Err(RamError::TokenMismatch.into());
            }
            return Ok(Applied { writes: Writes::new(), reply: ShareReply { share: Some(previous) } });
        }

        if TableSize::read(view, &account, Table::Shares).rows >= SHARES_MAX {
            return Err(RamError::Limit { limit: SHARES_MAX, what: "resource shares".to_owned() }.into());
        }

        share.created_at = at.as_millis();
        share.updated_at = at.as_millis();
        for principal in &mut share.principals {
            principal.created_at = at.as_millis();
            principal.updated_at = at.as_millis();
        }
        dedup(&mut share.principals);

        let mut writes = Writes::new();
        // A promoted share replaces the parameter policy `policy_id`, which is removed in the same commit.
        if !self.policy_id.is_empty() && !ssm::end_policy(view, &mut writes, &account, &self.policy_id) {
            return Err(RamError::Changed.into());
        }
        add_resources(view, &mut writes, &account, &share.share_id, &self.resources, at)?;
        tables::put_share(view, &mut writes, &account, None, &share);
        tables::check_size(view, &writes, &account)?;
        Ok(Applied { writes, reply: ShareReply { share: Some(share) } })
    }
}

/// Removes duplicate principals.
fn dedup(principals: &mut Vec<PrincipalRecord>) {
    let mut seen = Vec::new();
    principals.retain(|principal| {
        let is_new = !seen.contains(&principal.id);
        seen.push(principal.id.clone());
        is_new
    });
}

/// Adds resources to a share.
pub(crate) fn add_resources(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    share_id: &str,
    resources: &[NewResource],
    at: Timestamp,
) -> Result<(), Refusal> {
    let share = tables::share_id(account, share_id);
    let existing: BTreeSet<_> = share.resources(view).into_iter().map(|(resource, _)| resource).collect();
    let added_count = if feature_level::is_reached(view, DISTINCT_RESOURCES_LEVEL) {
        let distinct: BTreeSet<_> = resources.iter().filter_map(|new| resource::parse(&new.arn)).collect();
        distinct.difference(&existing).count()
    } else {
        resources.len()
    };
    if existing.len() + added_count > RESOURCES_MAX {
        return Err(RamError::Limit { limit: RESOURCES_MAX, what: "resources in a share".to_owned() }.into());
    }

    for new in resources {
        let resource = resource::shareable(view, &new.arn)?;
        if !existing.contains(&resource) {
            let actions: Vec<&str> = new.actions.iter().map(String::as_str).collect();
            share.add_resource(writes, &resource, &actions, &new.condition, at);
        }
    }
    Ok(())
}
