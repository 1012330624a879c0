//! The operations that a plan can write with, as an item of WriteValues or as a single call.

use api::{Api, CallError, Condition};
use proto::values::v1;
use proto::{Operation, secretsmanager::v1 as secrets, ssm::v1 as ssm};
use serde_json::Value;

macro_rules! requests {
    ($($variant:ident($request:ty) => $setter:ident,)+) => {
        /// The request of one write, by its member in WriteValues. That message has room for all of them, so it is too large to keep.
        #[derive(Clone)]
        pub(crate) enum Request {
            $($variant($request),)+
        }

        $(impl From<$request> for Request {
            fn from(request: $request) -> Self {
                Self::$variant(request)
            }
        })+

        impl Request {
            /// The name of its single call.
            pub fn operation(&self) -> &'static str {
                match self {
                    $(Self::$variant(_) => <$request as Operation>::NAME,)+
                }
            }

            /// Returns it as an item of WriteValues, without a condition.
            pub fn item(&self) -> v1::Write {
                match self {
                    $(Self::$variant(request) => v1::Write::default().$setter(request.clone()),)+
                }
            }

            /// Makes its single call. Returns the ARN if it creates a secret.
            pub async fn call(&self, api: &dyn Api, condition: Option<&Condition>) -> Result<Option<String>, CallError> {
                if let Self::CreateSecret(request) = self {
                    return Ok(api::call_if(api, request, condition).await?.arn);
                }
                match self {
                    $(Self::$variant(request) => api::call_if(api, request, condition).await.map(|_| None),)+
                }
            }
        }
    };
}

requests! {
    PutParameter(ssm::PutParameterRequest) => with_put_parameter,
    DeleteParameter(ssm::DeleteParameterRequest) => with_delete_parameter,
    AddTagsToResource(ssm::AddTagsToResourceRequest) => with_add_tags_to_resource,
    RemoveTagsFromResource(ssm::RemoveTagsFromResourceRequest) => with_remove_tags_from_resource,
    LabelParameterVersion(ssm::LabelParameterVersionRequest) => with_label_parameter_version,
    UnlabelParameterVersion(ssm::UnlabelParameterVersionRequest) => with_unlabel_parameter_version,
    PutParameterPolicy(ssm::PutResourcePolicyRequest) => with_put_parameter_policy,
    CreateSecret(secrets::CreateSecretRequest) => with_create_secret,
    PutSecretValue(secrets::PutSecretValueRequest) => with_put_secret_value,
    UpdateSecret(secrets::UpdateSecretRequest) => with_update_secret,
    UpdateSecretVersionStage(secrets::UpdateSecretVersionStageRequest) => with_update_secret_version_stage,
    DeleteSecret(secrets::DeleteSecretRequest) => with_delete_secret,
    RestoreSecret(secrets::RestoreSecretRequest) => with_restore_secret,
    TagResource(secrets::TagResourceRequest) => with_tag_resource,
    UntagResource(secrets::UntagResourceRequest) => with_untag_resource,
    PutSecretPolicy(secrets::PutResourcePolicyRequest) => with_put_secret_policy,
    DeleteSecretPolicy(secrets::DeleteResourcePolicyRequest) => with_delete_secret_policy,
}

impl Request {
    /// Returns the resource policy that it stores.
    pub fn policy(&self) -> Option<&str> {
        match self {
            Self::PutParameterPolicy(request) => request.policy.as_deref(),
            Self::PutSecretPolicy(request) => request.resource_policy.as_deref(),
            _ => None,
        }
    }
}

/// Returns an item of WriteValues as it is sent. Only the whole request has a model.
pub(crate) fn item_json(item: v1::Write) -> Value {
    api::encode(&v1::WriteValuesRequest::default().with_writes([item]))["Writes"][0].take()
}
