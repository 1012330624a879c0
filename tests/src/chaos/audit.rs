//! Invariant I7: every response has a record in the audit trail of some node. An error's record has its code. A call
//! that was sent twice may have two records.

use crate::program;
use anyhow::{Context as _, Result, ensure};
use consistency::{Outcome, Record, Reply};
use serde::Deserialize;
use std::borrow::Cow;
use std::collections::{BTreeMap, HashSet};
use std::fs;
use std::path::Path;
use std::process::{Command, Output};

/// Number of records by error code. The code of a success is empty.
type Counts = BTreeMap<String, usize>;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct AuditRecord<'a> {
    #[serde(rename = "eventID", borrow)]
    event_id: Cow<'a, str>,
    #[serde(borrow, default)]
    error_code: Cow<'a, str>,
}

/// Returns a violation for each error code, or success, with more responses in `history` than audit records in these
/// data directories. Their nodes must have ended.
///
/// # Errors
/// If the trails cannot be read.
pub fn invariant_every_answer_is_in_a_trail(directories: &[&Path], history: &[Record]) -> Result<Vec<String>> {
    let mut trails = Vec::new();
    for directory in directories {
        let printed = audit("print", directory)?;
        let is_printed = printed.status.success()
            || lacks_other_trails(&printed)
            || lacks_only_final_blocks(&audit("verify", directory)?.stdout, directory)?;
        ensure!(is_printed, "audit print: {}", String::from_utf8_lossy(&printed.stderr));
        trails.push(String::from_utf8(printed.stdout).context("records are text")?);
    }
    Ok(missing(&count(trails.iter().flat_map(|trail| trail.lines())), history))
}

/// Returns what `lockstep audit verify` finds in the data directory of a node.
///
/// # Errors
/// If it cannot be started.
pub fn invariant_trails_are_whole(directory: &Path) -> Result<Option<String>> {
    let verified = audit("verify", directory)?;
    if lacks_other_trails(&verified) && !has_own_finding(&verified, directory)? {
        return Ok(None);
    }
    if lacks_only_final_blocks(&verified.stdout, directory)? {
        return Ok(None);
    }

    let output = [verified.stdout, verified.stderr].concat();
    let text = || format!("I7: {}: {}", directory.display(), String::from_utf8_lossy(&output));
    Ok((!verified.status.success()).then(text))
}

/// True if every node's trail has the same size at that node and at each keeper among these data directories. The nodes may be running.
pub fn are_trails_copied(directories: &[&Path]) -> bool {
    directories.iter().all(|owner| {
        // This file names the directory of the node's own trail.
        let Ok(own) = fs::read_to_string(owner.join("audit/own")) else { return false };
        let size_at = |directory: &Path| bytes(&directory.join("audit").join(&own));
        let mut keepers = directories.iter().filter(|directory| !directory.join("audit/partial").exists());
        keepers.all(|keeper| size_at(keeper) == size_at(owner))
    })
}

fn bytes(directory: &Path) -> u64 {
    let files = fs::read_dir(directory).into_iter().flatten().flatten();
    files.filter_map(|file| Some(file.metadata().ok()?.len())).sum()
}

fn audit(task: &str, directory: &Path) -> Result<Output> {
    Command::new(program()).args(["audit", task]).arg(directory).output().context("lockstep cannot be started")
}

/// True if the command has read the whole directory, and failed because its stopped node is no keeper.
fn lacks_other_trails(output: &Output) -> bool {
    String::from_utf8_lossy(&output.stderr).contains("lacks the audit records of other nodes")
}

/// True if `lockstep audit verify` has printed a finding about the node's own trail. The overview has no colon after a name.
fn has_own_finding(verified: &Output, directory: &Path) -> Result<bool> {
    let own = fs::read_to_string(directory.join("audit/own"))?;
    let text = String::from_utf8_lossy(&verified.stdout);
    Ok(text.contains(&format!("trail {own}:")) || text.contains(&format!("/{own}/")))
}

