//! Protobuf field numbers never change. Their list only grows, and the messages that are generated from AWS's model must match it.

use prost::Message;
use prost_types::FileDescriptorSet;
use proto::FILE_DESCRIPTOR_SET;
use std::collections::BTreeMap;

const LIST: &str = include_str!("../../../../../proto/api/lockstep/field-numbers.lock");

/// For each release: the number of lines of the list, and their FNV-1a hash. A release adds a row. Existing rows never change.
const RELEASES: &[(usize, u64)] =
    &[(1156, 0xd55d_f28e_d1be_3ed6), (5212, 0x2043_bb77_2040_6d46), (5233, 0x46d8_3324_d546_afab)];

#[test]
fn lines_of_the_list_never_change() {
    for (lines, expected) in RELEASES {
        let released_lines: String = LIST.lines().take(*lines).flat_map(|line| [line, "\n"]).collect();
        assert_eq!(released_lines.lines().count(), *lines, "lines were removed");
        let hash = released_lines.bytes().fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
        });
        assert_eq!(hash, *expected, "one of the first {lines} lines changed: {hash:#x}");
    }
}

#[test]
fn messages_and_enumerations_have_the_numbers_of_the_list() {
    let listed: BTreeMap<&str, i32> = LIST
        .lines()
        .map(|line| line.split_once(' ').unwrap())
        .map(|(name, number)| (name, number.parse().unwrap()))
        .collect();

    let files = FileDescriptorSet::decode(FILE_DESCRIPTOR_SET).unwrap();
    let mut compared = 0;
    for file in files.file.iter().filter(|file| file.name().starts_with("lockstep/")) {
        let service = file.package().split('.').nth(1).unwrap();
        for message in &file.message_type {
            for field in &message.field {
                let name = format!("{service}.{}.{}", message.name(), field.json_name());
                assert_eq!(listed.get(name.as_str()), Some(&field.number()), "{name}");
                compared += 1;
            }
        }

        // The value 0 means "unspecified", and is not in the list.
        for enumeration in &file.enum_type {
            let prefix = format!("{service}.{}.", enumeration.name());
            let mut numbers: Vec<i32> =
                enumeration.value.iter().map(|value| value.number()).filter(|n| *n != 0).collect();
            let listed_values = listed.range(prefix.as_str()..).take_while(|(name, _)| name.starts_with(&prefix));
            let mut expected: Vec<i32> = listed_values.map(|(_, number)| *number).collect();
            numbers.sort_unstable();
            expected.sort_unstable();
            assert_eq!(numbers, expected, "{prefix}");
            compared += numbers.len();
        }
    }

    // Guards against a filter above that matches nothing.
    assert!(compared > 1000, "only {compared} numbers were compared");
}
