//! Changes of a node's seals, and the ticket with which other nodes unseal it.
//!
//! The steps of a change. After the first file is written, the new seals unseal the node, also after a crash:
//! 1. The new seals wrap the present root key, too. All files are written with these stanzas.
//! 2. The new seals wrap another root key. All files are written under it. The previous seals decrypt none of them.

use crate::base::limits;
use crate::base::messages::v1::{MigrateSealsResponse, SealStanding};
use crate::state::member::Member;
use crate::{Config, DataDirectory, NodeError};
use crypto::{KeyringStatus, RootKey, Stanza};
use node_backup::shares_mac;
use node_base::problems::Problem;
use node_config::{SealConfig, Seals};
use node_keys::identity::Identity;
use node_keys::seal::{self, ticket};
use node_records::{records, root_keys};
use state_machine::Replica as _;
use std::path::Path;
use std::sync::{Arc, PoisonError};
use tokio::sync::MutexGuard;
use tokio::time::Instant;

const SEALS_ITSELF: &str =
    "the key of the seal kms is in this cluster, which cannot unseal itself after a full stop: add another seal";

impl Member {
    /// Seals this node's secrets with the seals of a configuration file.
    ///
    /// # Errors
    /// When the file is not this node's, or one of the seals cannot be used. Nothing has changed then.
    pub(crate) async fn migrate_seals(&self, config: &Path) -> Result<MigrateSealsResponse, NodeError> {
        let config = Config::load(config).map_err(|cause| NodeError::Refused(cause.to_string()))?;
        if config.data_dir != self.data_dir {
            let text = format!("this is the configuration of the node in {}", config.data_dir.display());
            return Err(NodeError::Refused(text));
        }
        seal::reject_dev_seal(&config, self.identity.dev)?;
        if let Some(file) = node_state::succession::kept_files(&self.data_dir).pop() {
            let text = format!("only the present seals open {}. First: lockstep operator lost-writes", file.display());
            return Err(NodeError::Refused(text));
        }

        // Both root keys are wrapped before the first write, so a seal that fails changes nothing.
        let mut identity = self.own_identity.lock().await;
        let current_root = self.seal.root();
        let next_root = RootKey::generate();
        let mut interim_stanzas = seal::wrap_all(&config.seal, &self.data_dir, &current_root).await?;
        let next_stanzas = seal::wrap_all(&config.seal, &self.data_dir, &next_root).await?;
        // A node loses nothing by keeping its seals and their keys. The stanzas decide that: a seal that has left the
        // configuration still has one, and can be put back until a migration.
        let loses_nothing = config.seal == self.seals() && keeps_every_key(&self.seal.stanzas(), &next_stanzas);
        if !loses_nothing && self.would_seal_itself(&config.seal, &next_stanzas) {
            return Err(NodeError::Refused(SEALS_ITSELF.to_owned()));
        }
        interim_stanzas.extend(self.seal.stanzas());

        for (root, stanzas) in [(current_root, interim_stanzas), (next_root, next_stanzas)] {
            self.write_all_files(&mut identity, root, &stanzas).map_err(|cause| {
                NodeError::Refused(format!(
                    "{cause}. Some files may have the new seals already: keep the former ones, too, and repeat the command"
                ))
            })?;
        }

        *self.seals.lock().unwrap_or_else(PoisonError::into_inner) = config.seal.clone();
        DataDirectory::remove(&DataDirectory::previous_root_keys_in(&self.data_dir))?;
        self.renew_ticket(&identity)?;
        self.seal.forget_previous();

        let kinds: Vec<_> = config.seal.iter().map(|seal| seal.kind().to_owned()).collect();
        tracing::info!(seals = kinds.join(", "), "the node has other seals");
        Ok(MigrateSealsResponse { kinds })
    }

    /// Returns a warning if the node's seals need its own cluster. A join cannot tell, because the node has no tables yet.
    pub(crate) fn self_seal_warning(&self) -> Option<String> {
        self.would_seal_itself(&self.seals(), &self.seal.stanzas()).then(|| SEALS_ITSELF.to_owned())
    }

    /// True if all seals depend on this cluster: they work now, and never again once all voters have such seals and stop.
    fn would_seal_itself(&self, seals: &Seals, stanzas: &[Stanza]) -> bool {
        let view = self.node.local();

        // The cluster starts without its read replicas. A copy has production's keys, and may use one at production's KMS.
        let is_read_replica = records::node(&view, self.identity.node).is_some_and(|node| node.read_replica);
        if is_read_replica || self.is_isolated() {
            return false;
        }

        // A multi-Region key has the same id in the cluster of another Region.
        let may_be_own = |seal: &SealConfig| match seal {
            SealConfig::Peers => true,
            SealConfig::Kms(kms) => kms.region == self.identity.region,
            SealConfig::Dev | SealConfig::File { .. } | SealConfig::Shares { .. } | SealConfig::Pkcs11(_) => false,
        };
        let has_own_key =
            |stanza: &Stanza| kms_key_id(stanza).is_some_and(|id| kms::all_keys(&view).any(|(_, own_id)| own_id == id));
        seals.iter().all(may_be_own) && stanzas.iter().all(has_own_key)
    }

