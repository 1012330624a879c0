//! The pages of a list.

use crate::{Api, CallError, Request, audit_loss, decode, encode};
use proto::Operation;
use proto::iam::v1 as iam;
use proto::model::Paged;

/// Pages that [`Pages::all`] requests. It stops a server that never returns a last page.
const PAGES_MAX: usize = 20_000;

/// Returns the pages of a list, beginning with the response to `request`.
pub fn pages<R: List<Protocol>, Protocol>(api: &dyn Api, request: R) -> Pages<'_, R> {
    Pages { api, request: Some(request), advance: R::advance, audit_loss: None }
}

/// The remaining pages of a list.
#[must_use = "only `next` and `all` make calls"]
pub struct Pages<'a, R: Operation> {
    api: &'a dyn Api,
    /// The request for the next page. `None` after the last page.
    request: Option<R>,
    advance: fn(R, &R::Output) -> Option<R>,
    audit_loss: Option<String>,
}

impl<R: Operation> Pages<'_, R> {
    /// Requests the next page, which may be empty. `None` after the last one.
    ///
    /// # Errors
    /// [`CallError`]. The next call then requests the same page again.
    pub async fn next(&mut self) -> Result<Option<R::Output>, CallError> {
        let Some(body) = self.request.as_ref().map(encode) else { return Ok(None) };
        let response = self.api.send(Request::new(R::SERVICE, R::NAME, &body)).await?;
        let page = decode::<R>(&response)?;

        self.audit_loss = audit_loss::of(&response).map(str::to_owned);
        self.request = self.request.take().and_then(|request| (self.advance)(request, &page));
        Ok(Some(page))
    }

    /// Requests all remaining pages, and returns the items that `items_of` takes from each.
    ///
    /// # Errors
    /// [`CallError`]
    pub async fn all<T>(mut self, items_of: fn(R::Output) -> Vec<T>) -> Result<Vec<T>, CallError> {
        let mut items = Vec::new();
        for _ in 0..PAGES_MAX {
            items.extend(self.next().await?.into_iter().flat_map(items_of));
            if self.is_done() {
                return Ok(items);
            }
        }
        Err(CallError::NoAnswer(format!("{} has not returned its last page", R::NAME)))
    }

    /// True once the last page was returned.
    pub fn is_done(&self) -> bool {
        self.request.is_none()
    }

    /// Describes the lost records that the latest page of LookupEvents may lack.
    pub fn audit_loss(&self) -> Option<&str> {
        self.audit_loss.as_deref()
    }
}

/// The request of a list: one that is [`Paged`], or one of IAM, which cannot be `Paged` because it has no gRPC method. `Protocol` only
/// keeps the two implementations from overlapping, and is always inferred.
pub trait List<Protocol>: Operation {
    /// Returns the request for the page after this one. `None` after the last page.
    fn advance(self, page: &Self::Output) -> Option<Self>;
}

/// The protocol of the lists that are [`Paged`].
pub enum Grpc {}

/// The protocol of IAM's lists.
pub enum Query {}

impl<R: Paged> List<Grpc> for R {
    fn advance(mut self, page: &R::Output) -> Option<Self> {
        *self.token_mut() = Some(non_empty(R::next_token(page))?);
        Some(self)
    }
}

macro_rules! iam_lists {
    ($($request:ident,)+) => {
        $(impl List<Query> for iam::$request {
            fn advance(mut self, page: &Self::Output) -> Option<Self> {
                self.marker = Some(non_empty(page.marker())?);
                Some(self)
            }
        })+
    };
}

iam_lists! {
    GetAccountAuthorizationDetailsRequest, GetGroupRequest, ListAccessKeysRequest, ListAccountAliasesRequest,
    ListAttachedGroupPoliciesRequest, ListAttachedRolePoliciesRequest, ListAttachedUserPoliciesRequest,
    ListEntitiesForPolicyRequest, ListGroupPoliciesRequest, ListGroupsForUserRequest, ListGroupsRequest,
    ListInstanceProfileTagsRequest, ListInstanceProfilesForRoleRequest, ListInstanceProfilesRequest,
    ListMfaDeviceTagsRequest, ListMfaDevicesRequest, ListOpenIdConnectProviderTagsRequest,
    ListPoliciesGrantingServiceAccessRequest, ListPoliciesRequest, ListPolicyTagsRequest, ListPolicyVersionsRequest,
    ListRolePoliciesRequest, ListRoleTagsRequest, ListRolesRequest, ListServerCertificatesRequest,
    ListServiceSpecificCredentialsRequest, ListSigningCertificatesRequest, ListSshPublicKeysRequest,
    ListUserPoliciesRequest, ListUserTagsRequest, ListUsersRequest, ListVirtualMfaDevicesRequest,
    SimulateCustomPolicyRequest, SimulatePrincipalPolicyRequest,
}

fn non_empty(token: &str) -> Option<String> {
    (!token.is_empty()).then(|| token.to_owned())
}