/// A node signs its final block as it stops. A keeper that is stopped next can hear of that block too late to fetch it, and has its
/// records only in a journal. True if all findings of `lockstep audit verify` are of this kind.
fn lacks_only_final_blocks(verified: &[u8], directory: &Path) -> Result<bool> {
    // The lines of the overview are indented.
    let text = String::from_utf8_lossy(verified);
    let findings: Vec<&str> = text.lines().filter(|line| !line.is_empty() && !line.starts_with(' ')).collect();

    for finding in &findings {
        let subject = finding.strip_prefix("trail ").and_then(|rest| rest.strip_suffix(" is missing"));
        let Some((trail, block)) = subject.and_then(|subject| subject.split_once(": block ")) else { return Ok(false) };
        let is_own = trail == fs::read_to_string(directory.join("audit/own"))?;
        let files = fs::read_dir(directory.join("audit").join(trail)).into_iter().flatten().flatten();
        let last_file = files.map(|file| file.file_name()).max();
        if is_own || last_file != Some(format!("{block:0>12}.journal").into()) {
            return Ok(false);
        }
    }
    Ok(!findings.is_empty())
}

fn missing(recorded: &Counts, history: &[Record]) -> Vec<String> {
    let mut answered: BTreeMap<&str, usize> = BTreeMap::new();
    for record in history {
        match &record.outcome {
            // The load's own remarks on a response are sentences, not codes.
            Some(Outcome::Answered(Reply::Refused(code))) if code.contains(' ') => {}
            Some(Outcome::Answered(Reply::Refused(code))) => *answered.entry(code).or_default() += 1,
            Some(Outcome::Answered(_)) => *answered.entry("").or_default() += 1,
            _ => {}
        }
    }

    let lacking = answered.into_iter().filter(|(code, count)| recorded.get(*code).copied().unwrap_or(0) < *count);
    lacking
        .map(|(code, count)| {
            format!("I7: {count} responses with code '{code}' have too few records in the audit trails: {recorded:?}")
        })
        .collect()
}

/// Counts different records. Keepers have copies of the others' trails.
fn count<'a>(records: impl Iterator<Item = &'a str>) -> Counts {
    let mut counts = Counts::new();
    let mut seen = HashSet::new();
    for record in records {
        // The last line of a killed process may be incomplete. The client then got no response.
        let Ok(AuditRecord { event_id, error_code }) = serde_json::from_str(record) else { continue };
        if seen.insert(event_id) {
            *counts.entry(error_code.into_owned()).or_default() += 1;
        }
    }
    counts
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chaos::{Call, Resource};

    fn answered(response: Reply) -> Record {
        Record {
            client: 1,
            node: None,
            resource: Resource::Key(1),
            call: Call::DescribeKey,
            invoked: 1,
            ended: Some(2),
            outcome: Some(Outcome::Answered(response)),
        }
    }

    #[test]
    fn a_keeper_may_lack_only_the_final_block_of_a_peer() -> Result<()> {
        let directory = crate::scratch();
        let trails = directory.path().join("audit");
        for trail in ["1-own", "2-peer"] {
            fs::create_dir_all(trails.join(trail))?;
            fs::write(trails.join(trail).join("000000000002.journal"), "")?;
        }
        fs::write(trails.join("own"), "1-own")?;

        for (findings, is_tolerated) in [
            ("trail 2-peer: block 2 is missing\n", true),
            ("trail 2-peer: block 1 is missing\n", false),
            ("trail 2-peer: block 3 is missing\n", false),
            ("trail 1-own: block 2 is missing\n", false),
            ("trail 2-peer: block 2 is missing\nanother finding\n", false),
            ("", false),
        ] {
            let verified = format!(" trail  blocks\n{findings}");
            assert_eq!(lacks_only_final_blocks(verified.as_bytes(), directory.path())?, is_tolerated, "{findings}");
        }
        Ok(())
    }

    #[test]
    fn a_response_without_a_record_is_found() {
        let rejected = || answered(Reply::Refused("DisabledException".to_owned()));
        let line = |id: u8, error: &str| format!("{{\"eventID\":\"{id}\"{error}}}\n");
        let good = line(1, "");
        let bad = line(2, ",\"errorCode\":\"DisabledException\"");
        for (log, history, violation_count) in [
            (String::new(), vec![], 0),
            (good.clone(), vec![answered(Reply::Done)], 0),
            (good.clone() + &bad, vec![answered(Reply::Done), rejected()], 0),
            (good.clone() + &good, vec![answered(Reply::Done), rejected()], 1),
            (good.clone() + &bad, vec![rejected(), rejected()], 1),
            (good.clone() + &good, vec![answered(Reply::Done), answered(Reply::Done)], 1),
            (bad[..bad.len() - 4].to_owned(), vec![rejected()], 1),
            (String::new(), vec![answered(Reply::Refused("opened to something else".to_owned()))], 0),
        ] {
            let missing = missing(&count(log.lines()), &history);
            assert_eq!(missing.len(), violation_count, "{log}: {missing:?}");
        }
    }
}
