//! One attempt to get the digests of this node and of its peers at the same index.

use super::digest::{self, DigestError};
use super::verdict::{Report, Verdict, judge};
use crate::NodeError;
use crate::base::messages::v1::DigestTablesRequest;
use crate::state::member::Member;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use node_peers::dial::dial;
use raft::PeerName;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// Why an attempt has no verdict.
#[derive(Debug, thiserror::Error)]
pub(super) enum NoVerdict {
    #[error("the node is not ready, or the voters are changing")]
    NotReady,
    #[error("the scans took too long")]
    TimedOut,
    #[error(transparent)]
    OwnScan(#[from] DigestError),
    #[error("too few peers took part: {}", .0.join("; "))]
    TooFewPeers(Vec<String>),
}

/// A comparison at one index.
pub(super) struct Attempt {
    pub(super) index: u64,
    /// Roughly how long this node's own scan took, without the wait for the index.
    pub(super) scan_time: Duration,
    lead: Duration,
}

impl Attempt {
    /// Chooses the index that the log will reach after `lead`, at its present rate. In an idle cluster, that is its last entry.
    pub(super) async fn plan(member: &Member, lead: Duration) -> Self {
        let committed = || member.node.status().committed.unwrap_or(0);
        let before = committed();
        sleep(lead).await;
        let now = committed();
        Self { index: now + now.saturating_sub(before), scan_time: Duration::ZERO, lead }
    }

    /// Returns as soon as a majority decides, which ends the scans of the remaining peers.
    pub(super) async fn run(&mut self, member: &Arc<Member>) -> Result<Verdict, NoVerdict> {
        let status = member.node.status();
        if !status.ready || status.is_changing {
            return Err(NoVerdict::NotReady);
        }
        let is_voter = |node: &raft::Member| status.voters.iter().any(|voter| voter.id() == node.id());

        // Only a sole voter asks learners.
        let mut peers = member.others();
        if peers.iter().any(is_voter) {
            peers.retain(is_voter);
        }

        let began = Instant::now();
        let mut calls: FuturesUnordered<_> =
            peers.iter().map(|peer| ask(member, peer, is_voter(peer), self.index)).collect();
        // If the writes have stopped, the index is never reached.
        let mut own_scan = pin!(digest::at_index(member, self.index, 2 * self.lead));

        let mut own = None;
        let mut reports = Vec::new();
        let mut failures = Vec::new();
        let mut verdict = None;
        while failures.len() < peers.len() && matches!(verdict, None | Some(Verdict::Disputed(_))) {
            tokio::select! {
                digests = &mut own_scan, if own.is_none() => {
                    let name = status.member.name.clone();
                    own = Some(Report { name, is_voter: is_voter(&status.member), digests: digests? });
                    self.scan_time = began.elapsed().saturating_sub(self.lead);
                }
                Some(response) = calls.next() => match response {
                    Ok(report) => reports.push(report),
                    Err(cause) => failures.push(cause.to_string()),
                },
                else => break,
            }
            verdict = own.as_ref().and_then(|own| judge(own, &reports, status.voters.len()));
        }

        if let (Some(Verdict::Equal), Some(own)) = (&verdict, &own) {
            for peer in reports.iter().filter(|peer| peer.digests != own.digests) {
                tracing::warn!(peer = peer.name, "a peer's tables differ; restart it, so that it compares them");
            }
        }
        verdict.ok_or(NoVerdict::TooFewPeers(failures))
    }
}

async fn ask(member: &Member, peer: &raft::Member, is_voter: bool, index: u64) -> Result<Report, NodeError> {
    let failed = |status: tonic::Status| match status.code() {
        tonic::Code::Unimplemented => NodeError::peer(&peer.peer_addr, "its version does not compare tables"),
        _ => NodeError::peer(&peer.peer_addr, status.message()),
    };
    let name = PeerName { node: peer.id(), cluster: member.cluster() };
    let mut client = dial(&peer.peer_addr, &name.to_string(), member.client_tls()).await?;

    let request = DigestTablesRequest { incarnation_id: member.identity.incarnation.to_wire(), index };
    let mut responses = client.digest_tables(request).await.map_err(failed)?.into_inner();
    let digests = responses.message().await.map_err(failed)?;
    let digests = digests.ok_or_else(|| NodeError::peer(&peer.peer_addr, "the call ended without digests"))?;
    Ok(Report { name: peer.name.clone(), is_voter, digests })
}
