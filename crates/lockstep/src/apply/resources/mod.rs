//! Reads, creates and changes resources. Each file has one type, or several similar types.

mod access_key;
mod alarm;
mod alias;
mod arn_tags;
mod bus;
mod dispatch;
mod group_members;
mod identity_provider;
mod inline_policy;
mod key;
mod key_material;
mod managed_policy;
mod parameter;
mod parameter_policy;
mod principal;
mod replica_key;
mod rotation_schedule;
mod rule;
mod secret;
mod secret_policy;
mod share;
mod subscription;
mod topic;
mod trail;
mod values;

pub(super) use dispatch::{change, create, find};
use values::{
    added_tags, attribute, attributes, kept, keys, members, policy, tag_pairs, tags, text, wanted_tags, with,
};
