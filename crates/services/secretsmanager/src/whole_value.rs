//! What restores and merges know of a secret or parameter: its value, with everything that decides who can read it.
//!
//! Each of the two services implements [`WholeValue`] in one file, which names every stored field. The caller compares
//! [`Guards`], and picks no fields itself. The types are in this crate because Parameter Store depends on it.

use operation::{Call, Fault, Tag};
use serde_json::Value;
use state_machine::{AccountId, Command, Key, Refusal, View};
use std::collections::{BTreeMap, BTreeSet};

/// A secret or parameter as one view has it.
///
/// "Saved" is the resource in a backup or snapshot file, whose tables are `past`. `present` is the running cluster. A
/// `call` only names the account and the Region: nothing here is authorized.
pub trait WholeValue: Sized + Send + Sync {
    /// The service of each [`Request`].
    const SERVICE: &'static str;
    /// The command that creates a missing resource again.
    type Recreate: Command<Reply = ()> + Sync;

    /// Reads the resource with this name or ARN.
    ///
    /// # Errors
    /// The service's error for a resource that does not exist.
    fn find(view: &dyn View, call: &Call, id: &str) -> Result<Self, Fault>;

    /// Its name.
    fn name(&self) -> &str;

    /// The key of its record.
    fn row(&self, account: &AccountId) -> Key;

    /// What decides who can read its value.
    fn guards(&self) -> &Guards;

    /// The version of its value, as a conditional write names it. `None` without a value.
    fn version(&self) -> Option<String>;

    /// When that version was written, in milliseconds since the Unix epoch. It tells apart versions with one number or id.
    fn written_at(&self) -> u64;

    /// The call that decrypts its value.
    fn read(&self) -> Request;

    /// The value in the response to [`Self::read`], as members of [`NewVersion::request`].
    fn content(response: &Value) -> Value;

    /// The call that cancels its deletion, if that is scheduled.
    fn cancel_deletion(&self) -> Option<Request>;

    /// True if the cluster has destroyed the version of this saved value.
    fn is_destroyed(&self, present: &dyn View) -> bool;

    /// True if a rotation has replaced this saved value. Without an `existing` resource: true if one may have.
    fn is_behind_rotation(&self, _existing: Option<&Self>) -> bool {
        false
    }

    /// If the history of `existing` still has the version of this saved value: the keys that decrypt it there.
    fn keys_in_history(&self, present: &dyn View, call: &Call, existing: &Self) -> Option<Vec<ValueKey>>;

    /// How this saved value becomes a new version of `existing`.
    fn new_version(&self, present: &dyn View, call: &Call, existing: &Self) -> NewVersion;

    /// How this saved resource comes back if the cluster lacks it.
    fn recreation(
        &self,
        past: &dyn View,
        present: &dyn View,
        call: &Call,
        absence: Absence,
    ) -> Recreation<Self::Recreate>;

    /// The error with which apply has rejected [`Self::Recreate`].
    fn fault(refusal: &Refusal) -> Fault;
}

/// Why the cluster lacks a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Absence {
    /// It may have deleted it.
    Deleted,
    /// Only lost writes had it.
    Lost,
}

/// What decides who can read a value, as far as the resource stores it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Guards {
    /// Policy documents, by what people call them. Users and roles go by their unique ids.
    pub policies: BTreeMap<&'static str, String>,
    /// The ARNs that the Deny statements of its policy name.
    pub denied_principals: BTreeSet<String>,
    /// What the conditions of any policy can depend on, by what people call it.
    pub attributes: BTreeMap<String, Attribute>,
    /// A policy that tells the versions of the resource apart contains this string. `None` if no policy can.
    pub version_mention: Option<&'static str>,
    /// The replicas that get each new version. They have their own keys.
    pub replicas: BTreeSet<String>,
    /// Each of these keys decrypts the value. There is none for a value in plaintext.
    pub keys: Vec<ValueKey>,
    /// The key that a new version gets by default. `None` for plaintext.
    pub next_key: Option<ValueKey>,
}

