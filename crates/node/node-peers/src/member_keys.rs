//! The public keys of the members. They authenticate every link between nodes.
//!
//! The tables hold the hash of each member's public key. The signature of a certificate proves nothing here: every member has the
//! CA's key, and so has everybody who ever stole a member's disk and seal.
//!
//! A node that was down knows older keys than its peers have, and does not know nodes that joined meanwhile. Such a peer adds
//! vouchers to its certificate: its previous key vouches for its next one, and the member that admitted a node vouches for that
//! node's first key. The chain of vouchers must end at a key that this node knows.
//!
//! Members of the legacy release are the exception. The CA's signature authenticates each of them until it registers its key, in its
//! first start with this version.
//!
//! `docs/decisions/0029-members-know-each-other-by-their-keys.md` has the reasons.

use crate::issuer;
use crate::known_peers::KnownPeers;
use crypto::{KeyHash, NamedKey, Voucher, certified_key_hash, sha256};
use node_records::records;
use raft::{Caller, CallerStatus, ClusterId, EngineView, Fatal, Node, PeerName};
use rustls::pki_types::CertificateDer;
use state_machine::{NodeId, Replica as _, View, cluster, trusted_time};
use std::sync::{Arc, OnceLock, Weak};
use store::Engine;

/// Longest chain of vouchers: a node may miss this many renewals. Each voucher is verified in the handshake.
pub const VOUCHERS_MAX: usize = 16;

/// The members' keys, as far as this node knows them.
pub struct MemberKeys {
    cluster: ClusterId,
    /// Fingerprint of the CA in this node's identity.
    own_ca: [u8; 32],
    /// `None` on a node whose tables are missing or damaged.
    tables: Option<(Arc<dyn Engine>, Fatal)>,
    /// The node of these tables, while it runs. Its views share the rows that they read.
    node: OnceLock<Weak<Node>>,
    /// From the file of known peers, or from the response that admitted this node. Valid until the tables are as new.
    fallback_peers: KnownPeers,
    /// Fingerprints of the CAs of peer clusters.
    pub peer_cas: Vec<[u8; 32]>,
}

/// A known node.
struct KnownNode {
    /// False if the node was removed.
    belongs: bool,
    /// Empty for a legacy member that has not registered its key.
    keys: Vec<Vec<u8>>,
}

/// A peer's certificate chain.
struct PresentedChain {
    name: PeerName,
    key: KeyHash,
    /// Newest first.
    vouchers: Vec<ParsedVoucher>,
    /// The peer's certificate and its CA's.
    certificates: Vec<CertificateDer<'static>>,
    /// The result of [`issuer::fingerprint`], once it was needed.
    issuer: OnceLock<Option<[u8; 32]>>,
}

/// A node and its key, on either side of a voucher.
#[derive(Clone, Copy, PartialEq)]
struct NodeKey {
    name: PeerName,
    key: KeyHash,
}

/// The statement of `signer` that the node of `subject` owns the key of `subject`.
struct ParsedVoucher {
    signer: NodeKey,
    subject: NodeKey,
}

impl MemberKeys {
    /// For a node with tables. `peer_cas` are the fingerprints of the CAs of peer clusters.
    pub fn new(
        cluster: ClusterId,
        ca_certificate: &[u8],
        engine: Arc<dyn Engine>,
        fatal: Fatal,
        fallback_peers: KnownPeers,
        peer_cas: Vec<[u8; 32]>,
    ) -> Arc<Self> {
        Arc::new(Self {
            cluster,
            own_ca: sha256(ca_certificate),
            tables: Some((engine, fatal)),
            node: OnceLock::new(),
            fallback_peers,
            peer_cas,
        })
    }

    /// For a node without tables.
    pub fn without_tables(cluster: ClusterId, ca_certificate: &[u8], fallback_peers: KnownPeers) -> Arc<Self> {
        Arc::new(Self {
            cluster,
            own_ca: sha256(ca_certificate),
            tables: None,
            node: OnceLock::new(),
            fallback_peers,
            peer_cas: Vec::new(),
        })
    }

