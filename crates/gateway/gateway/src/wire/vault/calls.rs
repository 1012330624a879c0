//! The calls of AWS's API that a request to Vault's API becomes.

use crate::Gateway;
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::server::request::{RawRequest, Target};
use crate::wire::codec::Form;
use serde_json::Value;
use std::sync::Arc;

/// Why a request has no result.
pub(super) enum CallError {
    Rejected(Failure),
    Dropped(CallDropped),
}

impl From<Failure> for CallError {
    fn from(failure: Failure) -> Self {
        Self::Rejected(failure)
    }
}

impl From<CallDropped> for CallError {
    fn from(dropped: CallDropped) -> Self {
        Self::Dropped(dropped)
    }
}

/// Makes calls one after the other, as the owner of the request's token.
pub(super) struct Calls<'a> {
    pub gateway: &'a Arc<Gateway>,
    pub raw: &'a RawRequest,
    /// The request id of the last call.
    pub request_id: String,
}

impl Calls<'_> {
    /// Calls an operation of KMS.
    pub async fn kms(&mut self, operation: &'static str, request: Value) -> Result<Value, CallError> {
        self.call(("kms", operation), Ok(request)).await
    }

    /// Calls an operation. A request that cannot be read is rejected by the pipeline, which records it.
    pub async fn call(
        &mut self,
        (service, operation): (&'static str, &'static str),
        request: Result<Value, Failure>,
    ) -> Result<Value, CallError> {
        let RawRequest { head, peer, guard, .. } = self.raw;
        drop(guard.replace_slot(None)); // the call before this one has ended
        let target = Target::Known { service, operation };
        let body = request.map(|request| request.to_string().into());
        let raw = RawRequest::new(head.clone(), peer.clone(), Form::Vault, target, body, guard.clone());
        let response = self.gateway.respond(raw).await?;
        self.request_id = response.request_id;
        Ok(serde_json::from_slice(&response.outcome?).expect("an answer in JSON"))
    }
}
