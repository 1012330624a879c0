//! The parts of users, groups and roles, which a merge compares one by one. Other rows have one part.

use crate::copy::rows;
use crate::entity::Entity;
use crate::tables::state::RowState;
use prost::Message;
use state_machine::{KeyReader, Table};
use std::collections::BTreeMap;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Part {
    /// All that no other part has, except for what follows from other rows, such as a user's list of access keys.
    Settings,
    InlinePolicy(String),
    ManagedPolicy(String),
    Group(String),
    Boundary,
    Tags,
    TrustPolicy,
}

impl Part {
    /// For people: "policy read of user ann".
    pub(super) fn name(&self, owner: &str) -> String {
        match self {
            Self::Settings => owner.to_owned(),
            Self::InlinePolicy(name) => format!("policy {name} of {owner}"),
            Self::ManagedPolicy(arn) => format!("{arn} of {owner}"),
            Self::Group(name) => format!("{owner} in group {name}"),
            Self::Boundary => format!("permissions boundary of {owner}"),
            Self::Tags => format!("tags of {owner}"),
            Self::TrustPolicy => format!("trust policy of {owner}"),
        }
    }
}

impl RowState {
    pub(super) fn table(&self) -> Table {
        rows::table(&self.key).expect("the row is one of identities")
    }

    pub(super) fn record<M: Message + Default>(&self) -> Option<M> {
        self.value.as_deref().map(|value| M::decode(value).expect("the row was checked"))
    }

    pub(super) fn entity(&self) -> Option<Entity> {
        match self.table() {
            Table::IamUsers => self.record().map(Entity::User),
            Table::IamGroups => self.record().map(Entity::Group),
            Table::IamRoles => self.record().map(Entity::Role),
            _ => None,
        }
    }

    pub(super) fn entity_id(&self) -> Option<String> {
        self.entity().map(|entity| entity.id().to_owned())
    }

    pub(super) fn with_entity(&self, entity: &Entity) -> Self {
        Self { key: self.key.clone(), value: Some(encode(entity)) }
    }

    /// For people: "user ann".
    pub(super) fn name(&self) -> String {
        let noun = match self.table() {
            Table::IamCredentials => "access key",
            Table::IamUsers => "user",
            Table::IamGroups => "group",
            Table::IamRoles => "role",
            Table::IamPolicies => "managed policy",
            Table::IamProviders => "identity provider",
            Table::IamSignInProviders => "sign-in provider",
            Table::IamInstanceProfiles => "instance profile",
            Table::IamMfaDevices => "MFA device",
            Table::IamRevocations => "revoked sessions of",
            Table::IamAccountAliases => "account alias",
            Table::IamPasswordPolicies => "password policy",
            _ => "account",
        };
        let mut reader = KeyReader::new(&self.key, self.table()).expect("a key begins with its table");
        let _account = reader.text();
        reader.text().map_or_else(|| noun.to_owned(), |name| format!("{noun} {name}"))
    }

    /// The parts, with bytes that are equal if the parts are. A missing row has none.
    pub(super) fn parts(&self) -> BTreeMap<Part, Vec<u8>> {
        let Some(mut entity) = self.entity() else {
            return self.clone().without_secret().value.map(|value| (Part::Settings, value)).into_iter().collect();
        };

        let mut parts = BTreeMap::new();
        let policies = std::mem::take(entity.policies_mut());
        for policy in policies.inline {
            parts.insert(Part::InlinePolicy(policy.name), policy.document.into_bytes());
        }
        parts.extend(policies.managed.into_iter().map(|arn| (Part::ManagedPolicy(arn), Vec::new())));
        parts.insert(Part::Boundary, entity.boundary().into());
        parts.insert(Part::Tags, entity.tags().iter().flat_map(Message::encode_length_delimited_to_vec).collect());

        // Take out what has a part of its own, so that a field of a later version counts as a setting.
        match &mut entity {
            Entity::User(user) => {
                parts.extend(user.groups.drain(..).map(|name| (Part::Group(name), Vec::new())));
                user.boundary.clear();
                user.tags.clear();
                user.access_keys.clear();
                user.mfa_devices.clear();
            }
            Entity::Role(role) => {
                parts.insert(Part::TrustPolicy, std::mem::take(&mut role.trust_policy).into_bytes());
                role.trust_policy_as_given.clear();
                role.boundary.clear();
                role.tags.clear();
                role.instance_profiles = 0;
            }
            Entity::Group(_) => {}
        }
        parts.insert(Part::Settings, encode(&entity));
        parts
    }

    /// This entity with one part as `source` has it.
    pub(super) fn with_part(&self, part: &Part, source: &Self) -> Self {
        if *part == Part::Settings {
            let others = self.parts().into_keys().chain(source.parts().into_keys()).filter(|other| other != part);
            return others.fold(source.clone(), |row, other| row.with_part(&other, self));
        }

        let mut entity = self.entity().expect("only an entity has several parts");
        match (part, &mut entity, source.entity().expect("the source is the same entity")) {
            (Part::InlinePolicy(name), own, source) => {
                let inline = &mut own.policies_mut().inline;
                inline.retain(|policy| policy.name != *name);
                inline.extend(source.into_policies().inline.into_iter().filter(|policy| policy.name == *name));
                inline.sort_by(|a, b| a.name.cmp(&b.name));
            }
            (Part::ManagedPolicy(arn), own, source) => {
                copy_member(&mut own.policies_mut().managed, &source.into_policies().managed, arn);
            }
            (Part::Group(name), Entity::User(own), Entity::User(source)) => {
                copy_member(&mut own.groups, &source.groups, name);
                own.groups.sort();
            }
            (Part::Boundary, Entity::User(own), Entity::User(source)) => own.boundary = source.boundary,
            (Part::Boundary, Entity::Role(own), Entity::Role(source)) => own.boundary = source.boundary,
            (Part::Tags, Entity::User(own), Entity::User(source)) => own.tags = source.tags,
            (Part::Tags, Entity::Role(own), Entity::Role(source)) => own.tags = source.tags,
            (Part::TrustPolicy, Entity::Role(own), Entity::Role(source)) => {
                own.trust_policy = source.trust_policy;
                own.trust_policy_as_given = source.trust_policy_as_given;
            }
            // A group has no boundary and no tags.
            _ => {}
        }
        self.with_entity(&entity)
    }
}

fn copy_member(own: &mut Vec<String>, source: &[String], member: &str) {
    own.retain(|other| other != member);
    own.extend(source.iter().filter(|other| *other == member).cloned());
}

fn encode(entity: &Entity) -> Vec<u8> {
    match entity {
        Entity::User(user) => user.encode_to_vec(),
        Entity::Group(group) => group.encode_to_vec(),
        Entity::Role(role) => role.encode_to_vec(),
    }
}
