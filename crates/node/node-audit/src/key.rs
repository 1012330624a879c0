//! The key that signs audit trails, and their checkpoints. A trail is one node's chain of signed blocks of records.
//! To "name" a block is to record its number and hash in the Raft log.

use crate::limits;
use crate::v1::{AuditBlockRecord, NameAuditBlock, RotateAuditKey, SetAuditKey};
use audit_trail::{Archive, Link, Links, PublicKey};
use crypto::{KeyIdentity, KeyPairSpec, Message, Sha, SignatureScheme, Vault};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_records::records::{self, command, refusal};
use node_records::v1::{AuditKeyRecord, ReplacedAuditKey};
use node_state::MemberState;
use prost::Message as _;
use state_machine::{
    Applied, Command, Key, KeyReader, NodeId, Partition, ProposeError, Refusal, Region, Replica as _, Table, Timestamp,
    View, Writes, get_message, scan_all,
};
use std::io;
use std::path::Path;

/// The row with the key.
pub fn key_row() -> Key {
    Key::cluster(Table::AuditTrails).text("key")
}

fn block_rows() -> Key {
    Key::cluster(Table::AuditTrails).text("block")
}

/// The context that the private key is sealed under. No KMS key has such an id.
pub fn identity(region: &Region) -> KeyIdentity {
    KeyIdentity {
        partition: Partition::of(region).as_str().to_owned(),
        region: region.to_string(),
        account: String::new(),
        key_id: "audit-trail".to_owned(),
        material_version: 1,
    }
}

/// The last block of each trail that the log names.
pub(crate) fn named_blocks(view: &(impl View + ?Sized)) -> Links {
    let rows = scan_all(view, block_rows().as_bytes());
    let link = |(key, value): (Vec<u8>, Vec<u8>)| {
        let mut key = KeyReader::new(&key, Table::AuditTrails)?;
        // The row's key is "block", then the trail's name.
        let name = key.text().and_then(|_| key.text())?.parse().ok()?;
        let AuditBlockRecord { number, sha256 } = AuditBlockRecord::decode(value.as_slice()).ok()?;
        Some((name, Link { number, sha256: hex::encode(sha256) }))
    };
    rows.into_iter().filter_map(link).collect()
}

/// The named blocks that a keeper has to have. A restored or recovered cluster can lack the whole trail of a removed
/// node, which its operator was told.
pub(crate) fn expected_blocks(view: &(impl View + ?Sized), archive: &Archive) -> Links {
    let known = archive.names();
    let mut named = named_blocks(view);
    named.retain(|trail, _| known.contains(trail) || !records::is_removed(view, NodeId(trail.node())));
    named
}

/// Signs the header of a block.
pub(crate) fn sign(vault: &Vault, region: &Region, key: &AuditKeyRecord, header: &[u8]) -> io::Result<Vec<u8>> {
    let scheme = SignatureScheme::Ecdsa(Sha::Sha256);
    let signed = vault.sign(&key.sealed, &identity(region), KeyPairSpec::P256, scheme, Message::Raw(header));
    signed.map_err(io::Error::other)
}

impl Command for SetAuditKey {
    const KIND: u32 = command::SET_AUDIT_KEY;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        if view.get(key_row().as_bytes()).is_some() {
            return Err(Refusal::new(refusal::HAS_AUDIT_KEY, []));
        }
        let mut writes = Writes::new();
        writes.put_message(key_row(), &self.key.unwrap_or_default());
        Ok(writes.into())
    }
}

/// Writes the public keys beside the trails. A key in that file that the tables lack comes from lost writes, and counts
/// as replaced at `now`.
pub(crate) fn publish(directory: &Path, key: &AuditKeyRecord, now: Timestamp) -> io::Result<()> {
    let mut keys = vec![PublicKey::new(key.public_key.clone())];
    for replaced in &key.replaced {
        keys.push(PublicKey { der: replaced.public_key.clone(), valid_until: Some(valid_until(replaced.replaced_at)) });
    }
    for mut published in audit_trail::read_public_keys(directory).unwrap_or_default() {
        if keys.iter().all(|known| known.der != published.der) {
            published.valid_until.get_or_insert_with(|| valid_until(now.as_millis()));
            keys.push(published);
        }
    }
    // With the trailing slash, a deleted directory is an error. Without it, a file would take its name.
    audit_trail::write_public_keys(&directory.join(""), &keys)
}

fn valid_until(replaced_at: u64) -> String {
    let seconds = replaced_at / 1_000 + limits::AUDIT_KEY_GRACE_SECONDS;
    jiff::Timestamp::from_second(seconds.cast_signed()).unwrap_or_default().to_string()
}

