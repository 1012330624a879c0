//! The audit record of a call that a Deny stopped has CloudTrail's code, and names the resource by its stored ARN.
//! A step of WriteValues or GetValues has such a record too, with the request id of the whole call.

use super::fixture::USER;
use super::plan::Request;
use crate::requests::Entrance;
use anyhow::{Result, ensure};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;
use tests::Cluster;

/// A part of the message of a call that a Deny stopped.
const EXPLICIT_DENY: &str = "explicit deny";

/// The ARNs that were denied, by account and operation.
#[derive(Default)]
pub(super) struct Denied(BTreeMap<(String, String), BTreeSet<String>>);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Record {
    event_source: String,
    event_name: String,
    recipient_account_id: String,
    #[serde(rename = "requestID")]
    request_id: String,
    #[serde(default)]
    request_parameters: Value,
    #[serde(default)]
    error_code: String,
    #[serde(default)]
    error_message: String,
    #[serde(default)]
    resources: Vec<Value>,
}

impl Denied {
    pub(super) fn add(&mut self, account: &str, request: &Request, arn: &str) {
        self.0.entry((account.to_owned(), request.label())).or_default().insert(arn.to_owned());
    }

    /// Returns one finding for each operation with a wrong record.
    pub(super) fn check_records(&self, cluster: &Cluster) -> Result<Vec<String>> {
        let mut findings = BTreeMap::new();
        let mut checked = BTreeSet::new();
        let mut recorded = BTreeSet::new();
        let records = records(cluster)?;
        let entrances = entrances(&records);
        for record in records.into_iter().filter(|record| record.error_message.contains(EXPLICIT_DENY)) {
            let service = record.event_source.trim_end_matches(".amazonaws.com");
            let operation = format!("{service}:{}", record.event_name);
            let Some(denied) = self.0.get(&(record.recipient_account_id, operation.clone())) else { continue };

            let named: Vec<&str> = record.resources.iter().filter_map(|resource| resource["ARN"].as_str()).collect();
            if record.error_code != "AccessDenied" {
                findings
                    .insert(service.to_owned(), format!("AUDIT {service} records a denial as {}", record.error_code));
            }

            // The denial of another action, such as the use of a key by Parameter Store, has a record of its own.
            let is_own_action = record.error_message.contains(&format!(":{}", record.event_name));
            if is_own_action && !named.iter().any(|arn| denied.contains(*arn)) {
                let finding = format!("AUDIT {operation} names {named:?}, not {denied:?}");
                findings.insert(operation.clone(), finding);
            }
            let entrance = entrances.get(&record.request_id).copied().unwrap_or(Entrance::Single);
            recorded.insert((operation.clone(), entrance));
            checked.insert(operation);
        }

        for operation in &checked {
            for &entrance in Entrance::all_of(operation) {
                if !recorded.contains(&(operation.clone(), entrance)) {
                    let finding = format!("AUDIT {operation} has no record of a denial as {entrance:?}");
                    findings.insert(format!("{operation} {entrance:?}"), finding);
                }
            }
        }

        ensure!(checked.len() > 200, "only {} operations have the record of a denial", checked.len());
        Ok(findings.into_values().collect())
    }
}

/// Returns the entrance of each call of WriteValues and GetValues, by its request id.
fn entrances(records: &[Record]) -> BTreeMap<String, Entrance> {
    let entrance = |record: &Record| {
        let entrance = match record.event_name.as_str() {
            "WriteValues" if record.request_parameters["dryRun"] == true => Entrance::DryRun,
            "WriteValues" => Entrance::Write,
            "GetValues" => Entrance::Read,
            _ => return None,
        };
        Some((record.request_id.clone(), entrance))
    };
    records.iter().filter_map(entrance).collect()
}

/// Returns the records of the user's own calls that were explicitly denied or have steps, as one node has them.
fn records(cluster: &Cluster) -> Result<Vec<Record>> {
    let output = Command::new(tests::program()).args(["audit", "print"]).arg(&cluster.zones()[0].data).output()?;
    ensure!(output.status.success(), "failed to print the records: {}", String::from_utf8_lossy(&output.stderr));

    let records = String::from_utf8(output.stdout)?;
    let user = format!(r#""userName":"{USER}""#);
    // `invokedBy` marks a call that a service made on behalf of the user.
    let is_own = |line: &&str| line.contains(&user) && !line.contains("invokedBy");
    let is_wanted = |line: &&str| [EXPLICIT_DENY, "WriteValues", "GetValues"].iter().any(|text| line.contains(text));
    records.lines().filter(is_own).filter(is_wanted).map(|line| Ok(serde_json::from_str(line)?)).collect()
}
