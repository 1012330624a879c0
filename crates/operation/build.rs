//! Compiles the messages of stored callers.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../proto/state";
    println!("cargo::rerun-if-changed={include}/lockstep/requester");
    let files = protox::compile(["lockstep/requester/v1/requester.proto"], [include])?;
    tonic_prost_build::configure()
        .build_client(false)
        .build_server(false)
        .extern_path(".lockstep.requester.v1.Tag", "::access::Tag")
        .compile_fds(files)?;
    Ok(())
}
