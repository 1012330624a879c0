//! Watch: the changes of secrets. AWS has no such operation. The call returns the first message of a stream, and [`operation::watch`]
//! says how it continues.

use crate::change_log::SOURCE;
use crate::secret_id::SecretId;
use crate::{SecretsError, SecretsManager};
use operation::watch::{Change, Progress, Reach, Source, Subscription, Topic, Watcher};
use operation::{Call, Conditions, Fault, ResourceArn, Service};
use prost::Message as _;
use proto::secret_watch::v1::{SecretChange, WatchRequest, WatchResponse};
use state_machine::event_log::{EventRecord, WATCH_BUS};
use state_machine::{Timestamp, View};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: WatchRequest,
) -> Result<WatchResponse, SecretsError> {
    let watcher = SecretWatcher::new(secrets.clone(), &call, &request)?;
    let view = secrets.host.read().await?;
    let readable = watcher.authorize(&*view, &call)?;

    let from = request.from_position.map(i64::cast_unsigned);
    let progress = Progress::first(&*secrets, &*view, &call, &watcher.topics(&call), from);
    let progress = progress.ok_or_else(|| position_lost(from.unwrap_or_default()))?;
    Ok(watcher.response(&*view, &call, &readable, &progress))
}

impl Source for SecretsManager {
    fn service(&self) -> &'static str {
        <Self as Service>::NAME
    }

    fn change(&self, position: u64, event: &EventRecord) -> Option<Change> {
        let arn = event.resources.first().filter(|_| event.bus == WATCH_BUS && event.source == SOURCE)?;
        let (_, resource) = arn.split_once(":secret:")?;
        let (name, _suffix) = resource.rsplit_once('-')?;
        Some(Change {
            position,
            at: Timestamp::from_millis(event.at),
            account: event.account.clone(),
            name: name.to_owned(),
            arn: Some(arn.clone()),
            operation: event.detail_type.clone(),
        })
    }

    fn subscribe(self: Arc<Self>, call: &Call, request: &[u8], response: &[u8]) -> Result<Option<Subscription>, Fault> {
        let request = WatchRequest::decode(request).map_err(|cause| Fault::validation(cause.to_string()))?;
        let response = WatchResponse::decode(response).expect("the operation's own response");
        let watcher = SecretWatcher { was_behind: response.is_behind(), ..SecretWatcher::new(self, call, &request)? };
        let position = Some(response.position().cast_unsigned());
        Ok(Some(Subscription { topics: watcher.topics(call), position, watcher: Box::new(watcher) }))
    }
}

struct SecretWatcher {
    secrets: Arc<SecretsManager>,
    selection: Selection,
    /// `is_behind` of the last message.
    was_behind: bool,
}

enum Selection {
    Ids(Vec<SecretId>),
    Prefix(String),
}

impl SecretWatcher {
    fn new(secrets: Arc<SecretsManager>, call: &Call, request: &WatchRequest) -> Result<Self, SecretsError> {
        if request.secret_ids.is_empty() == request.name_prefix.is_none() {
            return Err(SecretsError::InvalidParameter("Specify either SecretIds or NamePrefix.".to_owned()));
        }

        let ids = request.secret_ids.iter().map(|text| SecretId::parse(text, call));
        let selection = match &request.name_prefix {
            Some(prefix) => Selection::Prefix(prefix.clone()),
            None => Selection::Ids(ids.collect::<Result<_, _>>()?),
        };
        Ok(Self { secrets, selection, was_behind: false })
    }

    /// Returns the existing secrets that it has found readable.
    fn authorize(&self, view: &dyn View, call: &Call) -> Result<Vec<ResourceArn>, SecretsError> {
        match &self.selection {
            Selection::Ids(ids) => {
                ids.iter().filter_map(|id| self.check_watchable(view, call, id).transpose()).collect()
            }
            Selection::Prefix(_) => {
                self.secrets.check_any(view, call, "secretsmanager:ListSecrets")?;
                Ok(Vec::new())
            }
        }
    }

