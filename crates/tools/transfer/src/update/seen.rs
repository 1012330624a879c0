//! Reads a few values of a place, and compares them with what a user has seen of them earlier.

use crate::folder::listing::{self, Listing};
use crate::place::{Contents, Keep, Layout, Place};
use crate::{Error, ReadError, folder};
use std::collections::BTreeSet;

/// A version that a user has listed or read. For a member, it is that of its secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seen {
    /// The number of a parameter's version, or the id of a secret's.
    pub version: String,
    /// Since the Unix epoch. It tells a parameter from one that was created again, and counts from 1 again.
    pub written_at_ms: Option<i64>,
}

/// A path of parameters or a JSON secret, as it is now.
pub(super) struct Present {
    /// All members, or the parameters that were asked for.
    pub contents: Contents,
    /// The parameters whose values were asked for.
    asked: BTreeSet<String>,
    /// All parameters, by their names within the place. `None` for a JSON secret.
    listing: Option<Listing>,
}

impl Present {
    /// Reads the values of these names, and only lists all others.
    pub async fn read(place: &Place<'_>, asked: BTreeSet<String>) -> Result<Self, Error> {
        let contents = place.described_only(asked.clone()).read(Keep::Value, &|_| {}).await?;
        if place.layout == Layout::Members {
            return Ok(Self { contents, asked, listing: None });
        }

        let listed = listing::list(place).await.map_err(|error| {
            let cause = match error {
                folder::Error::Read(cause) => cause,
                error => ReadError::Invalid(error.to_string()),
            };
            Error::Read { path: place.path.clone(), cause }
        })?;
        let listing = listed.into_iter().map(|(name, stamp)| (place.relative_name(&name).to_owned(), stamp)).collect();
        Ok(Self { contents, asked, listing: Some(listing) })
    }

    /// All names that exist.
    pub fn names(&self) -> BTreeSet<&str> {
        match &self.listing {
            Some(listing) => listing.keys().map(String::as_str).collect(),
            None => self.contents.entries.keys().map(String::as_str).collect(),
        }
    }

    /// True if the name exists.
    pub fn has(&self, name: &str) -> bool {
        self.listing.as_ref().map_or(self.contents.entries.contains_key(name), |listing| listing.contains_key(name))
    }

    /// True if nobody has changed the value since. `None` stands for a parameter or secret that did not exist.
    pub fn is_as_seen(&self, name: &str, seen: Option<&Seen>) -> bool {
        let version = seen.map(|seen| &seen.version);
        let Some(listing) = &self.listing else {
            return self.contents.secret.as_ref().map(|secret| &secret.version) == version;
        };

        // The value and the listing are of two moments, and the write is conditional on the value's version.
        let read_version = self.contents.entries.get(name).map(|entry| &entry.version);
        if self.asked.contains(name) && read_version != version {
            return false;
        }
        match (listing.get(name), seen) {
            (Some(stamp), Some(seen)) => {
                let is_same_time = seen.written_at_ms.is_none_or(|time| time == stamp.written_at_ms);
                stamp.number.to_string() == seen.version && is_same_time
            }
            (stamp, seen) => stamp.is_none() && seen.is_none(),
        }
    }
}
