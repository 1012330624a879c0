//! The one description of a whole parameter or secret: its versions, and everything that decides who can read them.
//!
//! Sources and destinations are both described by it. The planner destructures it without `..`, so a new field does not compile until
//! the planner says what happens to it.

use proto::ssm::v1::{ParameterTier, ParameterType};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The staging label of a secret's current version.
pub const CURRENT: &str = "AWSCURRENT";
/// The staging label of the version that was current before.
pub const PREVIOUS: &str = "AWSPREVIOUS";
/// The tag of every copy that a mirror makes. Its value names the source. The mirror deletes what has it and is not in that source.
pub(crate) const MIRROR_TAG_KEY: &str = "lockstep:mirror";

/// The service that holds a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Parameter Store.
    Parameter,
    /// Secrets Manager.
    Secret,
}

impl Kind {
    /// For people.
    pub fn name(self) -> &'static str {
        match self {
            Self::Parameter => "parameter",
            Self::Secret => "secret",
        }
    }
}

/// A parameter or a secret. It contains values, so it has no Debug.
pub struct Resource {
    /// Its service.
    pub kind: Kind,
    /// Its full name. The planner gets a source under the name of its copy.
    pub name: String,
    /// Its ARN where it was read. A setting of a file and a secret of Vault have none.
    pub arn: Option<String>,
    /// How `versions` relate to those of a copy.
    pub history: History,
    /// Oldest first, except those of [`History::Staged`], which their labels order.
    pub versions: Vec<Version>,
    /// That of a secret. Each version of a parameter has its own.
    pub description: Option<String>,
    /// The parameter policies, such as an expiration, as PutParameter takes them.
    pub parameter_policies: Option<String>,
    /// The customer managed KMS key. `None` for the service's default key, and for a value that is not encrypted.
    pub key: Guard<Option<String>>,
    /// The other customer managed keys of a secret's versions. A version keeps its key if whoever changes that cannot decrypt it.
    pub earlier_keys: Vec<String>,
    /// Without those that begin with `aws:`, which no caller can set.
    pub tags: Guard<Tags>,
    /// The keys of those other tags, such as a stack's. A Deny can depend on them too.
    pub reserved_tags: Vec<String>,
    /// The resource policies. A secret has at most one. A parameter also has one for each resource share.
    pub policies: Guard<Vec<Policy>>,
    /// True for a secret that is scheduled for deletion.
    pub is_deleted: bool,
    /// True for a secret that shows replicas. WriteValues rejects those.
    pub is_replicated: bool,
}

/// Something that can keep readers out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Guard<T> {
    /// It was read. If it is a source's, the copy gets it.
    Known(T),
    /// The source has this, and the copy does not get it.
    NotCarried(T),
    /// The caller may not read it.
    CannotSee,
    /// The source has no such thing, as a file has no tags. Or it was not read in the destination, because nothing depends on it.
    NotApplicable,
}

/// The values of tags by their keys.
pub type Tags = BTreeMap<String, String>;

/// A resource policy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Policy {
    /// As the server has returned it.
    pub document: String,
    /// What PutResourcePolicy of Parameter Store needs to replace it.
    pub handle: Option<PolicyHandle>,
}

/// Identifies a policy of a parameter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyHandle {
    /// `PolicyId`.
    pub id: String,
    /// `PolicyHash`.
    pub hash: String,
}

/// How the versions of a source become those of its copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum History {
    /// There is only the current version, without labels.
    NotCarried,
    /// The versions of a parameter. Only the server assigns their numbers, so histories are compared.
    Numbered,
    /// The versions of a secret. Their copies keep their ids and staging labels.
    Staged,
    /// The versions of a secret of Vault. The ids of their copies name their numbers and this origin.
    Vault {
        /// Tells this secret from others, also from an earlier one at the same path. It does not depend on a value.
        origin: u64,
    },
}

/// A version of a parameter or a secret.
#[derive(Clone, Default)]
pub struct Version {
    /// A parameter's or Vault's number, or the id in Secrets Manager. Empty for a setting of a file.
    pub id: String,
    /// The labels of a parameter, or the staging labels of a secret.
    pub labels: Vec<String>,
    /// In seconds since 1970, if it was listed.
    pub created: Option<f64>,
    /// `None` if it was not read, because both sides have this version.
    pub content: Option<Content>,
}

/// What one write stores.
#[derive(Clone, Default)]
pub struct Content {
    /// In plaintext.
    pub value: String,
    /// A SecureString is a guard: its readers need the right to decrypt.
    pub value_type: ValueType,
    /// Known only for parameters, if the caller may describe them.
    pub tier: Option<Tier>,
    /// Of a parameter.
    pub data_type: Option<String>,
    /// Of a parameter.
    pub allowed_pattern: Option<String>,
    /// Of a parameter.
    pub description: Option<String>,
}

