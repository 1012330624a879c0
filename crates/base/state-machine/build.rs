//! Compiles the messages of this crate's records and envelopes.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    println!("cargo::rerun-if-changed={include}/lockstep/replica");
    println!("cargo::rerun-if-changed={include}/lockstep/delivery");
    println!("cargo::rerun-if-changed={include}/lockstep/iam/v1/account.proto");
    let messages =
        ["lockstep/replica/v1/replica.proto", "lockstep/delivery/v1/delivery.proto", "lockstep/iam/v1/account.proto"];
    let files = protox::compile(messages, [include])?;
    tonic_prost_build::configure().build_client(false).build_server(false).btree_map(".").compile_fds(files)?;
    Ok(())
}
