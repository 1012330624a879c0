//! The sequential specification of each kind of resource. Histories are checked against it.

use crate::history::{Call, Folder, Reply, Resource, Written};
use std::sync::Arc;

/// The state of one resource.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum State {
    /// A key.
    Key(KeyState),
    /// An alias, and the key that it names.
    Alias(Option<u32>),
    /// A parameter: the values of all its versions; `None` if it does not exist.
    Parameter(Option<Arc<Vec<u32>>>),
    /// A secret.
    Secret {
        /// The version with AWSCURRENT.
        current: u32,
        /// The version with AWSPREVIOUS.
        previous: Option<u32>,
        /// The existing versions, as bits.
        versions: u128,
    },
    /// A folder.
    Folder(Folder),
}

/// The states of a key that occur under the load.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum KeyState {
    /// It can be used.
    Enabled,
    /// It is disabled.
    Disabled,
    /// It is pending deletion.
    PendingDeletion,
}

/// First version of a secret.
pub const FIRST_VERSION: u32 = 1;
/// Highest version of a secret.
pub const VERSIONS_MAX: u32 = 127;

impl State {
    /// Returns the first state of a resource. Keys and secrets exist when the load first calls them.
    pub fn first(resource: Resource) -> Self {
        match resource {
            Resource::Key(_) => Self::Key(KeyState::Enabled),
            Resource::Alias(_) => Self::Alias(None),
            Resource::Parameter(_) => Self::Parameter(None),
            Resource::Secret(_) => {
                Self::Secret { current: FIRST_VERSION, previous: None, versions: 1 << FIRST_VERSION }
            }
            Resource::Folder(_) => Self::Folder(Folder { parameters: [None; 2], secret: FIRST_VERSION }),
        }
    }

    /// Returns the response to a call in this state, and the next state.
    ///
    /// # Panics
    /// If the call does not fit the kind of resource.
    pub fn apply(&self, call: &Call) -> (Reply, State) {
        match self {
            Self::Key(state) => {
                let (response, state) = key(*state, call);
                (response, Self::Key(state))
            }
            Self::Alias(target) => {
                let (response, target) = alias(*target, call);
                (response, Self::Alias(target))
            }
            Self::Parameter(values) => {
                let (response, values) = parameter(values.as_ref(), call);
                (response, Self::Parameter(values))
            }
            Self::Secret { current, previous, versions } => secret(*current, *previous, *versions, call),
            Self::Folder(contents) => {
                let (response, contents) = folder(*contents, call);
                (response, Self::Folder(contents))
            }
        }
    }
}

fn rejected(code: &str) -> Reply {
    Reply::Refused(code.to_owned())
}

/// <https://docs.aws.amazon.com/kms/latest/developerguide/key-state.html>
fn key(state: KeyState, call: &Call) -> (Reply, KeyState) {
    use KeyState::{Disabled, Enabled, PendingDeletion};
    let invalid = || (rejected("KMSInvalidStateException"), state);
    match (call, state) {
        (Call::DescribeKey, _) => (Reply::State(format!("{state:?}")), state),
        (Call::CancelKeyDeletion, PendingDeletion) => (Reply::Done, Disabled),
        (Call::CancelKeyDeletion, _) | (_, PendingDeletion) => invalid(),
        (Call::EnableKey, _) => (Reply::Done, Enabled),
        (Call::DisableKey, _) => (Reply::Done, Disabled),
        (Call::ScheduleKeyDeletion, _) => (Reply::Done, PendingDeletion),
        (Call::RotateKey | Call::UseKey(_) | Call::DecryptElsewhere, Disabled) => {
            (rejected("DisabledException"), state)
        }
        (Call::RotateKey | Call::UseKey(_), Enabled) => (Reply::Done, state),
        (Call::DecryptElsewhere, Enabled) => (rejected("InvalidCiphertextException"), state),
        (other, _) => panic!("{other:?} is not an operation on a key"),
    }
}

