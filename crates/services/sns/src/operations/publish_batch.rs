//! PublishBatch: sends up to ten messages to the subscriptions of a topic. Each has its own result.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_PublishBatch.html>

use crate::limits::{BATCH_MAX, ENTRY_ID_CHARS_MAX, MESSAGE_BYTES_MAX};
use crate::publishing::Draft;
use crate::topic::TopicName;
use crate::{Sns, SnsError};
use operation::{Call, Conditions, Fault};
use proto::sns::v1::{
    BatchResultErrorEntry, PublishBatchRequest, PublishBatchRequestEntry, PublishBatchResponse, PublishBatchResultEntry,
};
use std::collections::BTreeSet;
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: PublishBatchRequest,
) -> Result<PublishBatchResponse, SnsError> {
    let topic = TopicName::parse(request.topic_arn.as_deref(), "TopicArn", &call.region)?;
    let entries = request.publish_batch_request_entries;
    check(&entries)?;
    let needs_deduplication_id = sns.needs_deduplication_id(&call, &topic).await?;

    let mut accepted_ids = Vec::new();
    let mut messages = Vec::new();
    let mut failed = Vec::new();
    let mut size = 0;
    for entry in entries {
        let id = entry.id.clone();
        let group_id = entry.message_group_id.as_deref();
        let deduplication_id = entry.message_deduplication_id.as_deref();
        let group_check = topic.check_group(group_id, deduplication_id, needs_deduplication_id);
        match group_check.and_then(|()| draft(entry).check()) {
            Ok((message, bytes)) => {
                size += bytes;
                accepted_ids.push(id);
                messages.push(message);
            }
            Err(error) => failed.push(failure(id, error)),
        }
    }
    if size > MESSAGE_BYTES_MAX {
        return Err(SnsError::BatchTooLarge);
    }

    let responses = if messages.is_empty() {
        // Without a message, the response still depends on the permission.
        let view = sns.host.read().await?;
        let _topic = sns.permitted_topic(&*view, &call, "SNS:Publish", &topic, Conditions::NONE)?;
        Vec::new()
    } else {
        sns.publish(&call, &topic, messages).await?
    };

    let successful = accepted_ids.into_iter().zip(responses);
    let successful = successful.map(|(id, response)| PublishBatchResultEntry {
        id,
        message_id: response.message_id,
        sequence_number: response.sequence_number,
    });
    Ok(PublishBatchResponse { successful: successful.collect(), failed })
}

fn check(entries: &[PublishBatchRequestEntry]) -> Result<(), SnsError> {
    if entries.is_empty() {
        return Err(SnsError::EmptyBatch);
    }
    if entries.len() > BATCH_MAX {
        return Err(SnsError::BatchTooLong);
    }

    let is_id_char = |letter: char| letter.is_ascii_alphanumeric() || letter == '-' || letter == '_';
    let is_id = |id: &str| (1..=ENTRY_ID_CHARS_MAX).contains(&id.len()) && id.chars().all(is_id_char);
    if !entries.iter().all(|entry| is_id(entry.id())) {
        return Err(SnsError::EntryId);
    }
    let ids: BTreeSet<_> = entries.iter().map(PublishBatchRequestEntry::id).collect();
    if ids.len() == entries.len() { Ok(()) } else { Err(SnsError::RepeatedEntryId) }
}

fn draft(entry: PublishBatchRequestEntry) -> Draft {
    Draft {
        message: entry.message.unwrap_or_default(),
        subject: entry.subject,
        structure: entry.message_structure,
        attributes: entry.message_attributes.into_iter().collect(),
    }
}

fn failure(id: Option<String>, error: SnsError) -> BatchResultErrorEntry {
    let Fault { code, message, .. } = error.into();
    BatchResultErrorEntry { id, code: Some(code.to_owned()), message: Some(message), sender_fault: Some(true) }
}
