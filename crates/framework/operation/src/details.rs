//! What an operation reports about its call: values and resources for the audit record, and what it has committed.

use crate::Fault;
use access::ResourceArn;
use state_machine::RequestId;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Maximum number of resources in an audit record.
const RESOURCES_MAX: usize = 50;

/// A resource of a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UsedResource {
    /// The ARN that policies saw.
    pub arn: ResourceArn,
    /// False if the caller was denied.
    pub is_permitted: bool,
    /// Of a parameter or secret: the versions that the call returns or writes.
    pub versions: Vec<ValueVersion>,
}

/// A version of a parameter or secret in a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ValueVersion {
    /// Its id or number. `None` for a write that has not got its number.
    pub id: Option<String>,
    /// Such as `SecureString` or `SecretBinary`.
    pub value_type: &'static str,
    /// What the call does with it.
    pub access: ValueAccess,
}

/// What a call does with a version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValueAccess {
    /// It returns the plaintext.
    Read,
    /// It returns the ciphertext.
    ReadCiphertext,
    /// It has the plaintext in its request.
    Write,
}

/// The resources of a call, and values that neither its request nor its response contains. All clones of a call share them.
#[derive(Debug, Clone, Default)]
pub struct Details(Arc<Added>);

#[derive(Debug, Default)]
struct Added {
    values: Mutex<Vec<(&'static str, String)>>,
    resources: Mutex<Vec<UsedResource>>,
    /// The proposals that the log has accepted.
    committed: Mutex<Vec<RequestId>>,
    /// Present if the call is a step of a transaction.
    deferred: Option<Deferred>,
}

type Effect = Box<dyn FnOnce() -> Result<(), Fault> + Send>;

/// Effects outside of the tables, which wait for the commit of a transaction.
#[derive(Default)]
struct Deferred(Mutex<Vec<Effect>>);

impl std::fmt::Debug for Deferred {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Deferred")
    }
}

impl Details {
    /// The value that LookupEvents sets if its result may be incomplete. The gateway also sends it as a header, because AWS's
    /// response has no member for it.
    pub const AUDIT_LOSS: &str = "auditLoss";

    /// The details of a step of a [`crate::Transaction`].
    pub fn staged() -> Self {
        Self(Arc::new(Added { deferred: Some(Deferred::default()), ..Added::default() }))
    }

    /// True for a step of a transaction. Its change is not committed when its proposal returns, and may never be. So it must not
    /// pass the change on to another server.
    pub fn is_staged(&self) -> bool {
        self.0.deferred.is_some()
    }

    /// Runs an effect of a change that the call has proposed: at once, or in a transaction after the commit.
    ///
    /// # Errors
    /// That of `effect`, if it runs at once.
    pub fn after_commit<E: Into<Fault>>(
        &self,
        effect: impl FnOnce() -> Result<(), E> + Send + 'static,
    ) -> Result<(), E> {
        let Some(deferred) = &self.0.deferred else { return effect() };
        deferred.0.lock().unwrap_or_else(PoisonError::into_inner).push(Box::new(|| effect().map_err(Into::into)));
        Ok(())
    }

    /// Runs the effects that have waited for the commit.
    ///
    /// # Errors
    /// That of the first effect that fails.
    pub fn run_deferred(&self) -> Result<(), Fault> {
        let Some(deferred) = &self.0.deferred else { return Ok(()) };
        let effects = std::mem::take(&mut *deferred.0.lock().unwrap_or_else(PoisonError::into_inner));
        effects.into_iter().try_for_each(|effect| effect())
    }

    /// Sets a value, by CloudTrail's name, such as the id of the key material that Encrypt used. In CloudTrail's JSON it is in
    /// `additionalEventData`. An operation that runs again replaces it.
    pub fn set(&self, name: &'static str, value: String) {
        let mut values = self.values();
        match values.iter_mut().find(|(known, _)| *known == name) {
            Some((_, known)) => *known = value,
            None => values.push((name, value)),
        }
    }

    /// All names and values, in the order of the first [`Self::set`].
    pub fn values(&self) -> MutexGuard<'_, Vec<(&'static str, String)>> {
        self.0.values.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a resource that a permitted call uses, such as the alias of a key. [`crate::Host`] adds those that it authorizes.
    pub fn add_resource(&self, arn: &ResourceArn) {
        self.add(arn, true);
    }

    /// Adds the resource that the call has created. It replaces a provisional ARN of the same type, on which the call was authorized.
    pub fn set_created(&self, arn: &ResourceArn) {
        self.resources().retain(|used| used.arn.kind() != arn.kind());
        self.add(arn, true);
    }

    /// Adds a version that the call returns or writes. A write adds it before it proposes, because it may never learn the outcome.
    /// A call writes one version of a value, so adding that again replaces it.
    pub fn add_version(&self, arn: &ResourceArn, version: ValueVersion) {
        let mut resources = self.resources();
        let Some(resource) = resources.iter_mut().find(|used| used.arn == *arn) else {
            // Also beyond the limit: a person's history must miss no value.
            return resources.push(UsedResource { arn: arn.clone(), is_permitted: true, versions: vec![version] });
        };
        resource.versions.retain(|known| known.access != ValueAccess::Write && *known != version);
        resource.versions.push(version);
    }

    /// Removes and returns the resources that were added since the last audit record.
    pub fn take_resources(&self) -> Vec<UsedResource> {
        std::mem::take(&mut *self.resources())
    }

    /// Adds a resource, if audit records list its type. It counts as permitted if any authorization permitted it.
    pub(crate) fn add(&self, arn: &ResourceArn, is_permitted: bool) {
        if arn.kind().audit_name().is_none() {
            return;
        }

        let mut resources = self.resources();
        if let Some(known) = resources.iter_mut().find(|used| used.arn == *arn) {
            known.is_permitted |= is_permitted;
        } else if resources.len() < RESOURCES_MAX {
            resources.push(UsedResource { arn: arn.clone(), is_permitted, versions: Vec::new() });
        }
    }

    pub(crate) fn committed(&self) -> MutexGuard<'_, Vec<RequestId>> {
        self.0.committed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn resources(&self) -> MutexGuard<'_, Vec<UsedResource>> {
        self.0.resources.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
