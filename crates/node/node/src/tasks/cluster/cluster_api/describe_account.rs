//! DescribeAccount: what the caller's own account stores and calls. The request cannot name another one.

use super::{ClusterApi, stopping, to_i64};
use crate::base::limits;
use crate::base::messages::v1::{CallCounts, ListRatesResponse, ListedRate};
use access::{Rate, organization};
use operation::{Call, Conditions, Fault, Resource, ResourceType};
use proto::cluster::v1::{DescribeAccountRequest, DescribeAccountResponse, OperationUse};
use state_machine::{Replica as _, account, stored_bytes};
use std::sync::Arc;

const ACTION: &str = "lockstep:DescribeAccount";
const RATE: Rate = Rate::per_second("DescribeAccount", limits::DESCRIBE_ACCOUNT_PER_SECOND);

pub(super) async fn run(
    api: Arc<ClusterApi>,
    call: Call,
    _: DescribeAccountRequest,
) -> Result<DescribeAccountResponse, Fault> {
    let home = api.home.upgrade().ok_or_else(stopping)?;
    let host = home.iam.host();
    let arn = call.own_resource(ResourceType::Cluster, "");
    host.check(&*host.read().await?, &call, ACTION, Resource::untagged(&arn), Conditions::NONE)?;

    let id = &call.caller.account;
    let member = api.member.upgrade().ok_or_else(stopping)?;
    member.rates.admit_by(id, "lockstep", RATE, call.received_at)?;
    let recent = member.cluster_calls(Some(id)).await;
    let rates = member.list_rates(id).await.map_err(|cause| {
        tracing::warn!(%cause, "failed to read rates");
        stopping()
    })?;

    let view = member.node.read().await?;
    let mut response = DescribeAccountResponse::default()
        .with_account(id.to_string())
        .with_recent_minutes(to_i64(limits::RECENT_CALLS_MINUTES))
        .with_recent_calls(recent.counts.iter().map(|(operation, counts)| operation_use(operation, *counts, &rates)))
        .with_is_incomplete(!recent.silent_nodes.is_empty());
    response.name = Some(account::record(&*view, id.as_str()).name).filter(|name| !name.is_empty());
    response.organization_id = organization::of(&*view, id.as_str());
    response.stored_bytes = stored_bytes::of(&*view, id).map(to_i64);
    Ok(response)
}

fn operation_use(operation: &str, counts: CallCounts, rates: &ListRatesResponse) -> OperationUse {
    let used = OperationUse::default()
        .with_operation(operation)
        .with_calls(to_i64(counts.calls))
        .with_throttled_calls(to_i64(counts.throttled));
    let Some(rate) = rates.rates.iter().find(|rate| rates.enabled && covers(rate, operation)) else { return used };
    used.with_rate_name(rate.name.clone()).with_rate_calls(to_i64(rate.calls)).with_rate_seconds(to_i64(rate.seconds))
}

/// The names of a rate and of its operations begin with the same service.
fn covers(rate: &ListedRate, operation: &str) -> bool {
    let Some((service, name)) = operation.split_once(':') else { return false };
    rate.name.split(':').next() == Some(service) && rate.operations.iter().any(|covered| covered == name)
}
