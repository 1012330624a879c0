//! Lists and reads the secrets of a KV engine, version 1 or 2. Paths are relative to the mount.

use super::limits::{PATHS_MAX, VALUE_BYTES_MAX, VERSIONS_MAX};
use super::report::{Entry, Report};
use super::server::Server;
use super::tags;
use anyhow::{Context as _, Result, ensure};
use aws_lc_rs::digest::{SHA256, digest};
use outbound::HttpError;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet};
use transfer::Kind;
use transfer::plan::vault::UNVERSIONED;
use transfer::resource::{self, Content, Guard, History, Resource};

/// A mounted KV engine.
pub struct Engine {
    server: Server,
    /// Ends in a slash.
    pub mount: String,
    uuid: String,
    is_versioned: bool,
}

/// What can be imported of one secret.
pub struct Secret {
    /// Tells this secret from others, also from an earlier one at the same path. It does not depend on a value.
    pub origin: u64,
    /// Oldest first. The last is the current one. Empty if that is deleted.
    pub versions: Vec<Version>,
    pub custom_metadata: BTreeMap<String, String>,
}

pub struct Version {
    pub number: u64,
    /// The JSON object as Vault sent it. Parsing it would round long numbers.
    pub value: String,
}

#[derive(Deserialize)]
struct Listing {
    keys: Vec<String>,
}

#[derive(Deserialize)]
struct Metadata {
    created_time: String,
    current_version: u64,
    custom_metadata: Option<BTreeMap<String, String>>,
    versions: BTreeMap<u64, VersionMetadata>,
}

#[derive(Deserialize)]
struct VersionMetadata {
    /// Can be in the future, so only a read tells whether the version is deleted.
    deletion_time: String,
}

#[derive(Deserialize)]
struct VersionData {
    data: Box<RawValue>,
}

impl Engine {
    /// Finds the engine of a path that begins with a mount.
    pub async fn find(server: Server, full_path: &str) -> Result<Self> {
        let missing = || format!("found no KV engine at {full_path}");
        let response = server.get::<Value>(&format!("sys/internal/ui/mounts/{full_path}"), "").await;
        let described = response.with_context(missing)?.with_context(missing)?;

        let text = |member: &str| described[member].as_str().unwrap_or_default();
        let mount = text("path").to_owned();
        let kind = text("type");
        ensure!(["kv", "generic"].contains(&kind), "{mount} has the type {kind}: only KV engines can be imported");
        ensure!(
            format!("{full_path}/").starts_with(&mount),
            "{full_path} does not begin with its mount {mount}. A namespace belongs in VAULT_NAMESPACE"
        );
        let is_versioned = described["options"]["version"] == "2";
        Ok(Self { server, mount, uuid: text("uuid").to_owned(), is_versioned })
    }

    /// Identifies it, whatever the address of its server is.
    pub fn id(&self) -> String {
        format!("vault {} {}", self.uuid, self.mount)
    }

    /// Returns the sorted paths of the secrets at and below `root`. Reports the directories that cannot be listed.
    pub async fn list(&self, root: &str, report: &mut Report) -> Result<Vec<String>> {
        let mut paths = Vec::new();
        let mut top = root.to_owned();

        // `a` and `a/` can both exist.
        if !root.is_empty() && !root.ends_with('/') {
            top.push('/');
            let hint = || format!("failed to read {0}{root} ({0}{root}/ selects only the directory)", self.mount);
            if self.server.get::<IgnoredAny>(&self.index_path(root), "").await.with_context(hint)?.is_some() {
                paths.push(root.to_owned());
            }
        }

        let mut directories = vec![top];
        let mut listed = 0;
        while let Some(directory) = directories.pop() {
            let keys = match self.list_directory(&directory).await {
                Ok(keys) => keys,
                Err(cause) if cause.is::<HttpError>() => return Err(cause),
                Err(cause) => {
                    let problems = vec![format!("failed to list the directory: {cause:#}")];
                    report.add(Entry { source: format!("{}{directory}", self.mount), problems, ..Entry::default() })?;
                    continue;
                }
            };

            listed += keys.len();
            ensure!(listed <= PATHS_MAX, "there are more than {PATHS_MAX} paths: import one directory at a time");
            for key in keys {
                let list = if key.ends_with('/') { &mut directories } else { &mut paths };
                list.push(format!("{directory}{key}"));
            }
        }
        paths.sort();
        Ok(paths)
    }

