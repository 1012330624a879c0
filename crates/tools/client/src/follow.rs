//! A stream of a certificate's renewals, for clients that keep a copy of it.

use crate::Client;
use crate::resumed::Resumed;
use crate::transport::StreamTransport;
use proto::follow::v1::follow_service_client::FollowServiceClient;
use proto::follow::v1::{FollowCertificateRequest, FollowCertificateResponse};
use tonic::{Response, Status, Streaming};

impl Client {
    /// The versions of a certificate, the present one first. `follower` names the machine or the proxy: it is in `InUseBy` of the
    /// certificate until [`Follow::stop`], or until some minutes after the last [`Follow::next`].
    pub fn follow_certificate(&self, certificate_arn: impl Into<String>, follower: impl Into<String>) -> Follow {
        let request = FollowCertificateRequest {
            certificate_arn: Some(certificate_arn.into()),
            follower: Some(follower.into()),
            ..FollowCertificateRequest::default()
        };
        let stream = Resumed::new(&self.transport);
        Follow { client: self.clone(), stream, request }
    }
}

/// Reports each renewal of a certificate, also when a node fails. `ExportCertificate` then gives the certificate.
pub struct Follow {
    client: Client,
    stream: Resumed<FollowCertificateResponse>,
    request: FollowCertificateRequest,
}

impl Follow {
    /// Waits for another version than the last one.
    ///
    /// # Errors
    /// AWS's error when the caller may not export the certificate; UNAVAILABLE when no node has responded for 15 seconds;
    /// RESOURCE_EXHAUSTED after 30 seconds of throttling. A later call goes on where this one ended.
    pub async fn next(&mut self) -> Result<i64, Status> {
        loop {
            let request = &self.request;
            let version = self.stream.next(|transport| open(transport, request.clone())).await?.version();
            // After a failover, a node that is behind may give a previous version.
            if self.request.version.is_none_or(|known| version > known) {
                self.request.version = Some(version);
                return Ok(version);
            }
        }
    }

    /// Reports to the cluster that the certificate is not used any longer.
    ///
    /// # Errors
    /// As [`Self::next`]
    pub async fn stop(self) -> Result<(), Status> {
        // While the stream is open, its node would take the lease again.
        drop(self.stream);

        let request = FollowCertificateRequest { stops: Some(true), ..self.request };
        let mut stream = Resumed::new(&self.client.transport);
        stream.next(|transport| open(transport, request.clone())).await.map(drop)
    }
}

async fn open(
    transport: StreamTransport,
    request: FollowCertificateRequest,
) -> Result<Response<Streaming<FollowCertificateResponse>>, Status> {
    FollowServiceClient::new(transport).follow_certificate(request).await
}
