//! Compiles this crate's commands, records and reports, and describes the records of all services.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let include = "../../../proto/state";
    let file = "lockstep/node/v1/recovery.proto";
    println!("cargo::rerun-if-changed={include}/{file}");
    tonic_prost_build::configure()
        .btree_map(".")
        .extern_path(".lockstep.replica.v1.LogPosition", "::state_machine::forks::LogPosition")
        .extern_path(".lockstep.replica.v1.History", "::state_machine::history::History")
        .compile_fds(protox::compile([file], [include])?)?;
    write_schema(include)
}

/// Writes `schema.rs`: the fields of all stored records, sorted by message and number.
fn write_schema(include: &str) -> Result<(), Box<dyn std::error::Error>> {
    let mut files = vec![std::path::Path::new(include).join("lockstep/node/v1/records.proto")];
    for package in std::fs::read_dir(format!("{include}/lockstep"))? {
        let package = package?.path();
        if ["legacy", "node", "raft"].iter().any(|other| package.ends_with(other)) {
            continue;
        }
        for file in std::fs::read_dir(package.join("v1"))? {
            files.push(file?.path());
        }
    }
    for file in &files {
        println!("cargo::rerun-if-changed={}", file.display());
    }

    let mut compiler = protox::Compiler::new([include])?;
    compiler.open_files(files)?;
    let short = |full_name: &str| full_name.trim_start_matches("lockstep.").replace(".v1.", ".");
    let mut lines = std::collections::BTreeMap::new();
    for record in compiler.descriptor_pool().all_messages().filter(|record| !record.name().ends_with("Command")) {
        for field in record.fields() {
            let message = short(record.full_name());
            let number = field.number();
            let nested = field.kind().as_message().map(|nested| short(nested.full_name())).unwrap_or_default();
            let line = format!(
                "Field {{ message: {message:?}, number: {number}, name: {:?}, nested: {nested:?}, is_repeated: {} }},\n",
                field.name(),
                field.is_list() || field.is_map(),
            );
            lines.insert((message, number), line);
        }
    }

    let lines: String = lines.into_values().collect();
    Ok(std::fs::write(format!("{}/schema.rs", std::env::var("OUT_DIR")?), format!("&[\n{lines}]"))?)
}
