//! `lockstep operator upgrade plan`: what prevents an upgrade, and the order of the nodes. Run it with the new program.

use super::response::Reply;
use crate::status::{Named, NodeStatus, ask_cluster, disk_encryption};
use cli::output::table;
use serde_json::json;
use std::path::Path;

/// The program to upgrade to.
#[derive(Clone, Copy)]
struct Program<'a> {
    version: &'a str,
    commit: Option<&'a str>,
    /// The highest feature level that it knows.
    feature_level: u32,
}

impl Program<'_> {
    fn runs_on(self, node: &NodeStatus) -> bool {
        // All builds between two releases have the same version.
        let commits_differ = self.commit.zip(node.commit.as_deref()).is_some_and(|(own, other)| own != other);
        node.version.as_deref() == Some(self.version)
            && node.known_feature_level == Some(self.feature_level)
            && !commits_differ
    }
}

/// Asks every node, and compares it with this program.
pub(super) async fn plan(socket: &Path) -> Reply {
    let named = Named { name: socket.display().to_string(), zone: String::new(), socket: socket.to_owned() };
    let new = Program {
        version: env!("CARGO_PKG_VERSION"),
        commit: node::commit(),
        feature_level: node::newest_feature_level(),
    };
    response(&ask_cluster(&named).await, new)
}

fn response(nodes: &[NodeStatus], new: Program<'_>) -> Reply {
    let obstacles = obstacles(nodes, new);
    let order: Vec<&str> = order(nodes, new).into_iter().map(|node| node.name.as_str()).collect();
    let level = nodes.iter().find_map(|node| node.feature_level);

    let shown = |node: &NodeStatus| {
        let number = |number: Option<u32>| number.map_or_else(|| "-".to_owned(), |number| number.to_string());
        let text = |text: &Option<String>| text.clone().unwrap_or_else(|| "-".to_owned());
        [
            node.name.clone(),
            text(&node.version),
            text(&node.commit),
            number(node.known_feature_level),
            text(&node.role),
            node.health.clone(),
        ]
    };
    let text = table(&["NODE", "VERSION", "COMMIT", "FEATURE LEVEL", "ROLE", "HEALTH"], nodes.iter().map(shown));

    let mut explanation = match level {
        Some(level) => format!(
            "The cluster uses feature level {level}. This program has version {}, which knows {}.\n",
            new.version, new.feature_level
        ),
        None => format!("This program has version {}, which knows feature level {}.\n", new.version, new.feature_level),
    };
    disk_encryption::lines(nodes).iter().for_each(|line| explanation += &format!("{line}\n"));
    obstacles.iter().for_each(|obstacle| explanation += &format!("In the way: {obstacle}\n"));
    explanation += &match (obstacles.is_empty(), order.is_empty()) {
        (false, _) => "Solve this first.".to_owned(),
        (true, true) => "Every node has this version.".to_owned(),
        (true, false) => format!("Nothing is in the way. Upgrade one node after the other: {}.", order.join(", ")),
    };

    let nodes = nodes.iter().map(|node| {
        json!({
            "name": node.name,
            "version": node.version,
            "commit": node.commit,
            "feature_level": node.known_feature_level,
            "role": node.role,
            "disk_encrypted": node.disk_encrypted,
        })
    });
    let document = json!({
        "version": new.version,
        "commit": new.commit,
        "known_feature_level": new.feature_level,
        "feature_level": level,
        "nodes": nodes.collect::<Vec<_>>(),
        "in_the_way": obstacles,
        "order": order,
    });
    let response = Reply::value(document, text, explanation);
    if obstacles.is_empty() { response } else { response.with_finding() }
}

