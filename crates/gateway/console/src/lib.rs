//! The console: pages for browsers, at `/console/` of the clients' port.
//!
//! The pages are static files in the program. They sign requests in the browser and call the same API as every other
//! client, so this crate has no access to data.
//!
//! `docs/decisions/0099-the-console-signs-its-requests-in-the-browser.md` has the reasons.

mod documents;
mod files;
mod frame;
mod redirects;

pub use documents::{Document, Manual, set_manual};
pub use frame::Cluster;
pub use redirects::redirect;

/// The path of the console.
pub const PATH: &str = "/console/";

/// The Content Security Policy of each page: run and load files of this origin, and nothing else. Trusted Types forbid
/// scripts to turn text into markup.
pub const SECURITY_POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
     base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

/// A file for the browser.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page {
    /// `Content-Type`.
    pub content_type: &'static str,
    /// `Cache-Control`.
    pub cache_control: &'static str,
    /// The content.
    pub body: Vec<u8>,
}

/// Returns the file at a path below [`PATH`]; `None` if there is none. The documentation has its paths from the
/// repository. Any path that is neither an asset nor documentation gets the HTML shell, whose script does the routing.
pub fn page(path: &str, cluster: &Cluster<'_>) -> Option<Page> {
    match path.split_once('/').unwrap_or((path, "")) {
        ("assets", file) => files::asset(file),
        ("docs" | "deploy", _) => documents::page(path),
        _ => Some(frame::page(cluster)),
    }
}
