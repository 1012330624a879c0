//! Groups the versions of a folder's parameters into changes.
//!
//! All versions of one atomic write have the time of its log entry, and its caller as their author. So these two identify a change.
//! Separate writes of one author in the same millisecond count as one. A deleted parameter has no versions, so no change has it.

use super::Error;
use super::listing::{self, Listing, Stamp, missing};
use crate::place::Place;
use crate::resource::customer_key;
use proto::ssm::v1::{GetParameterHistoryRequest, GetParameterHistoryResponse, ParameterHistory, ParameterType};
use std::collections::BTreeMap;

/// The stored versions of all parameters below a path, without their values.
pub struct History {
    pub(super) listing: Listing,
    /// By full name, the oldest first. No list is empty.
    pub(super) versions: BTreeMap<String, Vec<Version>>,
}

/// The versions that one write has stored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// Depends only on the time and the author, so later writes do not alter it.
    pub id: String,
    /// Since the Unix epoch.
    pub written_at_ms: i64,
    /// The caller's ARN, if the cluster has recorded it.
    pub author: Option<String>,
    /// Sorted by name.
    pub parameters: Vec<Written>,
}

/// What a change has stored in one parameter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Written {
    /// The full name.
    pub name: String,
    /// The version before the change. `None` if the change has created the parameter.
    pub previous_version: Option<u64>,
    /// The version after the change.
    pub version: u64,
}

pub(super) struct Version {
    pub stamp: Stamp,
    pub is_encrypted: bool,
    author: Option<String>,
    /// Without its value.
    settings: ParameterHistory,
}

impl History {
    /// Reads it as it was at one moment. It decrypts nothing.
    ///
    /// # Errors
    /// If the folder is empty, or the history of any parameter cannot be read.
    pub async fn read(place: &Place<'_>) -> Result<Self, Error> {
        let read_of = |name: &str| GetParameterHistoryRequest { name: Some(name.to_owned()), ..Default::default() };
        let (listing, responses) = match listing::read_each(place, read_of).await {
            Ok(snapshot) => (snapshot.listing, snapshot.responses),
            // The responses have the values, too, so a small folder can exceed one call.
            Err(Error::TooLarge) => {
                let listing = listing::list(place).await?;
                let reads: Vec<_> = listing.keys().map(|name| read_of(name)).collect();
                let results = listing::read_versions(place, &reads, drop_values).await?;
                let responses = listing::all_or_error(listing.keys().map(String::as_str), results)?;
                (listing, responses)
            }
            Err(error) => return Err(error),
        };
        if listing.is_empty() {
            return Err(Error::Empty);
        }

        let mut versions = BTreeMap::new();
        for (name, response) in responses {
            if response.parameters.is_empty() {
                return Err(missing("Parameters"));
            }
            let mut parsed = response.parameters.into_iter().map(Version::parse).collect::<Result<Vec<_>, _>>()?;
            parsed.sort_by_key(|version| version.stamp.number);

            // A later call can show versions from after the listing, or another parameter of that name.
            let listed = parsed.iter().position(|version| version.stamp == listing[&name]).ok_or(Error::Changing)?;
            parsed.truncate(listed + 1);
            versions.insert(name, parsed);
        }
        Ok(Self { listing, versions })
    }

    /// Returns the changes, the newest last.
    pub fn changes(&self) -> Vec<Change> {
        let mut grouped: BTreeMap<(i64, Option<&str>), Vec<Written>> = BTreeMap::new();
        for (name, versions) in &self.versions {
            for Version { stamp, author, .. } in versions {
                let parameters = grouped.entry((stamp.written_at_ms, author.as_deref())).or_default();
                match parameters.last_mut().filter(|written| written.name == *name) {
                    // One atomic write can store several versions of a parameter.
                    Some(written) => written.version = stamp.number,
                    None => {
                        let previous_version = stamp.number.checked_sub(1).filter(|number| *number > 0);
                        parameters.push(Written { name: name.clone(), previous_version, version: stamp.number });
                    }
                }
            }
        }

        let mut changes = Vec::new();
        for ((written_at_ms, author), parameters) in grouped {
            let id = api::change_id(written_at_ms, author.unwrap_or_default());
            changes.push(Change { id, written_at_ms, author: author.map(str::to_owned), parameters });
        }
        changes
    }

    /// Returns the parameters whose first versions are no longer stored, each with the time of its oldest version in milliseconds.
    /// An earlier change may have written them, too.
    pub fn truncated(&self) -> impl Iterator<Item = (&str, i64)> {
        self.versions.iter().filter_map(|(name, versions)| {
            let oldest = versions.first()?.stamp;
            (oldest.number > 1).then_some((name.as_str(), oldest.written_at_ms))
        })
    }

    pub(super) fn version(&self, name: &str, number: u64) -> Option<&Version> {
        self.versions.get(name)?.iter().find(|version| version.stamp.number == number)
    }
}

fn drop_values(response: &mut GetParameterHistoryResponse) {
    response.parameters.iter_mut().for_each(|version| version.value = None);
}

impl Version {
    fn parse(mut entry: ParameterHistory) -> Result<Self, Error> {
        entry.value = None;
        Ok(Self {
            stamp: Stamp::parse(entry.version, entry.last_modified_date)?,
            is_encrypted: entry.r#type() == ParameterType::SecureString,
            author: entry.last_modified_user.take(),
            settings: entry,
        })
    }

    pub fn has_customer_key(&self) -> bool {
        customer_key(self.settings.key_id.clone()).is_some()
    }

    /// Names the settings in which two versions differ.
    pub fn differences(&self, other: &Self) -> Vec<&'static str> {
        let (own, other) = (&self.settings, &other.settings);
        let settings = [
            ("type", own.r#type() != other.r#type()),
            ("key", own.key_id != other.key_id),
            ("tier", own.tier() != other.tier()),
            ("description", own.description != other.description),
            ("pattern", own.allowed_pattern != other.allowed_pattern),
            ("data type", own.data_type != other.data_type),
            ("policies", own.policies != other.policies),
        ];
        settings.into_iter().filter_map(|(name, differs)| differs.then_some(name)).collect()
    }
}
