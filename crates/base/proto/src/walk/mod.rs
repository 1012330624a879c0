//! Reads, checks and writes every message by AWS's model: JSON to protobuf, protobuf to JSON, CBOR, XML and audit records,
//! and AWS's validation. Nothing here is generic over messages, so that an operation costs little compile time.
//!
//! Messages are protobuf bytes in canonical form, as prost writes them: fields in ascending order, none unknown and
//! none repeated.
//!
//! `docs/decisions/0039-one-walk-over-tables.md` has the reasons.

mod check;
mod fields;
mod read_cbor;
mod read_json;
mod render;
mod safeguard;
mod visit;
mod write_cbor;
mod write_json;
mod write_xml;

pub use check::{Invalid, Notes, Violation};
pub use read_cbor::cbor_to_json;
pub(crate) use read_json::read_guarded_json;
pub use read_json::{DEPTH_MAX, DecodeError, read_json};
pub use render::java_hash;
pub use write_cbor::{map as cbor_map, text as cbor_text};
pub use write_json::write_json_text;
pub use write_xml::{element, escape};

pub(crate) use check::check;
pub(crate) use visit::{inner_messages, member_texts, text, texts};
pub(crate) use write_cbor::write_cbor;
pub(crate) use write_json::{write_json, write_record};
pub(crate) use write_xml::write_xml;
