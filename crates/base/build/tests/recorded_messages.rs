//! Protobuf backward compatibility: every version must read the messages of each release, on disk and on the wire. So
//! a field never gets another number, type or name, and the number of a removed field is reserved.
//!
//! `tests/golden` has the directory `proto` of each release: see `tests/cluster/recorded.rs`.

use protox::Compiler;
use protox::prost_reflect::{DescriptorPool, FieldDescriptor, MessageDescriptor, MethodDescriptor};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The directories with messages. Each is compiled alone.
const ROOTS: [&str; 3] = ["proto/api", "proto/kubernetes", "proto/state"];

/// The files with messages below a directory.
fn proto_files(directory: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(directory).expect("a directory of messages") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            files.extend(proto_files(&path));
        } else if path.extension().is_some_and(|kind| kind == "proto") {
            files.push(path);
        }
    }
    files
}

/// The messages and services of a directory of `proto`.
fn compiled(root: &Path) -> DescriptorPool {
    let mut compiler = Compiler::new([root]).expect("a directory");
    compiler.open_files(proto_files(root)).expect("the messages compile").descriptor_pool()
}

fn field_signature(field: &FieldDescriptor) -> String {
    format!("{:?} {:?} {}", field.cardinality(), field.kind(), field.name())
}

fn method_signature(method: &MethodDescriptor) -> String {
    let input = method.input();
    let output = method.output();
    let streams = (method.is_client_streaming(), method.is_server_streaming());
    format!("{} {} {} {streams:?}", method.name(), input.full_name(), output.full_name())
}

/// The fields of `released` that `latest` does not read as before.
fn changed_fields(released: &MessageDescriptor, latest: &MessageDescriptor) -> Vec<String> {
    let is_kept = |previous: &FieldDescriptor| match latest.get_field(previous.number()) {
        Some(current) => field_signature(&current) == field_signature(previous),
        None => latest.reserved_ranges().any(|range| range.contains(&previous.number())),
    };
    let changed = released.fields().filter(|previous| !is_kept(previous));
    changed.map(|previous| format!("{} = {}", previous.full_name(), previous.number())).collect()
}

/// Returns the breaking changes from the released schema `released` to the current schema `latest`.
fn changes(released: &DescriptorPool, latest: &DescriptorPool) -> Vec<String> {
    let mut changes = Vec::new();
    for message in released.all_messages() {
        match latest.get_message_by_name(message.full_name()) {
            Some(current) => changes.extend(changed_fields(&message, &current)),
            None => changes.push(message.full_name().to_owned()),
        }
    }

    for enumeration in released.all_enums() {
        let current = latest.get_enum_by_name(enumeration.full_name());
        let is_kept = |number: i32, name: &str| {
            let Some(current) = &current else { return false };
            match current.get_value(number) {
                Some(value) => value.name() == name,
                None => current.reserved_ranges().any(|range| range.contains(&number)),
            }
        };
        let changed = enumeration.values().filter(|value| !is_kept(value.number(), value.name()));
        changes.extend(changed.map(|value| format!("{} = {}", value.full_name(), value.number())));
    }

    for service in released.services() {
        let current = latest.get_service_by_name(service.full_name());
        let signatures: Vec<String> = match &current {
            Some(current) => current.methods().map(|method| method_signature(&method)).collect(),
            None => Vec::new(),
        };
        for method in service.methods() {
            let signature = method_signature(&method);
            if !signatures.contains(&signature) {
                changes.push(signature);
            }
        }
    }
    changes
}

fn empty_temp_dir(name: &str) -> PathBuf {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&directory);
    std::fs::create_dir_all(&directory).expect("a temporary directory");
    directory
}

#[test]
fn this_version_reads_the_messages_of_each_release() {
    // Cargo sets the variable for each run. Several checkouts may share a build directory.
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs the tests");
    let checkout = Path::new(&package).join("../../..");
    let archives = std::fs::read_dir(checkout.join("tests/golden")).expect("tests/golden");
    let archives: Vec<PathBuf> =
        archives.map(|entry| entry.expect("an entry").path()).filter(|path| path.is_file()).collect();
    assert!(!archives.is_empty(), "no release is recorded: cargo xtask record");

    for archive in archives {
        let directory = empty_temp_dir("recorded-messages");
        let mut tar = Command::new("tar");
        tar.args(["--extract", "--gzip", "--no-same-owner", "--file"]).arg(&archive).arg("--directory").arg(&directory);
        assert!(tar.arg("proto").status().expect("tar starts").success(), "{} has no messages", archive.display());

        // Compile each root alone, because public and stored messages have the same names.
        let changes =
            ROOTS.map(|root| changes(&compiled(&directory.join(root)), &compiled(&checkout.join(root)))).concat();
        assert!(
            changes.is_empty(),
            "these differ from {}: {changes:#?}\nIf that release is published, give new fields new numbers, and reserve those of removed \
             ones. Otherwise, remove the file and record it again: cargo xtask record",
            archive.display()
        );
    }
}

#[test]
fn a_field_keeps_its_number_type_and_name() {
    let compile = |fields: &str| {
        let directory = empty_temp_dir("changed-messages");
        let text = format!("syntax = \"proto3\"; package p; message Key {{ {fields} }}");
        std::fs::write(directory.join("key.proto"), text).expect("written");
        compiled(&directory)
    };

    let released = compile("string id = 1; bytes sealed = 2;");
    // Each row has the new fields, and the breaking changes that must be reported.
    for (fields, expected) in [
        ("string id = 1;", &["p.Key.sealed = 2"][..]),
        ("string id = 1; reserved 2;", &[]),
        ("string id = 1; bytes sealed = 2; string new = 3;", &[]),
        ("string id = 1; bytes sealed = 3;", &["p.Key.sealed = 2"]),
        ("uint64 id = 1; bytes sealed = 2;", &["p.Key.id = 1"]),
        ("repeated string id = 1; bytes sealed = 2;", &["p.Key.id = 1"]),
        ("string name = 1; bytes sealed = 2;", &["p.Key.id = 1"]),
    ] {
        assert_eq!(changes(&released, &compile(fields)), expected, "{fields}");
    }
}
