//! Copies all trails once, for `lockstep audit` at a node that lacks some. Its directory stays marked as partial.

use crate::key::{expected_blocks, publish};
use crate::limits;
use crate::search::Records;
use crate::source::{Copied, Listing, Source};
use audit_trail::Archive;
use futures::future::{BoxFuture, join_all};
use node_base::{NodeError, SystemClock};
use node_config::Config;
use node_disk::DataDirectory;
use node_keys::identity::Identity;
use node_keys::peer_tls;
use node_keys::seal::{self, GivenShares};
use node_peers::known_peers::KnownPeers;
use node_peers::member_keys::MemberKeys;
use node_state::MemberState;
use node_state::audit::Audit;
use raft::{Fatal, PeerName};
use state_machine::{Clock as _, NodeId, Replica as _};
use std::path::Path;

/// Updates this node's copies from the keepers.
///
/// # Errors
/// When none with all trails responds, or the copies cannot be written.
pub fn all_trails(member: &MemberState) -> BoxFuture<'_, Result<(), NodeError>> {
    Box::pin(async move {
        let audit = &member.audit;
        let expected = expected_blocks(&*member.node.local(), &audit.archive);
        let records = Records::of(member);
        let keepers = records.other_keepers();
        let fetched = fetch_from(join_all(keepers.iter().map(|keeper| Source::of(member, keeper))).await).await;

        // A new keeper may have caught up meanwhile.
        if records.check_not_partial().is_err() {
            fetched?;
        }
        audit.run(move |archive| archive.expect_blocks(&expected)).await.map_err(audit.failed())
    })
}

/// Updates the copies of a stopped node from the keepers. They accept only a member's key, so this opens the node's seal.
/// `default_config` is used if the node has not recorded its file.
///
/// # Errors
/// When the node runs or is another user's, its seal does not open, or no keeper with all trails responds.
pub fn fetch_audit_trails<'a>(data_dir: &'a Path, default_config: &'a Path) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        let identity = Identity::read(&DataDirectory::identity_in(data_dir))?;
        let identity = identity.ok_or_else(|| NodeError::Refused("no node writes to this directory".to_owned()))?;
        // This rejects other users, who must not load a module that the node's files name.
        let directory = DataDirectory::open(data_dir)?;
        let config = config_of(&directory, default_config)?;
        let seal = seal::open(&config, &directory, identity.dev, &GivenShares::default()).await?;

        let known = KnownPeers::read(&directory.known_peers());
        let member_keys = MemberKeys::without_tables(identity.cluster, &identity.ca_certificate, known.clone());
        let tls = peer_tls::member(&identity, &identity.key_pair(&*seal)?, &member_keys)?.client;

        let audit = Audit::open(data_dir, &identity.cluster.to_string(), identity.node.0, Fatal::abort())?;
        audit.run(Archive::close_unsigned).await.map_err(audit.failed())?;
        let sources = known.peers.iter().map(|peer| {
            let name = PeerName { node: NodeId(peer.node_id), cluster: identity.cluster };
            Source::connect(&audit, &peer.address, name, tls.clone())
        });
        let keeper = fetch_from(join_all(sources).await).await?;

        // The key may have been replaced since the node stopped.
        let Some(keys) = keeper.public_keys else { return Ok(()) };
        publish(audit.archive.directory(), &keys, SystemClock.now()).map_err(audit.failed())
    })
}

/// The configuration of the node in `directory`. A copy of a data directory has none.
fn config_of(directory: &DataDirectory, default: &Path) -> Result<Config, NodeError> {
    let path = directory.config_path().unwrap_or_else(|| default.to_owned());
    let file = Config::load(&path).map_err(|cause| NodeError::Refused(cause.to_string()))?;

    let root = directory.root().canonicalize().map_err(NodeError::file("cannot read", directory.root()))?;
    let is_own = |config: &Config| config.data_dir.canonicalize().is_ok_and(|configured| configured == root);
    let config = file.of_each_region().into_iter().find(is_own);
    config.ok_or_else(|| NodeError::Refused(format!("{} is for another data directory", path.display())))
}

/// Fetches from every peer that responds, because one keeper may lag. Returns the listing of one with all trails.
async fn fetch_from(sources: Vec<Result<Source, NodeError>>) -> Result<Listing, NodeError> {
    let mut complete = Vec::new();
    let mut failures = Vec::new();
    for source in sources {
        match async { fetch_until_quiet(source?).await }.await {
            Ok(listing) => complete.push(listing),
            Err(cause @ NodeError::Peer { .. }) => failures.push(cause.to_string()),
            Err(cause) => return Err(cause),
        }
    }

    // Releases up to 0.3.0 send no keys, and a keeper that lags has fewer.
    let best = complete.into_iter().max_by_key(|listing| listing.public_keys.as_ref().map(|keys| keys.replaced.len()));
    let failures = failures.join("; ");
    best.ok_or_else(|| NodeError::Refused(format!("failed to copy audit trails from a keeper: {failures}")))
}

async fn fetch_until_quiet(mut source: Source) -> Result<Listing, NodeError> {
    let listing = source.list_synced().await?;
    if listing.is_partial {
        return Err(source.failed("it does not have all audit trails"));
    }

    // A block can name a block that another trail got after its turn in the pass. Verification would miss that one.
    for _ in 0..limits::AUDIT_FETCH_PASSES_MAX {
        let (_, copied) = source.exchange().await?;
        if copied < Copied::Blocks {
            break;
        }
    }
    Ok(listing)
}
