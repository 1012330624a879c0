//! The build script of every service, and of the parts of a node. For a service, it compiles the messages of its records and commands,
//! and writes the two lists that would otherwise be kept by hand:
//!
//! - `operations.rs`: every module that `src/operations/mod.rs` declares is an operation, and has a function `run`.
//! - `commands.rs`: every message whose name ends in `Command` is a command.
#![allow(clippy::print_stdout)] // how a build script talks to Cargo

use std::error::Error;
use std::path::Path;
use std::{env, fs};

/// The protos of the stored state, from the directory of a crate.
const MESSAGES: &str = "../../../proto/state";

/// Builds the service whose crate is `name`, such as `kms`, and whose type is `service`, such as `Kms`.
///
/// # Errors
/// When the messages do not compile, or a file cannot be read or written.
pub fn service(name: &str, service: &str) -> Result<(), Box<dyn Error>> {
    const OPERATIONS: &str = "src/operations/mod.rs";
    println!("cargo::rerun-if-changed={MESSAGES}/lockstep/{name}");
    println!("cargo::rerun-if-changed={OPERATIONS}");

    let service_directory = format!("lockstep/{name}/v1");
    let files = protox::compile(files_of(MESSAGES, &service_directory)?, [MESSAGES])?;

    let messages = files.file.iter().flat_map(|file| &file.message_type).map(|message| message.name());
    let commands: Vec<&str> = messages.filter(|name| name.ends_with("Command")).collect();
    write("commands.rs", &commands_list(&commands))?;
    write("operations.rs", &operations_list(&fs::read_to_string(OPERATIONS)?, service))?;

    tonic_prost_build::configure()
        .build_client(false)
        .build_server(false)
        .btree_map(".")
        .extern_path(format!(".lockstep.{name}.v1.Tag"), "::access::Tag")
        .extern_path(".lockstep.acme.v1", "::acme")
        .extern_path(".lockstep.delivery.v1", "::state_machine::delivery")
        .extern_path(".lockstep.iam.v1.AccountRecord", "::state_machine::account::AccountRecord")
        .extern_path(".lockstep.iam.v1.AccountState", "::state_machine::account::AccountState")
        .extern_path(".lockstep.requester.v1", "::operation")
        .compile_fds(files)?;
    Ok(())
}

/// Compiles some files of the package `lockstep.node.v1`, such as `audit` for `audit.proto`. The Rust module `imported_from` has the
/// types of the package's other files that they import.
///
/// # Errors
/// When the messages do not compile, or a file cannot be read or written.
pub fn node_part(names: &[&str], imported_from: &str) -> Result<(), Box<dyn Error>> {
    const PACKAGE: &str = "lockstep.node.v1";
    println!("cargo::rerun-if-changed={MESSAGES}/lockstep/node");
    let own: Vec<String> = names.iter().map(|name| format!("lockstep/node/v1/{name}.proto")).collect();
    let files = protox::compile(&own, [MESSAGES])?;

    // A map is sorted, so that every node encodes a row alike.
    let mut builder = tonic_prost_build::configure().btree_map(".");
    builder = builder.extern_path(".lockstep.replica.v1", "::state_machine::forks");
    for file in &files.file {
        if file.package() != PACKAGE || own.iter().any(|path| path == file.name()) {
            continue;
        }
        let messages = file.message_type.iter().map(|message| message.name());
        for name in messages.chain(file.enum_type.iter().map(|enumeration| enumeration.name())) {
            builder = builder.extern_path(format!(".{PACKAGE}.{name}"), format!("{imported_from}::{name}"));
        }
    }
    Ok(builder.compile_fds(files)?)
}

/// The files of a directory below `root`, in the order of their names.
fn files_of(root: &str, directory: &str) -> Result<Vec<String>, Box<dyn Error>> {
    let entries = fs::read_dir(Path::new(root).join(directory))?.collect::<Result<Vec<_>, _>>()?;
    let mut files: Vec<_> =
        entries.iter().map(|entry| format!("{directory}/{}", entry.file_name().to_string_lossy())).collect();
    files.sort();
    Ok(files)
}

fn write(file: &str, text: &str) -> Result<(), Box<dyn Error>> {
    Ok(fs::write(Path::new(&env::var("OUT_DIR")?).join(file), text)?)
}

/// Generates the source of `commands.rs`.
fn commands_list(commands: &[&str]) -> String {
    let row = |name: &&str| format!("    machine.register::<{name}>();\n");
    let rows: String = commands.iter().map(row).collect();
    format!(
        "/// Makes the commands of this service known.\npub(crate) fn register(machine: &mut ::state_machine::Machine) {{\n{rows}}}\n"
    )
}

/// Generates the source of `operations.rs` from `modules`, the source of `src/operations/mod.rs`.
fn operations_list(modules: &str, service: &str) -> String {
    let declared =
        |line: &str| Some(line.trim_start_matches("pub(crate) ").strip_prefix("mod ")?.strip_suffix(';')?.to_owned());
    let row = |name: String| format!("    list.add({name}::run);\n");
    let rows: String = modules.lines().filter_map(declared).map(row).collect();
    format!(
        "/// Lists the operations of this service.\npub(crate) fn list(list: &mut impl ::operation::Operations<crate::{service}>) {{\n{rows}}}\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_declared_module_is_an_operation() {
        let modules = "//! Operations: mod x;\n\nmod create_key;\npub(crate) mod encrypt;\nuse crate::y;\n";
        let list = operations_list(modules, "Kms");
        assert!(list.contains("Operations<crate::Kms>"), "{list}");
        let rows: Vec<&str> = list.lines().filter(|line| line.contains("list.add")).collect();
        assert_eq!(rows, ["    list.add(create_key::run);", "    list.add(encrypt::run);"]);
    }

    #[test]
    fn every_command_is_registered() {
        assert!(commands_list(&["CreateKeyCommand"]).contains("machine.register::<CreateKeyCommand>();"));
    }
}