    /// Returns the keys of one directory. A policy of OpenBao can limit a list, and its response does not say so. So this asks for the
    /// keys after the last one until none is new. Vault ignores `after`, and repeats its list.
    async fn list_directory(&self, directory: &str) -> Result<BTreeSet<String>> {
        let mut keys = BTreeSet::new();
        let mut query = "?list=true".to_owned();
        // The caller reports too many keys.
        while keys.len() <= PATHS_MAX {
            let listing = self.server.get::<Listing>(&self.index_path(directory), &query).await?;
            let page = listing.map(|listing| listing.keys).unwrap_or_default();
            let Some(last) = page.last().filter(|_| page.iter().any(|key| !keys.contains(key))) else { break };

            query = format!("?list=true&after={}", utf8_percent_encode(last, NON_ALPHANUMERIC));
            keys.extend(page);
        }
        Ok(keys)
    }

    /// Reads a secret, and notes in `entry` what is left out. Fails if the current version cannot be imported.
    pub async fn read(&self, path: &str, is_current_only: bool, entry: &mut Entry) -> Result<Secret> {
        let gone = "Vault lists it, but does not return it";
        if !self.is_versioned {
            let value = self.server.get::<Box<RawValue>>(&self.index_path(path), "").await?.context(gone)?;
            let versions = vec![Version::new(UNVERSIONED, &value)?];
            return Ok(Secret { origin: self.origin(path, ""), versions, custom_metadata: BTreeMap::new() });
        }

        let metadata = self.server.get::<Metadata>(&self.index_path(path), "").await?.context(gone)?;
        Ok(Secret {
            origin: self.origin(path, &metadata.created_time),
            versions: self.read_versions(path, &metadata, is_current_only, entry).await?,
            custom_metadata: metadata.custom_metadata.unwrap_or_default(),
        })
    }

    async fn read_versions(
        &self,
        path: &str,
        metadata: &Metadata,
        is_current_only: bool,
        entry: &mut Entry,
    ) -> Result<Vec<Version>> {
        // Without the current version nothing is imported, because an older one would become current.
        let current = metadata.current_version;
        let Some(value) = self.read_version(path, current).await? else {
            entry.deleted.push("the current version is deleted in Vault, or there never was one".to_owned());
            return Ok(Vec::new());
        };
        let mut versions = vec![Version::new(current, &value)?];

        if let Some(expiring) = metadata.versions.get(&current).filter(|version| !version.deletion_time.is_empty()) {
            entry.problems.push(format!("its expiry at {} is not imported", expiring.deletion_time));
        }
        if is_current_only {
            return Ok(versions);
        }

        for number in metadata.versions.keys().rev().copied().filter(|number| *number < current) {
            if versions.len() == VERSIONS_MAX {
                entry.problems.push(format!("versions up to {number} are left out: the limit is {VERSIONS_MAX}"));
                break;
            }
            match self.read_version(path, number).await?.map(|value| Version::new(number, &value)) {
                Some(Ok(version)) => versions.push(version),
                Some(Err(cause)) => entry.problems.push(format!("version {number} is left out: {cause}")),
                None => entry.deleted.push(format!("version {number} is deleted in Vault")),
            }
        }
        versions.reverse();
        Ok(versions)
    }

    async fn read_version(&self, path: &str, number: u64) -> Result<Option<Box<RawValue>>> {
        let path = format!("{}data/{path}", self.mount);
        let version = self.server.get::<VersionData>(&path, &format!("?version={number}")).await?;
        Ok(version.map(|version| version.data))
    }

    /// The API path that lists a directory or describes a secret. In KV 1, the description is the value.
    fn index_path(&self, path: &str) -> String {
        let section = if self.is_versioned { "metadata/" } else { "" };
        format!("{}{section}{path}", self.mount)
    }

    fn origin(&self, path: &str, created_time: &str) -> u64 {
        let hash = digest(&SHA256, format!("{} {created_time} {path}", self.uuid).as_bytes());
        u64::from_be_bytes(hash.as_ref()[..8].try_into().expect("the slice has eight bytes"))
    }
}

impl Secret {
    /// Describes it for the planner, under the name of its copy. Adds the metadata that cannot be a tag to `problems`.
    pub fn into_resource(self, name: &str, problems: &mut Vec<String>) -> Resource {
        let Self { origin, versions, custom_metadata } = self;
        let version = |Version { number, value }| resource::Version {
            id: number.to_string(),
            content: Some(Content { value, ..Content::default() }),
            ..resource::Version::default()
        };

        let mut secret = Resource::new(Kind::Secret, name, History::Vault { origin });
        if !versions.is_empty() {
            secret.tags = Guard::Known(tags::of_metadata(custom_metadata, problems));
        }
        secret.versions = versions.into_iter().map(version).collect();
        secret
    }
}

impl Version {
    fn new(number: u64, value: &RawValue) -> Result<Self> {
        let value = value.get();
        let bytes = value.len();
        ensure!(value.starts_with('{'), "Vault returned no JSON object");
        ensure!(bytes <= VALUE_BYTES_MAX, "the value has {bytes} bytes, and the limit is {VALUE_BYTES_MAX}");
        Ok(Self { number, value: value.to_owned() })
    }
}
