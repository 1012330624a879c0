//! Names and values of the load's numbered resources.

use super::resource_pool::ResourcePool;
use crate::checker::sequential::VERSIONS_MAX;

/// The prefix of all names in a chaos test.
pub const CHAOS_PREFIX: &str = "chaos";

/// Name of a parameter.
pub fn parameter(prefix: &str, number: u32) -> String {
    format!("/{prefix}/{number}")
}

/// Returns true for a SecureString, which is every second parameter.
pub fn is_secure(number: u32) -> bool {
    number % 2 == 1
}

/// Value of a parameter. Secret ones contain the marker.
pub fn parameter_value(pool: &ResourcePool, number: u32, value: u32) -> String {
    let of = if is_secure(number) { pool.marker() } else { "plain" };
    format!("{of}-{value}")
}

/// Number of a parameter's value. `None` if the load cannot have written it.
pub fn value_of(pool: &ResourcePool, number: u32, text: &str) -> Option<u32> {
    numeric_suffix(text).filter(|value| parameter_value(pool, number, *value) == text)
}

/// Path of a folder. Its secret is the one with the same number.
pub fn folder(prefix: &str, number: u32) -> String {
    format!("/{prefix}/folder-{number}")
}

/// Names of a folder's parameters: a String, and a SecureString.
pub fn folder_parameters(prefix: &str, number: u32) -> [String; 2] {
    ["first", "second"].map(|name| format!("{}/{name}", folder(prefix, number)))
}

/// Name of an alias.
pub fn alias(prefix: &str, number: u32) -> String {
    format!("alias/{prefix}-{number}")
}

/// Name of a secret.
pub fn secret(prefix: &str, number: u32) -> String {
    format!("{prefix}/{number}")
}

/// Token of a secret's version, which becomes its id.
pub fn token(number: u32, version: u32) -> String {
    format!("{number:0>16}-{version:0>16}")
}

/// Version of a token.
pub fn version_of(number: u32, token: &str) -> Option<u32> {
    let version = numeric_suffix(token)?;
    (version <= VERSIONS_MAX && self::token(number, version) == token).then_some(version)
}

/// Value of a secret's version.
pub fn secret_value(pool: &ResourcePool, version: u32) -> String {
    format!("{}-{version}", pool.marker())
}

/// A plaintext.
pub fn plaintext(pool: &ResourcePool, number: u32) -> Vec<u8> {
    format!("{}-plaintext-{number}", pool.marker()).into_bytes()
}

/// Number at the end of a string.
pub fn numeric_suffix(text: &str) -> Option<u32> {
    text.rsplit_once('-')?.1.parse().ok()
}
