//! Moves a secret or parameter from the tables of a backup or snapshot file into the running cluster.
//!
//! A missing resource comes back whole, by one command of its service. An existing one gets a new version by the service's
//! operation, and keeps its history and its guards. Restores and merges first [compare](RestoreContext::compare), then decide
//! whether the differences are acceptable, and then [write](RestoreContext::write).
//!
//! `docs/decisions/0191-a-value-is-restored-with-its-guards.md` has the reasons.

use super::guard_comparison::{Difference, Guard, Move, is_in_policies};
use super::resources::{RestoreContext, Restored, UNCHANGED};
use crate::{RestoreError, lost_writes};
use access::Directory as _;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use iam::Identities;
use operation::{Call, Precondition};
use secretsmanager::whole_value::{Absence, Ciphertext, Guards, NewVersion, Recreation, Request, WholeValue};
use serde_json::{Value, json};
use state_machine::{Arn, Command as _, Replica as _, RequestId, View, feature_level};
use std::collections::BTreeMap;
use std::sync::Arc;

const RESTORED: &str = "restored";
/// The outcome for a recreated secret that had rotation or replicas. Its function and replicas may be gone, too.
const RESTORED_ALONE: &str = "restored, without its rotation and replicas";
/// The outcome for a parameter of the data type `aws:ec2:image`.
pub(crate) const PENDING: &str = "put, and takes effect if its image is found";

/// A saved resource, compared with one view of the running cluster.
pub(crate) struct Comparison<V: WholeValue> {
    saved: V,
    step: Step<V>,
    pub(crate) is_destroyed: bool,
    pub(crate) differences: Vec<Difference>,
}

enum Step<V: WholeValue> {
    Recreate(Recreation<V::Recreate>),
    AddVersion { existing: V, version: NewVersion, is_current: bool },
}

impl<V: WholeValue> Comparison<V> {
    /// True if the cluster lacks the resource.
    pub(crate) fn is_missing(&self) -> bool {
        matches!(self.step, Step::Recreate(_))
    }

    /// The state of the resource in the cluster. A confirmed restore must find the same one as its preview.
    fn present_state(&self) -> String {
        let Step::AddVersion { existing, .. } = &self.step else { return "missing".to_owned() };
        let version = existing.version().unwrap_or_default();
        let presence = if existing.cancel_deletion().is_some() { "deleted" } else { "present" };
        format!("{presence} {version} {}", existing.written_at())
    }
}

impl Comparison<secretsmanager::WholeSecret> {
    /// Gives the new version this id instead of a random one.
    pub(crate) fn set_version_id(&mut self, id: String) {
        if let Step::AddVersion { version, .. } = &mut self.step {
            version.request.members["ClientRequestToken"] = id.into();
        }
    }
}

