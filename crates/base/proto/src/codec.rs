//! Converts between encoded bytes and typed messages.

use crate::Model;
use crate::model::Message;
use crate::walk::{self, DecodeError, Invalid, Notes, check, read_guarded_json};
use bytes::Bytes;

/// Maximum number of messages inside of a request. PutMetricData needs 32,000. An empty message has two bytes on the wire, and up to a
/// kilobyte in memory.
const MESSAGES_MAX: usize = 50_000;

/// A message without its type: canonical protobuf, and AWS's model for reading it. It may contain secrets, so it has no Debug.
#[derive(Clone)]
pub struct Encoded {
    model: &'static Message,
    bytes: Bytes,
}

impl Encoded {
    /// Encodes a message.
    pub fn of<T: Model>(message: &T) -> Self {
        Self { model: T::MODEL, bytes: message.encode_to_vec().into() }
    }

    /// Returns the message as protobuf.
    pub fn protobuf(&self) -> &Bytes {
        &self.bytes
    }

    /// Returns the message as AWS JSON.
    pub fn json(&self) -> Vec<u8> {
        walk::write_json(self.model, &self.bytes)
    }

    /// Returns the message as CBOR, as in Smithy RPC v2.
    pub fn cbor(&self) -> Vec<u8> {
        walk::write_cbor(self.model, &self.bytes)
    }

    /// Returns true if the message has members in AWS's model.
    pub fn has_members(&self) -> bool {
        !self.model.members.is_empty()
    }

    /// Returns the members as XML, as in responses of AWS Query.
    pub fn xml(&self) -> String {
        walk::write_xml(self.model, &self.bytes)
    }

    /// Appends the JSON for audit records: in CloudTrail's spelling (`keyId`), without secrets, blobs and tokens.
    pub fn write_record(&self, out: &mut Vec<u8>) {
        walk::write_record(self.model, &self.bytes, out);
    }

    /// Returns the text of an outermost member, by AWS's spelling.
    pub fn text(&self, member: &str) -> Option<&str> {
        walk::text(self.model, &self.bytes, member)
    }

    /// Returns the strings of an outermost member, by AWS's spelling: one, or those of a list.
    pub fn member_texts(&self, member: &str) -> Vec<&str> {
        walk::member_texts(self.model, &self.bytes, member)
    }

    /// Calls `see` with each text that audit records show, down to `depth` structures below the outermost one.
    pub fn texts<'a>(&'a self, depth: usize, mut see: impl FnMut(&'a str)) {
        walk::texts(self.model, &self.bytes, depth, &mut see);
    }
}

/// The reason why bytes are not a valid request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unreadable {
    /// Not a message of this type. Clients get a SerializationException.
    Malformed(String),
    /// AWS's model forbids it. Clients get a ValidationException.
    Invalid(Invalid),
}

impl From<DecodeError> for Unreadable {
    fn from(cause: DecodeError) -> Self {
        Self::Malformed(cause.to_string())
    }
}

/// Reads a message from AWS JSON and checks it against AWS's model. Also returns it without its type.
///
/// # Errors
/// See [`Unreadable`].
pub fn from_json<T: Model>(body: &[u8]) -> Result<(T, Encoded), Unreadable> {
    let (bytes, notes) = read_guarded_json(T::MODEL, T::SAFEGUARDS, body)?;
    let bytes = Bytes::from(bytes);
    check(T::MODEL, &bytes, &notes).expect("the reader writes canonical protobuf").map_err(Unreadable::Invalid)?;
    let message = T::decode(bytes.clone()).expect("the reader writes protobuf of the message");
    Ok((message, Encoded { model: T::MODEL, bytes }))
}

/// Reads a message from protobuf and checks it against AWS's model. Also returns it without its type.
///
/// # Errors
/// See [`Unreadable`].
pub fn from_protobuf<T: Model>(body: Bytes) -> Result<(T, Encoded), Unreadable> {
    let malformed = || Unreadable::Malformed("The message is malformed".to_owned());

    // Count before prost allocates. A message takes at least two bytes, so a shorter body cannot have too many.
    let has_too_many = || walk::inner_messages(T::MODEL, &body).is_none_or(|count| count > MESSAGES_MAX);
    if body.len() > 2 * MESSAGES_MAX && has_too_many() {
        return Err(malformed());
    }
    let message = T::decode(body.clone()).map_err(|_| malformed())?;

    let notes = Notes::default();
    let (verdict, bytes) = match check(T::MODEL, &body, &notes) {
        Ok(verdict) => (verdict, body),
        // The body is not canonical: it has unknown fields, or another order. Encode it again, and check that.
        Err(_) => {
            let bytes = Bytes::from(message.encode_to_vec());
            (check(T::MODEL, &bytes, &notes).expect("prost writes canonical protobuf"), bytes)
        }
    };
    verdict.map_err(Unreadable::Invalid)?;
    Ok((message, Encoded { model: T::MODEL, bytes }))
}
