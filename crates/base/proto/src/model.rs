//! AWS's model as data, with one table for each message. Every reader and writer uses these tables.

use crate::constraints::{ANY_TEXT, Blob, Length, Number, Text};

/// A message, with its members sorted by their protobuf numbers.
#[derive(Debug)]
pub struct Message {
    /// The members, in ascending order of [`Member::number`].
    pub members: &'static [Member],
}

/// A member of a message.
#[derive(Debug)]
pub struct Member {
    /// AWS's spelling, in JSON, Query and XML.
    pub name: &'static str,
    /// The field number in protobuf.
    pub number: u32,
    /// The type of the value, or of each entry of a list or map.
    pub kind: Kind,
    /// One value, or several.
    pub arity: Arity,
    /// True if requests must have it.
    pub is_required: bool,
    /// True if audit records omit it: secrets, blobs and tokens.
    pub is_hidden: bool,
    /// True if responses contain the list even when it is empty.
    pub is_written_empty: bool,
    /// True if an empty list in a JSON request sets the field `empty_…`. Protobuf cannot tell it from an absent list.
    pub notes_empty: bool,
    /// True for a time that JSON has as text.
    pub is_iso_8601: bool,
}

/// The type of a value.
#[derive(Debug, Clone, Copy)]
pub enum Kind {
    /// UTF-8 text.
    Text(&'static Text),
    /// Bytes. In JSON they are base64.
    Blob(&'static Blob),
    /// True or false.
    Truth,
    /// A 32-bit integer.
    Integer(&'static Number),
    /// A 64-bit integer.
    Long(&'static Number),
    /// A number of double precision.
    Double,
    /// A time. In JSON it is epoch seconds with milliseconds.
    Time,
    /// An enumeration: AWS's strings by protobuf number, empty for numbers without a value.
    Enumeration(&'static [&'static str]),
    /// A structure.
    Structure(&'static Message),
    /// A list as the value of a map. Protobuf needs a message around it, and the list is its only member.
    Items(&'static Message),
}

/// The number of a member's values.
#[derive(Debug, Clone, Copy)]
pub enum Arity {
    /// One value or none.
    One,
    /// A list.
    List(Length),
    /// A map with strings as keys, and the constraints of its size and keys.
    Map(Length, &'static Text),
}

impl Message {
    /// Returns a member by AWS's spelling, with its position.
    pub fn member(&self, name: &str) -> Option<(usize, &'static Member)> {
        self.members.iter().enumerate().find(|(_, member)| member.name == name)
    }
}

impl Member {
    /// An optional member with one value.
    pub(crate) const fn one(name: &'static str, number: u32, kind: Kind) -> Self {
        let arity = Arity::One;
        Self {
            name,
            number,
            kind,
            arity,
            is_required: false,
            is_hidden: false,
            is_written_empty: false,
            notes_empty: false,
            is_iso_8601: false,
        }
    }

    /// An optional list.
    pub(crate) const fn list(name: &'static str, number: u32, kind: Kind, length: Length) -> Self {
        Self { arity: Arity::List(length), ..Self::one(name, number, kind) }
    }

    /// An optional map.
    pub(crate) const fn map(name: &'static str, number: u32, kind: Kind) -> Self {
        Self { arity: Arity::Map(Length::any(), &ANY_TEXT), ..Self::one(name, number, kind) }
    }

    /// The limits of a map's keys and size.
    pub(crate) const fn keyed(self, keys: &'static Text, length: Length) -> Self {
        Self { arity: Arity::Map(length, keys), ..self }
    }

    /// Marks a list that a request can empty.
    pub(crate) const fn noting_empty(self) -> Self {
        Self { notes_empty: true, ..self }
    }

    /// Marks a time as text in JSON. Only responses have such times.
    pub(crate) const fn iso_8601(self) -> Self {
        Self { is_iso_8601: true, ..self }
    }

    /// Marks the member as required in requests.
    pub(crate) const fn required(self) -> Self {
        Self { is_required: true, ..self }
    }

    /// Marks the member as omitted from audit records.
    pub(crate) const fn hidden(self) -> Self {
        Self { is_hidden: true, ..self }
    }

    /// Marks the list as present in responses even when it is empty.
    pub(crate) const fn written_empty(self) -> Self {
        Self { is_written_empty: true, ..self }
    }
}

/// A message with a model.
pub trait Model: prost::Message + Default + Clone + std::fmt::Debug + 'static {
    /// AWS's model of the message.
    const MODEL: &'static Message;
    /// Members without which a request of our own does more than its caller means. JSON with an unknown member that resembles one of
    /// them is rejected, at any depth. AWS's requests have none, because AWS ignores all unknown members.
    #[doc(hidden)]
    const SAFEGUARDS: &'static [&'static str] = &[];
}

/// The request of an operation that returns a list in pages, and is served over gRPC.
pub trait Paged: crate::Operation {
    /// The gRPC method, such as `/lockstep.kms.v1.KmsService/ListKeys`.
    const GRPC_PATH: &'static str;

    /// Returns the member that selects a page, such as `NextToken` or `Marker`.
    fn token_mut(&mut self) -> &mut Option<String>;

    /// Returns the token of the page after this one; empty after the last page.
    fn next_token(page: &Self::Output) -> &str;
}
