//! Keeps the MAC key of each set of shares in the tables, so that people enter their shares once for all nodes. With it, a node
//! authenticates the root key of the files and backups that it saves.

use crate::v1::SharesMacKeyRecord;
use crypto::{RecordOwner, RootSeal, SharesKey, SharesMacKey, Vault};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_config::Seals;
use node_keys::seal::{self, FileOpener, GivenShares, Progress};
use node_records::records::command;
use node_state::MemberState;
use operation::SealedRecords;
use prost::Message as _;
use state_machine::{
    Applied, Command, Key, Refusal, Region, Replica as _, SealedRows, Table, Timestamp, View, Writes, feature_level,
    get_message,
};
use std::sync::Arc;

/// The seal of what leaves this node: its root key, with a MAC for each set of shares whose key it has.
pub(crate) fn file_seal(member: &MemberState) -> Result<RootSeal, NodeError> {
    file_seal_of(&member.seal, &member.vault, &*member.node.local())
}

/// As [`file_seal`], also for a node that does not run.
pub(crate) fn file_seal_of(seal: &RootSeal, vault: &Vault, view: &dyn View) -> Result<RootSeal, NodeError> {
    let (root, mut stanzas) = seal.root_and_stanzas();
    let sets = stanzas.iter().filter_map(seal::shares_key);
    let keys: Vec<_> = sets.filter_map(|set| stored_mac_key(vault, view, set)).collect();
    stanzas.extend(keys.iter().map(|key| key.stanza(&root)));
    RootSeal::new(root, &stanzas, Vec::new()).map_err(NodeError::crypto("authenticating the root key"))
}

/// Opens files with this node's root key and seals.
pub fn file_opener<'a>(member: &MemberState) -> FileOpener<'a> {
    FileOpener::new(&member.seals(), &member.data_dir).with_roots(member.seal.clone())
}

/// Advice for the operator if this node saves files without a MAC.
pub fn missing_mac(member: &MemberState) -> Option<String> {
    if sets_of_shares(member).into_iter().all(|set| mac_key(member, set).is_some()) {
        return None;
    }
    let consequence = if member.seals().require_mac() { ", and its own require_mac rejects them" } else { "" };
    let remedy = match member.require_level(feature_level::SHARES_MACS) {
        Ok(()) => "Give the shares once",
        Err(_) => "Upgrade all nodes, and then give the shares once",
    };
    Some(format!("this node's files and backups get no MAC{consequence}. {remedy}: lockstep operator unseal"))
}

/// As [`missing_mac`], but only if the configuration rejects such files.
pub fn missing_required_mac(member: &MemberState) -> Option<String> {
    // A node without the committed keyring cannot tell, and reports that already.
    let can_tell = member.keyring.is_current(&member.node.local());
    if can_tell && member.seals().require_mac() { missing_mac(member) } else { None }
}

/// The MAC keys of this node's seals that the given shares yield.
pub fn given_mac_keys(member: &MemberState, shares: &GivenShares) -> Vec<SharesMacKey> {
    sets_of_shares(member).iter().filter_map(|set| shares.mac_key(set)).collect()
}

/// Stores those of the keys that the cluster lacks.
pub fn store_mac_keys<'a>(member: &'a MemberState, keys: &'a [SharesMacKey]) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        for key in keys {
            if mac_key(member, key.set()).is_none() {
                member.propose(record_of(&member.vault, key)?).await?;
                tracing::info!("stored the MAC key of the shares");
            }
        }
        Ok(())
    })
}

/// Stores the keys as soon as the cluster has a leader and the feature level.
pub fn store_mac_keys_later(member: &Arc<MemberState>, keys: Vec<SharesMacKey>) {
    let storing = member.clone();
    member.tasks.spawn(member.stop.clone().run_until_cancelled_owned(async move {
        while let Err(cause) = store_mac_keys(&storing, &keys).await {
            tracing::debug!(%cause, "failed to store the MAC key of the shares; retrying");
            tokio::time::sleep(node_base::limits::UNSEAL_RETRY).await;
        }
    }));
}

/// Stores the MAC keys that `seals` require, before this node changes to them.
pub fn prepare_mac_keys<'a>(
    member: &'a MemberState,
    seals: &'a Seals,
    shares: &'a GivenShares,
) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        if !seals.require_mac() {
            return Ok(());
        }
        member.require_level(feature_level::SHARES_MACS)?;
        // Another node may have stored a key a moment ago.
        member.node.read().await.map(drop).map_err(state_machine::ProposeError::from)?;

        let mut missing = seals.shares_keys();
        missing.retain(|set| mac_key(member, *set).is_none());
        store_mac_keys(member, &require_given(&missing, shares)?).await
    })
}

fn sets_of_shares(member: &MemberState) -> Vec<SharesKey> {
    member.seal.stanzas().iter().filter_map(seal::shares_key).collect()
}

/// Also `None` on a node that lacks the last keyring. It must still be able to save its data.
fn mac_key(member: &MemberState, set: SharesKey) -> Option<SharesMacKey> {
    stored_mac_key(&member.vault, &*member.node.local(), set)
}

fn stored_mac_key(vault: &Vault, view: &dyn View, set: SharesKey) -> Option<SharesMacKey> {
    let record: SharesMacKeyRecord = get_message(view, rows().text(&set.to_string()).as_bytes())?;
    vault.open_shares_mac_key(set, &record.sealed).ok()
}

/// The MAC keys that a new cluster with these seals needs before its first backup.
pub fn required_keys(seals: &Seals, shares: &GivenShares) -> Result<Vec<SharesMacKey>, NodeError> {
    if seals.require_mac() { require_given(&seals.shares_keys(), shares) } else { Ok(Vec::new()) }
}

/// The command that stores a key.
pub fn record_of(vault: &Vault, key: &SharesMacKey) -> Result<SharesMacKeyRecord, NodeError> {
    let sealed = vault.seal_shares_mac_key(key).map_err(NodeError::crypto("sealing the MAC key of the shares"))?;
    Ok(SharesMacKeyRecord { public_key: key.set().to_string(), sealed })
}

/// For the rotation of the keyring.
pub fn sealed() -> SealedRecords {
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
