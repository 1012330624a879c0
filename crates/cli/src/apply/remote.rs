//! Makes the calls of `apply` over the network.

use super::accounts::Access;
use access::policy::{Mistake, PolicyKind};
use client::Client;
use client::tonic::{Code, Status, async_trait};
use proto::{Encoded, ram, sns};
use provision::{Api, CallError, Request};
use serde_json::Value;
use std::time::Duration;

/// The API of one account, over the network.
pub(super) struct Remote {
    access: Access,
    account: String,
    /// For the Region of `access`.
    client: Client,
}

impl Remote {
    pub(super) fn new(access: Access, account: &str) -> anyhow::Result<Self> {
        Ok(Self { client: access.client(&access.region, account)?, access, account: account.to_owned() })
    }
}

/// If the request names one of these operations, calls it over gRPC and returns from the enclosing function.
macro_rules! over_grpc {
    ($client:expr, $request:expr, $service:ident: $($message:ident $method:ident,)+) => {
        $(if $request.operation == <$service::v1::$message as proto::Operation>::NAME && $request.service == stringify!($service) {
            let (message, _) = proto::from_json::<$service::v1::$message>($request.body.to_string().as_bytes()).map_err(invalid)?;
            let response = $client.$service().$method(message).await.map_err(rejected)?.into_inner();
            return Ok(serde_json::from_slice(&Encoded::of(&response).json()).expect("a message is written as JSON"));
        })+
    };
}

#[async_trait]
impl Api for Remote {
    async fn call(&self, request: Request<'_>) -> Result<Value, CallError> {
        let client = match request.region == self.access.region {
            true => self.client.clone(),
            false => self
                .access
                .client(request.region, &self.account)
                .map_err(|cause| CallError::NoAnswer(cause.to_string()))?,
        };

        // These operations need REST or the maps of AWS Query. `Client::call` supports neither, so they use gRPC.
        over_grpc!(client, request, sns:
            CreateTopicRequest create_topic,
            GetSubscriptionAttributesRequest get_subscription_attributes,
            GetTopicAttributesRequest get_topic_attributes,
            ListSubscriptionsByTopicRequest list_subscriptions_by_topic,
            ListTagsForResourceRequest list_tags_for_resource,
            SetSubscriptionAttributesRequest set_subscription_attributes,
            SetTopicAttributesRequest set_topic_attributes,
            SubscribeRequest subscribe,
            TagResourceRequest tag_resource,
            UntagResourceRequest untag_resource,
        );
        over_grpc!(client, request, ram:
            AssociateResourceShareRequest associate_resource_share,
            CreateResourceShareRequest create_resource_share,
            DisassociateResourceShareRequest disassociate_resource_share,
            GetResourceShareAssociationsRequest get_resource_share_associations,
            GetResourceSharesRequest get_resource_shares,
            TagResourceRequest tag_resource,
            UntagResourceRequest untag_resource,
            UpdateResourceShareRequest update_resource_share,
        );

        let response = client.call(request.service, request.operation, &request.body).await;
        response.map_err(|error| with_mistake(error, request.operation, &request.body))
    }

    async fn pause(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}

/// Words the rejection of a policy with the statement and the cause. AWS's text may be only "Syntax errors in policy."
fn with_mistake(mut error: CallError, operation: &str, request: &Value) -> CallError {
    let (member, kind) = match operation {
        "CreateRole" => ("AssumeRolePolicyDocument", PolicyKind::Trust),
        "UpdateAssumeRolePolicy" => ("PolicyDocument", PolicyKind::Trust),
        "CreateKey" | "PutKeyPolicy" | "ReplicateKey" => ("Policy", PolicyKind::Key),
        "PutResourcePolicy" => ("ResourcePolicy", PolicyKind::Resource),
        _ => ("PolicyDocument", PolicyKind::Identity),
    };
    if let CallError::Refused { code, message } = &mut error
        && code.starts_with("MalformedPolicyDocument")
        && let Some(Mistake { statement, cause }) = request[member].as_str().and_then(|text| Mistake::find(kind, text))
    {
        // The request has the policy in one line. The caller adds the resource's line in the template.
        let place = statement.map(|place| format!("statement {}: ", place.number)).unwrap_or_default();
        *message = format!("{place}{cause}");
    }
    error
}

fn invalid(cause: proto::Unreadable) -> CallError {
    let message = match cause {
        proto::Unreadable::Malformed(text) => text.to_string(),
        proto::Unreadable::Invalid(invalid) => invalid.to_string(),
    };
    CallError::Refused { code: "ValidationException".to_owned(), message }
}

fn rejected(status: Status) -> CallError {
    match status.code() {
        Code::Unavailable => CallError::NoAnswer(status.message().to_owned()),
        code => CallError::Refused { code: format!("{code:?}"), message: status.message().to_owned() },
    }
}
