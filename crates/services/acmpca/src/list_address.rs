//! The address at which a client asks for a revocation list.
//!
//! A certificate names its list for good, but an authority can change its host, its directory and its `CrlType`. So only the end of
//! a path selects a list: `ID.crl` the complete one, and `ID/PP.crl` a partition.
//!
//! `docs/decisions/0076-revocations-are-told-under-awss-names.md` has the reasons.

use crate::limits::LIST_URL_BYTES_MAX;

/// The URL of a revocation list, as a client has requested it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListAddress {
    pub(crate) url: String,
    pub(crate) authority_id: String,
    /// `None` for the complete list.
    pub(crate) partition: Option<u8>,
}

impl ListAddress {
    /// Parses a URL. `None` if no certificate can name a list by it.
    pub fn parse(url: &str) -> Option<Self> {
        if url.len() > LIST_URL_BYTES_MAX || !url.bytes().all(|byte| byte.is_ascii_graphic()) {
            return None;
        }

        let mut segments = url.strip_suffix(".crl")?.rsplit('/');
        let last = segments.next()?;
        let partition = u8::from_str_radix(last, 16).ok().filter(|partition| format!("{partition:02x}") == last);
        let authority_id = if partition.is_some() { segments.next()? } else { last };
        Some(Self { url: url.to_owned(), authority_id: authority_id.to_owned(), partition })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_a_url_selects_the_list() {
        for (url, partition) in
            [("http://a/id.crl", None), ("http://b/x/y/id.crl", None), ("http://a/id/0a.crl", Some(10))]
        {
            let expected = ListAddress { url: url.to_owned(), authority_id: "id".to_owned(), partition };
            assert_eq!(ListAddress::parse(url), Some(expected));
        }
        for url in ["http://a/id/0A.crl", "http://a/id/a.crl", "http://a/id/+a.crl"] {
            assert_eq!(ListAddress::parse(url).expect("an unknown authority").partition, None, "{url}");
        }

        let too_long = format!("http://a/{}/id.crl", "x".repeat(LIST_URL_BYTES_MAX));
        for url in ["http://a/id", "http://\u{e9}/id.crl", "http://a/ /id.crl", &too_long] {
            assert_eq!(ListAddress::parse(url), None, "{url}");
        }
    }
}
