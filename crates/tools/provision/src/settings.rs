//! Settings: what a resource puts on another one, such as a secret's policy or a user's membership in a group.
//!
//! Several types and spellings can mean one setting, and it can exist before the stack does. So each has a canonical key. A stack
//! overwrites only the settings that it holds, and removes one only if it has made it and none of its resources needs it.

use crate::{Physical, resources};
use anyhow::{Result, ensure};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use template::{TypeName, Version};

/// The members that list users, groups and roles, and their nouns.
const HOLDERS: [(&str, &str); 3] = [("Users", "user"), ("Groups", "group"), ("Roles", "role")];

/// A setting of a resource.
pub struct Setting {
    /// Such as `the policy read of the role app`.
    pub key: String,
    /// True if it has a content, so that only one resource can have it.
    pub is_exclusive: bool,
    /// The property that asks for it.
    pub member: &'static str,
    /// Its entry in that property. `None` if the resource is the setting.
    pub(crate) entry: Option<String>,
}

impl Physical {
    /// The settings that its version asks for.
    pub fn settings(&self) -> Vec<Setting> {
        let name = self.name.as_str();
        let secret = secret_name(self.address());
        let version = &self.version;
        match self.kind().name {
            TypeName::User => self.principal_settings("user"),
            TypeName::Group => self.principal_settings("group"),
            TypeName::Role => self.principal_settings("role"),
            TypeName::UserPolicy => {
                single_setting("PolicyDocument", policy_key("user", version.text("UserName"), name))
            }
            TypeName::GroupPolicy => {
                single_setting("PolicyDocument", policy_key("group", version.text("GroupName"), name))
            }
            TypeName::RolePolicy => {
                single_setting("PolicyDocument", policy_key("role", version.text("RoleName"), name))
            }
            TypeName::InlinePolicy => HOLDERS
                .iter()
                .flat_map(|(member, noun)| {
                    self.settings_per_entry(member, true, |holder| policy_key(noun, holder, name))
                })
                .collect(),
            TypeName::ManagedPolicy => {
                let arn = self.arn.as_deref().unwrap_or_default();
                HOLDERS
                    .iter()
                    .flat_map(|(member, noun)| {
                        self.settings_per_entry(member, false, |holder| policy_key(noun, holder, arn))
                    })
                    .collect()
            }
            TypeName::GroupMembers => self.settings_per_entry("Users", false, |user| membership_key(name, user)),
            TypeName::SecretPolicy => single_setting("ResourcePolicy", format!("the policy of the secret {secret}")),
            TypeName::RotationSchedule => {
                single_setting("RotationRules", format!("the rotation of the secret {secret}"))
            }
            TypeName::SecretTarget => resources::target_members(version)
                .map(|member| entry("TargetId", &member, true, format!("the member {member} of the secret {secret}")))
                .collect(),
            TypeName::ParameterPolicy => single_setting("Policy", format!("the policy of {name}")),
            TypeName::TopicPolicy => self.settings_per_entry("Topics", true, |topic| format!("the policy of {topic}")),
            TypeName::Activation => single_setting("Certificate", format!("the activation of {name}")),
            TypeName::AuthorityPermission => {
                single_setting("Actions", format!("the permission of {} for {name}", version.text("Principal")))
            }
            TypeName::Subscription => {
                single_setting("FilterPolicy", subscription(name, &version.members.clone().into()))
            }
            TypeName::Topic => {
                let listed = version.members.get("Subscription").and_then(Value::as_array).into_iter().flatten();
                listed
                    .map(|listed| entry("Subscription", &listed.to_string(), false, subscription(name, listed)))
                    .collect()
            }
            _ => Vec::new(),
        }
    }

    fn principal_settings(&self, noun: &str) -> Vec<Setting> {
        let mut settings = self.settings_per_entry("Policies", true, |policy| policy_key(noun, &self.name, policy));
        settings.extend(self.settings_per_entry("ManagedPolicyArns", false, |arn| policy_key(noun, &self.name, arn)));
        settings.extend(self.settings_per_entry("Groups", false, |group| membership_key(group, &self.name)));
        settings
    }

    fn settings_per_entry(
        &self,
        member: &'static str,
        is_exclusive: bool,
        key: impl Fn(&str) -> String,
    ) -> Vec<Setting> {
        self.version.entries(member).map(|name| entry(member, name, is_exclusive, key(name))).collect()
    }

