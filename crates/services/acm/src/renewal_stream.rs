//! The stream of FollowCertificate after its first message. Each event of the certificate, and each heartbeat, reads its version again.

use crate::{Acm, follow};
use futures::future::BoxFuture;
use operation::watch::{Change, Progress, Reach, Source, Subscription, Topic, Watcher};
use operation::{Call, Details, Fault, FaultKind, Service};
use prost::Message as _;
use proto::follow::v1::{FollowCertificateRequest, FollowCertificateResponse};
use state_machine::event_log::EventRecord;
use state_machine::{RequestId, Timestamp, Unavailable, View};
use std::sync::Arc;

impl Source for Acm {
    fn service(&self) -> &'static str {
        <Self as Service>::NAME
    }

    fn change(&self, position: u64, event: &EventRecord) -> Option<Change> {
        let arn = event.resources.first().filter(|_| event.source == "aws.acm" && !event.is_forwarded())?;
        Some(Change {
            position,
            at: Timestamp::from_millis(event.at),
            account: event.account.clone(),
            name: certificate_id(arn),
            arn: None,
            operation: event.detail_type.clone(),
        })
    }

    fn subscribe(self: Arc<Self>, call: &Call, request: &[u8], response: &[u8]) -> Result<Option<Subscription>, Fault> {
        let request =
            FollowCertificateRequest::decode(request).map_err(|cause| Fault::validation(cause.to_string()))?;
        if request.stops() {
            return Ok(None);
        }

        let sent = FollowCertificateResponse::decode(response).expect("the operation's own response");
        let name = certificate_id(request.certificate_arn());
        let topic = Topic { account: call.caller.account.clone(), reach: Reach::Exact, name };
        let watcher = RenewalWatcher { acm: self, request, sent_version: sent.version(), needs_lease: false };
        Ok(Some(Subscription { topics: vec![topic], position: None, watcher: Box::new(watcher) }))
    }
}

struct RenewalWatcher {
    acm: Arc<Acm>,
    request: FollowCertificateRequest,
    sent_version: i64,
    needs_lease: bool,
}

impl Watcher for RenewalWatcher {
    fn message(&mut self, view: &dyn View, call: &Call, progress: &Progress) -> Result<Option<Vec<u8>>, Fault> {
        let record = follow::followable(&self.acm, view, call, &self.request)?.record;
        // The call's lease outlasts the stream, unless another call ends it or the time jumps. Before the first heartbeat's
        // barrier, this node may not have applied it.
        let has_lease = record.lease_end(self.request.follower(), call.time(view)).is_some();
        self.needs_lease = progress.is_heartbeat && !has_lease;

        let version = record.version();
        let is_due = progress.is_heartbeat || version != self.sent_version;
        self.sent_version = version;
        Ok(is_due.then(|| FollowCertificateResponse { version: Some(version) }.encode_to_vec()))
    }

    /// The client has no position. It only has to call again.
    fn position_lost(&self, _position: u64) -> Fault {
        Unavailable::Unknown.into()
    }

    fn upkeep(&mut self, call: &Call) -> Option<BoxFuture<'static, Result<(), Fault>>> {
        if !self.needs_lease {
            return None;
        }

        // Under the call's own id, the write would count as a retry of the first one.
        let attempt = RequestId(operation::random_uuid().into_bytes()).into();
        let call = Call { attempt, details: Details::default(), ..call.clone() };
        let renewal = follow::run(self.acm.clone(), call, self.request.clone());
        Some(Box::pin(async move {
            match renewal.await.map_err(Fault::from) {
                Err(fault) if fault.kind != FaultKind::Reauthorize => Err(fault),
                // If permissions have changed meanwhile, the next heartbeat tries again.
                _ => Ok(()),
            }
        }))
    }
}

fn certificate_id(arn: &str) -> String {
    arn.rsplit('/').next().unwrap_or(arn).to_owned()
}
