//! Compiles the messages of the admin socket, of the peers' calls, and of the cluster's records.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    println!("cargo::rerun-if-changed={include}/lockstep/node");
    let files = ["admin", "backup", "peers", "records", "sites"].map(|name| format!("lockstep/node/v1/{name}.proto"));
    let files = protox::compile(files, [include])?;

    // The crate `recovery` compiles its own messages.
    let mut builder = tonic_prost_build::configure().btree_map(".");
    builder = builder.extern_path(".lockstep.replica.v1", "::state_machine::forks");
    for file in files.file.iter().filter(|file| file.name().ends_with("/recovery.proto")) {
        let messages = file.message_type.iter().map(|message| message.name());
        for name in messages.chain(file.enum_type.iter().map(|enumeration| enumeration.name())) {
            builder = builder.extern_path(format!(".lockstep.node.v1.{name}"), format!("::recovery::messages::{name}"));
        }
    }
    builder.compile_fds(files)?;
    Ok(())
}