    /// Records which of its settings are borrowed: those that existed before the stack asked for them. `existing` are
    /// the settings that the cluster has, and `holders` all resources of the stack.
    ///
    /// # Errors
    /// If it would overwrite a setting of somebody else.
    pub fn claim<'a>(
        &mut self,
        existing: &BTreeMap<String, Value>,
        holders: impl Iterator<Item = &'a Self>,
    ) -> Result<()> {
        let mut held = BTreeMap::new();
        for holder in holders {
            held.extend(holder.settings().into_iter().map(|setting| (setting.key, holder)));
        }

        // Keep what any resource of the stack holds, even if this step gives it up: its rollback needs that.
        self.borrowed.retain(|key, _| held.contains_key(key));

        for Setting { key, is_exclusive, .. } in self.settings() {
            // A setting that the stack holds is foreign only if its holder has borrowed it. Any other is, if it exists.
            let foreign = match held.get(&key) {
                Some(holder) => holder.borrowed.get(&key),
                None => existing.get(&key),
            };
            let Some(value) = foreign else { continue };
            // A target is meant to overwrite members of its secret. They get their values back when it is deleted.
            ensure!(
                !is_exclusive || self.kind().name == TypeName::SecretTarget,
                "{key} already exists, and is not part of this stack."
            );
            self.borrowed.insert(key, value.clone());
        }
        Ok(())
    }

    /// True if the resource is one setting, which another resource has too.
    pub(crate) fn is_spared(&self, shared: &BTreeSet<String>) -> bool {
        self.settings().iter().any(|setting| setting.entry.is_none() && shared.contains(&setting.key))
    }

    /// Its version without the settings that it must not remove: those that it has borrowed, and those in `shared`.
    pub fn removable(&self, shared: &BTreeSet<String>) -> Version {
        let mut version = self.version.clone();
        for Setting { key, member, entry, .. } in self.settings() {
            let Some(entry) = entry else { continue };
            let is_shared = shared.contains(&key);
            if !is_shared && !self.borrowed.contains_key(&key) {
                continue;
            }
            // A list has the subscriptions of a topic. What is neither a map nor a list is the target of a secret.
            match version.members.get_mut(member) {
                Some(Value::Object(entries)) => drop(entries.remove(&entry)),
                Some(Value::Array(entries)) => entries.retain(|listed| subscription(&self.name, listed) != key),
                _ => {
                    let value_to_restore = if is_shared { None } else { self.borrowed.get(&key) };
                    resources::spare_target_member(&mut version, &entry, value_to_restore);
                }
            }
        }
        version
    }

    /// True if it adds members to the value of this secret.
    pub fn is_target_of(&self, secret: &Self) -> bool {
        self.kind().name == TypeName::SecretTarget
            && secret.kind().name == TypeName::Secret
            && secret_name(self.address()) == secret.name
    }
}

impl Setting {
    /// True if it is a setting of this resource, or attaches it.
    pub fn involves(&self, resource: &Physical) -> bool {
        let names = [Some(resource.name.as_str()), Some(resource.id()), resource.arn.as_deref()];
        let parameter = format!(":parameter/{}", resource.name.trim_start_matches('/'));
        self.key.ends_with(&parameter)
            || self.key.split(' ').any(|word| names.iter().flatten().any(|name| word.eq_ignore_ascii_case(name)))
    }

    /// True if a resource that is not replaced can give the setting up by these changes.
    pub fn can_end_by(&self, changed: &BTreeSet<String>) -> bool {
        self.entry.is_some() && changed.contains(self.member)
    }
}

/// The settings of a resource that is itself one setting.
fn single_setting(member: &'static str, key: String) -> Vec<Setting> {
    vec![Setting { key, is_exclusive: true, member, entry: None }]
}

fn entry(member: &'static str, name: &str, is_exclusive: bool, key: String) -> Setting {
    Setting { key, is_exclusive, member, entry: Some(name.to_owned()) }
}

/// `policy` is the name of an inline policy or the ARN of a managed one. IAM ignores the case of names.
fn policy_key(noun: &str, holder: &str, policy: &str) -> String {
    format!("the policy {policy} of the {noun} {holder}").to_lowercase()
}

fn membership_key(group: &str, user: &str) -> String {
    format!("the user {user} in the group {group}").to_lowercase()
}

/// The key of a subscription. The endpoint is hashed, because it can contain a password and errors show the key.
fn subscription(topic: &str, subscription: &Value) -> String {
    let hash = crypto::sha256(format!("{} {}", subscription["Protocol"], subscription["Endpoint"]).as_bytes());
    let hash = u64::from_be_bytes(*hash.first_chunk().expect("SHA-256 has 32 bytes"));
    format!("the subscription {hash:x} of the topic {}", topic.rsplit(':').next().unwrap_or_default())
}

/// Returns the name for a name or ARN. A complete ARN ends in a hyphen and six random characters.
fn secret_name(id: &str) -> &str {
    let Some((_, resource)) = id.split_once(":secret:") else { return id };
    resource.rsplit_once('-').filter(|(_, suffix)| suffix.len() == 6).map_or(resource, |(name, _)| name)
}
