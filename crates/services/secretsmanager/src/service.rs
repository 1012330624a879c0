//! The service and its dependencies.

use crate::SecretsError;
use crate::last_accessed::Reads;
use crate::rotation_functions::NoFunctions;
use crate::secret_id::{SecretId, arn_of, arn_of_record};
use crate::secret_value::account_of;
use crate::tables::state::ReplicateSecretCommand;
use crate::tables::{self, SecretRecord};
use access::policy::PolicyKind;
use access::{Denied, ResourcePolicy};
use audit_record::Recorder;
use kms::Kms;
use operation::{Call, Conditions, Decided, Functions, Host, Permit, Regions, Resource, ResourceArn, Tag, one, tag};
use state_machine::{AccountId, Arn, Command, Timestamp, View, cluster};
use std::cell::Cell;
use std::future::{Future, ready};
use std::sync::Arc;

/// The Secrets Manager of one cluster.
pub struct SecretsManager {
    pub(crate) host: Host,
    pub(crate) kms: Arc<Kms>,
    pub(crate) recorder: Arc<dyn Recorder>,
    pub(crate) reads: Reads,
    pub(crate) functions: Arc<dyn Functions>,
    pub(crate) regions: Arc<dyn Regions>,
}

/// A secret that the caller may read, or may change if there is a [`Permit`].
pub(crate) struct Permitted<P = Permit> {
    pub(crate) record: SecretRecord,
    pub(crate) arn: ResourceArn,
    pub(crate) permit: P,
}

/// The result of a change.
pub(crate) struct Changed<R> {
    pub(crate) arn: String,
    pub(crate) name: String,
    pub(crate) reply: R,
}

impl Decided for Permitted {
    fn permit(&self) -> &Permit {
        &self.permit
    }
}

impl Permitted<()> {
    /// The secret, unless it is scheduled for deletion.
    pub(crate) fn live(self) -> Result<Self, SecretsError> {
        tables::check_live(&self.record)?;
        Ok(self)
    }
}

impl Permitted {
    /// The secret, unless it is scheduled for deletion or a replica.
    pub(crate) fn changeable(self) -> Result<Self, SecretsError> {
        tables::check_changeable(&self.record)?;
        Ok(self)
    }

    /// The secret, if its tags and its policy can be changed.
    pub(crate) fn configurable(self) -> Result<Self, SecretsError> {
        tables::check_configurable(&self.record)?;
        Ok(self)
    }
}

impl SecretsManager {
    /// The service on `host`. `kms` generates the data keys, with the caller's permissions, and the vault seals the
    /// values with them. `recorder` records reads for other services; the gateway records direct calls. Secrets are
    /// replicated to other `regions`.
    pub fn new(host: Host, kms: Arc<Kms>, recorder: Arc<dyn Recorder>, regions: Arc<dyn Regions>) -> Self {
        Self { host, kms, recorder, reads: Reads::default(), functions: Arc::new(NoFunctions), regions }
    }

    /// The same service with rotation functions.
    #[must_use]
    pub fn with_functions(self, functions: Arc<dyn Functions>) -> Self {
        Self { functions, ..self }
    }

    /// A call without a caller, for a change at the cluster's time `changed_at`. It may use the same keys as the
    /// account's root user, so it only copies values to replicas that a caller was permitted to add.
    /// Policies and grants see `secret` as the call's `aws:SourceArn`.
    pub(crate) fn service_call(&self, view: &dyn View, secret: &Arn, changed_at: u64) -> Call {
        // The time without the cluster's clock offset.
        let clock = Timestamp::from_millis(changed_at.saturating_sub(cluster::ahead(view)));
        let call = Call::by_service("secretsmanager", &cluster::region(view), account_of(secret), clock);
        Call { source_arn: Some(secret.clone()), ..call.delegated() }
    }

