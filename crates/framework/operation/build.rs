//! Compiles the messages of stored callers.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    println!("cargo::rerun-if-changed={include}/lockstep/requester");
    let files = protox::compile(["lockstep/requester/v1/requester.proto"], [include])?;
    tonic_prost_build::configure()
        .build_client(false)
        .build_server(false)
        .extern_path(".lockstep.requester.v1.Tag", "::access::Tag")
        .extern_path(".lockstep.requester.v1.Ancestor", "::access::Ancestor")
        .extern_path(".lockstep.requester.v1.Origin", "::access::Origin")
        .extern_path(".lockstep.requester.v1.SignInTerms", "::access::SignInTerms")
        .extern_path(".lockstep.requester.v1.ProviderClaims", "::access::ProviderClaims")
        .extern_path(".lockstep.requester.v1.Claim", "::access::Claim")
        .compile_fds(files)?;
    Ok(())
}
