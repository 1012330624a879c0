//! Makes the calls of one script, and reads what they have changed.

use super::cases::{Script, Step, is_command};
use super::coverage::own_operations;
use super::facts::{Facts, unquoted};
use super::histories::{Histories, Node, TIMEOUT};
use crate::requests::Outcome;
use crate::sweeps::CONCURRENCY;
use crate::sweeps::caller::Caller;
use crate::sweeps::fixture::Fixture;
use crate::sweeps::plan::{Members, Plan, Request};
use crate::sweeps::rules::{Patterns, Rules};
use crate::sweeps::storage::QUOTA;
use anyhow::{Context as _, Result, anyhow, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use proto::{OperationInfo, ServiceInfo};
use serde_json::{Value, json};
use tests::until_async;

/// What the other sweeps know about the operations.
pub(super) struct Operations {
    pub(super) plan: Plan,
    pub(super) rules: Rules,
    pub(super) requests: Vec<Request>,
}

/// A script, and its account.
pub(super) struct Player<'a> {
    pub(super) script: &'a Script,
    pub(super) fixture: Fixture,
}

/// The call of a step, and the reads that show it.
pub(super) struct Played {
    pub(super) call: Call,
    pub(super) reads: Vec<Call>,
}

/// A call without placeholders, which can be made at both sides of a fork.
pub(super) struct Call {
    label: String,
    target: Target,
    /// The JSON pointer to the part of the response that counts.
    part: String,
}

enum Target {
    Operation { service: &'static ServiceInfo, operation: &'static OperationInfo, body: Value },
    Command(Vec<String>),
}

impl Player<'_> {
    /// Makes the call of a step at the original cluster, and waits for its end.
    pub(super) async fn play(&mut self, step: &Step, operations: &Operations, histories: &Histories) -> Result<Played> {
        let call = self.call_and_keep(step, operations, histories).await?;
        if let Some(next) = &step.then {
            self.call_and_keep(next, operations, histories).await?;
        }

        let script = self.script;
        let mut reads = self.state_reads(operations, &script.shown_by)?;
        for read in &step.reads {
            let call = self.call(operations, &read.call, &read.request, &read.arguments)?;
            reads.push(Call { part: read.part.clone(), ..call });
        }
        if let Some(fact) = &step.until {
            self.wait_for(&self.fixture.expand_string(fact), &reads, histories.active()).await?;
        }
        Ok(Played { call, reads })
    }

    async fn call_and_keep(&mut self, step: &Step, operations: &Operations, histories: &Histories) -> Result<Call> {
        let node = Node { cluster: &histories.original, number: step.node };
        let caller = if step.by_other_account { &self.fixture.other } else { &self.fixture.root };
        let caller = caller.at(node.cluster, node.number);
        let call = self.call(operations, &step.call, &step.request, &step.arguments)?;
        let response =
            if step.retries { call.retry(&caller, node).await? } else { call.succeed(&caller, node).await? };

        for (name, pointer) in &step.keep {
            let value = unquoted(response.pointer(pointer).with_context(|| format!("{pointer} in {response}"))?);
            self.fixture.values.insert(format!("{name}_base64"), BASE64_STANDARD.encode(&value));
            self.fixture.values.insert(name.clone(), value);
        }
        Ok(call)
    }

    async fn wait_for(&self, fact: &str, reads: &[Call], node: Node<'_>) -> Result<()> {
        let polled = move || reads.iter().filter(move |read| fact.starts_with(&read.label));
        let holds = move || async move { self.facts(polled(), node).await.ok()?.has(fact).then_some(()) };
        if until_async(fact, TIMEOUT, holds).await.is_err() {
            let facts = self.facts(polled(), node).await?;
            ensure!(facts.has(fact), "timed out waiting for {fact}:{}", facts.summary());
        }
        Ok(())
    }

    /// Makes reads at a node. The code of an error is a fact, too.
    pub(super) async fn facts(&self, reads: impl IntoIterator<Item = &Call>, node: Node<'_>) -> Result<Facts> {
        let reads: Vec<&Call> = reads.into_iter().collect();
        let root = self.fixture.root.at(node.cluster, node.number);
        let calls = reads.iter().map(|read| read.send(&root, node));
        let outcomes: Vec<Outcome> = stream::iter(calls).buffered(CONCURRENCY).try_collect().await?;

        let mut facts = Facts::default();
        for (index, (read, outcome)) in reads.iter().zip(outcomes).enumerate() {
            let part = outcome.map(|response| response.pointer(&read.part).cloned().unwrap_or_default());
            facts.add(index, &read.label, &part.unwrap_or_else(|error| json!({"error": error.code})));
        }
        Ok(facts)
    }

    /// Returns those of these operations whose responses depend only on the account's state.
    pub(super) fn state_reads(&mut self, operations: &Operations, labels: &Patterns) -> Result<Vec<Call>> {
        self.calls(operations, |request| operations.rules.reads_state(request) && labels.has(&request.label()))
    }

    /// Returns some requests of the other sweeps.
    pub(super) fn calls(&mut self, operations: &Operations, is_wanted: impl Fn(&Request) -> bool) -> Result<Vec<Call>> {
        let wanted = operations.requests.iter().filter(|request| is_wanted(request));
        wanted.map(|request| self.call_of_request(&operations.plan, request)).collect()
    }

    fn call(&mut self, operations: &Operations, label: &str, members: &Members, arguments: &[String]) -> Result<Call> {
        if let Some(request) = operations.requests.iter().find(|request| request.label() == label) {
            return self.call_of_request(&operations.plan, &request.with(members));
        }

        let target = if is_command(label) {
            let words = label.split(' ').chain(arguments.iter().map(String::as_str));
            Target::Command(words.map(|word| self.fixture.expand_string(word)).collect())
        } else {
            let (_, service, operation) =
                own_operations().find(|(own, ..)| own == label).context("no such operation")?;
            Target::Operation { service, operation, body: self.fixture.expand(&Value::Object(members.clone())) }
        };
        Ok(Call { label: label.to_owned(), target, part: String::new() })
    }

    fn call_of_request(&mut self, plan: &Plan, request: &Request) -> Result<Call> {
        let body = plan.body(request, &mut self.fixture)?;
        let target = Target::Operation { service: request.service, operation: request.operation, body };
        Ok(Call { label: request.label(), target, part: String::new() })
    }

    /// Returns true for the two accounts of this script.
    pub(super) fn owns(&self, account: &str) -> bool {
        account == self.fixture.account.id || account == self.fixture.values["other_account"]
    }
}

impl Call {
    async fn retry(&self, caller: &Caller, node: Node<'_>) -> Result<Value> {
        let attempt = move || async move {
            match self.succeed(caller, node).await {
                Err(error) if !error.to_string().contains(QUOTA) => None,
                result => Some(result),
            }
        };
        match until_async(&self.label, TIMEOUT, attempt).await {
            Ok(result) => result,
            // The last attempt is for its error.
            Err(_) => self.succeed(caller, node).await,
        }
    }

    async fn succeed(&self, caller: &Caller, node: Node<'_>) -> Result<Value> {
        self.send(caller, node).await?.map_err(|error| anyhow!("{error:?}"))
    }

    async fn send(&self, caller: &Caller, node: Node<'_>) -> Result<Outcome> {
        match &self.target {
            Target::Operation { service, operation, body } => caller.call(service, operation, body).await,
            Target::Command(words) => Ok(Ok(node.run(words)?.json)),
        }
    }
}
