//! Which versions of a secret still log in, from stored state alone.
//!
//! The evidence is a rotation function's statement or a probe's result: see [`crate::rotation_logins`]. It holds while
//! only rotations move AWSCURRENT. Whoever stores a value or rolls back may also have set an old password again.

use crate::limits::KNOWN_LOGINS_MAX;
use crate::stages::{self, CURRENT, PENDING, PREVIOUS};
use crate::tables::SecretRecord;
use crate::tables::state::{KnownLogin, KnownLogins, LoginEvidence, Version};

/// Whether the value of a version is still accepted where it is used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Validity {
    /// It is current, the last rotation has kept it, or a probe has logged in with it.
    Works,
    /// A rotation has overwritten its password, or a probe has seen its login fail.
    Ended,
    /// The secret rotates, and there is no such evidence.
    Unknown,
    /// It is not current, and the secret shows no sign of a rotation function.
    NoRotator,
}

/// The validity of a version, which may have been deleted or destroyed.
pub(crate) fn validity(record: &SecretRecord, version_id: &str) -> Validity {
    if has_stage(record, version_id, CURRENT) {
        return Validity::Works;
    }

    // A promoted replica, or one in another account, has rotated versions but no function.
    let Some(rotation) = &record.rotation else {
        let was_rotated = record.versions.iter().any(|version| version.by_rotation);
        return if was_rotated { Validity::Unknown } else { Validity::NoRotator };
    };

    let is_fresh = rotation.logins.as_ref().is_some_and(|known| has_stage(record, &known.current_version_id, CURRENT));
    // The next rotation may set the password of AWSPENDING at any time.
    if !is_fresh || has_stage(record, version_id, PENDING) {
        return Validity::Unknown;
    }

    match entry(record, version_id).filter(|entry| !entry.is_outdated).map(KnownLogin::evidence) {
        Some(LoginEvidence::Kept | LoginEvidence::Accepted) => Validity::Works,
        Some(LoginEvidence::Ended | LoginEvidence::Rejected) => Validity::Ended,
        None => Validity::Unknown,
    }
}

/// True if the current value may still have members of a version whose login has ended, such as an API key. Rotations copy those, so
/// they change only when somebody stores a value.
pub(crate) fn may_share_members(record: &SecretRecord, version_id: &str) -> bool {
    let known = record.rotation.as_ref().and_then(|rotation| rotation.logins.as_ref());
    if known.is_some_and(|known| known.has_only_login) {
        return false;
    }

    let Some(ended) = entry(record, version_id) else { return true };
    let is_stored_later = |version: &Version| !version.by_rotation && version.created_at > ended.created_at;
    // A version with a label of its owner need not have been current.
    let has_own_label = |version: &Version| version.stages.iter().any(|stage| stage != CURRENT && stage != PREVIOUS);
    !record.versions.iter().any(|version| is_stored_later(version) && !has_own_label(version))
}

/// The last evidence about a version, even if it is outdated.
pub(crate) fn last_evidence(record: &SecretRecord, version_id: &str) -> Option<LoginEvidence> {
    entry(record, version_id).map(KnownLogin::evidence)
}

/// Records the statement of a rotation that has just succeeded.
pub(crate) fn record_rotation(record: &mut SecretRecord, statement: KnownLogins) {
    let KnownLogins { current_version_id: replaced, entries: mut stated, has_only_login } = statement;
    let Some(new) = stages::holder(&record.versions, CURRENT).cloned() else { return };
    // Otherwise somebody has moved a label since the statement.
    if !has_stage(record, &replaced, PREVIOUS) {
        return;
    }

    // A server that has accepted an old login may ignore passwords, so only another probe ends that login.
    for login in &mut stated {
        if last_evidence(record, &login.version_id) == Some(LoginEvidence::Accepted) {
            login.is_outdated = login.evidence() != LoginEvidence::Kept;
            login.set_evidence(LoginEvidence::Accepted);
        }
    }

    let known = known_at(record, &replaced);
    for login in &mut known.entries {
        // A scheduled rotation takes over an AWSPENDING that was stored by hand, and that can have an old password.
        let stays_ended = login.evidence().is_end() && new.by_rotation && login.version_id != replaced;
        login.is_outdated |= !stays_ended;
    }
    known.current_version_id = new.version_id;
    known.has_only_login = has_only_login;
    for login in stated {
        known.insert(login);
    }
}

/// Records the result of a probe.
pub(crate) fn record_probe(record: &mut SecretRecord, login: KnownLogin) {
    if let Some(current) = stages::holder(&record.versions, CURRENT).cloned() {
        known_at(record, &current.version_id).insert(login);
    }
}

/// Outdates all evidence, because a caller has moved AWSCURRENT. Otherwise moving it back would revive the evidence.
pub(crate) fn outdate(record: &mut SecretRecord) {
    if let Some(known) = record.rotation.as_mut().and_then(|rotation| rotation.logins.as_mut()) {
        known.current_version_id.clear();
    }
    if let Some(run) = record.rotation.as_mut().and_then(|rotation| rotation.run.as_mut()) {
        run.statement = None;
    }
}

/// Removes the evidence about a version whose password a rotation is about to set.
pub(crate) fn forget(record: &mut SecretRecord, version_id: &str) {
    if let Some(known) = record.rotation.as_mut().and_then(|rotation| rotation.logins.as_mut()) {
        known.entries.retain(|entry| entry.version_id != version_id);
    }
}

/// The evidence while `current` has AWSCURRENT. What was written under another version becomes outdated.
fn known_at<'a>(record: &'a mut SecretRecord, current: &str) -> &'a mut KnownLogins {
    let known = record.rotation.get_or_insert_default().logins.get_or_insert_default();
    if known.current_version_id != current {
        current.clone_into(&mut known.current_version_id);
        known.has_only_login = false;
        for entry in &mut known.entries {
            entry.is_outdated = true;
        }
    }
    known
}

fn entry<'a>(record: &'a SecretRecord, version_id: &str) -> Option<&'a KnownLogin> {
    let known = record.rotation.as_ref()?.logins.as_ref()?;
    let entry = known.entries.iter().find(|entry| entry.version_id == version_id)?;
    let version = stages::version(&record.versions, version_id);
    version.is_none_or(|version| version.created_at == entry.created_at).then_some(entry)
}

fn has_stage(record: &SecretRecord, version_id: &str, stage: &str) -> bool {
    stages::holder(&record.versions, stage).is_some_and(|holder| holder.version_id == version_id)
}

impl KnownLogins {
    fn insert(&mut self, login: KnownLogin) {
        self.entries.retain(|entry| entry.version_id != login.version_id);
        self.entries.push(login);
        let forgotten = self.entries.len().saturating_sub(KNOWN_LOGINS_MAX);
        self.entries.drain(..forgotten);
    }
}

impl KnownLogin {
    pub(crate) fn new(version: &Version, evidence: LoginEvidence) -> Self {
        let version_id = version.version_id.clone();
        Self { version_id, created_at: version.created_at, evidence: evidence.into(), is_outdated: false }
    }
}

impl LoginEvidence {
    /// True if it says that the login fails.
    pub(crate) fn is_end(self) -> bool {
        matches!(self, Self::Ended | Self::Rejected)
    }
}