/// A property of a resource, such as a tag, that guards it only through a policy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attribute {
    /// It is only compared.
    pub value: String,
    /// A policy that depends on the attribute contains this string, in any case.
    pub mention: String,
}

/// The KMS key of a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ValueKey {
    /// Its id, never an alias. Empty for an alias that names no key.
    pub id: String,
    /// True for the key that the service manages.
    pub is_default: bool,
}

/// A call of [`WholeValue::SERVICE`].
pub struct Request {
    /// Such as `GetParameter`.
    pub operation: &'static str,
    /// The request, in AWS's JSON.
    pub members: Value,
}

/// The write of a saved value to an existing resource.
pub struct NewVersion {
    /// It lacks the [`WholeValue::content`].
    pub request: Request,
    /// The key that will encrypt the version. `None` for plaintext.
    pub key: Option<ValueKey>,
    /// True if it changes the resource even if the contents are equal.
    pub changes_type: bool,
}

/// The return of a missing resource, in one log entry.
pub struct Recreation<C> {
    /// It has the ciphertexts as they were saved.
    pub command: C,
    /// The guards that the resource will have.
    pub guards: Guards,
    /// One of these must decrypt for the current version to be readable. Empty if it is not encrypted.
    pub current: Vec<Ciphertext>,
    /// The same for each other encrypted version.
    pub history: Vec<Vec<Ciphertext>>,
    /// What does not come back, for people.
    pub left_out: Vec<String>,
    /// True for a secret whose rotation or replicas stop.
    pub is_detached: bool,
    /// True if the saved value is an earlier version. It still has to become the current one.
    pub needs_new_version: bool,
}

/// What KMS decrypts in a read of a version.
pub struct Ciphertext {
    /// The value itself, or its data key.
    pub blob: Vec<u8>,
    /// Its encryption context.
    pub context: BTreeMap<String, String>,
    /// The key in its header.
    pub key: ValueKey,
}

impl Guards {
    /// Adds the resource policy. `as_given` is empty if it equals `text`.
    pub fn add_policy(&mut self, text: &str, as_given: &str) {
        self.policies.insert("resource policy", text.to_owned());

        // A document that equals its stored text names no user or role.
        let document: Value = serde_json::from_str(as_given).unwrap_or_default();
        for statement in one_or_many(&document["Statement"]).iter().filter(|statement| statement["Effect"] == "Deny") {
            let principals = one_or_many(&statement["Principal"]["AWS"]).iter().filter_map(Value::as_str);
            self.denied_principals.extend(principals.map(str::to_owned));
        }
    }

    /// Adds the tags. The names of their condition keys end in `ResourceTag/` and the tag's key.
    pub fn add_tags(&mut self, tags: &[Tag]) {
        for Tag { key, value } in tags {
            self.add_attribute(&format!("tag {key}"), value, &format!("ResourceTag/{key}"));
        }
    }

    /// Adds an [`Attribute`].
    pub fn add_attribute(&mut self, name: &str, value: &str, mention: &str) {
        self.attributes.insert(name.to_owned(), Attribute { value: value.to_owned(), mention: mention.to_owned() });
    }
}

impl ValueKey {
    /// The key that has encrypted `blob`, wherever its alias has moved since.
    pub fn of_blob(blob: &[u8], is_default: bool) -> Self {
        Self { id: crypto::parse_blob(blob).map(|header| header.key_id).unwrap_or_default(), is_default }
    }

    /// The key that an id, ARN or alias names in `view`.
    pub fn named(view: &dyn View, call: &Call, name: &str, is_default: bool) -> Self {
        let arn = kms::target_arn(view, call, name);
        let id = arn.as_ref().and_then(|arn| arn.resource().strip_prefix("key/"));
        Self { id: id.unwrap_or_default().to_owned(), is_default }
    }

    /// True if both are known to be the same key.
    pub fn is(&self, other: &Self) -> bool {
        !self.id.is_empty() && self.id == other.id
    }
}

fn one_or_many(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}
