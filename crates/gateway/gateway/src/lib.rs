//! The API server of a node: AWS JSON, AWS Query, REST-JSON and gRPC on one port, from the same list of operations.
//!
//! A request passes through the modules in this order: `server` accepts the connection and reads the request,
//! `overload` limits what it may use of the node, `call` authenticates, runs and records it, and `wire` reads and
//! writes its protocol. This crate knows HTTP, JSON, XML and gRPC, and no tables. Each service implements its
//! operations, and `access` authorizes them.
//!
//! # Invariants
//!
//! - One router limits the size, headers, time and number of all requests on the clients' port.
//! - Every response to a call is recorded before it is sent. A stream is recorded before its first message.
//! - A stream builds a message only after its last one was written, and unsent messages have bounded memory. (Decision 212)

mod call;
mod console;
mod development;
mod failure;
mod gateway;
mod health;
mod limits;
mod metrics;
mod overload;
mod regions;
mod server;
mod services;
mod site;
mod wire;

pub use call::soft_denials::add_soft_denial;
pub use development::Development;
pub use gateway::{Builder, Gateway};
pub use health::Readiness;
pub use limits::Limits;
pub use regions::StartRegion;
pub use server::origin_check::is_local_request;
pub use server::{Proxies, Route, any_client_certificate};
pub use services::Services;
pub use site::{Site, SiteRequest, SiteResponse};
pub use wire::aws_query::query_to_json;
