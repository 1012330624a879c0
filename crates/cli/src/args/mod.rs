//! The arguments of the client commands.
#![allow(missing_docs, rustdoc::bare_urls, reason = "clap prints the doc comments of these types as help")]

mod access;
mod api;
mod bench;
mod bulk;
mod check;
mod key;
mod project;
mod sandboxed;
mod sign_in;
mod values;

pub use access::*;
pub use api::*;
pub use bench::*;
pub use bulk::*;
pub use check::*;
pub use key::*;
pub use project::*;
pub use sandboxed::*;
pub use sign_in::*;
pub use values::*;
