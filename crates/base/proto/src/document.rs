//! Reads JSON documents in which callers choose names, such as the keys of an encryption context.

use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};
use std::fmt;

/// Reads a JSON document. [`Value`]'s own reader does not return every object: if the first member has the name
/// `$serde_json::private::RawValue`, it parses the member's text and returns that instead, or fails.
///
/// # Errors
/// If the text is not JSON.
pub fn read_document(text: &[u8]) -> serde_json::Result<Value> {
    let mut reader = serde_json::Deserializer::from_slice(text);
    let document = Reader.deserialize(&mut reader)?;
    reader.end()?;
    Ok(document)
}

struct Reader;

impl<'de> DeserializeSeed<'de> for Reader {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Reader {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut list = Vec::new();
        while let Some(entry) = entries.next_element_seed(Reader)? {
            list.push(entry);
        }
        Ok(Value::Array(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<Value, A::Error> {
        let mut object = Map::new();
        while let Some(name) = members.next_key::<String>()? {
            object.insert(name, members.next_value_seed(Reader)?);
        }
        Ok(Value::Object(object))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_document_is_returned_as_it_is() {
        for text in [
            r#"{"b":[1,-2,1.5,true,null,"x"],"a":{}}"#,
            r#"{"$serde_json::private::RawValue":"no JSON"}"#,
            r#"{"a":[{"$serde_json::private::RawValue":"{}","b":1}]}"#,
        ] {
            assert_eq!(read_document(text.as_bytes()).expect("JSON").to_string(), text);
        }
        for text in ["", "{", "{} {}", r#"{"a":1e999}"#] {
            assert!(read_document(text.as_bytes()).is_err(), "{text}");
        }
    }
}
