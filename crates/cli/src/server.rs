//! The clients, as the tools call them.

use crate::values::Kind;
use api::{Api, CallError, Request};
use async_trait::async_trait;
use client::{AwsClient, Client};
use serde_json::Value;

/// A server with the API of AWS.
pub enum Server {
    /// The nodes of a cluster.
    Cluster(Client),
    /// Any other, such as AWS itself. It has neither conditions nor Lockstep's own operations.
    Aws { client: Box<AwsClient>, region: String },
}

#[async_trait]
impl Api for Server {
    async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
        let Request { service, operation, body, condition } = request;
        match self {
            Self::Cluster(client) => client.send(request).await,
            Self::Aws { .. } if condition.is_some() => Err(unsupported("UnsupportedConditionException")),
            Self::Aws { .. } if service == "lockstep" => Err(unsupported("UnknownOperationException")),
            Self::Aws { client, .. } => client.call(service, operation, body).await,
        }
    }

    fn region(&self) -> &str {
        match self {
            Self::Cluster(client) => client.region(),
            Self::Aws { region, .. } => region,
        }
    }
}

fn unsupported(code: &str) -> CallError {
    CallError::Refused { code: code.to_owned(), message: "The server is not a cluster.".to_owned() }
}

impl From<Kind> for transfer::Kind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Parameter => Self::Parameter,
            Kind::Secret => Self::Secret,
        }
    }
}
