//! Keeps the MAC key of each set of shares in the tables, so that people enter their shares once for all nodes. With it, a node
//! authenticates the root key of the files and backups that it saves.

use crate::NodeError;
use crate::base::config::Seals;
use crate::base::limits;
use crate::base::messages::v1::SharesMacKeyRecord;
use crate::state::keys::seal::{self, FileOpener, GivenShares, Progress};
use crate::state::member::Member;
use crate::state::peers::records::command;
use crypto::{RecordOwner, RootSeal, SharesKey, SharesMacKey, Vault};
use operation::SealedRecords;
use prost::Message as _;
use state_machine::{
    Applied, Command, Key, Refusal, Region, Replica as _, SealedRows, Table, Timestamp, View, Writes, feature_level,
    get_message,
};
use std::sync::Arc;

impl Member {
    /// The seal of what leaves this node: its root key, with a MAC for each set of shares whose key it has.
    pub(crate) fn file_seal(&self) -> Result<RootSeal, NodeError> {
        let (root, mut stanzas) = self.seal.root_and_stanzas();
        let keys: Vec<_> = stanzas.iter().filter_map(seal::shares_key).filter_map(|set| self.mac_key(set)).collect();
        stanzas.extend(keys.iter().map(|key| key.stanza(&root)));
        RootSeal::new(root, &stanzas, Vec::new()).map_err(NodeError::crypto("authenticating the root key"))
    }

    /// Opens files with this node's root key and seals.
    pub(crate) fn file_opener<'a>(&self) -> FileOpener<'a> {
        FileOpener::new(&self.seals(), &self.data_dir).with_roots(self.seal.clone())
    }

    /// Advice for the operator if this node saves files without a MAC.
    pub(crate) fn missing_mac(&self) -> Option<String> {
        if self.sets_of_shares().into_iter().all(|set| self.mac_key(set).is_some()) {
            return None;
        }
        let consequence = if self.seals().require_mac() { ", and its own require_mac rejects them" } else { "" };
        let remedy = match self.require_level(feature_level::SHARES_MACS) {
            Ok(()) => "Give the shares once",
            Err(_) => "Upgrade all nodes, and then give the shares once",
        };
        Some(format!("this node's files and backups get no MAC{consequence}. {remedy}: lockstep operator unseal"))
    }

    /// As [`Self::missing_mac`], but only if the configuration rejects such files.
    pub(crate) fn missing_required_mac(&self) -> Option<String> {
        // A node without the committed keyring cannot tell, and reports that already.
        let can_tell = self.keyring.is_current(&self.node.local());
        if can_tell && self.seals().require_mac() { self.missing_mac() } else { None }
    }

    /// The MAC keys of this node's seals that the given shares yield.
    pub(crate) fn given_mac_keys(&self, shares: &GivenShares) -> Vec<SharesMacKey> {
        self.sets_of_shares().iter().filter_map(|set| shares.mac_key(set)).collect()
    }

    /// Stores those of the keys that the cluster lacks.
    pub(crate) async fn store_mac_keys(&self, keys: &[SharesMacKey]) -> Result<(), NodeError> {
        for key in keys {
            if self.mac_key(key.set()).is_none() {
                self.propose(record_of(&self.vault, key)?).await?;
                tracing::info!("stored the MAC key of the shares");
            }
        }
        Ok(())
    }

    /// Stores the keys as soon as the cluster has a leader and the feature level.
    pub(crate) fn store_mac_keys_later(self: &Arc<Self>, keys: Vec<SharesMacKey>) {
        let member = self.clone();
        self.tasks.spawn(self.stop.clone().run_until_cancelled_owned(async move {
            while let Err(cause) = member.store_mac_keys(&keys).await {
                tracing::debug!(%cause, "failed to store the MAC key of the shares; retrying");
                tokio::time::sleep(limits::UNSEAL_RETRY).await;
            }
        }));
    }

    /// Stores the MAC keys that `seals` require, before this node changes to them.
    pub(crate) async fn prepare_mac_keys(&self, seals: &Seals, shares: &GivenShares) -> Result<(), NodeError> {
        if !seals.require_mac() {
            return Ok(());
        }
        self.require_level(feature_level::SHARES_MACS)?;
        // Another node may have stored a key a moment ago.
        self.node.read().await.map(drop).map_err(state_machine::ProposeError::from)?;

        let mut missing = seals.shares_keys();
        missing.retain(|set| self.mac_key(*set).is_none());
        self.store_mac_keys(&require_given(&missing, shares)?).await
    }

    fn sets_of_shares(&self) -> Vec<SharesKey> {
        self.seal.stanzas().iter().filter_map(seal::shares_key).collect()
    }

    /// Also `None` on a node that lacks the last keyring. It must still be able to save its data.
    fn mac_key(&self, set: SharesKey) -> Option<SharesMacKey> {
        let row = rows().text(&set.to_string());
        let record: SharesMacKeyRecord = get_message(&self.node.local(), row.as_bytes())?;
        self.vault.open_shares_mac_key(set, &record.sealed).ok()
    }
}

/// The MAC keys that a new cluster with these seals needs before its first backup.
pub(crate) fn required_keys(seals: &Seals, shares: &GivenShares) -> Result<Vec<SharesMacKey>, NodeError> {
    if seals.require_mac() { require_given(&seals.shares_keys(), shares) } else { Ok(Vec::new()) }
}

/// The command that stores a key.
pub(crate) fn record_of(vault: &Vault, key: &SharesMacKey) -> Result<SharesMacKeyRecord, NodeError> {
    let sealed = vault.seal_shares_mac_key(key).map_err(NodeError::crypto("sealing the MAC key of the shares"))?;
    Ok(SharesMacKeyRecord { public_key: key.set().to_string(), sealed })
}

/// For the rotation of the keyring.
pub(crate) fn sealed() -> SealedRecords {
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).sealed).into_iter().collect();
    let records = |_: &Region, _: &[u8], row: &[u8]| {
        let SharesMacKeyRecord { public_key, sealed } = decode(row);
        vec![(RecordOwner::SharesMacKey { public_key }, sealed)]
    };
    SealedRecords { rows: SealedRows { prefix: rows(), epochs }, records }
}

fn require_given(sets: &[SharesKey], shares: &GivenShares) -> Result<Vec<SharesMacKey>, NodeError> {
    let mut keys = Vec::new();
    for set in sets {
        let Some(key) = shares.mac_key(set) else {
            let Progress { given, needed } = shares.ask_for(*set);
            return Err(NodeError::Refused(format!(
                "require_mac needs the shares once, and {given} of {needed} shares were given: use lockstep operator unseal, and \
                 repeat the command"
            )));
        };
        keys.push(key);
    }
    Ok(keys)
}

fn rows() -> Key {
    Key::cluster(Table::SharesMacKeys)
}

fn decode(row: &[u8]) -> SharesMacKeyRecord {
    SharesMacKeyRecord::decode(row).expect("a row of MAC keys is one")
}

impl Command for SharesMacKeyRecord {
    const KIND: u32 = command::SHARES_MAC_KEY;
    const LEVEL: u32 = feature_level::SHARES_MACS;
    type Reply = ();

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        // A set has only one key, so two proposals cannot conflict.
        let mut writes = Writes::new();
        writes.put_message(rows().text(&self.public_key), &self);
        Ok(writes.into())
    }
}
