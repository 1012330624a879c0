//! Puts settings such as `db/password` into the member `db` of a JSON secret, if that member is an object.

use super::import::{Input, kept_type};
use crate::Error;
use crate::object::quote;
use crate::place::{Contents, Entry, ValueType, Write, members};
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};

/// Replaces the settings within each such member by one for the whole member. Its other contents stay as they are written.
pub(super) fn gather(inputs: Vec<Input>, current: &Contents) -> Result<Vec<Input>, Error> {
    let names: BTreeSet<String> = inputs.iter().map(|input| input.name.clone()).collect();
    let mut gathered = Vec::new();
    let mut objects: BTreeMap<String, Input> = BTreeMap::new();
    for input in inputs {
        // A JSON file has types, and its names are those of the members.
        let is_flat = input.value_type.is_some() || current.entries.contains_key(&input.name);
        let levels = input.name.split_once('/').filter(|(member, _)| !is_flat && !names.contains(*member));
        let outer = levels.and_then(|(member, _)| current.entries.get(member));
        let (Some((member, path)), Some(outer)) = (levels, outer.filter(|outer| is_container(outer))) else {
            gathered.push(input);
            continue;
        };

        let object = objects.entry(member.to_owned()).or_insert_with(|| Input {
            name: member.to_owned(),
            value: outer.value.clone(),
            value_type: Some(ValueType::Json),
            origin: input.origin.clone(),
        });
        object.value = set(&object.value, path, &input.value).ok_or_else(|| {
            let problem = format!("{} does not fit the structure of the member {member}", input.name);
            Error::Problems(vec![format!("{}: {problem}. Import a JSON file to replace it", input.origin)])
        })?;
    }
    gathered.extend(objects.into_values());
    Ok(gathered)
}

fn is_container(entry: &Entry) -> bool {
    entry.value_type == ValueType::Json && entry.value.starts_with(['{', '['])
}

/// Returns the object with the value at `path`. `None` if something else than an object is in the way.
fn set(object: &str, path: &str, value: &str) -> Option<String> {
    let members: BTreeMap<String, &RawValue> = serde_json::from_str(object).ok()?;
    let previous = |name: &str| members.get(name).map(|member| member.get());
    let (name, written) = match path.split_once('/').filter(|_| !members.contains_key(path)) {
        Some((name, deeper)) => (name, set(previous(name).unwrap_or("{}"), deeper, value)?),
        None => (path, written_like(previous(path).unwrap_or("\"\""), value)?),
    };

    let entry = |value: String| Entry { value, value_type: ValueType::Json, ..Entry::default() };
    let write = Write { name, new: &entry(written), previous: None };
    Some(members::merge(Some(&entry(object.to_owned())), &[write]).value)
}

/// Returns the JSON of a value, in the type of the one that it replaces if it can.
fn written_like(previous: &str, value: &str) -> Option<String> {
    let entry = Entry { value: previous.to_owned(), value_type: ValueType::Json, ..Entry::default() };
    if previous.starts_with('"') {
        let is_same = serde_json::from_str::<String>(previous).is_ok_and(|text| text == value);
        return Some(if is_same { previous.to_owned() } else { quote(value) });
    }
    if kept_type(&entry, value) == ValueType::Json {
        return Some(value.to_owned());
    }

    // A file's null is an empty setting, and its list has commas.
    match previous.chars().next()? {
        'n' if value.is_empty() => Some(previous.to_owned()),
        '{' => (value.is_empty() && previous == "{}").then(|| previous.to_owned()),
        '[' => {
            let old_items: Vec<&RawValue> = serde_json::from_str(previous).ok()?;
            let model = old_items.first().map_or("\"\"", |item| item.get());
            let items = value.split(',').filter(|_| !value.is_empty()).map(|item| written_like(model, item));
            let items = items.collect::<Option<Vec<_>>>()?;
            let is_same = items.iter().map(String::as_str).eq(old_items.iter().map(|item| item.get()));
            Some(if is_same { previous.to_owned() } else { format!("[{}]", items.join(",")) })
        }
        _ => Some(quote(value)),
    }
}
