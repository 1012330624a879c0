//! The certificate that clients see where the cluster's own CA signs it: `[tls] certificate = "cluster"`.
//!
//! Every member has the CA's key, so each node signs for itself. Key and certificate are in memory only, and new after each start.

use crate::base::limits;
use crate::state::client_tls::ClientCertificate;
use crate::state::member::Member;
use crate::tasks::security::rotation::node_certificate::is_old;
use crypto::{CertificateAuthority, CryptoError, NodeKeyPair};
use node_config::LiveConfig;
use state_machine::Replica as _;
use state_machine::cluster::{self, ClusterRecord};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio_util::sync::CancellationToken;

/// The certificate, and the node that shows it.
pub(crate) struct ServerCertificate {
    member: Arc<Member>,
    /// Has the certificate's names.
    config: LiveConfig,
    shown: Arc<ClientCertificate>,
    /// Locked during a renewal, so that one with older names cannot end last.
    issued: Mutex<Option<Issued>>,
}

/// The certificate issued last and its CA (DER), and its names.
struct Issued {
    names: Vec<String>,
    certificate: Vec<u8>,
    ca_certificate: Vec<u8>,
}

impl ServerCertificate {
    pub(crate) fn new(member: Arc<Member>, config: LiveConfig, shown: Arc<ClientCertificate>) -> Self {
        Self { member, config, shown, issued: Mutex::default() }
    }

    /// Issues a certificate at the start, before the previous one ends, after a rotation of the CA and after a change of its names, until `stop`.
    pub(crate) async fn follow(self: Arc<Self>, stop: CancellationToken) {
        let mut reported = None;
        loop {
            let failure = self.renew().err();
            if let Some(cause) = failure.as_ref().filter(|_| failure != reported) {
                tracing::warn!(cause, "failed to renew the TLS certificate");
            }
            reported = failure;

            let has_one = self.issued().is_some();
            let pause =
                if has_one { limits::CLIENT_CERTIFICATE_INTERVAL } else { node_base::limits::RECONCILE_INTERVAL };
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                () = stop.cancelled() => return,
            }
        }
    }

    /// Issues a certificate now, if one is due.
    ///
    /// # Errors
    /// When clients keep seeing the previous one.
    pub(crate) fn renew(&self) -> Result<(), String> {
        let mut issued = self.issued();
        let renewed = self.renew_if_due(&mut issued);
        // Failures before the first certificate are expected: the keyring is decrypted shortly after the start.
        if issued.is_some() { renewed } else { Ok(()) }
    }

    fn issued(&self) -> MutexGuard<'_, Option<Issued>> {
        self.issued.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn renew_if_due(&self, issued: &mut Option<Issued>) -> Result<(), String> {
        let record = cluster::record(&self.member.node.local())
            .ok_or("the node has not applied the cluster's bootstrap entry yet")?;
        let names = self.config.get().names_for_clients();
        let is_current = |issued: &Issued| {
            issued.names == names
                && issued.ca_certificate == record.ca_certificate
                && !is_old(&issued.certificate, self.member.clock.now())
        };
        if issued.as_ref().is_some_and(is_current) {
            return Ok(());
        }

        let (keys, certificate) = self.issue(&record, &names).map_err(|cause| cause.to_string())?;
        let chain = vec![certificate.clone(), record.ca_certificate.clone()];
        self.shown.show(chain, &keys.private_key_der()).map_err(|cause| cause.to_string())?;
        tracing::info!(names = names.join(" "), "issued a TLS certificate for clients");
        *issued = Some(Issued { names, certificate, ca_certificate: record.ca_certificate });
        Ok(())
    }

    fn issue(&self, record: &ClusterRecord, names: &[String]) -> Result<(NodeKeyPair, Vec<u8>), CryptoError> {
        let keys = NodeKeyPair::generate()?;
        let ca = CertificateAuthority {
            certificate_der: record.ca_certificate.clone(),
            sealed_key: record.ca_key_sealed.clone(),
        };
        let cluster = self.member.cluster().to_string();
        let now = self.member.clock.now().as_secs();
        let request = keys.certificate_request()?;
        let certificate = self.member.vault.sign_server_certificate(&ca, &cluster, &request, names, now)?;
        Ok((keys, certificate))
    }
}
