//! One run of a sweep: its cluster, the resources in use, and its findings.

use super::fixture::Fixture;
use super::plan::{Plan, Request};
use super::rules::Rules;
use super::state::State;
use super::subscriber::Subscriber;
use crate::requests::Outcomes;
use anyhow::{Result, ensure};
use tests::{Cluster, Options};

/// Number of calls after which a sweep moves to a new account. Each of the three nodes sends an account a burst of
/// 1,000 errors, and then only 100 a second.
const CALLS_PER_ACCOUNT_MAX: usize = 3_000;

/// A sweep in progress.
pub(super) struct Sweep {
    pub(super) cluster: Cluster,
    pub(super) plan: Plan,
    pub(super) rules: Rules,
    /// At least one for every implemented operation, in the order of the services.
    pub(super) requests: Vec<Request>,
    pub(super) fixture: Fixture,
    /// The violations so far, one line each.
    pub(super) findings: Vec<String>,
    subscriber: Subscriber,
    /// The expected state of the fixture's resources.
    state: State,
    /// The number of fixtures so far.
    fixtures: usize,
    /// The number of calls by the users of previous fixtures.
    calls: usize,
}

impl Sweep {
    /// Starts a cluster and creates the resources.
    pub(super) async fn start() -> Result<Self> {
        let plan = Plan::read()?;
        let rules = Rules::read()?;
        let cluster = Cluster::start_with(Options { notifications: true, ..Options::default() })?;
        let mut subscriber = Subscriber::start().await?;
        let mut fixture = Fixture::create(&cluster, &plan, &mut subscriber, 0).await?;
        let requests = plan.requests(&fixture.user).await?;
        let state = State::read(&plan, &rules, &requests, &mut fixture).await?;
        Ok(Self {
            cluster,
            plan,
            rules,
            requests,
            fixture,
            findings: Vec::new(),
            subscriber,
            state,
            fixtures: 1,
            calls: 0,
        })
    }

    /// Adds a finding if the resources have changed since the last check, and then goes on in a new account.
    /// `cause` names the calls since that check. With `may_add`, new resources do not count as a change.
    pub(super) async fn check_state(&mut self, cause: &str, may_add: bool) -> Result<()> {
        let state = State::read(&self.plan, &self.rules, &self.requests, &mut self.fixture).await?;
        let changes = self.state.changes(&state, may_add);
        self.state = state;
        if changes.is_empty() {
            return Ok(());
        }

        self.findings.push(format!("CHANGED by {cause}: {}", changes.join("; ")));
        self.replace_fixture().await
    }

    /// Adds a finding if a step has another verdict than the single call. `call` names the request.
    pub(super) fn check_entrances(&mut self, call: &str, outcomes: &Outcomes) {
        self.findings.extend(outcomes.difference().map(|difference| format!("OTHER VERDICT {call}: {difference}")));
    }

    /// Goes on in a new account if the nodes are about to delay the errors of this one.
    pub(super) async fn avoid_rate_limit(&mut self) -> Result<()> {
        if self.fixture.user.calls() < CALLS_PER_ACCOUNT_MAX {
            return Ok(());
        }
        self.check_state("a call that failed", false).await?;
        self.replace_fixture().await
    }

    async fn replace_fixture(&mut self) -> Result<()> {
        self.calls += self.fixture.user.calls();
        self.fixture = Fixture::create(&self.cluster, &self.plan, &mut self.subscriber, self.fixtures).await?;
        self.fixtures += 1;
        self.state = State::read(&self.plan, &self.rules, &self.requests, &mut self.fixture).await?;
        Ok(())
    }

    /// Fails if there are findings.
    pub(super) fn finish(self) -> Result<()> {
        let requests = self.requests.len();
        let calls = self.calls + self.fixture.user.calls();
        let findings = self.findings;
        let accounts = self.fixtures;
        let totals = format!("{requests} requests, {calls} calls, {accounts} accounts");
        ensure!(findings.is_empty(), "{} findings in {totals}:\n{}", findings.len(), findings.join("\n"));
        Ok(())
    }
}
