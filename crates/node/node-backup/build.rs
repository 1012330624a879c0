//! Compiles the commands that this crate applies.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    let file = "lockstep/node/v1/backup_keys.proto";
    println!("cargo::rerun-if-changed={include}/{file}");
    tonic_prost_build::configure().compile_fds(protox::compile([file], [include])?)?;
    Ok(())
}
