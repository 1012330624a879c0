//! `lockstep operator reset-policy`: the way out of a lockout, for which AWS has its support.
//!
//! One commit restores the default and emits an event with the previous policy. So the owner learns of every reset, and the policy is
//! not lost with the command's response.
//!
//! `docs/decisions/0210-the-operator-resets-policies.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{IdentityRegion, ResetPolicy, ResetPolicyReply, ResetPolicyResponse};
use crate::state::member::Member;
use node_records::records::refusal;
use operation::{PolicyReset, ResetOutcome, ResourceArn, ResourceType};
use proto::secretsmanager::v1::{ReplicationStatusType, StatusType};
use serde_json::json;
use state_machine::event_log::EventRecord;
use state_machine::{
    Applied, Arn, Command, Refusal, Replica as _, Timestamp, View, Writes, access_version, feature_level, kind,
};
use tokio::time::{sleep, timeout};

/// PutEvents rejects sources that start with `aws.`, so no caller can imitate the event.
const EVENT_SOURCE: &str = "aws.lockstep";

type Reset = fn(&dyn View, &PolicyReset) -> ResetOutcome;

/// Every type of resource with a resource policy.
const TYPES: [(ResourceType, Reset); 6] = [
    (ResourceType::Key, kms::reset_policy),
    (ResourceType::Secret, secretsmanager::reset_policy),
    (ResourceType::Parameter, ssm::reset_policy),
    (ResourceType::CertificateAuthority, acmpca::reset_policy),
    (ResourceType::EventBus, eventbridge::reset_policy),
    (ResourceType::Topic, sns::reset_policy),
];

/// Why an ARN names nothing that this cluster can reset.
#[derive(Debug, thiserror::Error)]
pub(crate) enum WrongArn {
    #[error("this is not the ARN of a KMS key, secret, parameter, private CA, event bus or topic")]
    OtherType,
    #[error(
        "policies of IAM, trust policies included, have no default and cannot lock out the root user. Change them with an access \
         key from `lockstep operator credential create`"
    )]
    Identity,
    #[error("the resource is in {0}. Run the command on a node of that Region")]
    OtherRegion(String),
}

impl Member {
    /// Parses the ARN of a resource with a policy in this Region.
    pub(crate) fn resource_with_policy(&self, text: &str) -> Result<ResourceArn, WrongArn> {
        if text.parse::<Arn>().is_ok_and(|arn| arn.service() == "iam") {
            return Err(WrongArn::Identity);
        }
        let (arn, _) = parse(text).ok_or(WrongArn::OtherType)?;
        if arn.region() != self.identity.region {
            return Err(WrongArn::OtherRegion(arn.region().to_owned()));
        }
        Ok(arn)
    }

    /// Restores the default policy, and waits a few seconds for the replicas of a secret.
    pub(crate) async fn reset_policy(
        &self,
        arn: &ResourceArn,
        is_forced: bool,
    ) -> Result<ResetPolicyResponse, NodeError> {
        let ResetPolicyReply { previous_policy } =
            self.propose(ResetPolicy { arn: arn.to_string(), is_forced }).await?;
        let other_regions =
            if arn.kind() == ResourceType::Secret { self.confirm_replicas(arn).await } else { Vec::new() };
        Ok(ResetPolicyResponse { previous_policy, other_regions })
    }

    async fn confirm_replicas(&self, secret: &ResourceArn) -> Vec<IdentityRegion> {
        // Without a read barrier, a replica's status may be from before the reset.
        let mut replicas = secretsmanager::replica_statuses(&*self.node.local(), secret);
        replicas.iter_mut().for_each(|replica| replica.set_status(StatusType::InProgress));

        let poll = async {
            while replicas.iter().any(|replica| replica.status() == StatusType::InProgress) {
                sleep(limits::POLICY_REPLICAS_INTERVAL).await;
                if let Ok(view) = self.node.read().await {
                    replicas = secretsmanager::replica_statuses(&*view, secret);
                }
            }
        };
        // A replica that is still in progress is reported as unconfirmed.
        let _ = timeout(limits::POLICY_REPLICAS_TIMEOUT, poll).await;
        replicas.iter().map(confirmation).collect()
    }
}

fn confirmation(replica: &ReplicationStatusType) -> IdentityRegion {
    let doubt = match replica.status() {
        StatusType::InSync => String::new(),
        StatusType::Failed => format!("the replication has failed: {}", replica.status_message()),
        _ => "the replica has not responded yet".to_owned(),
    };
    IdentityRegion { region: replica.region().to_owned(), doubt }
}

fn parse(text: &str) -> Option<(ResourceArn, Reset)> {
    let region = text.parse::<Arn>().ok()?.region().parse().ok()?;
    TYPES.into_iter().find_map(|(kind, reset)| Some((ResourceArn::parse(kind, &region, text)?, reset)))
}

impl Command for ResetPolicy {
    const KIND: u32 = kind::ACCOUNTS + 41;
    const LEVEL: u32 = feature_level::POLICY_RESETS;
    type Reply = ResetPolicyReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ResetPolicyReply>, Refusal> {
        let not_found = || Refusal::new(refusal::NO_SUCH_RESOURCE, [self.arn.clone()]);
        let (arn, reset_policy) = parse(&self.arn).ok_or_else(not_found)?;
        let account = arn.owner().ok_or_else(not_found)?;
        let reset = PolicyReset { arn, account, at, is_forced: self.is_forced };

        match reset_policy(view, &reset) {
            ResetOutcome::NotFound => Err(not_found()),
            ResetOutcome::Replica { primary_region } => Err(Refusal::new(refusal::POLICY_OF_PRIMARY, [primary_region])),
            ResetOutcome::Unchanged => Ok(Applied { writes: Writes::new(), reply: ResetPolicyReply::default() }),
            ResetOutcome::Changed { mut writes, previous } => {
                access_version::raise(view, &mut writes, &reset.account);
                let detail = json!({ "previous-policy": previous }).to_string();
                writes.emit(EventRecord::new(at, EVENT_SOURCE, "Resource Policy Reset", &reset.arn, detail));
                Ok(Applied { writes, reply: ResetPolicyReply { previous_policy: Some(previous) } })
            }
        }
    }
}