impl RestoreContext<'_> {
    /// Restores the resource with this name or ARN. Unless it `ignores_guards`, it fails if the value may be exposed.
    /// It also fails if the resource is no longer in its `previewed_state`.
    pub(crate) async fn restore_value<V: WholeValue>(
        &self,
        id: &str,
        ignores_guards: bool,
        previewed_state: Option<&str>,
    ) -> Result<Restored, RestoreError> {
        let comparison = self.compare::<V>(id, Absence::Deleted).await?;
        if previewed_state.is_some_and(|state| state != comparison.present_state()) {
            return Err(RestoreError::ChangedSincePreview);
        }

        let needs_new_version = matches!(&comparison.step, Step::Recreate(recreation) if recreation.needs_new_version);
        let rows = lost_writes::rows_of_lost_value(self, comparison.saved.row(&self.account).into());
        if ignores_guards || check_guarded(&comparison.differences).is_ok() {
            lost_writes::note_copied_rows(self.host, rows).await?;
        }

        let restored = self.write(comparison, ignores_guards).await?;
        if needs_new_version {
            let written = self.write(self.compare::<V>(id, Absence::Deleted).await?, ignores_guards).await;
            written.map_err(|cause| RestoreError::RecreatedWithoutVersion(Box::new(cause)))?;
        }
        Ok(restored)
    }

    /// Reads both sides. Decrypts and changes nothing. `absence` only counts if the cluster lacks the resource.
    pub(crate) async fn compare<V: WholeValue>(
        &self,
        id: &str,
        absence: Absence,
    ) -> Result<Comparison<V>, RestoreError> {
        let present = self.host.replica().read().await?;
        let present = &*present;
        let past = self.past.local();
        let past = &*past;
        let call = self.operator_call();

        let saved = V::find(past, &call, id)?;
        let is_mentioned = |mention: &str| is_in_policies(past, mention) || is_in_policies(present, mention);
        let unmoved = Move {
            saved: saved.guards(),
            destination: saved.guards(),
            key: saved.guards().keys.first(),
            keys_in_history: None,
            is_mentioned: &is_mentioned,
        };

        let (step, differences) = match V::find(present, &call, saved.name()) {
            Ok(existing) => {
                let version = saved.new_version(present, &call, &existing);
                let kept = saved.keys_in_history(present, &call, &existing);
                let destination = existing.guards();
                let planned =
                    Move { destination, key: version.key.as_ref(), keys_in_history: kept.as_deref(), ..unmoved };
                let differences = planned.differences();
                let is_current = kept.is_some() && saved.version() == existing.version();
                (Step::AddVersion { existing, version, is_current }, differences)
            }
            // The name is valid, so the only error is that the resource does not exist.
            Err(_) => {
                let recreation = saved.recreation(past, present, &call, absence);
                let mut differences = Move { destination: &recreation.guards, ..unmoved }.differences();
                differences.extend(self.lapsed_denies(past, present, saved.guards()));
                (Step::Recreate(recreation), differences)
            }
        };
        Ok(Comparison { is_destroyed: saved.is_destroyed(present), saved, step, differences })
    }

    /// A stored policy names users and roles by their unique ids. Its Deny misses one that was created again.
    fn lapsed_denies(&self, past: &dyn View, present: &dyn View, guards: &Guards) -> Vec<Difference> {
        let mut lapsed = Vec::new();
        for arn in guards.denied_principals.iter().filter_map(|arn| arn.parse::<Arn>().ok()) {
            let identities = Identities::new(self.host.vault().clone(), &self.region);
            let Some(saved_id) = identities.principal_id(past, &arn) else { continue };
            let (text, may_expose) = match identities.principal_id(present, &arn) {
                Some(id) if id == saved_id => continue,
                // A merge has moved the Deny to the present id.
                Some(id) if guards.policies.values().any(|policy| policy.contains(&id)) => continue,
                Some(_) => (format!("its policy denies a previous {arn}, but not the present one"), true),
                None => (format!("its policy denies {arn}, which does not exist: a new one will not be denied"), false),
            };
            lapsed.push(Difference { guard: Guard::Policy, text, may_expose });
        }
        lapsed
    }

    /// Rejects a step that the cluster's feature level does not have.
    pub(crate) fn check_level<V: WholeValue>(&self, comparison: &Comparison<V>) -> Result<(), RestoreError> {
        let level = if comparison.is_missing() { V::Recreate::LEVEL } else { feature_level::FIRST };
        self.host.require_level(level).map_err(|cause| RestoreError::CannotRecreate(Box::new(cause)))
    }

    /// Takes the step of a comparison. From feature level 3 on, it fails if the value has changed since.
    pub(crate) async fn write<V: WholeValue>(
        &self,
        comparison: Comparison<V>,
        ignores_guards: bool,
    ) -> Result<Restored, RestoreError> {
        if comparison.is_destroyed {
            return Err(RestoreError::VersionDestroyed);
        }
        self.check_level(&comparison)?;

        let mut restored = Restored { state_before: Some(comparison.present_state()), ..Restored::default() };
        let Comparison { saved, step, differences: guards, is_destroyed: _ } = comparison;
        let check_guards = || if ignores_guards { Ok(()) } else { check_guarded(&guards) };
        restored.differences = guards.iter().map(|difference| difference.text.clone()).collect();
        restored.outcome = match step {
            Step::Recreate(recreation) => {
                check_guards()?;
                restored.is_behind_rotation = saved.is_behind_rotation(None);
                self.recreate::<V>(recreation, &mut restored.differences).await?
            }
            Step::AddVersion { existing, version, is_current } => {
                let content = self.saved_content(&saved).await?;
                let mut unchanged = UNCHANGED;
                if let Some(request) = existing.cancel_deletion() {
                    // The deletion is not cancelled for a value that would then be rejected.
                    if content.is_some() && !is_current {
                        check_guards()?;
                    }
                    self.send::<V>(&request, self.operator_call()).await?;
                    unchanged = RESTORED;
                }
                match content {
                    Some(content) if version.changes_type || !self.has_content(&existing, &content).await => {
                        let after_undeletion = |cause| match unchanged {
                            RESTORED => RestoreError::UndeletedWithoutVersion(Box::new(cause)),
                            _ => cause,
                        };
                        check_guards().map_err(after_undeletion)?;
                        restored.replaces_value = existing.version().is_some();
                        restored.is_behind_rotation = saved.is_behind_rotation(Some(&existing));
                        self.add_version(&existing, version.request, content).await.map_err(after_undeletion)?
                    }
                    _ => unchanged,
                }
            }
        };
        Ok(restored)
    }

    /// Creates a missing resource, if its value can be read afterwards. Adds what does not come back to `differences`.
    async fn recreate<V: WholeValue>(
        &self,
        recreation: Recreation<V::Recreate>,
        differences: &mut Vec<String>,
    ) -> Result<&'static str, RestoreError> {
        let Recreation { command, current, history, left_out, is_detached, .. } = recreation;
        self.check_decrypts(&current).await?;
        differences.extend(left_out);

        // Versions with the same keys and key material decrypt alike, so one of them stands for all.
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for version in &history {
            let headers = version.iter().filter_map(|ciphertext| crypto::parse_blob(&ciphertext.blob));
            let headers: Vec<_> = headers.map(|header| (header.key_id, header.material_version)).collect();
            groups.entry(headers).or_default().push(version);
        }
        for versions in groups.into_values() {
            if let Err(cause) = self.check_decrypts(versions[0]).await {
                differences.push(format!("{} of its other versions cannot be read: {cause}", versions.len()));
            }
        }

        let id = RequestId(crypto::random_bytes());
        let reply = state_machine::propose(self.host.replica(), id, vec![], command).await;
        reply?.map_err(|refusal| V::fault(&refusal))?;
        Ok(if is_detached { RESTORED_ALONE } else { RESTORED })
    }

    /// Fails unless the running cluster can decrypt one of the ciphertexts of a version. Accepts a version without any.
    async fn check_decrypts(&self, ciphertexts: &[Ciphertext]) -> Result<(), RestoreError> {
        let mut failure = None;
        for Ciphertext { blob, context, key } in ciphertexts {
            let request = json!({ "CiphertextBlob": BASE64.encode(blob), "EncryptionContext": context });
            let mut decrypted = self.call_present("kms", "Decrypt", &request).await.map(drop);
            // Lost writes can have created or rotated a default key. It has no guards of its own to leave to the operator.
            if decrypted.is_err() && key.is_default {
                self.copy_default_key(&key.id).await?;
                decrypted = self.call_present("kms", "Decrypt", &request).await.map(drop);
            }

            let Err(fault) = decrypted else { return Ok(()) };
            let id = key.id.clone();
            failure.get_or_insert(match fault.code {
                "DisabledException" => RestoreError::KeyDisabled { id },
                // KMS does not reveal that a key is missing.
                "AccessDeniedException" | "InvalidCiphertextException" => RestoreError::KeyMissing { id },
                _ => RestoreError::KeyUnusable { id, fault: Box::new(fault) },
            });
        }
        failure.map_or(Ok(()), Err)
    }

    /// The plaintext of a saved value. `None` for a secret without one.
    async fn saved_content<V: WholeValue>(&self, saved: &V) -> Result<Option<Value>, RestoreError> {
        if saved.version().is_none() {
            return Ok(None);
        }
        if saved.cancel_deletion().is_some() {
            // Only in the temporary database, so that the value can be read.
            self.past.cancel_deletion(&self.account, saved.name())?;
        }
        let Request { operation, members } = saved.read();
        let response = self.call_past(V::SERVICE, operation, &members).await?;
        Ok(Some(V::content(&response)))
    }

    /// True if the value of `existing` can be read, and is `content`.
    async fn has_content<V: WholeValue>(&self, existing: &V, content: &Value) -> bool {
        let response = self.send::<V>(&existing.read(), self.operator_call()).await;
        response.is_ok_and(|response| V::content(&response) == *content)
    }

    async fn add_version<V: WholeValue>(
        &self,
        existing: &V,
        mut request: Request,
        content: Value,
    ) -> Result<&'static str, RestoreError> {
        if let (Value::Object(members), Value::Object(content)) = (&mut request.members, content) {
            members.extend(content);
        }
        let mut call = self.operator_call();
        if self.host.require_level(feature_level::GUARDS).is_ok() {
            call.precondition = Some(Arc::new(Precondition::new(existing.version().as_deref().unwrap_or("none"))));
        }
        self.send::<V>(&request, call).await?;

        let present = self.host.replica().read().await?;
        let written = V::find(&*present, &self.operator_call(), existing.name());
        Ok(if written.is_ok_and(|written| written.version() == existing.version()) { PENDING } else { RESTORED })
    }

    async fn send<V: WholeValue>(&self, request: &Request, call: Call) -> Result<Value, RestoreError> {
        self.call(self.now, call, (V::SERVICE, request.operation), &request.members).await.map_err(RestoreError::from)
    }
}

/// Rejects the differences that may expose a value.
fn check_guarded(differences: &[Difference]) -> Result<(), RestoreError> {
    let exposing = differences.iter().filter(|difference| difference.may_expose);
    let exposing: Vec<String> = exposing.map(|difference| difference.text.clone()).collect();
    if exposing.is_empty() {
        return Ok(());
    }
    Err(RestoreError::LessGuarded { differences: exposing })
}
