//! The ready file, which describes a running development cluster for programs.

use super::layout::Layout;
use crate::status::NodeStatus;
use anyhow::Result;
use serde::Serialize;
use std::path::Path;

/// The ready file.
#[derive(Debug, Serialize)]
pub struct Ready<'a> {
    /// The cluster's endpoint for clients.
    pub endpoint: &'a str,
    /// The first Region.
    pub region: &'a str,
    /// The Regions at the start. Other Regions start at their first request.
    pub regions: Vec<&'a str>,
    pub account: &'a str,
    pub nodes: Vec<ReadyNode<'a>>,
}

/// One zone: its process, and its node in the first Region.
#[derive(Debug, Serialize)]
pub struct ReadyNode<'a> {
    pub name: &'a str,
    pub zone: &'a str,
    pub pid: Option<u32>,
    /// The endpoint of this node alone.
    pub endpoint: String,
    pub metrics: String,
    /// Where revocation lists and OCSP are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revocation: Option<String>,
    pub role: Option<&'a str>,
    /// The command line that restarts it.
    pub start: Vec<String>,
    pub data: &'a Path,
    pub log: &'a Path,
}

impl<'a> Ready<'a> {
    /// Describes a running cluster.
    ///
    /// # Errors
    /// If a path is not UTF-8.
    pub fn new(endpoint: &'a str, layout: &'a Layout, nodes: &'a [NodeStatus]) -> Result<Self> {
        let node = |(zone, status): (&'a super::layout::Zone, &'a NodeStatus)| {
            Ok(ReadyNode {
                name: &zone.name,
                zone: &zone.zone,
                pid: status.pid,
                endpoint: zone.endpoint(),
                metrics: format!("http://{}", zone.metrics),
                revocation: zone.revocation.map(|address| format!("http://{address}")),
                role: status.role.as_deref(),
                start: zone.start_line()?,
                data: &zone.data,
                log: &zone.log,
            })
        };

        // `nodes` is ordered by Region, so this pairs each zone with its node in the first Region.
        let nodes = layout.zones.iter().zip(nodes).map(node).collect::<Result<_>>()?;
        Ok(Self { endpoint, region: &layout.region, regions: layout.regions(), account: &layout.account, nodes })
    }

    /// True if the file at `path` is a ready file.
    pub fn is_at(path: &Path) -> bool {
        let text = std::fs::read(path).unwrap_or_default();
        let document: serde_json::Value = serde_json::from_slice(&text).unwrap_or_default();
        document["endpoint"].is_string() && document["nodes"].is_array()
    }

    /// Writes the file atomically.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn write(&self, path: &Path) -> Result<()> {
        let path = std::path::absolute(path)?;
        Ok(node::DataDirectory::replace(&path, serde_json::to_string_pretty(self)?.as_bytes())?)
    }
}
