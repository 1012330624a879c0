//! The protocols: how each one names an operation and writes a response.

pub(crate) mod aws_json;
pub(crate) mod aws_query;
pub(crate) mod codec;
pub(crate) mod envelope;
mod form;
pub(crate) mod grpc;
pub(crate) mod headers;
pub(crate) mod rest_json;
pub(crate) mod rpc_cbor;
pub(crate) mod status;
mod token_exchange;
pub(crate) mod vault;
mod watch;
