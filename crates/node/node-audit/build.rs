//! Compiles the commands that this crate applies.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    let file = "lockstep/node/v1/audit.proto";
    println!("cargo::rerun-if-changed={include}/{file}");

    // The crate `node-records` compiles the imported file.
    let files = protox::compile([file], [include])?;
    let mut builder = tonic_prost_build::configure();
    for imported in files.file.iter().filter(|compiled| compiled.name() != file) {
        for name in imported.message_type.iter().map(|message| message.name()) {
            builder = builder.extern_path(format!(".lockstep.node.v1.{name}"), format!("::node_records::v1::{name}"));
        }
    }
    builder.compile_fds(files)?;
    Ok(())
}
