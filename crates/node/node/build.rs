//! Compiles the commands that this crate applies. A command's `impl` has to be in the crate that has its type.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    build::node_part(&["commands", "rekey"], "::node_records::v1")
}