/// The reasons why a node cannot restart without failed calls.
fn obstacles(nodes: &[NodeStatus], new: Program<'_>) -> Vec<String> {
    let mut found = Vec::new();
    for node in nodes {
        let reason = node.reason.as_deref().map(|reason| format!(": {reason}")).unwrap_or_default();
        // Only a node that has responded has a process id.
        match (node.pid.is_some(), node.ready) {
            (false, _) => {
                found.push(format!("{} does not respond{reason}. Start it, replace it, or remove it.", node.name))
            }
            (true, false) => found.push(format!("{} is not ready{reason}.", node.name)),
            (true, true) if node.disk_full => found.push(format!("The disk of {} is full.", node.name)),
            (true, true) => {}
        }
    }

    match nodes.iter().find_map(|node| node.failures_survivable) {
        None => found.push("No leader responds.".to_owned()),
        Some(0) => {
            found.push("The cluster survives no failure, so it stops while a node restarts. Add a node.".to_owned())
        }
        Some(_) => {}
    }

    if let Some(level) = nodes.iter().find_map(|node| node.feature_level).filter(|level| *level > new.feature_level) {
        found.push(format!(
            "The cluster uses feature level {level}, which version {} does not know: it is too old.",
            new.version
        ));
    }
    found
}

/// The nodes with another program, the leader last.
fn order<'a>(nodes: &'a [NodeStatus], new: Program<'_>) -> Vec<&'a NodeStatus> {
    let mut order: Vec<&NodeStatus> = nodes.iter().filter(|node| !new.runs_on(node)).collect();
    order.sort_by_key(|node| node.role.as_deref() == Some("leader"));
    order
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(name: &str, version: &str, role: &str) -> NodeStatus {
        NodeStatus {
            name: name.to_owned(),
            pid: Some(1),
            ready: true,
            health: "ok".to_owned(),
            role: Some(role.to_owned()),
            version: Some(version.to_owned()),
            known_feature_level: Some(1),
            feature_level: Some(1),
            failures_survivable: Some(1),
            ..NodeStatus::default()
        }
    }

    fn three() -> Vec<NodeStatus> {
        vec![node("a", "1", "leader"), node("b", "1", "follower"), node("c", "2", "follower")]
    }

    fn version_2(feature_level: u32) -> Program<'static> {
        Program { version: "2", commit: Some("new"), feature_level }
    }

    #[test]
    fn another_commit_of_the_same_version_is_upgraded() {
        for (commit, is_current) in [(Some("old"), false), (Some("new"), true), (None, true)] {
            let status = NodeStatus { commit: commit.map(str::to_owned), ..node("a", "2", "follower") };
            assert_eq!(version_2(1).runs_on(&status), is_current, "{commit:?}");
        }
    }

    #[test]
    fn the_leader_is_upgraded_last() {
        let plan = response(&three(), version_2(1));
        assert!(plan.explanation.ends_with("one node after the other: b, a."), "{}", plan.explanation);
        assert_eq!(
            response(&three(), version_2(2)).document["order"],
            json!(["b", "c", "a"]),
            "c knows a lower feature level"
        );
        let done: Vec<NodeStatus> = ["a", "b"].map(|name| node(name, "2", "follower")).into();
        assert!(response(&done, version_2(1)).explanation.ends_with("Every node has this version."));
    }

    #[test]
    fn everything_in_the_way_is_named() {
        let check = |change: &dyn Fn(&mut Vec<NodeStatus>), known, expected: &[&str]| {
            let mut nodes = three();
            change(&mut nodes);
            let found = obstacles(&nodes, version_2(known));
            let fits =
                found.len() == expected.len() && found.iter().zip(expected).all(|(found, part)| found.contains(part));
            assert!(fits, "{found:?} is not {expected:?}");
        };
        check(&|_| {}, 1, &[]);
        check(&|nodes| nodes[1].pid = None, 1, &["b does not respond"]);
        check(&|nodes| (nodes[1].ready, nodes[1].reason) = (false, Some("x".to_owned())), 1, &["b is not ready: x"]);
        check(&|nodes| nodes[2].disk_full = true, 1, &["disk of c"]);
        check(
            &|nodes| nodes.iter_mut().for_each(|node| node.failures_survivable = Some(0)),
            1,
            &["survives no failure"],
        );
        check(&|nodes| nodes.iter_mut().for_each(|node| node.failures_survivable = None), 1, &["No leader"]);
        check(&|nodes| nodes.iter_mut().for_each(|node| node.feature_level = Some(2)), 1, &["it is too old"]);
    }
}
