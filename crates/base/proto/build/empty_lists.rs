//! Lists for which AWS's responses distinguish "empty" from "absent". protobuf does not.
//!
//! For each such list the Rust message also has a field `empty_<list>`. If it is true, JSON shows `[]`, and XML shows
//! an element without entries. The published protos do not have the field, and gRPC clients skip it as an unknown one.

use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::source_code_info::Location;
use prost_types::{DescriptorProto, FieldDescriptorProto, FileDescriptorSet};

/// The lists, as message and list. If they are empty, AWS leaves them out of some responses and writes them in others.
/// Secrets Manager shows tags once a secret has had any. Among IAM's operations only GetPolicy shows them.
/// In UpdateProfile and the updates of stacks, an empty list in the request clears the stored list.
const LISTS: &[(&str, &str)] = &[
    ("CreateChangeSetRequest", "tags"),
    ("UpdateStackRequest", "tags"),
    ("UpdateProfileRequest", "managed_policy_arns"),
    ("UpdateProfileRequest", "role_arns"),
    ("DescribeSecretResponse", "tags"),
    ("Policy", "tags"),
    ("SecretListEntry", "tags"),
];

/// The field number of `empty_<list>` is this offset plus the list's field number. `walk` uses the same offset.
const EMPTY_LIST: i32 = 536_000_000;

/// Adds the fields to the messages.
pub fn add(files: &mut FileDescriptorSet) {
    for file in &mut files.file {
        for (message, message_index) in file.message_type.iter_mut().zip(0..) {
            let lists = LISTS.iter().filter(|(message_name, _)| message.name.as_deref() == Some(*message_name));
            for (_, list) in lists.collect::<Vec<_>>() {
                // prost looks up the comment of every field by its path, so the new field needs a location.
                // In descriptor.proto, 4 is the number of `message_type`, and 2 that of `field`.
                let path =
                    vec![4, message_index, 2, i32::try_from(message.field.len()).expect("a message has few fields")];
                let comments = file.source_code_info.get_or_insert_default();
                comments.location.push(Location { path, ..Location::default() });

                let field = marker_field(message, list);
                message.field.push(field);
            }
        }
    }
}

/// The bool field `empty_<list>` for a list of `message`.
fn marker_field(message: &DescriptorProto, list: &str) -> FieldDescriptorProto {
    let list = message.field.iter().find(|field| field.name() == list).expect("the message has the list");
    FieldDescriptorProto {
        name: Some(format!("empty_{}", list.name())),
        number: Some(EMPTY_LIST + list.number()),
        label: Some(Label::Optional.into()),
        r#type: Some(Type::Bool.into()),
        ..FieldDescriptorProto::default()
    }
}
