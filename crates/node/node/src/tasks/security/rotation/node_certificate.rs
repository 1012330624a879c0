//! Renewal of the node's own key and certificate: when less than a third of the certificate's life is left, after a rotation of
//! the CA, and when the operator asks.
//!
//! The steps. A crash may follow each of them:
//! 1. The node generates a key and signs a certificate for it. Nothing has changed yet.
//! 2. The cluster accepts both keys. After a crash the node continues with its previous key.
//! 3. The identity file has the new key. After a crash the node continues with it.
//! 4. New connections use the new key.
//! 5. The cluster drops the key that is not in the identity file. This step is retried until it succeeds.
//!
//! A peer that was down meanwhile accepts the new key by the previous key's voucher.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, RenewNodeKey, SettleNodeKey};
use crate::state::member::Member;
use crypto::{CertificateAuthority, CryptoError, NodeKeyPair, Vault};
use node_keys::identity::Identity;
use node_keys::own_identity::vouch;
use node_keys::{expiry, peer_tls};
use node_records::records;
use raft::PeerName;
use state_machine::{Replica as _, Timestamp, View, cluster};
use std::sync::Arc;

impl Member {
    /// Renews this node's key and certificate. Returns the certificate's end in seconds since 1970.
    ///
    /// # Errors
    /// When a command fails. The present key stays valid then.
    pub(crate) async fn renew_certificate(&self) -> Result<u64, NodeError> {
        let mut own = self.own_identity.lock().await;
        // Finish any earlier renewal first: the cluster accepts at most two keys of a node.
        self.settle(&own).await?;

        let keys = NodeKeyPair::generate().map_err(NodeError::crypto("making the node's key"))?;
        let renewed = self.renewed(&own, &keys).await?;
        let (_, ends_at) = expiry::validity(&renewed.certificate).ok_or_else(unreadable)?;
        let tls = peer_tls::member(&renewed, &keys, &self.member_keys)?;
        faults::point("node.renewal.signed");

        // The cluster accepts the key before the file has it, so the key on disk is valid after any crash.
        let command = RenewNodeKey {
            node_id: own.node.0,
            held_hash: own.key_hash()?.to_vec(),
            next_hash: keys.public_key_hash().to_vec(),
        };
        self.propose(command).await?;
        faults::point("node.renewal.agreed");
        renewed.write(&self.own_identity.path)?;
        faults::point("node.renewal.written");

        self.tls.set(tls);
        self.node.reconnect();
        expiry::record("node", &renewed.certificate);
        expiry::record("cluster", &renewed.ca_certificate);
        metrics::counter!("lockstep_certificate_renewals_total").increment(1);
        tracing::info!(ends_at, "renewed the node's certificate");
        self.own_identity.set_certificate_ends_at(ends_at);
        *own = renewed;
        Ok(ends_at)
    }

    /// The identity with a new key. The node signs the certificate itself, since every member has the CA's key; it is valid once
    /// the cluster has accepted its key.
    async fn renewed(&self, own: &Identity, keys: &NodeKeyPair) -> Result<Identity, NodeError> {
        let request = keys.certificate_request().map_err(NodeError::crypto("asking for a certificate"))?;
        let view = self.node.read().await.map_err(state_machine::ProposeError::from)?;
        let certificate = sign(&*view, &self.vault, own.name(), &request, self.clock.now());
        let held = own.key_pair(&*self.own_identity.seal)?;
        Ok(Identity {
            certificate: certificate.map_err(NodeError::crypto("signing the node's certificate"))?,
            ca_certificate: cluster::record(&*view).map(|cluster| cluster.ca_certificate).unwrap_or_default(),
            vouchers: vouch(own, &held, own.name(), keys.public_key_hash())?,
            ..own.with_key_pair(&*self.own_identity.seal, keys)?
        })
    }

    /// Ends a renewal: drops the key that is not in the identity file.
    async fn settle(&self, own: &Identity) -> Result<(), NodeError> {
        let view = self.node.read().await.map_err(state_machine::ProposeError::from)?;
        let record = records::node(&*view, own.node).filter(NodeRecord::belongs);
        drop(view);
        let Some(record) = record else {
            return Err(NodeError::Refused("the node was removed from the cluster".to_owned()));
        };

        let valid = record.key_hashes();
        let held = own.key_hash()?.to_vec();
        if !valid.contains(&held) {
            let text = "the cluster knows this node by another key: its identity file is older than its last renewal. \
                        Replace the node";
            return Err(NodeError::Refused(text.to_owned()));
        }

        match valid.into_iter().find(|key| *key != held) {
            Some(dropped_hash) => {
                self.propose(SettleNodeKey { node_id: own.node.0, held_hash: held, dropped_hash }).await.map(drop)
            }
            None => Ok(()),
        }
    }

