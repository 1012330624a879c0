//! DeletePolicy: deletes the policy of an authority, and removes the authority from all shares. Succeeds if it has neither.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_DeletePolicy.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::state::PutPolicyCommand;
use crate::{AcmPca, Authority, PcaError};
use operation::{Call, Conditions};
use proto::acmpca::v1::{DeletePolicyRequest, DeletePolicyResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: DeletePolicyRequest,
) -> Result<DeletePolicyResponse, PcaError> {
    let name = AuthorityArn::parse(request.resource_arn.as_deref(), &call)?;
    let command = |_: &dyn View, _: &Authority| {
        let account = name.account.to_string();
        let authority_id = name.id.clone();
        // Putting an empty policy deletes the current one.
        Ok(PutPolicyCommand { account, authority_id, ..PutPolicyCommand::default() })
    };
    pca.change(&call, "acm-pca:DeletePolicy", &name, Conditions::NONE, command).await?;
    Ok(DeletePolicyResponse {})
}
