//! The callers' port on loopback: a POST commits an empty command.

use crate::consensus::propose_empty;
use anyhow::Result;
use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::{get, post};
use raft::Node;
use state_machine::Outcome;
use std::net::Ipv4Addr;
use std::sync::Arc;
use tokio::net::TcpListener;

pub(crate) async fn serve(node: Arc<Node>, port: u16) -> Result<()> {
    let router = Router::new().route("/", post(commit)).route("/role", get(role)).with_state(node);
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await?;
    Ok(axum::serve(listener, router).await?)
}

async fn commit(State(node): State<Arc<Node>>, _body: Bytes) -> (StatusCode, String) {
    match propose_empty(&node).await {
        Ok(Outcome::Reply(_)) => (StatusCode::OK, "committed".to_owned()),
        failure => (StatusCode::SERVICE_UNAVAILABLE, format!("{failure:?}")),
    }
}

async fn role(State(node): State<Arc<Node>>) -> String {
    let status = node.status();
    format!("{:?} of {} voters", status.role, status.voters.len())
}
