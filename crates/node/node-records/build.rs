//! Compiles the messages of the admin socket, of the peers' calls, and of the cluster's records.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    build::node_part(
        &["admin", "backup", "closure", "peers", "records", "regions", "sites", "usage"],
        "::recovery::messages",
    )
}
