//! Observations of a cluster under load: terms, counters, rates, and the responses of a single node.

use super::ChaosRun;
use crate::{JsonClient, Refusal, metrics, until};
use anyhow::{Context, Result, ensure};
use serde_json::json;
use std::time::{Duration, Instant};

/// Timeout for any response, including errors. Nodes need up to 4.5 s, and a busy machine more.
const RESPONSE_TIME_MAX: Duration = Duration::from_secs(20);

impl ChaosRun {
    /// Returns the highest term that a node reports.
    pub fn term(&self) -> Result<u64> {
        let terms = self.running().into_iter().filter_map(|number| self.cluster().status(number).ok());
        terms.map(|status| status.term).max().context("no node says its term")
    }

    /// Returns the sum over all series of a counter at a node. 0 without a series.
    pub fn counter(&self, number: usize, name: &str) -> Result<u64> {
        let text = self.block_on(metrics(&self.cluster().zones()[number].metrics))?;
        let series = text
            .lines()
            .filter(|line| line.strip_prefix(name).is_some_and(|rest| rest.starts_with(' ') || rest.starts_with('{')));
        let values = series.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok());
        Ok(values.sum::<f64>() as u64)
    }

    /// Returns the number of responses per second over `time`.
    pub fn rate(&self, time: Duration) -> f64 {
        let before = self.history().answered();
        let begun = Instant::now();
        self.run_for(time);
        (self.history().answered() - before) as f64 / begun.elapsed().as_secs_f64()
    }

    /// Returns a node's responses to one attempt of a read and of a write.
    pub fn try_read_and_write(&self, number: usize) -> Result<[Result<(), Refusal>; 2]> {
        let cluster = self.cluster();
        let client = JsonClient::new(&cluster.zones()[number].endpoint, cluster.region(), cluster.credentials());
        let put = json!({"Name": "/alone", "Value": "x", "Type": "String", "Overwrite": true});
        let mut responses = Vec::new();
        for (operation, body) in [("GetParametersByPath", json!({"Path": "/alone"})), ("PutParameter", put)] {
            let begun = Instant::now();
            let invocation = uuid::Uuid::new_v4().to_string();
            let attempt = client.attempt("ssm", operation, &body, &invocation, 1);
            let asked = async { tokio::time::timeout(RESPONSE_TIME_MAX, attempt).await };
            let response = self.block_on(asked);
            let response =
                response.with_context(|| format!("{operation} at node {number}: nothing in {RESPONSE_TIME_MAX:?}"))?;
            let response =
                response.with_context(|| format!("{operation} at node {number} after {:?}", begun.elapsed()))?;
            responses.push(response.map(drop));
        }
        responses.try_into().ok().context("two were asked")
    }

    /// Checks that a node without a quorum rejects reads and writes as unavailable, in bounded time.
    pub fn check_unavailable(&mut self, number: usize) -> Result<()> {
        for response in self.try_read_and_write(number)? {
            let code = response.as_ref().map_err(|error| error.code.as_str());
            ensure!(code == Err("ServiceUnavailableException"), "node {number} alone: {response:?}");
        }
        Ok(())
    }

    /// Waits until every running node is ready.
    pub fn wait_all_ready(&self) -> Result<()> {
        self.running().into_iter().try_for_each(|number| self.wait_ready(number))
    }

    /// Waits until a node's log contains a string `times` times.
    pub fn wait_logged(&self, number: usize, text: &str, times: usize) -> Result<()> {
        let is_logged = || self.count_in_log(number, text).ok().filter(|count| *count >= times).map(drop);
        until(&format!("node {number} says {text:?}"), Duration::from_secs(60), is_logged)
    }

    /// Returns the number of occurrences of a string in a node's log.
    pub fn count_in_log(&self, number: usize, text: &str) -> Result<usize> {
        let log = std::fs::read(&self.cluster().zones()[number].log).context("failed to read a node's log")?;
        Ok(String::from_utf8_lossy(&log).matches(text).count())
    }
}
