//! ListServiceSpecificCredentials: the passwords for single services of a user, by default the caller, or of all users. Nobody
//! has one.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListServiceSpecificCredentials.html>

use crate::listing::PageRequest;
use crate::{Iam, IamError};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{
    ListServiceSpecificCredentialsRequest, ListServiceSpecificCredentialsResponse, ServiceSpecificCredentialMetadata,
};
use std::sync::Arc;

const ACTION: &str = "iam:ListServiceSpecificCredentials";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListServiceSpecificCredentialsRequest,
) -> Result<ListServiceSpecificCredentialsResponse, IamError> {
    if request.all_users == Some(true) {
        let view = iam.host.read().await?;
        let account = &call.caller.account;
        let any = iam.wildcard_arn(account, "user/*");
        iam.host.check(&*view, &call, ACTION, Resource::untagged(&any), Conditions::NONE)?;
    } else {
        // Authorizes the call, and checks that the user exists.
        iam.authorize_user(&call, ACTION, request.user_name).await?;
    }

    // Paginate the empty list, so that an invalid marker is still rejected.
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let none: Vec<ServiceSpecificCredentialMetadata> = Vec::new();
    let page = iam.page_of(&call, [ACTION, ""], range, none, |_| "")?;
    Ok(ListServiceSpecificCredentialsResponse {
        is_truncated: page.is_truncated(),
        service_specific_credentials: page.entries,
        marker: page.marker,
    })
}
