//! Changes of the keyring that overlap.

use anyhow::Result;
use tests::chaos::faulty;
use tests::{Cluster, NodeOptions, Options};

/// Only the last announced version can be committed. Nodes that announced again at once would cancel each other's versions for as
/// long as a change takes longer than their pause, as it does on a busy machine.
#[test]
fn slow_rotations_at_two_nodes_both_succeed() -> Result<()> {
    let environment = vec![(faulty::SLOW_VARIABLE.to_owned(), "node.rotation.spread=1000".to_owned())];
    let each = vec![NodeOptions { environment, ..NodeOptions::default() }; 3];
    let cluster = Cluster::start_with(Options { program: Some(faulty::program()?), each, ..Options::default() })?;

    let rotate = |node| cluster.operator(node, &["rotate-keyring"]);
    std::thread::scope(|scope| {
        let first = scope.spawn(|| rotate(0));
        // Part of the fault: each node announces its version while the other one is halfway through.
        std::thread::sleep(std::time::Duration::from_millis(500));
        let second = rotate(1)?;
        assert_ne!(first.join().expect("it returns its errors")?, second, "each has made a version of its own");
        Ok(())
    })
}
