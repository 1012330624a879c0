//! The audit record of a restore: `StartRestoreJob`, as at AWS Backup. Rules can select it as any call.

use crate::RestoreError;
use audit_record::{Event, Record, Recorder, Resource};
use operation::{Call, Fault, FaultKind};
use state_machine::{AccountId, Arn, Region, Timestamp};

/// Writes the audit records of a restore.
#[derive(Clone)]
pub struct RestoreLog<'a> {
    /// The node's audit trail.
    pub recorder: &'a dyn Recorder,
    /// The cluster's Region.
    pub region: Region,
    /// The account that owns the resources.
    pub account: AccountId,
    /// The time of the records.
    pub now: Timestamp,
}

impl RestoreLog<'_> {
    /// Records the end of a restore of a secret, parameter or key, under the name that the operator gave. `failure` is why it failed.
    ///
    /// # Errors
    /// When the record cannot be kept.
    pub fn record(&self, kind: &str, name: &str, failure: Option<&str>) -> Result<(), RestoreError> {
        let (kind, arn) = match kind {
            "secret" => ("AWS::SecretsManager::Secret", self.arn("secretsmanager", &format!("secret:{name}"), name)),
            "parameter" => {
                let resource = format!("parameter/{}", name.trim_start_matches('/'));
                ("AWS::SSM::Parameter", self.arn("ssm", &resource, name))
            }
            "ca" => (
                "AWS::ACMPCA::CertificateAuthority",
                self.arn("acm-pca", &format!("certificate-authority/{name}"), name),
            ),
            "revocation" => ("Lockstep::Revocation", self.arn("lockstep", &format!("revocation/{name}"), "")),
            _ if name.starts_with("alias/") => ("AWS::KMS::Alias", self.arn("kms", name, name)),
            _ => ("AWS::KMS::Key", self.arn("kms", &format!("key/{name}"), name)),
        };
        self.write(kind, arn, failure)
    }

    /// Records that the whole cluster was restored.
    ///
    /// # Errors
    /// When the record cannot be kept.
    pub fn record_cluster(&self) -> Result<(), RestoreError> {
        self.write("Lockstep::Cluster", self.arn("lockstep", "cluster", ""), None)
    }

    /// The ARN of a resource, unless the operator gave it.
    fn arn(&self, service: &str, resource: &str, given: &str) -> String {
        match given.starts_with("arn:") {
            true => given.to_owned(),
            false => Arn::new(service, &self.region, &self.account, resource).to_string(),
        }
    }

    fn write(&self, kind: &'static str, arn: String, failure: Option<&str>) -> Result<(), RestoreError> {
        let call = Call::by_service("backup", &self.region, self.account.clone(), self.now);
        let fault = failure.map(|cause| Fault::new(FaultKind::State, "RestoreFailed", cause));
        let event = Event {
            service: "backup",
            operation: "StartRestoreJob",
            request: None,
            response: None,
            resources: vec![Resource { account_id: self.account.to_string().into(), kind, arn: arn.into() }],
            error: fault.as_ref(),
        };
        let recorded = self.recorder.record(&Record::of(&call, event));
        recorded.map_err(|cause| RestoreError::Unrecorded(cause.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use audit_record::MemoryRecorder;

    #[test]
    fn every_restore_has_a_record_with_its_resource() {
        let recorder = MemoryRecorder::default();
        let log = RestoreLog {
            recorder: &recorder,
            region: "eu-central-1".parse().expect("a Region"),
            account: "111122223333".parse().expect("an account"),
            now: Timestamp::from_millis(1_000),
        };
        let given = "arn:aws:secretsmanager:eu-central-1:111122223333:secret:db-AbCdEf";
        let rows = [
            ("secret", "db", "secretsmanager", "secret:db"),
            ("secret", given, "secretsmanager", "secret:db-AbCdEf"),
            ("parameter", "/web/port", "ssm", "parameter/web/port"),
            ("key", "1234abcd", "kms", "key/1234abcd"),
            ("key", "alias/app", "kms", "alias/app"),
        ];
        for (kind, name, service, resource) in rows {
            log.record(kind, name, None).expect("recorded");
            let record = recorder.records().pop().expect("a record");
            let arn = format!("arn:aws:{service}:eu-central-1:111122223333:{resource}");
            assert_eq!(
                (record.event_name.as_str(), record.resources[0].arn.as_str()),
                ("StartRestoreJob", arn.as_str())
            );
            assert_eq!(record.error_code, None);
        }
        log.record("secret", "db", Some("there is none")).expect("recorded");
        assert_eq!(recorder.records().pop().and_then(|record| record.error_code).as_deref(), Some("RestoreFailed"));
        recorder.set_failing(true);
        log.record_cluster().expect_err("the operator is told");
    }
}
