//! Keeps the TLS certificate of the clients' port current, if it comes from this cluster's Certificate Manager (ACM).
//! It is read from the local tables, so that a node can start without a quorum.

use crate::base::limits;
use crate::state::client_tls::ClientCertificate;
use acm::Acm;
use node_base::pace;
use operation::Fault;
use state_machine::{Arn, Clock};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// An ACM certificate, and the node that serves it.
pub(crate) struct OwnCertificate {
    pub(crate) arn: Arn,
    /// The node's name.
    pub(crate) node: String,
    pub(crate) acm: Arc<Acm>,
    pub(crate) clock: Arc<dyn Clock>,
    /// The server certificate that the clients' port presents in handshakes.
    pub(crate) shown: Arc<ClientCertificate>,
}

impl OwnCertificate {
    /// Polls for new versions of the certificate and loads them, until `stop`. A lasting failure is logged once.
    pub(crate) async fn follow(self, stop: CancellationToken) {
        let mut version = 0;
        let mut reported = String::new();
        loop {
            let outcome = self.reload_if_changed(&mut version).await;
            let failure = outcome.err().map_or_else(String::new, |fault| format!("{}: {}", fault.code, fault.message));
            if !failure.is_empty() && failure != reported {
                tracing::warn!(cause = failure, certificate = %self.arn, "failed to check the TLS certificate for changes");
            }
            reported = failure;

            tokio::select! {
                () = pace::sleep(limits::CLIENT_CERTIFICATE_INTERVAL) => {}
                () = stop.cancelled() => return,
            }
        }
    }

    /// Loads the certificate if it has changed since `version`, and updates `version`.
    async fn reload_if_changed(&self, version: &mut i64) -> Result<(), Fault> {
        let now = self.clock.now();
        if let Some(new) = self.acm.node_certificate(&self.arn, *version, now).await? {
            match self.shown.show(new.chain, &new.private_key) {
                Ok(()) => tracing::info!(certificate = %self.arn, "loaded a new TLS certificate"),
                Err(cause) => {
                    tracing::error!(%cause, "failed to reload the TLS certificate; keeping the previous one")
                }
            }
            *version = new.version;
        }

        // Record that this node uses the certificate, so that ACM renews it and lists the node in `InUseBy`.
        self.acm.hold_certificate(&self.arn, &self.node, now).await
    }
}