    /// Rejects a caller who may not do `action`, which names no secret, such as `secretsmanager:ListSecrets`.
    pub(crate) fn check_any(&self, view: &dyn View, call: &Call, action: &'static str) -> Result<(), SecretsError> {
        let any = call.all_resources("secretsmanager", "secret:*");
        Ok(self.host.check(view, call, action, Resource::untagged(&any), Conditions::NONE)?)
    }

    /// The secret that `id` names in `view`, if the caller may read it by `action`.
    pub(crate) fn readable(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        id: &SecretId,
        conditions: Conditions<'_>,
    ) -> Result<Permitted<()>, SecretsError> {
        resolve(view, call, id, conditions, |resource, conditions| {
            self.host.check(view, call, action, resource, conditions)
        })
    }

    /// The secret that `id` names in `view`, and the permission to change it by `action`.
    pub(crate) fn permitted(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        id: &SecretId,
        conditions: Conditions<'_>,
    ) -> Result<Permitted, SecretsError> {
        resolve(view, call, id, conditions, |resource, conditions| {
            self.host.permit(view, call, action, resource, conditions)
        })
    }

    /// Rejects the change of a secret to `changed` if it would not let the caller do `action` again.
    pub(crate) fn check_lockout(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        id: &SecretId,
        changed: &SecretRecord,
        conditions: Conditions<'_>,
    ) -> Result<(), SecretsError> {
        let decision = authorize_secret(call, id, Some(changed), conditions, |resource, conditions| {
            self.host.check(view, call, action, resource, conditions)
        });
        decision.map_err(|denied| match denied {
            Denied::Credential => denied.into(),
            _ => SecretsError::LockedOut,
        })
    }

    /// Rejects a caller who may not do `action` to a secret with this record in the Region of the call. The error names the secret
    /// without its suffix, which the caller may not know.
    pub(crate) fn check_record(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        (account, record): (&AccountId, &SecretRecord),
        conditions: Conditions<'_>,
    ) -> Result<(), SecretsError> {
        let id = SecretId::parse(arn_of_record(&call.region, account, record).as_str(), call)?;
        let checked = authorize_secret(call, &id, Some(record), conditions, |resource, conditions| {
            self.host.check(view, call, action, resource, conditions)
        });

        let is_same_account = *account == call.caller.account;
        let redact = |denied: Denied| if is_same_account { denied } else { denied.across_accounts(id.named()) };
        Ok(checked.map_err(|denied| redact(denied).about(arn_of(&call.region, account, &record.name).as_str()))?)
    }

    /// Like [`Self::check_record`], but only an explicit Deny rejects the caller.
    pub(crate) fn check_not_denied(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        (account, record): (&AccountId, &SecretRecord),
        conditions: Conditions<'_>,
    ) -> Result<(), SecretsError> {
        let id = SecretId::parse(arn_of_record(&call.region, account, record).as_str(), call)?;
        let is_denied = Cell::new(false);
        authorize_secret(call, &id, Some(record), conditions, |resource, conditions| {
            is_denied.set(is_denied.get() || self.host.denies(view, call, action, resource, conditions));
            Ok(())
        })?;
        // `check_record` only runs to build the error of the denial.
        if is_denied.get() { self.check_record(view, call, action, (account, record), conditions) } else { Ok(()) }
    }

