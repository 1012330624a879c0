//! Watch: the changes of secrets. AWS has no such operation. One call returns the changes after a position of the event log. The
//! gateway repeats the call and streams the results.

use crate::change_log::SOURCE;
use crate::limits::WATCHED_EVENTS_MAX;
use crate::secret_id::SecretId;
use crate::{SecretsError, SecretsManager};
use operation::{Call, Conditions};
use proto::secret_watch::v1::{SecretChange, WatchRequest, WatchResponse};
use state_machine::View;
use state_machine::event_log::{self, EventRecord, WATCH_BUS};
use std::sync::Arc;

/// Each call has a read barrier, so that caches can rely on a response without changes.
pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: WatchRequest,
) -> Result<WatchResponse, SecretsError> {
    if request.secret_ids.is_empty() == request.name_prefix.is_none() {
        return Err(SecretsError::InvalidParameter("Specify either SecretIds or NamePrefix.".to_owned()));
    }
    let ids: Vec<_> = request.secret_ids.iter().map(|text| SecretId::parse(text, &call)).collect::<Result<_, _>>()?;

    let view = secrets.host.read().await?;
    if ids.is_empty() {
        secrets.check_any(&*view, &call, "secretsmanager:ListSecrets")?;
    }
    for id in &ids {
        check_watchable(&secrets, &*view, &call, id)?;
    }

    let last = event_log::next_position(&*view) - 1;
    let from = request.from_position.map_or(last, i64::cast_unsigned);
    let mut accounts = ids.iter().map(SecretId::account).chain(ids.is_empty().then_some(&call.caller.account));
    // A position beyond the end of the log comes from another cluster, or from this one before a restore.
    if from > last || accounts.any(|account| !event_log::can_resume(&*view, account, from)) {
        return Err(SecretsError::InvalidParameter(format!(
            "The changes after position {from} are not kept. Read the secrets again, and watch without a position."
        )));
    }

    let events = event_log::read(&*view, from, WATCHED_EVENTS_MAX);
    let position = events.last().map_or(last, |(position, _)| *position);
    let is_wanted = |secret: &SecretId| match &request.name_prefix {
        Some(prefix) => *secret.account() == call.caller.account && secret.name().starts_with(prefix),
        // One id can name several secrets over time, or as a partial ARN.
        None => ids.iter().any(|id| id.names(secret)) && check_watchable(&secrets, &*view, &call, secret).is_ok(),
    };
    let change = |(position, event): (u64, EventRecord)| {
        let arn = event.resources.first().filter(|_| event.bus == WATCH_BUS && event.source == SOURCE)?;
        let secret = SecretId::parse(arn, &call).ok().filter(is_wanted)?;
        Some(SecretChange {
            name: Some(secret.name().to_owned()),
            arn: Some(arn.clone()),
            operation: Some(event.detail_type),
            time: Some(proto::timestamp(event.at)),
            position: Some(position.cast_signed()),
        })
    };

    Ok(WatchResponse {
        position: Some(position.cast_signed()),
        changes: events.into_iter().filter_map(change).collect(),
        checked_at: Some(proto::timestamp(call.received_at.as_millis())),
        is_behind: Some(position < last),
    })
}

/// Rejects a caller who may not read the secret. A secret that does not exist can be watched.
fn check_watchable(secrets: &SecretsManager, view: &dyn View, call: &Call, id: &SecretId) -> Result<(), SecretsError> {
    match secrets.readable(view, call, "secretsmanager:GetSecretValue", id, Conditions::NONE) {
        Ok(_) | Err(SecretsError::SecretNotFound) => Ok(()),
        Err(denied) => Err(denied),
    }
}
#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{delete_secret, restore_secret};
    use crate::tests::{TOKEN_2, TestSecrets};
    use proto::secretsmanager::v1::{DeleteSecretRequest, RestoreSecretRequest};

    fn request(ids: &[&str], prefix: Option<&str>, from_position: Option<i64>) -> WatchRequest {
        let secret_ids = ids.iter().map(|id| (*id).to_owned()).collect();
        WatchRequest { secret_ids, name_prefix: prefix.map(str::to_owned), from_position }
    }

    #[test]
    fn changes_come_in_order_by_prefix_name_or_arn() {
        let test = TestSecrets::new();
        test.finish_upgrade();
        test.create("app/old", "1");
        let begin = test.run(run, request(&[], Some(""), None)).expect("answered").position;
        let first = test.create("app/a", "1");
        let secret_id = Some("app/a".to_owned());
        test.create("other", "1");
        test.put("app/a", TOKEN_2, "2");
        let delete = DeleteSecretRequest { secret_id: secret_id.clone(), ..DeleteSecretRequest::default() };
        test.run(delete_secret::run, delete.clone()).expect("deleted");
        test.run(restore_secret::run, RestoreSecretRequest { secret_id }).expect("restored");
        test.run(delete_secret::run, DeleteSecretRequest { force_delete_without_recovery: Some(true), ..delete })
            .expect("deleted");
        test.create("app/a", "3");
        let watched = |ids, prefix| {
            let response = test.run(run, request(ids, prefix, begin)).expect("answered");
            assert!(!response.is_behind());
            response.changes.iter().map(|change| change.operation()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(watched(&[], Some("app/")), "Create Update Delete Restore Delete Create");
        assert_eq!(watched(&["app/a", "absent"], None), "Create Update Delete Restore Delete Create");
        assert_eq!(watched(&[first.as_str()], None), "Create Update Delete Restore Delete");
        for wrong in [request(&[], None, None), request(&["a"], Some(""), None), request(&["a"], None, Some(99))] {
            assert!(test.run(run, wrong.clone()).is_err(), "{wrong:?}");
        }
    }
}
