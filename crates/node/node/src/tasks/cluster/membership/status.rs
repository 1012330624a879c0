//! The status of a node and of its peers, for `lockstep status`.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{
    Member as MemberStatus, Membership, NodeRecord, OtherRegion, PeerStatus, StatusRequest, StatusResponse,
};
use crate::state::closure;
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::link::Link;
use crate::state::peer_clusters::standing::Standing;
use crate::tasks::cluster::{problem_watch, table_comparison};
use crate::tasks::hosting::services::sealed;
use crate::tasks::identities::other_regions::{lasting_doubt, missing_changes};
use crypto::sha256;
use futures::future::join_all;
use node_backup::presence;
use node_base::problems::{Found, Problem};
use node_keys::keyring;
use node_peers::dial::dial;
use node_records::records;
use raft::PeerName;
use recovery::backup_catalogue;
use state_machine::cluster::ClusterRecord;
use state_machine::{Region, Replica as _, View, cluster, feature_level, shredding};
use std::collections::BTreeMap;

/// The status of this member's cluster.
pub(crate) fn membership(member: &Member) -> Membership {
    let status = member.node.status();
    let applied = status.applied.unwrap_or(0);
    let ClusterRecord { ca_certificate, default_account, .. } =
        cluster::record(&member.node.local()).unwrap_or_default();
    let known = status.last_log.max(status.committed).unwrap_or(0);

    let nodes = records::nodes(&member.node.local());
    let describe = |known: &raft::Member, voter: bool| {
        // The tables of a node that catches up may lack the record.
        let record = nodes.iter().find(|node| node.node_id == known.node_id).cloned().unwrap_or_default();
        let raft::Member { node_id, name, zone, peer_addr: peer_address, .. } = known.clone();
        MemberStatus { node_id, name, zone, peer_address, ..record.listed(voter) }
    };
    let voters = status.voters.iter().map(|voter| describe(voter, true));
    let members: Vec<MemberStatus> =
        voters.chain(status.learners.iter().map(|learner| describe(learner, false))).collect();

    let is_outside = |node: &&NodeRecord| node.belongs() && members.iter().all(|known| known.node_id != node.node_id);
    let admitted = nodes.iter().filter(is_outside).map(|node| node.listed(false)).collect();

    // A standby node or read replica reports that role instead of Raft's "learner".
    let own = members.iter().find(|known| known.node_id == member.identity.node.0 && !known.role.is_empty());
    let role = own.map_or(status.role.as_str(), |own| &own.role).to_owned();

    Membership {
        cluster_id: member.cluster().to_string(),
        node_id: member.identity.node.0,
        role,
        term: status.term,
        leader_id: status.leader.map_or(0, |leader| leader.0),
        applied,
        lag: known.saturating_sub(applied),
        keyring_held: member.keyring.held().map_or(0, |held| held.version),
        keyring_needed: keyring::committed(&member.node.local()).map_or(0, |needed| needed.status.version),
        dev: member.identity.dev,
        members,
        admitted,
        table_comparison: Some(table_comparison::schedule::status(member)),
        chain: hex::encode(status.chain),
        voters: None,
        records_to_reseal: sealed::records_left(&member.node.local()),
        last_backup: backup_catalogue::backups(&member.node.local()).pop().map(presence::listed),
        backup_failure: backup_catalogue::state(&member.node.local()).failure,
        ca_fingerprint: if ca_certificate.is_empty() { String::new() } else { hex::encode(sha256(&ca_certificate)) },
        ca_certificate,
        feature_level: feature_level::of(&member.node.local()),
        incarnation: member.identity.incarnation.to_string(),
        keyring_oldest_epoch: member.oldest_epoch_stored().unwrap_or(0),
        keys_to_shred: shredding::waiting(&member.node.local(), limits::DELETED_KEYS_COUNTED).len() as u64,
        values_to_shred_since: crate::tasks::security::deleted_values::oldest(&*member.node.local()),
        closing_accounts: closure::closing_accounts(&*member.node.local()),
        account: default_account,
        kept_files: kept_files(member),
        is_isolated: member.is_isolated(),
    }
}

