//! Compiles this crate's commands, records and reports.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    let file = "lockstep/node/v1/recovery.proto";
    println!("cargo::rerun-if-changed={include}/{file}");
    tonic_prost_build::configure().btree_map(".").compile_fds(protox::compile([file], [include])?)?;
    Ok(())
}
