//! The gateway on a real port on loopback, with toy services: every protocol and every rejection.

#![allow(clippy::unwrap_used)]

mod bad_wire;
mod cbor;
mod console;
mod development;
mod grpc;
mod grpc_client;
mod header_case;
mod health;
mod http2_client;
mod http_client;
mod json;
mod limits;
mod query;
mod rates;
mod raw_http2;
mod recording;
mod regions;
mod responses;
mod rest;
mod routes;
mod signing;
mod stock_clients;
mod tls;
mod toy;
mod world;
