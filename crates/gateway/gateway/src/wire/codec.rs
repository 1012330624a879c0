//! Decodes requests and encodes responses, in every format.

use crate::failure::Failure;
use crate::wire::envelope::Envelope;
use crate::wire::{aws_query, grpc};
use bytes::Bytes;
use operation::{Body, Fault, Handler, Prepared};
use proto::{Encoded, Unreadable};

/// The format of a body.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    /// AWS JSON.
    Json,
    /// REST-JSON: like AWS JSON, but members may also be in the path and in the query string.
    Rest,
    /// AWS Query: the request is a form, the response is XML or JSON.
    Query(Envelope),
    /// Smithy RPC v2.
    Cbor,
    /// A call of a client of Vault's API. Its members are those of AWS JSON.
    Vault,
    /// A gRPC message, without its frame.
    Protobuf,
}

/// Decodes the request in `body` and checks it against AWS's model.
///
/// # Errors
/// SerializationException if the body is malformed, ValidationException if AWS's model forbids it.
pub(crate) fn decode(handler: &dyn Handler, form: Form, body: Bytes) -> Result<Box<dyn Prepared>, Failure> {
    let read = match form {
        Form::Protobuf => handler.read(Body::Protobuf(body)),
        Form::Json | Form::Rest | Form::Vault => handler.read(Body::Json(&body)),
        Form::Cbor => {
            let json = proto::walk::cbor_to_json(&body);
            handler.read(Body::Json(&json.ok_or_else(|| Failure::serialization("The request body is not valid CBOR"))?))
        }
        Form::Query(_) => {
            handler.read(Body::Json(aws_query::members(&body, handler.request())?.to_string().as_bytes()))
        }
    };
    read.map_err(|cause| match cause {
        Unreadable::Malformed(text) => Failure::serialization(text),
        Unreadable::Invalid(invalid) if handler.name().0 == "iam" => Fault::validation(invalid.text_of_iam()).into(),
        Unreadable::Invalid(invalid) => Failure::invalid(invalid),
    })
}

/// Encodes the response of an operation in `form`: with its frame on gRPC, and as an element of the envelope on AWS Query.
pub(crate) fn encode(form: Form, operation: (&str, &str), response: &Encoded) -> Vec<u8> {
    match form {
        Form::Json | Form::Rest | Form::Vault => response.json(),
        Form::Cbor => response.cbor(),
        Form::Query(envelope) => envelope.result(operation, response),
        Form::Protobuf => grpc::framed(response.protobuf()),
    }
}
