//! The pages of a list.

use crate::{Client, Transport};
use http::uri::PathAndQuery;
use proto::model::Paged;
use tonic::client::Grpc;
use tonic::{Request, Status};
use tonic_prost::ProstCodec;

/// The remaining pages of a list. [`Client::pages`] creates it.
#[non_exhaustive]
#[must_use = "only `next` makes a call"]
pub struct Pages<R> {
    grpc: Grpc<Transport>,
    /// The request for the next page. `None` after the last page.
    request: Option<R>,
}

impl Client {
    /// Returns the pages of a list, beginning with the response to `request`.
    pub fn pages<R: Paged>(&self, request: R) -> Pages<R> {
        Pages { grpc: Grpc::new(self.transport.clone()), request: Some(request) }
    }
}

impl<R: Paged> Pages<R> {
    /// Requests the next page, which may be empty. `None` after the last one.
    ///
    /// # Errors
    /// Those of the operation. The next call then requests the same page again.
    pub async fn next(&mut self) -> Result<Option<R::Output>, Status> {
        let Some(request) = &mut self.request else { return Ok(None) };

        self.grpc.ready().await?;
        let path = PathAndQuery::from_static(R::GRPC_PATH);
        let codec = ProstCodec::<R, R::Output>::default();
        let page = self.grpc.unary(Request::new(request.clone()), path, codec).await?.into_inner();

        match R::next_token(&page) {
            "" => self.request = None,
            token => *request.token_mut() = Some(token.to_owned()),
        }
        Ok(Some(page))
    }
}