/// The type of a value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ValueType {
    /// Also a secret that is not binary.
    #[default]
    String,
    /// A parameter with commas between its items.
    StringList,
    /// An encrypted parameter.
    SecureString,
    /// A binary secret. The value is its base64.
    Binary,
    /// A member that is not a string. The value is its JSON.
    Json,
}

/// The tier of a parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tier {
    /// Up to 4 KiB, without policies.
    Standard,
    /// It cannot become standard again.
    Advanced,
}

impl ValueType {
    /// `None` for a type that is absent, or that this version does not know.
    pub(crate) fn of(parameter_type: ParameterType) -> Option<Self> {
        match parameter_type {
            ParameterType::String => Some(Self::String),
            ParameterType::StringList => Some(Self::StringList),
            ParameterType::SecureString => Some(Self::SecureString),
            ParameterType::Unspecified => None,
        }
    }

    /// The server rejects the types that no parameter has.
    pub(crate) fn in_request(self) -> ParameterType {
        match self {
            Self::String => ParameterType::String,
            Self::StringList => ParameterType::StringList,
            Self::SecureString => ParameterType::SecureString,
            Self::Binary | Self::Json => ParameterType::Unspecified,
        }
    }
}

impl Tier {
    /// `None` for a tier that is absent, or that this version does not know.
    pub(crate) fn of(tier: ParameterTier) -> Option<Self> {
        match tier {
            ParameterTier::Standard => Some(Self::Standard),
            ParameterTier::Advanced => Some(Self::Advanced),
            ParameterTier::IntelligentTiering | ParameterTier::Unspecified => None,
        }
    }
}

impl Resource {
    /// Creates a value without versions, to which no guard applies.
    pub fn new(kind: Kind, name: &str, history: History) -> Self {
        Self {
            kind,
            name: name.to_owned(),
            arn: None,
            history,
            versions: Vec::new(),
            description: None,
            parameter_policies: None,
            key: Guard::NotApplicable,
            tags: Guard::NotApplicable,
            earlier_keys: Vec::new(),
            reserved_tags: Vec::new(),
            policies: Guard::NotApplicable,
            is_deleted: false,
            is_replicated: false,
        }
    }

    /// The bytes of the values that were read.
    pub fn value_bytes(&self) -> usize {
        self.versions.iter().flat_map(|version| &version.content).map(|content| content.value.len()).sum()
    }

    /// Returns it with the guards of another value, and with the ARN that those name.
    pub(crate) fn with_guards_of(self, source: &Self) -> Self {
        let Self {
            arn,
            key,
            earlier_keys,
            tags,
            reserved_tags,
            policies,
            kind: _,
            name: _,
            history: _,
            versions: _,
            description: _,
            parameter_policies: _,
            is_deleted: _,
            is_replicated: _,
        } = source;
        Self {
            arn: arn.clone(),
            key: key.clone(),
            earlier_keys: earlier_keys.clone(),
            tags: tags.clone(),
            reserved_tags: reserved_tags.clone(),
            policies: policies.clone(),
            ..self
        }
    }

    /// True if it is known to have a customer managed key, a tag or a resource policy.
    pub(crate) fn has_guards(&self) -> bool {
        self.key.seen().is_some_and(Option::is_some)
            || self.tags.seen().is_some_and(|tags| !tags.is_empty())
            || !self.earlier_keys.is_empty()
            || !self.reserved_tags.is_empty()
            || self.policies.seen().is_some_and(|policies| !policies.is_empty())
    }

    /// Returns the current version of a secret.
    pub(crate) fn current(&self) -> Option<&Version> {
        self.versions.iter().find(|version| version.has(CURRENT))
    }
}

impl<T> Guard<T> {
    /// Returns it if it was read.
    pub(crate) fn seen(&self) -> Option<&T> {
        match self {
            Self::Known(guard) | Self::NotCarried(guard) => Some(guard),
            Self::CannotSee | Self::NotApplicable => None,
        }
    }

    /// Returns it as a guard that the copy does not get.
    pub(crate) fn not_carried(self) -> Self {
        match self {
            Self::Known(guard) => Self::NotCarried(guard),
            other => other,
        }
    }
}

impl Version {
    pub(crate) fn has(&self, label: &str) -> bool {
        self.labels.iter().any(|own| own == label)
    }

    /// The number of a version of a parameter, or of Vault.
    pub(crate) fn number(&self) -> u64 {
        self.id.parse().expect("such a version is read with a number")
    }
}

impl Content {
    /// True if writing it over `stored` would change nothing. An advanced parameter cannot become standard, so only the other
    /// direction counts as a change.
    pub(crate) fn is_stored_as(&self, stored: Option<&Self>) -> bool {
        let Some(stored) = stored else { return false };
        let raises_tier = stored.tier == Some(Tier::Standard) && self.tier == Some(Tier::Advanced);
        stored.value == self.value && stored.value_type == self.value_type && !raises_tier
    }
}

/// Returns a key unless it is the default key of a service.
pub(crate) fn customer_key(key: Option<String>) -> Option<String> {
    key.filter(|key| !key.is_empty() && !key.contains("alias/aws/"))
}