impl Command for RotateAuditKey {
    const KIND: u32 = command::ROTATE_AUDIT_KEY;
    const LEVEL: u32 = state_machine::feature_level::AUDIT_KEY_ROTATION;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut key = self.key.unwrap_or_default();
        let mut writes = Writes::new();
        if let Some(previous) = get_message::<AuditKeyRecord>(view, key_row().as_bytes()) {
            key.replaced = previous.replaced;
            key.replaced.insert(0, ReplacedAuditKey { public_key: previous.public_key, replaced_at: at.as_millis() });
            writes.evict(previous.sealed);
        }
        writes.put_message(key_row(), &key);
        Ok(writes.into())
    }
}

impl Command for NameAuditBlock {
    const KIND: u32 = command::NAME_AUDIT_BLOCK;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let key = block_rows().text(&self.trail);
        let block = self.block.unwrap_or_default();
        let named: Option<AuditBlockRecord> = get_message(view, key.as_bytes());
        let mut writes = Writes::new();
        // A delayed command must not replace a later block.
        if named.is_none_or(|named| named.number < block.number) {
            writes.put_message(key, &block);
        }
        Ok(writes.into())
    }
}

/// The key that signs audit trails. The first node that needs it makes it.
pub(crate) async fn audit_key(member: &MemberState, region: &Region) -> Result<AuditKeyRecord, NodeError> {
    if let Some(key) = get_message(&*member.node.local(), key_row().as_bytes()) {
        return Ok(key);
    }

    // Another node may win the race. So the proposal's error counts only if there is still no key afterwards.
    let outcome = member.propose(SetAuditKey { key: Some(generate_audit_key(member, region)?) }).await;
    let view = member.node.read().await.map_err(ProposeError::from)?;
    let failure = || outcome.err().unwrap_or_else(|| NodeError::Refused("the cluster has no key yet".to_owned()));
    get_message(&*view, key_row().as_bytes()).ok_or_else(failure)
}

/// Replaces the key. Returns the fingerprint of the new one.
pub fn rotate_audit_key<'a>(member: &'a MemberState, region: &'a Region) -> BoxFuture<'a, Result<String, NodeError>> {
    Box::pin(async move {
        let key = generate_audit_key(member, region)?;
        let fingerprint = PublicKey::new(key.public_key.clone()).fingerprint();
        member.propose(RotateAuditKey { key: Some(key) }).await?;
        Ok(fingerprint)
    })
}

fn generate_audit_key(member: &MemberState, region: &Region) -> Result<AuditKeyRecord, NodeError> {
    let key_pair = member.vault.new_key_pair(&identity(region), KeyPairSpec::P256);
    let key_pair = key_pair.map_err(NodeError::crypto("making the key for audit trails"))?;
    Ok(AuditKeyRecord { sealed: key_pair.sealed, public_key: key_pair.public_key, replaced: Vec::new() })
}

/// Names a block in the log.
pub(crate) async fn name_audit_block(member: &MemberState, trail: String, block: &Link) -> Result<(), NodeError> {
    let sha256 = hex::decode(&block.sha256).unwrap_or_default();
    let block = Some(AuditBlockRecord { number: block.number, sha256 });
    member.propose(NameAuditBlock { trail, block }).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;

    fn name(trail: &str, number: u64) -> NameAuditBlock {
        let block = Some(AuditBlockRecord { number, sha256: vec![u8::try_from(number).expect("small"); 2] });
        NameAuditBlock { trail: trail.to_owned(), block }
    }

    #[test]
    fn the_log_names_the_last_block_of_each_trail() {
        let mut tables = Tables::default();
        for command in [name("1-00000001", 3), name("2-00000001", 4), name("1-00000001", 5), name("1-00000001", 4)] {
            tables.apply(Timestamp::from_millis(1), command).expect("named");
        }
        let named =
            named_blocks(&tables).into_iter().map(|(trail, link)| (trail.to_string(), link.number, link.sha256));
        let expected = [("1-00000001", 5, "0505"), ("2-00000001", 4, "0404")];
        assert_eq!(
            named.collect::<Vec<_>>(),
            expected.map(|(trail, number, sha)| (trail.to_owned(), number, sha.to_owned()))
        );
    }

    #[test]
    fn a_cluster_keeps_its_first_key() {
        let mut tables = Tables::default();
        let set = |byte| SetAuditKey {
            key: Some(AuditKeyRecord { replaced: vec![], sealed: vec![byte], public_key: vec![byte] }),
        };
        tables.apply(Timestamp::from_millis(1), set(1)).expect("set");
        let second = tables.apply(Timestamp::from_millis(1), set(2));
        assert_eq!(second, Err(Refusal::new(refusal::HAS_AUDIT_KEY, [])));
        let kept: AuditKeyRecord = get_message(&tables, key_row().as_bytes()).expect("a key");
        assert_eq!(kept.sealed, [1]);
    }

    #[test]
    fn the_bytes_of_both_commands_are_pinned() {
        let key = AuditKeyRecord { replaced: vec![], sealed: vec![1], public_key: vec![2] };
        assert_eq!(hex::encode(SetAuditKey { key: Some(key) }.encode_to_vec()), "0a060a0101120102");
        assert_eq!(hex::encode(name("1-a", 3).encode_to_vec()), "0a03312d611206080312020303");
    }
}
