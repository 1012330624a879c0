//! Compiles the commands that this crate applies. A command's `impl` has to be in the crate that has its type.

const OWN_FILES: [&str; 2] = ["lockstep/node/v1/commands.proto", "lockstep/node/v1/rekey.proto"];

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    println!("cargo::rerun-if-changed={include}/lockstep/node");
    let files = protox::compile(OWN_FILES, [include])?;

    // The crate `node-records` compiles the imported files of this package.
    let mut builder = tonic_prost_build::configure().btree_map(".");
    builder = builder.extern_path(".lockstep.replica.v1", "::state_machine::forks");
    for file in
        files.file.iter().filter(|file| file.package() == "lockstep.node.v1" && !OWN_FILES.contains(&file.name()))
    {
        let messages = file.message_type.iter().map(|message| message.name());
        for name in messages.chain(file.enum_type.iter().map(|enumeration| enumeration.name())) {
            builder = builder.extern_path(format!(".lockstep.node.v1.{name}"), format!("::node_records::v1::{name}"));
        }
    }
    builder.compile_fds(files)?;
    Ok(())
}
