//! The clients, as the crate `transfer` calls them.

use crate::values::Kind;
use async_trait::async_trait;
use client::{AwsClient, Client};
use serde_json::Value;
use transfer::{Api, CallError, Condition, Request};

/// A server with the API of AWS.
pub enum Server {
    /// The nodes of a cluster.
    Cluster(Client),
    /// Any other, such as AWS itself. It has neither conditions nor Lockstep's own operations.
    Aws { client: Box<AwsClient>, region: String },
}

#[async_trait]
impl Api for Server {
    async fn call(&self, request: Request<'_>) -> Result<Value, CallError> {
        let Request { service, operation, body, condition } = request;
        let response = match (self, condition) {
            (Self::Cluster(client), None) => client.call(service, operation, body).await,
            (Self::Cluster(client), Some(condition)) => {
                client.call_if(service, operation, body, &client_condition(condition)).await
            }
            (Self::Aws { .. }, Some(_)) => return Err(unsupported("UnsupportedConditionException")),
            (Self::Aws { .. }, None) if service == "lockstep" => return Err(unsupported("UnknownOperationException")),
            (Self::Aws { client, .. }, None) => client.call(service, operation, body).await,
        };
        response.map_err(|error| match error {
            client::CallError::Refused { code, message } => CallError::Rejected { code, message },
            client::CallError::NoAnswer(cause) => CallError::NoResponse(cause),
        })
    }

    fn region(&self) -> &str {
        match self {
            Self::Cluster(client) => client.region(),
            Self::Aws { region, .. } => region,
        }
    }
}

fn unsupported(code: &str) -> CallError {
    CallError::Rejected { code: code.to_owned(), message: "The server is not a cluster.".to_owned() }
}

fn client_condition(condition: &Condition) -> client::Condition {
    match condition {
        Condition::Absent => client::Condition::absent(),
        Condition::Version(version) => client::Condition::version(version),
        Condition::Policy(document) => client::Condition::policy(document),
    }
}

impl From<Kind> for transfer::Kind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Parameter => Self::Parameter,
            Kind::Secret => Self::Secret,
        }
    }
}