    fn write_all_files(&self, identity: &mut Identity, root: RootKey, stanzas: &[Stanza]) -> Result<(), NodeError> {
        self.seal.replace(root, stanzas).map_err(NodeError::crypto("changing the seals"))?;
        let resealed = identity.rewrapped(&*self.seal)?;
        resealed.write(&self.own_identity.path)?;
        faults::point("node.seals.identity");
        *identity = resealed;
        self.keyring.rewrite()?;
        faults::point("node.seals.keyring");
        Ok(())
    }

    /// Writes the ticket anew. The identity's lock keeps the root key from changing meanwhile.
    pub(crate) fn renew_ticket(&self, identity: &MutexGuard<'_, Identity>) -> Result<(), NodeError> {
        if self.withholds_ticket()? {
            return ticket::withdraw(&self.data_dir);
        }
        let name = identity.name();
        let now = self.clock.now().as_secs();
        ticket::renew(&self.seals(), &self.data_dir, name, &self.vault, &self.seal, now)
    }
}

/// The id of the key that wraps a stanza, if that is a key in a Lockstep's KMS.
fn kms_key_id(stanza: &Stanza) -> Option<String> {
    crypto::parse_blob(&stanza.detail).map(|header| header.key_id)
}

/// True if each present stanza is under a KMS key that also wraps one of the next.
fn keeps_every_key(present: &[Stanza], next: &[Stanza]) -> bool {
    let next_ids: Vec<String> = next.iter().filter_map(kms_key_id).collect();
    present.iter().all(|stanza| kms_key_id(stanza).is_some_and(|id| next_ids.contains(&id)))
}

/// Tries each seal from time to time, until the node stops. A running node needs none, so a broken one would show only at the next start.
pub(crate) async fn check(member: Arc<Member>) {
    let rounds = async {
        loop {
            tokio::time::sleep(limits::SEAL_CHECK_INTERVAL).await;
            let is_replacing = is_replacement_recent(&member);
            let mut tried = seal::standing(&member.seals(), &member.data_dir, &member.seal.stanzas()).await;

            // A replacement of the root key reports a seal that fails, and withdraws the ticket on purpose.
            if member.due_root_key_request().is_ok_and(|request| request.is_some()) {
                continue;
            }
            if is_replacing {
                tried.retain(|seal| seal.kind != SealConfig::Peers.kind());
            }
            let broken = tried.into_iter().find(|seal| !seal.opens).map(describe_broken_seal);
            member.problems.set(Problem::Seal, broken.or_else(|| shares_mac::missing_required_mac(&member)));
        }
    };
    member.stopping().run_until_cancelled(rounds).await;
}

/// False also for a replacement of the root keys that is stuck: the operator must know that the node has no ticket.
fn is_replacement_recent(member: &Member) -> bool {
    let Some(replacement) = root_keys::under_way(&member.node.local()) else { return false };
    let age = member.time().as_millis().abs_diff(replacement.requested_at);
    u128::from(age) < limits::SHRED_TIMEOUT.as_millis()
}

fn describe_broken_seal(seal: SealStanding) -> String {
    let SealStanding { kind, detail, is_dropped, .. } = seal;
    if is_dropped {
        return format!("a seal {kind} was dropped: {detail}");
    }
    format!("the seal {kind} would not open this node after a restart: {detail}. See lockstep operator seal status")
}

/// The last renewal of the ticket.
struct Renewal {
    keyring: Option<KeyringStatus>,
    at: Instant,
}

/// Renews the ticket once a day and after each change of the keyring, until the node stops.
pub(crate) async fn keep_ticket(member: Arc<Member>) {
    let mut trigger = member.trigger();
    let mut renewed: Option<Renewal> = None;
    let mut last_failure = String::new();
    loop {
        let keyring = member.vault.status();
        let is_current =
            renewed.as_ref().is_some_and(|last| last.keyring == keyring && last.at.elapsed() < limits::TICKET_RENEWAL);
        if keyring.is_some() && !is_current {
            let outcome = member.renew_ticket(&member.own_identity.lock().await);
            let failure = outcome.err().map_or_else(String::new, |cause| cause.to_string());
            if failure.is_empty() {
                renewed = Some(Renewal { keyring, at: Instant::now() });
            } else if failure != last_failure {
                tracing::warn!(cause = failure, "failed to renew this node's unseal ticket");
            }
            last_failure = failure;
        }
        if !trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            return;
        }
    }
}