fn alias(target: Option<u32>, call: &Call) -> (Reply, Option<u32>) {
    match (call, target) {
        (Call::CreateAlias(_), Some(_)) => (rejected("AlreadyExistsException"), target),
        (Call::CreateAlias(to), None) | (Call::UpdateAlias(to), Some(_)) => (Reply::Done, Some(*to)),
        (Call::DeleteAlias, Some(_)) => (Reply::Done, None),
        (Call::ResolveAlias, Some(to)) => (Reply::Target(to), target),
        (Call::UpdateAlias(_) | Call::DeleteAlias | Call::ResolveAlias, None) => {
            (rejected("NotFoundException"), target)
        }
        (other, _) => panic!("{other:?} is not an operation on an alias"),
    }
}

fn parameter(values: Option<&Arc<Vec<u32>>>, call: &Call) -> (Reply, Option<Arc<Vec<u32>>>) {
    let same = || values.cloned();
    match (call, values) {
        (Call::PutParameter { overwrite: false, .. }, Some(_)) => (rejected("ParameterAlreadyExists"), same()),
        (Call::PutParameter { value, .. }, _) => {
            let mut next = values.map(|values| values.to_vec()).unwrap_or_default();
            next.push(*value);
            (Reply::Version(next.len() as u64), Some(Arc::new(next)))
        }
        (Call::GetParameter, Some(values)) => {
            let value = *values.last().expect("a parameter has a version");
            (Reply::Value { version: values.len() as u64, value }, same())
        }
        (Call::GetParameterHistory, Some(values)) => (Reply::Values(values.to_vec()), same()),
        (Call::DeleteParameter, Some(_)) => (Reply::Done, None),
        (Call::GetParameter | Call::GetParameterHistory | Call::DeleteParameter, None) => {
            (rejected("ParameterNotFound"), None)
        }
        (other, _) => panic!("{other:?} is not an operation on a parameter"),
    }
}

fn secret(current: u32, previous: Option<u32>, versions: u128, call: &Call) -> (Reply, State) {
    let same = || State::Secret { current, previous, versions };
    let has = |version: u32| versions & (1 << version) != 0;
    match *call {
        // A repeated token with the same value succeeds and changes nothing.
        Call::PutSecretValue(version) if has(version) => (Reply::Done, same()),
        Call::PutSecretValue(version) => {
            let versions = versions | (1 << version);
            (Reply::Done, State::Secret { current: version, previous: Some(current), versions })
        }
        Call::GetCurrent => (Reply::SecretVersion(current), same()),
        Call::GetPrevious => match previous {
            Some(previous) => (Reply::SecretVersion(previous), same()),
            None => (rejected("ResourceNotFoundException"), same()),
        },
        Call::MoveCurrent { from, to } if !has(from) || !has(to) => (rejected("ResourceNotFoundException"), same()),
        Call::MoveCurrent { from, .. } if from != current => (rejected("InvalidParameterException"), same()),
        Call::MoveCurrent { from, to } => (Reply::Done, State::Secret { current: to, previous: Some(from), versions }),
        Call::ListVersions => {
            (Reply::SecretVersions((0..=VERSIONS_MAX).filter(|version| has(*version)).collect()), same())
        }
        Call::DescribeSecret => (Reply::Stages { current, previous }, same()),
        ref other => panic!("{other:?} is not an operation on a secret"),
    }
}

fn folder(folder: Folder, call: &Call) -> (Reply, Folder) {
    let [first, second] = folder.parameters;
    let version = |parameter: Option<Written>| parameter.map_or(0, |written| written.version);
    let put = |parameter, value| Some(Written { version: version(parameter) + 1, value });
    let next_version = Reply::Version(version(second) + 1);
    match *call {
        Call::WriteValues { if_version: Some(expected), .. } if expected != version(second) => {
            (rejected("PreconditionFailedException"), folder)
        }
        Call::WriteValues { value, .. } => {
            (next_version, Folder { parameters: [put(first, value), put(second, value)], secret: value })
        }
        Call::PutParameter { value, overwrite: true } => {
            (next_version, Folder { parameters: [first, put(second, value)], ..folder })
        }
        Call::DeleteValues if first.is_none() || second.is_none() => (rejected("ParameterNotFound"), folder),
        Call::DeleteValues => (Reply::Done, Folder { parameters: [None; 2], ..folder }),
        Call::GetValues => (Reply::Folder(folder), folder),
        ref other => panic!("{other:?} is not an operation on a folder"),
    }
}