    /// Finds a secret and proposes a change to it; see [`operation::change`]. This node's tables may show a secret that
    /// was deleted and created again, so a command that does not find the secret starts over. Then it waits for the secret's replicas.
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        find: impl Fn(&dyn View) -> Result<Permitted, SecretsError>,
        command: impl Fn(&SecretRecord) -> C,
    ) -> Result<Changed<C::Reply>, SecretsError> {
        self.change_with_async_command(call, find, |secret| ready(Ok((command(&secret.record), secret)))).await
    }

    /// Like [`Self::change`], for a command with values to seal.
    pub(crate) async fn change_with_async_command<C: Command, F>(
        &self,
        call: &Call,
        find: impl Fn(&dyn View) -> Result<Permitted, SecretsError>,
        command: impl Fn(Permitted) -> F,
    ) -> Result<Changed<C::Reply>, SecretsError>
    where
        F: Future<Output = Result<(C, Permitted), SecretsError>>,
    {
        let first = self.host.decide(&find).await?;
        if call.details.is_staged() && first.record.is_replicated() {
            return Err(SecretsError::ReplicatedInTransaction);
        }

        let prepare = |secret| {
            let command = command(secret);
            async {
                let (command, Permitted { record, arn, permit }) = command.await?;
                Ok((permit, command, (arn, record)))
            }
        };
        let ((arn, record), reply) = self.host.change_from(call, first, find, prepare).await?;

        if record.associated_replica().is_some() {
            self.copy_now(&account_of(&arn), &record.name).await;
        }
        // `record` is from before the change, so it lacks the replicas that ReplicateSecretToRegions has just added.
        if !record.replicas().is_empty() || C::KIND == ReplicateSecretCommand::KIND {
            self.wait_for_replicas(&account_of(&arn), &record.name).await;
        }
        Ok(Changed { arn: arn.to_string(), name: record.name, reply })
    }
}

/// Finds the secret that `id` names, and checks the caller's permission. The error does not reveal whether another
/// account has the secret.
fn resolve<P>(
    view: &dyn View,
    call: &Call,
    id: &SecretId,
    conditions: Conditions<'_>,
    authorize: impl Fn(Resource<'_>, Conditions<'_>) -> Result<P, Denied>,
) -> Result<Permitted<P>, SecretsError> {
    let record = id.find(view);
    let decision = authorize_secret(call, id, record.as_ref(), conditions, authorize);

    let is_same_account = id.account() == &call.caller.account;
    let redact =
        |denied: Denied| if is_same_account { denied.about(id.given()) } else { denied.across_accounts(id.named()) };
    let permit = decision.map_err(redact)?;
    let record = record.ok_or(SecretsError::SecretNotFound)?;
    let arn = arn_of_record(&call.region, id.account(), &record);
    Ok(Permitted { arn, record, permit })
}

/// Authorizes a request about a secret with its policy, tags and condition keys, and with each of its restrictions.
fn authorize_secret<T>(
    call: &Call,
    id: &SecretId,
    record: Option<&SecretRecord>,
    conditions: Conditions<'_>,
    authorize: impl Fn(Resource<'_>, Conditions<'_>) -> Result<T, Denied>,
) -> Result<T, Denied> {
    let secret_arn = record.map(|record| arn_of_record(&call.region, id.account(), record));
    let arn = secret_arn.as_ref().unwrap_or(id.named());
    let shared = record.and_then(SecretRecord::acceptance_policy);
    let shared = shared.as_deref().map(|text| ResourcePolicy { kind: PolicyKind::Resource, text });

    let condition = |key: &str| match key {
        "secretsmanager:SecretId" => one(arn),
        "secretsmanager:SecretPrimaryRegion" => {
            one(record.and_then(SecretRecord::primary_region).unwrap_or(call.region.as_str()))
        }
        "secretsmanager:resource/AllowRotationLambdaArn" => given(&record?.rotation.as_ref()?.function),
        "secretsmanager:resource/Type" => given(&record?.partner),
        _ => conditions.get(key),
    };
    let authorize_with = |text: &str, tags: &[Tag]| {
        let tag = |tag_key: &str| tag::values(tags, tag_key);
        let policy = (!text.is_empty()).then_some(ResourcePolicy { kind: PolicyKind::Resource, text });
        authorize(Resource { policy, shared, tag: &tag, ..Resource::untagged(arn) }, Conditions::of(&condition))
    };

    let Some(record) = record else { return authorize_with("", &[]) };
    // The last permit is enough, because a new restriction raises the access version.
    for restriction in record.restrictions() {
        authorize_with(&restriction.policy, &restriction.tags)?;
    }
    authorize_with(&record.policy, &record.tags)
}

/// The values of a condition key; `None` for an empty string.
pub(crate) fn given(text: &str) -> Option<Vec<String>> {
    if text.is_empty() { None } else { one(text) }
}
