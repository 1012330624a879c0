//! The HTML shell that is served for every page of the console. It contains what the script must know before anybody signs in.

use crate::{Page, files};
use serde_json::json;

/// What the page tells everybody about the cluster.
#[derive(Debug, Clone)]
pub struct Cluster<'a> {
    /// The served Regions. The first one is the default.
    pub regions: Vec<&'a str>,
    /// True for a development cluster, which accepts unknown callers.
    pub is_for_development: bool,
}

const FRAME: &str = include_str!("../assets/frame.html");

pub(crate) fn page(cluster: &Cluster<'_>) -> Page {
    let facts = json!({ "regions": cluster.regions, "development": cluster.is_for_development }).to_string();
    let html = FRAME.replace("{assets}", &files::directory()).replace("{cluster}", &escaped(&facts));
    Page { content_type: "text/html; charset=utf-8", cache_control: "no-cache", body: html.into_bytes() }
}

/// Escapes the text of an attribute.
pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{documents, page};
    use std::collections::BTreeSet;

    /// The longest page, with all scripts that it loads, in bytes.
    const PAGE_BYTES_MAX: usize = 100_000;
    /// The actions and condition keys that the editor of policies knows. The list grows with AWS, and has a limit of its own.
    const POLICY_NAMES: &str = "policy_names.js";
    const POLICY_NAMES_BYTES_MAX: usize = 40_000;
    /// Files that every page loads, and those of the sign-in page before it.
    const SHARED: [&str; 4] = ["console.css", "icon.svg", "app.js", "gate.js"];
    /// The only module that may keep something in the browser, apart from the theme.
    const STORAGE: &str = "storage.js";

    fn frame() -> String {
        let cluster = Cluster { regions: vec!["us-east-1", "a\"<b"], is_for_development: true };
        String::from_utf8(page("us-east-1/keys/k", &cluster).expect("a page").body).expect("text")
    }

    #[test]
    fn the_page_names_files_that_exist() {
        let html = frame();
        let named: Vec<&str> = html.split('"').filter_map(|part| part.strip_prefix(crate::PATH)).collect();
        assert!(named.len() > 3, "{named:?}");
        for path in named {
            let cluster = Cluster { regions: Vec::new(), is_for_development: false };
            let file = page(path, &cluster).expect(path);
            assert!(file.cache_control.ends_with("immutable"), "{path}");
        }

        // `0` stands for the hash of another version, as during an upgrade. The file is served, but not cached.
        assert_eq!(
            page("assets/0/app.js", &Cluster { regions: Vec::new(), is_for_development: false })
                .expect("an old page")
                .cache_control,
            "no-store"
        );
        assert_eq!(files::asset("0/other.js"), None);
    }

    #[test]
    fn facts_cannot_end_their_attribute() {
        // One Region of `frame` has a quote and a `<` in its name.
        let html = frame();
        assert!(
            html.contains(r#"content="{&quot;regions&quot;:[&quot;us-east-1&quot;,&quot;a\&quot;&lt;b&quot;]"#),
            "{html}"
        );
    }

    #[test]
    fn the_policy_allows_everything_that_the_pages_contain() {
        for (name, _, content) in
            files::FILES.iter().copied().chain([("frame.html", "", FRAME), ("document.html", "", documents::FRAME)])
        {
            // The Content Security Policy blocks inline scripts and styles, markup from strings, and `eval`.
            for banned in ["<script>", " style=", "innerHTML", "eval(", "document.cookie"] {
                assert!(!content.contains(banned), "{name} contains {banned}");
            }

            for storage in ["sessionStorage", "indexedDB"] {
                assert_eq!(content.contains(storage), name == STORAGE, "{name} and {storage}");
            }

            // The SVG namespace is only a name, and is never fetched.
            let content = content.replace("http://www.w3.org/2000/svg", "");
            assert!(!content.contains("http://") && !content.contains("https://"), "{name} names another origin");
        }
    }

    /// Returns the size of files as they are served, with all modules that they import statically.
    fn bytes_with_imports(mut names: Vec<&str>) -> usize {
        let mut seen = BTreeSet::new();
        let mut bytes = 0;
        while let Some(name) = names.pop() {
            if seen.insert(name) {
                let (.., content) = files::FILES.iter().find(|(known, ..)| *known == name).expect(name);
                bytes += files::compact(content).len();
                let imports = content.lines().filter_map(|line| line.split_once(" from './")?.1.strip_suffix("';"));
                names.extend(imports.filter(|name| *name != POLICY_NAMES));
            }
        }
        bytes
    }

    #[test]
    fn every_page_is_small() {
        assert!(bytes_with_imports(vec![POLICY_NAMES]) < POLICY_NAMES_BYTES_MAX);
        for (name, ..) in files::FILES.iter().filter(|(name, ..)| *name != POLICY_NAMES) {
            let bytes = frame().len() + bytes_with_imports([&SHARED[..], &[*name]].concat());
            assert!(bytes < PAGE_BYTES_MAX, "the page of {name} has {bytes} bytes");
        }
    }
}
