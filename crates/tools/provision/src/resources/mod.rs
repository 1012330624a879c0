//! Reads, creates, changes and deletes resources. Each file has one type, or several similar types.

mod access_key;
mod activation;
mod alarm;
mod alias;
mod arn_tags;
mod authority;
mod bus;
mod certificate;
mod dispatch;
mod group_members;
mod identity_provider;
mod inline_policy;
mod key;
mod key_material;
mod managed_policy;
mod ownership;
mod parameter;
mod parameter_policy;
mod pointer;
mod principal;
mod replica_key;
mod rotation_schedule;
mod rule;
mod secret;
mod secret_policy;
mod secret_target;
mod share;
mod subscription;
mod topic;
mod trail;
mod values;

pub(super) use dispatch::{awaited, change, create, delete, detach, find};
pub(super) use ownership::{fingerprint, has_document_per_holder, put_document, read_settings};
pub(super) use secret::{restore_stages, secret_arn};
pub(super) use secret_target::{spare_target_member, target_members};
use values::{added_tags, attribute, attributes, kept, keys, members, policy, tags, text, wanted_tags, with};
