//! The authorizations of a secret's reads and writes, for an [access review](access::review).
//!
//! BatchGetSecretValue and references from Parameter Store authorize GetSecretValue for each secret, so they add no readers.

use crate::decrypt_permit::READ;
use crate::secret_id::{SecretId, arn_of, arn_of_record};
use crate::service::Permitted;
use crate::tables::{Order, SecretRecord};
use crate::{SecretsManager, tables};
use access::policy::PolicyKind;
use access::review::{Check, Purpose, Scope, Target};
use kms::Ciphertexts;
use operation::{Call, Conditions, Fault, ResourceArn, one};
use state_machine::{AccountId, Region, View, scan_lazily};
use std::collections::BTreeMap;

/// The first is the main one.
const WRITES: [&str; 8] = [
    "secretsmanager:PutSecretValue",
    "secretsmanager:UpdateSecret",
    "secretsmanager:UpdateSecretVersionStage",
    "secretsmanager:CreateSecret",
    "secretsmanager:DeleteSecret",
    "secretsmanager:RestoreSecret",
    "secretsmanager:RotateSecret",
    "secretsmanager:DestroySecretVersion",
];

impl SecretsManager {
    /// The permission that [`Self::review_scope`] needs.
    pub const LIST_ACTION: &'static str = "secretsmanager:ListSecrets";

    /// The reads of a secret, if the caller may describe it.
    ///
    /// # Errors
    /// Those of DescribeSecret.
    pub fn review(&self, view: &dyn View, call: &Call, secret_id: &str) -> Result<Target, Fault> {
        let id = SecretId::parse(secret_id, call)?;
        let Permitted { record, .. } =
            self.readable(view, call, "secretsmanager:DescribeSecret", &id, Conditions::NONE)?;
        Ok(self.target(view, call, id.account(), &record, Purpose::Read))
    }

    /// The stored secrets of a scope in any state, if the caller may list secrets. Each is read when the iterator needs it.
    ///
    /// # Errors
    /// Those of ListSecrets.
    pub fn review_scope<'a>(
        &'a self,
        view: &'a dyn View,
        call: &'a Call,
        scope: &Scope,
        purpose: Purpose,
    ) -> Result<Box<dyn Iterator<Item = Target> + 'a>, Fault> {
        self.check_any(view, call, Self::LIST_ACTION)?;
        let account = &call.caller.account;
        let records = records_in(view, account, scope);
        Ok(Box::new(records.map(move |record| self.target(view, call, account, &record, purpose))))
    }

    /// The calls that reach the secrets of a scope from other Regions: reads of replicas and primary secrets, and writes of the latter.
    /// They have the same tags and policy. Their keys are not known here.
    ///
    /// # Errors
    /// Those of ListSecrets.
    pub fn review_other_regions(
        &self,
        view: &dyn View,
        call: &Call,
        scope: &Scope,
        purpose: Purpose,
    ) -> Result<Vec<Target>, Fault> {
        self.check_any(view, call, Self::LIST_ACTION)?;
        let account = &call.caller.account;

        let mut targets = Vec::new();
        for record in records_in(view, account, scope) {
            let replicas = record.replicas().iter().filter(|_| purpose == Purpose::Read);
            let regions = replicas.map(|replica| replica.region.as_str()).chain(record.primary_region());
            for region in
                regions.filter_map(|region| region.parse::<Region>().ok()).filter(|region| *region != call.region)
            {
                let arn = arn_of_record(&region, account, &record);
                let mut calls = calls(call, &arn, Some(&record), purpose);
                for check in &mut calls {
                    check.is_main = false;
                    check.condition = Some(format!("the identities and keys of {region}"));
                }
                targets.push(Target::new(arn, calls));
            }
        }
        Ok(targets)
    }

    /// Rejects a caller who may not describe each secret of a scope. A list of readers shows more than ListSecrets does.
    ///
    /// # Errors
    /// Those of ListSecrets and DescribeSecret.
    pub fn check_scope_is_describable(&self, view: &dyn View, call: &Call, scope: &Scope) -> Result<(), Fault> {
        // A denial names its secret.
        self.check_any(view, call, Self::LIST_ACTION)?;
        let account = &call.caller.account;
        for record in records_in(view, account, scope) {
            self.check_record(view, call, "secretsmanager:DescribeSecret", (account, &record), Conditions::NONE)?;
        }
        Ok(())
    }

    /// The patterns that stand for the future secrets of a scope. An ARN ends in six random characters.
    pub fn review_patterns(call: &Call, scope: &Scope, purpose: Purpose) -> Vec<Target> {
        let target = |suffix: &str| {
            let arn = arn_of(&call.region, &call.caller.account, &[scope.name(), suffix].concat());
            let calls = calls(call, &arn, None, purpose);
            Target::new(arn, calls)
        };
        vec![target("-??????"), target("/*")]
    }

    fn target(
        &self,
        view: &dyn View,
        call: &Call,
        account: &AccountId,
        record: &SecretRecord,
        purpose: Purpose,
    ) -> Target {
        let arn = arn_of_record(&call.region, account, record);
        let mut target = Target::new(arn.clone(), calls(call, &arn, Some(record), purpose));
        if purpose == Purpose::Write {
            return target;
        }

        let context =
            BTreeMap::from([("SecretARN".to_owned(), arn.to_string()), ("SecretVersionId".to_owned(), String::new())]);
        let mut stored = Ciphertexts {
            service: "secretsmanager",
            context,
            current: Vec::new(),
            others: Vec::new(),
            are_returned: false,
        };
        for version in &record.versions {
            let row = tables::version(view, account, &record.name, &version.version_id);
            let Some(sealed) = row.and_then(|row| row.value) else { continue };
            let is_current = version.stages.iter().any(|stage| stage == "AWSCURRENT");
            let blobs = if is_current { &mut stored.current } else { &mut stored.others };
            // After a change of the key, the previous key still decrypts the version.
            blobs.extend([sealed.data_key, sealed.former_data_key]);
        }

        self.kms.review_ciphertexts(view, call, &stored, &mut target);
        if stored.current.is_empty() && stored.others.is_empty() {
            target.key_exceptions.insert("the secret gets a value, under a key that it may use".to_owned(), true);
        }
        target
    }
}

fn records_in<'a>(
    view: &'a dyn View,
    account: &AccountId,
    scope: &Scope,
) -> impl Iterator<Item = SecretRecord> + use<'a> {
    let below = scan_lazily(view, Order::Name.rows(account).text_prefix(&scope.prefix()));
    let below = below.map(|(_, row)| tables::decode_secret(&row));
    tables::secret(view, account, scope.name()).into_iter().chain(below)
}

/// The calls on a stored secret, or without a record on a pattern.
fn calls(call: &Call, arn: &ResourceArn, record: Option<&SecretRecord>, purpose: Purpose) -> Vec<Check> {
    let actions: &[&'static str] = if purpose == Purpose::Read { &[READ] } else { &WRITES };
    let mut checks = Vec::new();
    for &action in actions {
        let mut check = Check::new(action, arn, &[]);
        check.is_main = checks.is_empty();
        check.has_any_tags = record.is_none();
        if let Some(record) = record {
            check.tags.clone_from(&record.tags);
            check.fix("secretsmanager:SecretId", one(arn));
            let primary_region = record.primary_region().unwrap_or(call.region.as_str());
            check.fix("secretsmanager:SecretPrimaryRegion", one(primary_region));
            if !record.policy.is_empty() {
                check.set_policy(PolicyKind::Resource, &record.policy, &record.policy_as_given);
            }
        }
        checks.push(check);
    }
    checks
}
