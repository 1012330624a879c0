//! AWS::CloudWatch::Alarm.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-cloudwatch-alarm.html>

use super::arn_tags::{self, TAG};
use super::values::tag_list;
use super::{attributes, kept, members, tags, text, wanted_tags, with};
use crate::Account;
use anyhow::Result;
use serde_json::{Map, Value, json};
use template::{Attributes, Edit, Found, Wanted};

const SERVICE: &str = "monitoring";
/// The members with a dimension's name and value. Dimensions are converted between lists and maps as tags are.
const DIMENSION: [&str; 2] = ["Name", "Value"];
/// PutMetricAlarm writes all of them at once.
const MEMBERS: [&str; 16] = [
    "ActionsEnabled",
    "AlarmActions",
    "AlarmDescription",
    "ComparisonOperator",
    "DatapointsToAlarm",
    "Dimensions",
    "EvaluationPeriods",
    "InsufficientDataActions",
    "MetricName",
    "Namespace",
    "OKActions",
    "Period",
    "Statistic",
    "Threshold",
    "TreatMissingData",
    "Unit",
];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let response = account.call(SERVICE, "DescribeAlarms", json!({ "AlarmNames": [name] })).await?;
    let Some(alarm) = response["MetricAlarms"].get(0) else { return Ok(None) };
    let mut found = Found { attributes: attributes(&["Arn"], &text(&alarm["AlarmArn"])), ..members(alarm, &MEMBERS) };
    found.members.insert("Dimensions", tags(&alarm["Dimensions"], DIMENSION));
    arn_tags::read(account, SERVICE, wanted, found).await.map(Some)
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Attributes> {
    put(account, name, with(wanted.request(&MEMBERS), "Tags", wanted_tags(wanted, TAG))).await?;
    Ok(attributes(&["Arn"], &account.arn("cloudwatch", &format!("alarm:{name}"))))
}

pub(super) async fn change(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    found: &Found,
    edits: &[Edit],
) -> Result<()> {
    if edits.iter().any(|edit| edit.name != "Tags") {
        put(account, name, kept(found, wanted, &MEMBERS)).await?;
    }
    arn_tags::change(account, SERVICE, found, edits).await
}

async fn put(account: &Account, name: &str, mut request: Map<String, Value>) -> Result<()> {
    request.entry("Dimensions").and_modify(|map| *map = tag_list(map.as_object().into_iter().flatten(), DIMENSION));
    account.call(SERVICE, "PutMetricAlarm", with(request, "AlarmName", name).into()).await.map(drop)
}

pub(super) async fn delete(account: &Account, name: &str) -> Result<()> {
    account.remove(SERVICE, "DeleteAlarms", json!({ "AlarmNames": [name] })).await
}
