//! Checks that programs which were written for a release of the crate `client` still compile: see decision 180.
//!
//! The API is a set of lines, which a change may only add to. A type that programs can match exhaustively is one line with all its
//! members, so a new member changes a released line.

mod listing;
mod rustdoc;
mod syntax;

use crate::clippy;
use crate::environment::{checkout, run};
use crate::output::output_of;
use anyhow::{Result, ensure};
use listing::EXHAUSTIVE;
use serde_json::Value;
use std::collections::BTreeSet;
use std::process::Command;

/// The API of the latest release, without `.gz`. A checkout may have no history.
const RELEASED: &str = "tests/lint/released-rust-api.txt";

/// Compares the checkout's API with the released one. `messages` are cargo's, of the tests' build.
pub fn lint(messages: &[Value]) -> Result<()> {
    let mut gzip = Command::new("gzip");
    gzip.args(["--decompress", "--stdout"]).arg(checkout().join(format!("{RELEASED}.gz")));
    let released = output_of(&mut gzip)?;

    let findings = compare(&released, &rustdoc::api(messages)?);
    ensure!(findings.is_empty(), "the API of `client` is incompatible: see decision 180\n{}", findings.join("\n"));
    Ok(())
}

/// Makes the checkout's API the released one, if it is compatible with that.
pub fn record() -> Result<()> {
    let messages = clippy::lint()?;
    lint(&messages)?;
    let path = checkout().join(RELEASED);
    std::fs::write(&path, rustdoc::api(&messages)?)?;
    run(Command::new("gzip").args(["--best", "--no-name", "--force"]).arg(path))
}

fn compare(released: &str, current: &str) -> Vec<String> {
    let released: BTreeSet<&str> = released.lines().collect();
    let current: BTreeSet<&str> = current.lines().collect();

    let removed = released.difference(&current).map(|line| format!("removed or changed: {line}"));
    let exhaustive = current.difference(&released).filter(|line| line.starts_with(EXHAUSTIVE));
    removed.chain(exhaustive.map(|line| format!("neither released nor #[non_exhaustive]: {line}"))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source before and after a change.
    const COMPATIBLE: &[[&str; 2]] = &[
        ["", "#[non_exhaustive] pub struct S { pub a: u8 } pub fn f() {}"],
        ["#[non_exhaustive] pub enum E { A }", "#[non_exhaustive] pub enum E { A, B(u8) }"],
        ["pub struct S { pub a: u8, b: u8 }", "pub struct S { pub a: u8, pub c: u8, d: u16 }"],
        ["pub struct S;", "#[derive(Clone)] pub struct S; impl S { pub fn f() {} }"],
        ["pub struct S; pub fn f(a: S) {}", "mod inner { pub struct S; } pub use inner::S; pub fn f(b: S) {}"],
        ["pub trait T {}", "pub trait T { fn f() {} }"],
    ];
    const INCOMPATIBLE: &[[&str; 2]] = &[
        ["", "pub struct S { pub a: u8 }"],
        ["", "pub enum E { A }"],
        ["pub struct S {}", "pub struct S { pub a: u8 }"],
        ["pub struct S { pub a: u8 }", "pub struct S { pub a: u8, b: u8 }"],
        ["pub struct S { pub a: u8 }", "#[non_exhaustive] pub struct S { pub a: u8 }"],
        ["pub struct S { pub a: Option<u8>, b: u8 }", "pub struct S { pub a: Option<u16>, b: u8 }"],
        ["pub enum E { A }", "pub enum E { A, B }"],
        ["pub enum E { A = 1 }", "pub enum E { A = 2 }"],
        ["#[non_exhaustive] pub enum E { A {} }", "#[non_exhaustive] pub enum E { A { a: u8 } }"],
        ["#[derive(Clone)] pub struct S;", "pub struct S;"],
        ["pub struct S(u8);", "pub struct S(std::rc::Rc<u8>);"],
        ["pub struct S; impl S { pub fn f(&self) {} }", "pub struct S; impl S { pub fn f(&mut self) {} }"],
        ["pub fn f() -> [u8; 1] { [0] }", "pub fn f() -> [u8; 2] { [0, 0] }"],
        ["pub fn f<T>(a: T) {}", "pub fn f<T>(a: T) where T: Send {}"],
        ["pub fn f() {}", "pub async fn f() {}"],
        ["pub trait T {}", "pub trait T { fn f(); }"],
        ["mod inner { pub const C: u8 = 0; } pub use inner::*;", "mod inner {} pub use inner::*;"],
        ["pub use std::fmt;", ""],
    ];

    /// Returns the API of a crate that has a module for each case, with the source before (0) or after (1) the change.
    fn api(column: usize) -> String {
        let cases = COMPATIBLE.iter().chain(INCOMPATIBLE).enumerate();
        let source: String =
            cases.map(|(number, case)| format!("pub mod case{number} {{ {} }}\n", case[column])).collect();

        let path = std::env::temp_dir().join(format!("lockstep-public-api-{}.rs", std::process::id()));
        std::fs::write(&path, source).unwrap();
        let api = rustdoc::list(&mut rustdoc::command("cases", &path));
        std::fs::remove_file(path).unwrap();
        api.unwrap()
    }

    #[test]
    fn a_type_that_client_exports_from_api_is_listed_as_its_own() {
        let client = "client::E = api::E\nclient::f: fn() -> api::E\n";
        let api =
            "api::E: impl Clone for api::E {}\napi::g: fn() -> api::E\nexhaustive enum api::E {A}\nstruct api::Else\n";
        let expected =
            "client::E: impl Clone for client::E {}\nclient::f: fn() -> client::E\nexhaustive enum client::E {A}\n";
        assert_eq!(listing::inline(client, api), expected);
    }

    #[test]
    fn only_incompatible_changes_are_reported() {
        let findings = compare(&api(0), &api(1)).join("\n");
        for (number, case) in COMPATIBLE.iter().chain(INCOMPATIBLE).enumerate() {
            let is_reported = findings.contains(&format!("::case{number}::"));
            assert_eq!(is_reported, number >= COMPATIBLE.len(), "{case:?}\n{findings}");
        }
    }
}
