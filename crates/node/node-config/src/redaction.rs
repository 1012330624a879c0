//! Removes the parts of URLs that often hold passwords and tokens.

/// Keeps only scheme, host and port of each URL.
pub fn cut_urls(text: &str) -> String {
    let mut cut = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("://") {
        let (url, behind) = after.split_at(after.find(|c: char| c.is_whitespace()).unwrap_or(after.len()));
        // Closing quotes and punctuation belong to the surrounding text, and are kept.
        let bare = url.trim_end_matches(['"', '\'', ',', ')', ']']);

        cut.extend([before, "://", redact(bare).as_str(), &url[bare.len()..]]);
        rest = behind;
    }
    cut + rest
}

/// Redacts the credentials, path and query of a URL without its scheme.
fn redact(url: &str) -> String {
    const HOST_END: [char; 3] = ['/', '?', '#'];

    // A password may contain any character, so the host begins after the last `@`.
    let (credentials, location) = match url.rsplit_once('@') {
        Some((credentials, location)) => (Some(credentials), location),
        None => (None, url),
    };
    let (host, path) = location.split_at(location.find(HOST_END).unwrap_or(location.len()));
    let path = if path.len() > 1 { "/[redacted]" } else { path };

    match credentials {
        None => format!("{host}{path}"),
        // The `@` may be inside a secret path. The supposed host is then a part of that path.
        Some(credentials) if credentials.contains(HOST_END) => format!("[redacted]@{path}"),
        Some(_) => format!("[redacted]@{host}{path}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_keep_only_their_host() {
        for (text, expected) in [
            ("no url", "no url"),
            ("url = \"https://s3.example:9000\"\n", "url = \"https://s3.example:9000\"\n"),
            ("url = \"https://hooks.example/T1/secret\"", "url = \"https://hooks.example/[redacted]\""),
            ("at http://a.example?token=secret failed", "at http://a.example/[redacted] failed"),
            ("smtps://ann:secret@mail.example:465, http://b/", "smtps://[redacted]@mail.example:465, http://b/"),
            ("https://ann:se/cret@a.example", "https://[redacted]@"),
            ("https://a.example/id@secret/secret", "https://[redacted]@/[redacted]"),
        ] {
            assert_eq!(cut_urls(text), expected);
        }
    }
}
