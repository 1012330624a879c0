//! Makes the types that version 0.2.0 does not have `#[non_exhaustive]`, so that they can gain members: see decision 180.
//!
//! Other crates cannot write a literal of such a message, so each field gets a setter `with_<field>`.

use protox::prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor};
use std::error::Error;
use std::io::Read as _;

/// `buf build --exclude-source-info proto/api` of version 0.2.0. Later releases do not replace it.
const FROZEN: &[u8] = include_bytes!("api-2d95853c.binpb.gz");

/// Returns the full names of the messages and enumerations that were added after version 0.2.0.
pub fn names(pool: &DescriptorPool) -> Result<Vec<String>, Box<dyn Error>> {
    let mut encoded = Vec::new();
    flate2::read::GzDecoder::new(FROZEN).read_to_end(&mut encoded)?;
    let frozen = DescriptorPool::decode(encoded.as_slice())?;

    let messages = pool.all_messages().filter(|message| !message.is_map_entry());
    let mut names: Vec<String> = messages.map(|message| message.full_name().to_owned()).collect();
    names.extend(pool.all_enums().map(|enumeration| enumeration.full_name().to_owned()));
    names.retain(|name| name.starts_with("lockstep."));
    names.retain(|name| frozen.get_message_by_name(name).is_none() && frozen.get_enum_by_name(name).is_none());
    Ok(names)
}

/// Returns the Rust source of a message's setters, for the module of its package.
pub fn setters(message: &MessageDescriptor) -> String {
    let setters: String = message.fields().map(|field| setter(&field)).collect();
    format!("impl {} {{\n{setters}}}\n", message.name())
}

fn setter(field: &FieldDescriptor) -> String {
    let value_type = rust_type(field);
    let (parameter, value) = match field.kind() {
        _ if field.is_list() || field.is_map() => {
            (format!("impl IntoIterator<Item = {value_type}>"), "value.into_iter().collect()")
        }
        Kind::String | Kind::Bytes | Kind::Enum(_) => (format!("impl Into<{value_type}>"), "value.into()"),
        _ => (value_type, "value"),
    };
    let value = if field.supports_presence() { format!("Some({value})") } else { value.to_owned() };

    let name = field.name();
    format!(
        "/// Sets `{name}`.\n#[must_use]\n\
         pub fn with_{name}(mut self, value: {parameter}) -> Self {{\nself.r#{name} = {value};\nself\n}}\n"
    )
}

/// Returns the type of a field's value, or of one entry of a list or map.
fn rust_type(field: &FieldDescriptor) -> String {
    match field.kind() {
        Kind::String => "String".to_owned(),
        Kind::Bytes => "::prost::bytes::Bytes".to_owned(),
        Kind::Bool => "bool".to_owned(),
        Kind::Float => "f32".to_owned(),
        Kind::Double => "f64".to_owned(),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 | Kind::Enum(_) => "i32".to_owned(),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => "i64".to_owned(),
        Kind::Uint32 | Kind::Fixed32 => "u32".to_owned(),
        Kind::Uint64 | Kind::Fixed64 => "u64".to_owned(),
        Kind::Message(entry) if entry.is_map_entry() => {
            format!("({}, {})", rust_type(&entry.map_entry_key_field()), rust_type(&entry.map_entry_value_field()))
        }
        Kind::Message(message) if message.package_name() == "google.protobuf" => {
            format!("::prost_types::{}", message.name())
        }
        Kind::Message(message) if message.package_name() != field.parent_message().package_name() => {
            format!("crate::{}", message.full_name().trim_start_matches("lockstep.").replace('.', "::"))
        }
        Kind::Message(message) => message.name().to_owned(),
    }
}
