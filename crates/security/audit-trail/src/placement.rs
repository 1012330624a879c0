//! Chooses the keepers: the nodes that store the trails of all nodes. Any other node stores only its own trail.
//!
//! The choice depends only on the cluster's nodes, so that all of them agree without a message.

use crate::limits::KEEPERS_PER_SITE;
use std::collections::BTreeSet;

/// The role of a node. An earlier one is preferred as a keeper.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Votes while its site is active. Always a keeper, because it may become the leader, which delivers the records.
    Voter,
    /// Never votes.
    ReadReplica,
}

/// A node of the cluster.
#[derive(Debug, Clone, Copy)]
pub struct Candidate<'a> {
    /// Its id.
    pub node: u64,
    /// Its site.
    pub site: &'a str,
    /// Its zone in that site.
    pub zone: &'a str,
    /// Its role.
    pub role: Role,
}

/// Returns the ids of the keepers: the voters, and as many other nodes as each site needs for three copies in three zones.
pub fn keepers(candidates: &[Candidate<'_>]) -> BTreeSet<u64> {
    let sites: BTreeSet<&str> = candidates.iter().map(|candidate| candidate.site).collect();
    sites.into_iter().flat_map(|site| keepers_of_site(candidates, site)).collect()
}

fn keepers_of_site(candidates: &[Candidate<'_>], site: &str) -> BTreeSet<u64> {
    // Ids only rise, so a new node does not displace an equally good keeper.
    let mut preferred: Vec<_> = candidates.iter().filter(|candidate| candidate.site == site).collect();
    preferred.sort_by_key(|candidate| (candidate.role, candidate.node));

    let mut keepers = BTreeSet::new();
    let mut zones = BTreeSet::new();
    for candidate in &preferred {
        let adds_zone = zones.len() < KEEPERS_PER_SITE && !zones.contains(candidate.zone);
        if candidate.role == Role::Voter || adds_zone {
            keepers.insert(candidate.node);
            zones.insert(candidate.zone);
        }
    }

    // A site with too few zones still needs its copies.
    for candidate in &preferred {
        if keepers.len() < KEEPERS_PER_SITE {
            keepers.insert(candidate.node);
        }
    }
    keepers
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::sample::select;
    use proptest::test_runner::RngSeed;

    /// Generates the nodes of a cluster, in any order.
    fn clusters() -> impl Strategy<Value = Vec<Candidate<'static>>> {
        let places = vec![
            ("main", Role::Voter),
            ("main", Role::ReadReplica),
            ("north", Role::Voter),
            ("north", Role::ReadReplica),
        ];
        let nodes = proptest::collection::vec((select(places), select(vec!["a", "b", "c", "d"])), 1..20);
        let numbered = nodes.prop_map(|nodes| {
            let with_ids = nodes.into_iter().zip(1_u64..);
            with_ids.map(|(((site, role), zone), node)| Candidate { node, site, zone, role }).collect::<Vec<_>>()
        });
        numbered.prop_shuffle()
    }

    fn filter(nodes: &[Candidate<'static>], keep: impl Fn(&Candidate<'static>) -> bool) -> Vec<Candidate<'static>> {
        nodes.iter().copied().filter(keep).collect()
    }

    fn zone_count(nodes: &[Candidate<'_>]) -> usize {
        nodes.iter().map(|node| node.zone).collect::<BTreeSet<_>>().len()
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(183), ..ProptestConfig::default() })]

        #[test]
        fn each_site_has_three_keepers_in_three_zones_and_no_needless_one(nodes in clusters()) {
            let ids = keepers(&nodes);
            for site in ["main", "north"] {
                let of_site = filter(&nodes, |node| node.site == site);
                let is_enough = |chosen: &[Candidate<'_>]| {
                    chosen.len() >= of_site.len().min(3) && zone_count(chosen) >= zone_count(&of_site).min(3)
                };

                let chosen = filter(&of_site, |node| ids.contains(&node.node));
                prop_assert!(is_enough(&chosen));
                for keeper in filter(&chosen, |node| node.role != Role::Voter) {
                    prop_assert!(!is_enough(&filter(&chosen, |node| node.node != keeper.node)));
                }
            }
        }

        #[test]
        fn every_voter_is_a_keeper(nodes in clusters()) {
            let ids = keepers(&nodes);
            prop_assert!(nodes.iter().all(|node| node.role != Role::Voter || ids.contains(&node.node)));
        }

        #[test]
        fn keepers_depend_neither_on_order_nor_on_other_nodes(nodes in clusters()) {
            let ids = keepers(&nodes);
            for removed in filter(&nodes, |node| !ids.contains(&node.node)) {
                let mut remaining = filter(&nodes, |node| node.node != removed.node);
                remaining.reverse();
                prop_assert_eq!(&keepers(&remaining), &ids);
            }
        }
    }
}
