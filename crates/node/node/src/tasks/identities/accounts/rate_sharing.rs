//! Keeps this node's request rates in step with the tables and with the other nodes. A report that is lost is not sent again: an
//! account then gets more than its rate for a moment.
//!
//! A report is due only once calls have used a twentieth of a second of a rate. All nodes share that rate, so it causes about 20
//! reports a second at most, however many nodes serve its calls.

use crate::base::limits;
use crate::base::messages::v1::{RateUse, ReportRateUsesRequest};
use crate::state::member::Member;
use node_config::LiveConfig;
use node_peers::dial::{Peer, dial};
use raft::PeerName;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::mpsc;

/// Starts the tasks. The rates hold when it returns.
pub(crate) fn start(member: &Arc<Member>, config: &LiveConfig) {
    let refresh = {
        let member = member.clone();
        let config = config.clone();
        move || {
            member.rates.set_enabled(config.get().limits.request_rates);
            member.refresh_rates();
        }
    };
    refresh();

    let mut trigger = member.trigger();
    member.tasks.spawn(async move {
        while trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            refresh();
        }
    });
    member.tasks.spawn(member.stop.clone().run_until_cancelled_owned(report(member.clone())));
}

/// Sends every other node the calls that this one has admitted. Each has a task of its own, so that a dead one delays nobody.
async fn report(member: Arc<Member>) {
    let mut links = BTreeMap::new();
    loop {
        member.rate_uses.notified().await;
        let encode = |used: access::RateUse| {
            let access::RateUse { account, name, resource, calls } = used;
            RateUse { account: account.to_string(), name, resource, calls }
        };
        let uses: Vec<_> = member.rates.take_uses().into_iter().map(encode).collect();
        let others = member.others();

        // Dropping the sender of a peer that has left or moved ends its task.
        links.retain(|(id, address), _| others.iter().any(|peer| peer.node_id == *id && peer.peer_addr == *address));
        for peer in others {
            let link = links.entry((peer.node_id, peer.peer_addr.clone())).or_insert_with(|| {
                let (link, reports) = mpsc::channel(limits::RATE_REPORTS_WAITING_MAX);
                member.tasks.spawn(member.stop.clone().run_until_cancelled_owned(send(member.clone(), peer, reports)));
                link
            });
            for uses in uses.chunks(limits::RATE_USES_PER_REPORT) {
                let _ = link.try_send(ReportRateUsesRequest { uses: uses.to_vec() });
            }
        }
        tokio::time::sleep(limits::RATE_REPORT_INTERVAL).await;
    }
}

async fn send(member: Arc<Member>, peer: raft::Member, mut reports: mpsc::Receiver<ReportRateUsesRequest>) {
    let name = PeerName { node: peer.id(), cluster: member.cluster() }.to_string();
    let mut connection: Option<Peer> = None;
    while let Some(report) = reports.recv().await {
        if connection.is_none() {
            connection = dial(&peer.peer_addr, &name, member.client_tls()).await.ok();
        }
        if let Some(open) = &mut connection
            && open.report_rate_uses(report).await.is_ok()
        {
            continue;
        }

        // The peer is down, or of a version without reports. Drop the queued reports: counted late, they would
        // throttle new calls.
        connection = None;
        tokio::time::sleep(limits::RATE_REPORT_RETRY).await;
        while reports.try_recv().is_ok() {}
    }
}

#[cfg(test)]
mod tests {
    use crate::tasks::hosting::services;
    use state_machine::{AccountId, Timestamp};
    use std::sync::Arc;

    /// Spreads one second of calls at the whole rate over `busy_nodes`. Returns the number of reports that an idle node gets.
    fn count_reports(busy_nodes: usize) -> usize {
        const CALLS_PER_SECOND: u64 = 10_000;
        let account: AccountId = "111122223333".parse().expect("an account");
        let mut nodes = Vec::new();
        for _ in 0..busy_nodes {
            let rates = services::rates("us-west-1".parse().expect("a Region"), Arc::default());
            rates.share_among(busy_nodes + 1);
            nodes.push(rates);
        }

        let mut reports = 0;
        for (call, rates) in (0..CALLS_PER_SECOND).zip(nodes.iter().cycle()) {
            let now = Timestamp::from_millis(1_700_000_000_000 + call * 1_000 / CALLS_PER_SECOND);
            rates.admit(&account, "kms", "Encrypt", now).expect("within the rate");
            reports += rates.take_uses().len();
        }
        reports
    }

    #[test]
    fn reports_of_a_rate_do_not_grow_with_the_number_of_busy_nodes() {
        assert_eq!([1, 2, 5, 10].map(count_reports), [20; 4]);
    }
}