/// The paths of this node's files with lost writes.
pub(crate) fn kept_files(member: &Member) -> Vec<String> {
    node_state::succession::kept_files(&member.data_dir).iter().map(|file| file.display().to_string()).collect()
}

/// The other nodes' files with lost writes, each as "FILE on NODE".
pub(crate) fn files_of_peers(peers: &[PeerStatus]) -> Vec<String> {
    let mut names = Vec::new();
    for status in peers.iter().filter_map(|peer| peer.status.as_ref()) {
        let files = status.membership.iter().flat_map(|membership| &membership.kept_files);
        names.extend(files.map(|file| format!("{file} on {}", status.name)));
    }
    names
}

/// What an operator has to fix although the member may be ready.
pub(crate) fn problems(member: &Member) -> Found {
    problem_watch::check(member);
    let mut found = member.problems.found();
    found.extend(member.superseded.get().map(|reason| (Problem::Superseded, reason.clone())));
    found
}

/// How far other Regions are behind: those of peer clusters, and others that lack a change.
pub(crate) fn other_regions(member: &Member) -> Vec<OtherRegion> {
    let view = member.node.local();
    let now = member.time();
    let mut regions: BTreeMap<Region, OtherRegion> = BTreeMap::new();
    for (region, link) in member.peer_clusters.links() {
        regions.insert(region.clone(), peer_cluster(member, &*view, region, link));
    }

    for unsent in member.jobs.get().map(|jobs| jobs.unsent(&view, now)).unwrap_or_default() {
        let behind = regions.entry(unsent.region).or_default();
        behind.changes += 1;
        behind.behind_ms = behind.behind_ms.max(now.millis_since(unsent.since));
    }

    regions.into_iter().map(|(region, behind)| OtherRegion { region: region.to_string(), ..behind }).collect()
}

/// A peer cluster by its last heartbeat, with the changes of identities that it lacks.
fn peer_cluster(member: &Member, view: &dyn View, region: &Region, link: &Link) -> OtherRegion {
    let heard = link.heard();
    let changes = missing_changes(member, view, region, &heard, &iam::CopyPosition::of_home(view, None)).unwrap_or(0);
    let copy = iam::copies(view).into_iter().find(|copy| copy.region == *region && changes > 0);
    let mut other = OtherRegion {
        changes,
        behind_ms: copy.and_then(|copy| copy.behind_since).map_or(0, |since| member.time().millis_since(since)),
        failure: link.failure().unwrap_or_default(),
        replicas: Some(Standing::observed(view, &member.peer_clusters, region).name().to_owned()),
        identities: lasting_doubt(member, view, region, &heard, None).map(|doubt| doubt.to_string()),
        ..OtherRegion::default()
    };

    if let Heard::Beat(beat) = heard {
        other.home = Some(beat.home).filter(|home| !home.is_empty());
        other.incarnation = Some(hex::encode([beat.cluster_id, beat.incarnation_id].concat()));
        other.position = Some(beat.position);
    }
    other
}

/// The status of the other members. All are asked at once; for one that does not respond, the reason is returned.
pub(crate) async fn of_peers(member: &Member) -> Vec<PeerStatus> {
    let ask = |peer: raft::Member| async move {
        let node_id = peer.node_id;
        let failure = match tokio::time::timeout(limits::PEER_STATUS_TIMEOUT, of_peer(member, &peer)).await {
            Ok(Ok(status)) => return PeerStatus { node_id, status: Some(status), failure: String::new() },
            Ok(Err(cause)) => cause.to_string(),
            Err(_) => format!("{}: no response within {} s", peer.peer_addr, limits::PEER_STATUS_TIMEOUT.as_secs()),
        };
        PeerStatus { node_id, status: None, failure }
    };
    join_all(member.others().into_iter().map(ask)).await
}

pub(super) async fn of_peer(member: &Member, peer: &raft::Member) -> Result<StatusResponse, NodeError> {
    let name = PeerName { node: peer.id(), cluster: member.cluster() };
    let mut client = dial(&peer.peer_addr, &name.to_string(), member.client_tls()).await?;
    let response = client.status(StatusRequest {}).await;
    Ok(response.map_err(|status| NodeError::peer(&peer.peer_addr, status.message()))?.into_inner())
}
