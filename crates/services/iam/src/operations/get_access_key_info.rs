//! STS GetAccessKeyInfo: the account that an access key belongs to, for keys of any account.
//!
//! <https://docs.aws.amazon.com/STS/latest/APIReference/API_GetAccessKeyInfo.html>

use crate::{Iam, IamError, tables};
use access::Found;
use operation::{Call, Conditions, Resource, ResourceArn};
use proto::sts::v1::{GetAccessKeyInfoRequest, GetAccessKeyInfoResponse};
use std::sync::Arc;

/// Temporary access keys are not stored, so only the caller's own is known.
pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetAccessKeyInfoRequest,
) -> Result<GetAccessKeyInfoResponse, IamError> {
    let view = iam.host.read().await?;
    let caller = &*call.caller;
    let any = ResourceArn::all_global("sts", &iam.identities.partition, &caller.account, "*");
    iam.host.check(&*view, &call, "sts:GetAccessKeyInfo", Resource::untagged(&any), Conditions::NONE)?;

    let id = request.access_key_id.unwrap_or_default();
    let account = if id == caller.access_key_id {
        caller.account.clone()
    } else if let Some(account) = tables::account_of(&*view, &id) {
        account
    } else if let Found::DevRoot { caller: root } = iam.identities.find_unknown(&*view, &id) {
        // A development cluster accepts keys that it did not issue.
        root.account.clone()
    } else {
        return Err(IamError::Validation { reason: format!("The access key {id} is unknown.") });
    };
    Ok(GetAccessKeyInfoResponse { account: Some(account.to_string()) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{ALLOW_ALL, Cluster};

    #[tokio::test]
    async fn a_development_cluster_knows_the_account_of_any_key_that_it_accepts() {
        let cluster = Cluster::development().await;
        // An unknown id in IAM's own format counts as a deleted key, which even a development cluster rejects.
        let issued = crate::AccessKeyId::generate().to_string();
        let unknown = format!("The access key {issued} is unknown.");
        for (id, expected) in [("AKIAIOSFODNN7EXAMPLE", Ok("000000000000")), (issued.as_str(), Err(unknown.as_str()))] {
            let request = GetAccessKeyInfoRequest { access_key_id: Some(id.to_owned()) };
            let found = cluster.run("111122223333", run, request).await.map(|found| found.account.unwrap_or_default());
            assert_eq!(found, expected.map(str::to_owned).map_err(str::to_owned), "{id}");
        }
    }

    #[tokio::test]
    async fn a_key_is_known_by_its_account() {
        let cluster = Cluster::production().await;
        let ann = cluster.put_user("111122223333", "ann", ALLOW_ALL);
        let bob = cluster.put_user("444455556666", "bob", ALLOW_ALL);
        let request = proto::sts::v1::GetSessionTokenRequest::default();
        let response =
            cluster.run_as(&ann, crate::operations::get_session_token::run, request).await.expect("credentials");
        let session = cluster.session(response.credentials).expect("the credentials are valid");

        let unknown = format!("The access key {} is unknown.", session.access_key_id);
        for (caller, id, expected) in [
            (&ann, &ann.access_key_id, Ok("111122223333")),
            (&ann, &bob.access_key_id, Ok("444455556666")),
            // A temporary key is not stored, so only its own session can look it up.
            (&session, &session.access_key_id, Ok("111122223333")),
            (&ann, &session.access_key_id, Err(unknown.as_str())),
        ] {
            let request = GetAccessKeyInfoRequest { access_key_id: Some(id.clone()) };
            let found = cluster.run_as(caller, run, request).await.map(|found| found.account.unwrap_or_default());
            assert_eq!(found, expected.map(str::to_owned).map_err(str::to_owned), "{id}");
        }
    }
}
