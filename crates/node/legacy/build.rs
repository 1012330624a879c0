//! Compiles the messages that legacy entries contain. Their field numbers never change, so today's definitions read them.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    let services =
        ["iam", "kms", "legacy", "secretsmanager", "ssm"].map(|name| format!("lockstep/{name}/v1/{name}.proto"));
    let node = ["backup", "commands", "records"].map(|name| format!("lockstep/node/v1/{name}.proto"));
    let files: Vec<String> = services.into_iter().chain(node).collect();
    for file in &files {
        println!("cargo::rerun-if-changed={include}/{file}");
    }
    let files = protox::compile(files, [include])?;
    tonic_prost_build::configure()
        .build_client(false)
        .build_server(false)
        .btree_map(".")
        .extern_path(".lockstep.replica.v1", "::state_machine::forks")
        .extern_path(".lockstep.requester.v1", "::operation")
        .compile_fds(files)?;
    Ok(())
}