    /// The next step of a renewal, from this node's tables.
    async fn key_task(&self) -> Option<KeyTask> {
        let own = self.own_identity.lock().await;
        let view = self.node.local();
        let record = records::node(&view, own.node).filter(NodeRecord::belongs)?;
        let ca = cluster::record(&view)?.ca_certificate;
        if !record.former_key_hash.is_empty() {
            return Some(KeyTask::Settle);
        }
        (ca != own.ca_certificate || is_old(&own.certificate, self.clock.now())).then_some(KeyTask::Renew)
    }

    async fn do_key_task(&self, task: KeyTask) -> Result<(), NodeError> {
        // `task` came from local tables, which may lag. Check it again after a read barrier.
        drop(self.node.read().await.map_err(state_machine::ProposeError::from)?);
        if self.key_task().await != Some(task) {
            return Ok(());
        }
        match task {
            KeyTask::Renew => self.renew_certificate().await.map(drop),
            KeyTask::Settle => {
                // Calls under way still use the previous key.
                tokio::time::sleep(limits::PREVIOUS_KEY_GRACE).await;
                let own = self.own_identity.lock().await;
                self.settle(&own).await
            }
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum KeyTask {
    Renew,
    Settle,
}

/// Renews key and certificate in time, until the node stops.
pub(crate) async fn keep_valid(member: Arc<Member>) {
    metrics::counter!("lockstep_certificate_renewals_total").increment(0);
    let renewals = async {
        let mut trigger = member.trigger();
        let mut last_failure = String::new();
        loop {
            let outcome = match member.key_task().await {
                Some(task) => member.do_key_task(task).await,
                None => Ok(()),
            };
            let failure = outcome.err().map_or_else(String::new, |cause| cause.to_string());
            if !failure.is_empty() && failure != last_failure {
                tracing::warn!(cause = failure, "failed to renew the node's certificate");
            }
            let (pause, idle) = match failure.as_str() {
                "" => (limits::CERTIFICATE_INTERVAL, limits::CERTIFICATE_IDLE_INTERVAL),
                _ => (limits::CERTIFICATE_RETRY, limits::CERTIFICATE_RETRY),
            };
            last_failure = failure;
            trigger.next(pause, idle).await;
        }
    };
    member.stopping().run_until_cancelled(renewals).await;
}

/// Signs a certificate for the key of `request`, with the cluster's CA. It has `name`, not the names in the request.
///
/// # Errors
/// [`CryptoError::Locked`] where there is no CA or no keyring, [`CryptoError::Malformed`] for a bad request.
pub(crate) fn sign(
    view: &(impl View + ?Sized),
    vault: &Vault,
    name: PeerName,
    request: &[u8],
    now: Timestamp,
) -> Result<Vec<u8>, CryptoError> {
    let record = cluster::record(view).ok_or(CryptoError::Locked)?;
    let ca = CertificateAuthority { certificate_der: record.ca_certificate, sealed_key: record.ca_key_sealed };
    vault.sign_node_certificate(&ca, &name.cluster.to_string(), request, &[name.to_string()], now.as_secs())
}

/// True when less than a third of the certificate's life is left, or when a wrong clock has dated it in the future.
pub(crate) fn is_old(certificate: &[u8], now: Timestamp) -> bool {
    expiry::validity(certificate).is_some_and(|(begins_at, ends_at)| {
        let life = ends_at.saturating_sub(begins_at);
        let left = ends_at.saturating_sub(now.as_secs());
        left < life / 3 || now.as_secs() < begins_at
    })
}

pub(crate) fn unreadable() -> NodeError {
    NodeError::Refused("the certificate that was made cannot be read".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crypto::{DevSeal, KeyringFile};

    const MADE: u64 = 1_800_000_000;
    const DAY: u64 = 24 * 60 * 60;

    #[test]
    fn a_certificate_is_old_when_less_than_a_third_of_its_life_is_left() {
        let temp = tempfile::tempdir().expect("temp");
        let vault = Vault::locked();
        let seal = DevSeal::open(temp.path(), true).expect("a dev seal");
        let file = KeyringFile { path: temp.path().join("keyring"), region: "r".into(), cluster_id: "c".into() };
        vault.generate(&seal, &file).expect("generated");
        let ca = vault.new_ca("c", MADE).expect("a CA");
        let request = NodeKeyPair::generate().and_then(|keys| keys.certificate_request()).expect("a request");
        let certificate = vault.sign_node_certificate(&ca, "c", &request, &["n".to_owned()], MADE).expect("signed");
        for (days, old) in [(0, false), (243, false), (244, true), (364, true), (400, true)] {
            let now = Timestamp::from_millis((MADE + days * DAY) * 1_000);
            assert_eq!(is_old(&certificate, now), old, "after {days} days");
        }
        assert!(!is_old(b"no certificate", Timestamp::from_millis(0)));
    }
}