    /// Rejects a caller who may not read the secret. A secret that does not exist can be watched, and has no ARN.
    fn check_watchable(
        &self,
        view: &dyn View,
        call: &Call,
        id: &SecretId,
    ) -> Result<Option<ResourceArn>, SecretsError> {
        match self.secrets.readable(view, call, "secretsmanager:GetSecretValue", id, Conditions::NONE) {
            Ok(secret) => Ok(Some(secret.arn)),
            Err(SecretsError::SecretNotFound) => Ok(None),
            Err(denied) => Err(denied),
        }
    }

    fn topics(&self, call: &Call) -> Vec<Topic> {
        let of_id =
            |id: &SecretId| Topic { account: id.account().clone(), reach: Reach::Exact, name: id.name().to_owned() };
        match &self.selection {
            Selection::Ids(ids) => ids.iter().map(of_id).collect(),
            Selection::Prefix(prefix) => {
                vec![Topic { account: call.caller.account.clone(), reach: Reach::Prefix, name: prefix.clone() }]
            }
        }
    }

    fn is_wanted(&self, view: &dyn View, call: &Call, readable: &[ResourceArn], change: &Change) -> bool {
        match &self.selection {
            Selection::Prefix(prefix) => {
                change.account == call.caller.account.as_str() && change.name.starts_with(prefix)
            }
            Selection::Ids(_) if readable.iter().any(|arn| change.arn.as_deref() == Some(arn.as_str())) => true,
            Selection::Ids(ids) => {
                let Some(Ok(secret)) = change.arn.as_deref().map(|arn| SecretId::parse(arn, call)) else {
                    return false;
                };
                // One id can name several secrets over time, or as a partial ARN.
                ids.iter().any(|id| id.names(&secret)) && self.check_watchable(view, call, &secret).is_ok()
            }
        }
    }

    /// `readable` is the result of [`Self::authorize`] for the same view and call.
    fn response(&self, view: &dyn View, call: &Call, readable: &[ResourceArn], progress: &Progress) -> WatchResponse {
        let wanted = progress.changes.iter().filter(|change| self.is_wanted(view, call, readable, change));
        let changes = wanted.map(|change| SecretChange {
            name: Some(change.name.clone()),
            arn: change.arn.clone(),
            operation: Some(change.operation.clone()),
            time: Some(proto::timestamp(change.at.as_millis())),
            position: Some(change.position.cast_signed()),
        });
        WatchResponse {
            position: Some(progress.position.cast_signed()),
            changes: changes.collect(),
            checked_at: Some(proto::timestamp(progress.checked_at.as_millis())),
            is_behind: Some(progress.is_behind),
        }
    }
}

impl Watcher for SecretWatcher {
    fn message(&mut self, view: &dyn View, call: &Call, progress: &Progress) -> Result<Option<Vec<u8>>, Fault> {
        let readable = self.authorize(view, call)?;
        let response = self.response(view, call, &readable, progress);

        // A cache serves its values again as soon as it hears this.
        let has_caught_up = self.was_behind && !progress.is_behind;
        if response.changes.is_empty() && !progress.is_heartbeat && !has_caught_up {
            return Ok(None);
        }
        self.was_behind = progress.is_behind;
        Ok(Some(response.encode_to_vec()))
    }

    fn position_lost(&self, position: u64) -> Fault {
        position_lost(position).into()
    }
}

fn position_lost(position: u64) -> SecretsError {
    SecretsError::InvalidParameter(format!(
        "The changes after position {position} are not kept. Read the secrets again, and watch without a position."
    ))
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
            let call = Call { received_at: test.now(), ..test.call(testkit::ACCOUNT) };
            let response = test.run_as(&call, run, request(ids, prefix, begin)).expect("answered");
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
