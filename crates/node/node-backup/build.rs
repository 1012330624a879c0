//! Compiles the commands that this crate applies.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    build::node_part(&["backup_keys"], "::node_records::v1")
}
