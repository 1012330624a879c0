//! Generates `From` conversions between each service's own `Tag` message and a `(key, value)` pair.

use prost_types::FileDescriptorSet;

/// Returns the Rust source of the conversions.
pub fn conversions(files: &FileDescriptorSet) -> String {
    let mut text = String::new();
    for file in &files.file {
        for message in file.message_type.iter().filter(|message| message.name() == "Tag") {
            let [key, value] = message.field.as_slice() else { panic!("a tag has a key and a value") };
            let tag = format!("crate::{}::Tag", file.package().trim_start_matches("lockstep.").replace('.', "::"));
            // The names of the two fields differ between services, such as `key` and `tag_key`.
            let key = key.name();
            let value = value.name();
            text += &format!(
                "impl From<(String, String)> for {tag} {{\n\
                 fn from((key, value): (String, String)) -> Self {{\n\
                 Self {{ {key}: Some(key), {value}: Some(value) }}\n}}\n}}\n\
                 impl From<{tag}> for (String, String) {{\n\
                 fn from(tag: {tag}) -> Self {{\n\
                 (tag.{key}.unwrap_or_default(), tag.{value}.unwrap_or_default())\n}}\n}}\n"
            );
        }
    }
    text
}
