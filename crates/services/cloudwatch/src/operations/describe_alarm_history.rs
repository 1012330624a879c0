//! DescribeAlarmHistory: configurations and states of the account's alarms, also of deleted ones.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_DescribeAlarmHistory.html>

use crate::limits::{ALARMS_PAGE_DEFAULT, ALARMS_PAGE_MAX};
use crate::tables::{self, AlarmHistoryRecord};
use crate::{CloudWatch, CloudWatchError};
use operation::{Call, Conditions, page};
use prost::Message as _;
use proto::cloudwatch::v1::{
    AlarmHistoryItem, AlarmType, DescribeAlarmHistoryRequest, DescribeAlarmHistoryResponse, ScanBy,
};
use proto::timestamp;
use state_machine::{AccountId, View};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: DescribeAlarmHistoryRequest,
) -> Result<DescribeAlarmHistoryResponse, CloudWatchError> {
    let view = cloudwatch.host.read().await?;
    match request.alarm_name.as_deref() {
        Some(name) => {
            cloudwatch.check_alarm(&*view, &call, "cloudwatch:DescribeAlarmHistory", name, Conditions::NONE)?
        }
        None => cloudwatch.check_all_alarms(&*view, &call, "cloudwatch:DescribeAlarmHistory")?,
    }

    let account = &call.caller.account;
    let scope = ["monitoring", "DescribeAlarmHistory", account.as_str()];
    let pages = cloudwatch.host.pages(&scope);
    let from = pages.start(request.next_token.as_deref(), CloudWatchError::InvalidNextToken)?;

    let mut items = items(&*view, account);
    items.retain(|(_, item)| is_wanted(item, &request));
    // The token's row may have been evicted since the previous page, so compare by order.
    if request.scan_by() == ScanBy::TimestampAscending {
        items.retain(|(row, _)| *row >= from);
    } else {
        items.retain(|(row, _)| from.is_empty() || *row <= from);
        items.reverse();
    }

    let mut rest = items.into_iter();
    let limit = page::limit(request.max_records, ALARMS_PAGE_DEFAULT, ALARMS_PAGE_MAX);
    let alarm_history_items = rest.by_ref().take(limit).map(|(_, item)| shown(item)).collect();
    let next_token = pages.marker(rest.next().map(|(row, _)| row))?;
    Ok(DescribeAlarmHistoryResponse { alarm_history_items, next_token })
}

/// The items with their rows, oldest first.
fn items(view: &dyn View, account: &AccountId) -> Vec<(Vec<u8>, AlarmHistoryRecord)> {
    let rows = state_machine::scan_all(view, tables::history_rows(account).as_bytes());
    let read = |(row, value): (Vec<u8>, Vec<u8>)| {
        (row, AlarmHistoryRecord::decode(value.as_slice()).expect("a row of the history is an item"))
    };
    // The first row is not an item: it holds the number of the next one.
    rows.into_iter().skip(1).map(read).collect()
}

fn is_wanted(item: &AlarmHistoryRecord, request: &DescribeAlarmHistoryRequest) -> bool {
    let at = timestamp(item.at);
    let at = (at.seconds, at.nanos);
    request.alarm_contributor_id.is_none()
        && (request.alarm_types.is_empty() || request.alarm_types().any(|wanted| wanted == AlarmType::MetricAlarm))
        && request.alarm_name.as_ref().is_none_or(|name| *name == item.alarm)
        && request.history_item_type.is_none_or(|kind| kind == item.r#type)
        && request.start_date.is_none_or(|start| at >= (start.seconds, start.nanos))
        && request.end_date.is_none_or(|end| at <= (end.seconds, end.nanos))
}

fn shown(item: AlarmHistoryRecord) -> AlarmHistoryItem {
    AlarmHistoryItem {
        alarm_name: Some(item.alarm),
        alarm_type: Some(AlarmType::MetricAlarm.into()),
        timestamp: Some(timestamp(item.at)),
        history_item_type: Some(item.r#type),
        history_summary: Some(item.summary),
        history_data: Some(item.data),
        ..AlarmHistoryItem::default()
    }
}
