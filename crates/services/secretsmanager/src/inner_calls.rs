//! The interface for other services, which read secrets for their callers. Also records calls that the gateway does not see.

use crate::operations::get_secret_value;
use crate::secret_id::SecretId;
use crate::secret_value::account_of;
use crate::tables::SecretRecord;
use crate::{SecretsError, SecretsManager, rotation, stages};
use audit_record::{Event, Record, Resource};
use operation::{Call, Fault, FaultKind};
use proto::secretsmanager::v1::{GetSecretValueRequest, GetSecretValueResponse};
use proto::{Encoded, Model};
use state_machine::{Arn, Region, Timestamp, View};
use std::sync::Arc;

impl SecretsManager {
    /// Reads a value as GetSecretValue does, with the caller's permissions and as a separate audit event. `call` is
    /// `Call::through(service, step)` of the outer call.
    ///
    /// # Errors
    /// Those of GetSecretValue.
    pub async fn get_secret_value(
        &self,
        call: &Call,
        request: GetSecretValueRequest,
    ) -> Result<GetSecretValueResponse, Fault> {
        let response = match self.host.read().await {
            Ok(view) => get_secret_value::get(self, &*view, call, &request).await.map_err(Fault::from),
            Err(cause) => Err(cause.into()),
        };
        self.record_read(call, &request, &response).map_err(Fault::from)?;
        response
    }

    /// Records a read, without the value.
    pub(crate) fn record_read(
        &self,
        call: &Call,
        request: &GetSecretValueRequest,
        response: &Result<GetSecretValueResponse, Fault>,
    ) -> Result<(), SecretsError> {
        self.record(call, "GetSecretValue", request, response.as_ref().err())
    }

    /// Records a change by a function that runs inside the node, then returns its result.
    pub(crate) fn recorded<T>(
        &self,
        call: &Call,
        operation: &'static str,
        request: &impl Model,
        response: Result<T, SecretsError>,
    ) -> Result<T, Fault> {
        let response = response.map_err(Fault::from);
        self.record(call, operation, request, response.as_ref().err())?;
        response
    }

    /// Records how a run of a rotation ended, or that its function failed in a step. AWS's trails have the same events.
    ///
    /// <https://docs.aws.amazon.com/secretsmanager/latest/userguide/cloudtrail_log_entries.html>
    pub(crate) fn record_rotation_event(
        &self,
        region: &Region,
        at: Timestamp,
        name: &'static str,
        failure: &str,
        secret: &Arn,
    ) -> Result<(), SecretsError> {
        let text = format!("The rotation function failed in the step {failure}");
        let fault = name.ends_with("Failed").then(|| Fault::new(FaultKind::State, "FunctionFailed", text));
        self.record_event(region, at, name, secret, fault.as_ref())
    }

    /// Records an event that a successful call has caused, such as the start of a deletion. The gateway records the call itself.
    pub(crate) fn record_caused(
        self: &Arc<Self>,
        call: &Call,
        name: &'static str,
        secret: &str,
    ) -> Result<(), SecretsError> {
        let secret = secret.parse().expect("a secret has an ARN");
        let (secrets, region, at) = (self.clone(), call.region.clone(), call.received_at);
        call.details.after_commit(move || secrets.record_event(&region, at, name, &secret, None))
    }

    /// True if the secret is scheduled for deletion.
    pub(crate) async fn is_scheduled_for_deletion(&self, id: &SecretId) -> Result<bool, SecretsError> {
        let view = self.host.read().await?;
        Ok(id.find(&*view).is_some_and(|record| record.deletion_due_at != 0))
    }

    /// Records an event without a call, such as the start of a scheduled rotation. The leader does so before it proposes the change.
    pub(crate) fn record_event(
        &self,
        region: &Region,
        at: Timestamp,
        name: &'static str,
        secret: &Arn,
        error: Option<&Fault>,
    ) -> Result<(), SecretsError> {
        let call = Call::by_service("secretsmanager", region, account_of(secret), at);
        call.details.set("SecretId", secret.to_string());
        let event = Event {
            service: "secretsmanager",
            operation: name,
            request: None,
            response: None,
            resources: vec![resource(secret)],
            error,
        };
        Ok(self.recorder.record(&Record::of_service_event(&call, event))?)
    }

    /// Records a call that the gateway does not see. Takes the resources that were noted in `call.details`.
    pub(crate) fn record(
        &self,
        call: &Call,
        operation: &'static str,
        request: &impl Model,
        error: Option<&Fault>,
    ) -> Result<(), SecretsError> {
        let message = Encoded::of(request);
        let used = call.details.take_resources();
        let event = Event {
            service: "secretsmanager",
            operation,
            request: Some(&message),
            response: None,
            resources: Vec::new(),
            error,
        };
        Ok(self.recorder.record(&Record::with_resources(call, event, &used).with_new_id())?)
    }
}

/// True if the version `new` would end an unfinished rotation of the secret. `view` must be from a read barrier, because a
/// follower may not have applied the RotateSecret that it has just acknowledged.
pub(crate) fn would_abandon_rotation(view: &dyn View, id: &SecretId, new: &str) -> bool {
    // If the secret already has the version, the request is a retry and changes nothing.
    let has_value =
        |record: &SecretRecord| stages::version(&record.versions, new).is_some_and(|version| !version.lacks_value);
    id.find(view).is_some_and(|record| !has_value(&record) && rotation::is_abandoned(&record, new))
}

fn resource(secret: &Arn) -> Resource<'static> {
    Resource {
        account_id: secret.account().to_owned().into(),
        kind: "AWS::SecretsManager::Secret",
        arn: secret.to_string().into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestSecrets};
    use futures::executor::block_on;

    fn request(id: &str) -> GetSecretValueRequest {
        GetSecretValueRequest { secret_id: Some(id.to_owned()), ..GetSecretValueRequest::default() }
    }

    #[test]
    fn a_read_for_another_service_is_recorded_without_the_value() {
        let test = TestSecrets::new();
        let arn = test.create("a", "canary");
        let call = test.call(ACCOUNT).through("ssm", 0);
        let response = block_on(test.service().get_secret_value(&call, request("a"))).expect("read");
        assert_eq!((response.secret_string(), response.arn()), ("canary", arn.as_str()));
        assert!(block_on(test.service().get_secret_value(&call, request("b"))).is_err());
        let events = test.events();
        let reads: Vec<_> = events.iter().filter(|event| event.starts_with("GetSecretValue")).collect();
        assert_eq!(reads, ["GetSecretValue ", "GetSecretValue ResourceNotFoundException"]);
        let records = test.records_as_json();
        assert!(records.contains(&arn) && records.contains("ssm.amazonaws.com"), "{records}");
        assert!(!records.contains("canary"), "{records}");
    }
}