    /// Reads the tables through their node from now on.
    pub fn attach(&self, node: &Arc<Node>) {
        self.node.get_or_init(|| Arc::downgrade(node));
    }

    /// Identifies the owner of a certificate chain. The result follows later changes of the tables.
    pub fn identify(self: &Arc<Self>, chain: &[CertificateDer<'_>]) -> Caller {
        let Some(presented) = PresentedChain::read(chain) else { return Caller::fixed(CallerStatus::Unknown) };
        let member_keys = self.clone();
        Caller::new(move || match member_keys.authenticate(&presented) {
            CallerStatus::Unknown if member_keys.is_retired(&presented) => CallerStatus::RetiredKey(presented.name),
            status => status,
        })
    }

    /// True if the tables have recorded that the node has replaced this key.
    fn is_retired(&self, presented: &PresentedChain) -> bool {
        let Some((engine, fatal)) = &self.tables else { return false };
        let row = records::retired_keys_row(presented.name.node);
        let hashes = EngineView::new(engine.view(), fatal).get(row.as_bytes()).unwrap_or_default();
        presented.name.cluster == self.cluster && hashes.chunks(presented.key.len()).any(|hash| hash == presented.key)
    }

    /// True if a present member has vouched for `key` under `name`. This serves as a member's signature: `key` can be
    /// any hash, and `name` must not be a real node's.
    pub fn is_vouched(&self, name: PeerName, key: KeyHash, vouchers: &[CertificateDer<'_>]) -> bool {
        let presented = PresentedChain {
            name,
            key,
            vouchers: read_vouchers(vouchers),
            certificates: Vec::new(),
            issuer: OnceLock::new(),
        };
        self.authenticate(&presented) == CallerStatus::Member(name)
    }

    fn authenticate(&self, presented: &PresentedChain) -> CallerStatus {
        if presented.name.cluster != self.cluster {
            return CallerStatus::Unknown;
        }

        // Follow the vouchers back from the presented key, until they reach a key that this node knows.
        let mut link = NodeKey { name: presented.name, key: presented.key };
        let mut vouchers = presented.vouchers.iter();
        loop {
            let known = self.known(link.name.node);
            match &known {
                Some(known) if !known.belongs && link.name == presented.name => return CallerStatus::Removed,
                // The voucher of a removed node proves nothing.
                Some(known) if !known.belongs => return CallerStatus::Unknown,
                Some(known) if known.keys.iter().any(|key| *key == link.key) => {
                    return CallerStatus::Member(presented.name);
                }
                // A legacy member without a registered key: the CA's signature authenticates it.
                Some(known) if known.keys.is_empty() && presented.issuer() == Some(self.ca()) => {
                    return CallerStatus::Member(presented.name);
                }
                _ => {}
            }

            // A known node's key needs a voucher by that same node. Any member may vouch for an unknown node.
            let next = vouchers
                .find(|voucher| voucher.subject == link && (known.is_none() || voucher.signer.name == link.name));
            let Some(voucher) = next else { return CallerStatus::Unknown };
            link = voucher.signer;
        }
    }

    /// Looks a node up in the tables, or in `fallback_peers` while the tables are missing, empty or older than that list.
    fn known(&self, node: NodeId) -> Option<KnownNode> {
        let running = self.node.get().and_then(Weak::upgrade);
        let view: Option<Box<dyn View>> = match (&running, &self.tables) {
            (Some(running), _) => Some(running.local()),
            (None, Some((engine, fatal))) => Some(Box::new(EngineView::new(engine.view(), fatal))),
            (None, None) => None,
        };

        let filled = view.as_ref().filter(|view| trusted_time::position(*view) != 0);
        if filled.is_none_or(|view| !self.fallback_peers.is_reached_by(view)) {
            if let Some(peer) = self.fallback_peers.peers.iter().find(|peer| peer.node_id == node.0) {
                let keys = peer.keys.iter().filter_map(|key| hex::decode(key).ok()).collect();
                return Some(KnownNode { belongs: true, keys });
            }
            // An id that was assigned by then and is not listed was removed.
            let was_removed = node.0 <= self.fallback_peers.last_node;
            return was_removed.then_some(KnownNode { belongs: false, keys: Vec::new() });
        }

        let view = view?;
        let record = records::node(&view, node);
        if legacy::is_legacy(&view) {
            // The recorded keys may be outdated, and nodes that joined later have no vouchers.
            return Some(KnownNode { belongs: record.is_none_or(|record| record.belongs()), keys: Vec::new() });
        }
        record.map(|record| KnownNode { belongs: record.belongs(), keys: record.key_hashes() })
    }

    /// Fingerprint of the cluster's CA. After a rotation, the previous CA authenticates nobody.
    fn ca(&self) -> [u8; 32] {
        let view = self.tables.as_ref().map(|(engine, fatal)| EngineView::new(engine.view(), fatal));
        // Tables that lag may have the CA from before a restore.
        let is_current = |view: &EngineView<'_>| !legacy::is_legacy(view) && self.fallback_peers.is_reached_by(view);
        let record = view.filter(is_current).and_then(|view| cluster::record(&view));
        record.map_or(self.own_ca, |record| sha256(&record.ca_certificate))
    }
}

impl PresentedChain {
    fn read(chain: &[CertificateDer<'_>]) -> Option<Self> {
        let (own, others) = chain.split_first()?;
        let vouchers = read_vouchers(others);
        let name = PeerName::in_certificate(own)?;
        let key = certified_key_hash(own)?;
        let certificates = chain.iter().take(2).map(|der| der.clone().into_owned()).collect();
        Some(Self { name, key, vouchers, certificates, issuer: OnceLock::new() })
    }

    fn issuer(&self) -> Option<[u8; 32]> {
        *self.issuer.get_or_init(|| issuer::fingerprint(&self.certificates))
    }
}

fn read_vouchers(chain: &[CertificateDer<'_>]) -> Vec<ParsedVoucher> {
    let parse = |named: &NamedKey| Some(NodeKey { name: named.name.parse().ok()?, key: named.key });
    // The chain may contain the CA's certificate, which is not a voucher.
    let vouchers = chain.iter().take(VOUCHERS_MAX + 1).filter_map(|der| Voucher::read(der));
    vouchers
        .filter_map(|voucher| Some(ParsedVoucher { signer: parse(&voucher.by)?, subject: parse(&voucher.of)? }))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::known_peers::KnownPeer;
    use crypto::NodeKeyPair;

    const CLUSTER: ClusterId = ClusterId([7; 16]);

    fn name(node: u64) -> PeerName {
        PeerName { node: NodeId(node), cluster: CLUSTER }
    }

    /// The holder of `keys`, who claims to be node `id`.
    #[derive(Clone, Copy)]
    struct Claimant<'a> {
        id: u64,
        keys: &'a NodeKeyPair,
    }

    fn node(id: u64, keys: &NodeKeyPair) -> Claimant<'_> {
        Claimant { id, keys }
    }

    fn voucher(signer: Claimant<'_>, subject: Claimant<'_>) -> CertificateDer<'static> {
        let subject = NamedKey { name: name(subject.id).to_string(), key: subject.keys.public_key_hash() };
        signer.keys.vouch(&name(signer.id).to_string(), &subject).expect("signed").into()
    }

    fn status_of(
        member_keys: &Arc<MemberKeys>,
        caller: Claimant<'_>,
        vouchers: &[CertificateDer<'static>],
    ) -> CallerStatus {
        // The certificate's own signer is not checked.
        let mut chain = vec![voucher(caller, caller)];
        chain.extend_from_slice(vouchers);
        member_keys.identify(&chain).status()
    }

    #[test]
    fn a_key_belongs_to_a_member_if_vouchers_link_it_to_a_known_key() {
        let [key1, key2, key3, key4, key5] = &[(); 5].map(|()| NodeKeyPair::generate().expect("a key"));
        let contact = |node_id, key: &NodeKeyPair| KnownPeer {
            node_id,
            address: String::new(),
            keys: vec![hex::encode(key.public_key_hash())],
        };
        // Nodes 1 and 3 belong to the cluster, 2 was removed.
        let fallback_peers = KnownPeers { as_of: 1, last_node: 3, peers: vec![contact(1, key1), contact(3, key3)] };
        let member_keys = MemberKeys::without_tables(CLUSTER, &[], fallback_peers);
        let member = |id| CallerStatus::Member(name(id));

        let status = status_of(&member_keys, node(1, key1), &[]);
        assert_eq!(status, member(1), "its own key");

        let status = status_of(&member_keys, node(1, key3), &[]);
        assert_eq!(status, CallerStatus::Unknown, "the key of another member");

        let status = status_of(&member_keys, node(1, key4), &[]);
        assert_eq!(status, CallerStatus::Unknown, "a key that nobody knows");

        let status = status_of(&member_keys, node(1, key4), &[voucher(node(1, key1), node(1, key4))]);
        assert_eq!(status, member(1), "its next key, by its previous one");

        let status = status_of(
            &member_keys,
            node(1, key5),
            &[voucher(node(1, key4), node(1, key5)), voucher(node(1, key1), node(1, key4))],
        );
        assert_eq!(status, member(1), "the next but one");

        let status = status_of(
            &member_keys,
            node(1, key5),
            &[voucher(node(1, key1), node(1, key4)), voucher(node(1, key4), node(1, key5))],
        );
        assert_eq!(status, CallerStatus::Unknown, "in the wrong order");

        let status = status_of(&member_keys, node(1, key4), &[voucher(node(3, key3), node(1, key4))]);
        assert_eq!(status, CallerStatus::Unknown, "another member vouches for a node that is known");

        let status = status_of(&member_keys, node(1, key4), &[voucher(node(1, key3), node(1, key4))]);
        assert_eq!(status, CallerStatus::Unknown, "the same under the node's name");

        let status = status_of(&member_keys, node(2, key2), &[]);
        assert_eq!(status, CallerStatus::Removed, "a removed node");

        let status = status_of(&member_keys, node(2, key2), &[voucher(node(1, key1), node(2, key2))]);
        assert_eq!(status, CallerStatus::Removed, "a removed node that a member once admitted");

        let status = status_of(&member_keys, node(4, key4), &[voucher(node(1, key1), node(4, key4))]);
        assert_eq!(status, member(4), "a newcomer, by a member");

        let status = status_of(
            &member_keys,
            node(4, key5),
            &[voucher(node(4, key4), node(4, key5)), voucher(node(1, key1), node(4, key4))],
        );
        assert_eq!(status, member(4), "a newcomer that has renewed its key");

        let status = status_of(
            &member_keys,
            node(5, key5),
            &[voucher(node(4, key4), node(5, key5)), voucher(node(3, key3), node(4, key4))],
        );
        assert_eq!(status, member(5), "a newcomer, by another newcomer");

        let status = status_of(&member_keys, node(4, key4), &[voucher(node(2, key2), node(4, key4))]);
        assert_eq!(status, CallerStatus::Unknown, "a newcomer, by a removed node");

        let status = status_of(&member_keys, node(4, key4), &[voucher(node(1, key2), node(4, key4))]);
        assert_eq!(status, CallerStatus::Unknown, "a newcomer, by a removed node under a member's name");

        let status = status_of(&member_keys, node(4, key4), &[voucher(node(4, key4), node(4, key4))]);
        assert_eq!(status, CallerStatus::Unknown, "a newcomer, by itself");

        let other = PeerName { node: NodeId(1), cluster: ClusterId([8; 16]) }.to_string();
        let own = NamedKey { name: other.clone(), key: key1.public_key_hash() };
        let foreign = key1.vouch(&other, &own).expect("signed").into();
        assert_eq!(member_keys.identify(&[foreign]).status(), CallerStatus::Unknown, "another cluster's");
        assert_eq!(member_keys.identify(&[]).status(), CallerStatus::Unknown);
    }
}
