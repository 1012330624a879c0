//! RemoveTagsFromCertificate: removes tags. If the request has a value for a tag, only a tag with this value is removed.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_RemoveTagsFromCertificate.html>,
//! <https://docs.aws.amazon.com/acm/latest/userguide/tags-restrictions.html>

use crate::tables::state::{RemovedTag, UntagCertificateCommand};
use crate::{Acm, AcmError, tables};
use operation::{Call, Conditions, tag};
use proto::acm::v1::{RemoveTagsFromCertificateRequest, RemoveTagsFromCertificateResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: RemoveTagsFromCertificateRequest,
) -> Result<RemoveTagsFromCertificateResponse, AcmError> {
    let removed = |tag: proto::acm::v1::Tag| RemovedTag { key: tag.key.unwrap_or_default(), value: tag.value };
    let tags: Vec<RemovedTag> = request.tags.into_iter().map(removed).collect();
    tags.iter().try_for_each(|tag| tag::check_key(&tag.key))?;

    // Unlike most actions that remove tags, this one also has `aws:RequestTag/…` in AWS.
    let request_tags: Vec<_> = tags
        .iter()
        .map(|tag| operation::Tag { key: tag.key.clone(), value: tag.value.clone().unwrap_or_default() })
        .collect();
    let conditions = |key: &str| tag::condition(&request_tags, key);
    let arn = request.certificate_arn.as_deref();
    let find =
        |view: &dyn View| acm.permitted(view, &call, "acm:RemoveTagsFromCertificate", arn, Conditions::of(&conditions));

    let account = call.caller.account.to_string();
    let command =
        |id: &str| UntagCertificateCommand { account: account.clone(), id: id.to_owned(), tags: tags.clone() };
    acm.change(&call, find, |record| Ok(command(&record.id))).await?;
    Ok(RemoveTagsFromCertificateResponse {})
}

impl Command for UntagCertificateCommand {
    const KIND: u32 = kind::ACM + 4;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;

        let mut changed = record.clone();
        let mut writes = Writes::new();
        changed.tags.retain(|tag| {
            let is_removed = |removed: &RemovedTag| {
                removed.key == tag.key && removed.value.as_ref().is_none_or(|value| *value == tag.value)
            };
            !self.tags.iter().any(is_removed)
        });
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
