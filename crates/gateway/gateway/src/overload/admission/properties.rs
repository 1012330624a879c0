//! Properties of admission control, on seeded cases.
//!
//! Loads run in simulated time, on a model of a node that serves its running calls in rounds, as read barriers and commits do.
//! A round has a fixed cost, and a cost for each call.

use super::tests::{Entering, account, admission};
use super::*;
use futures::FutureExt as _;
use std::hash::{DefaultHasher, Hasher as _};
use std::ops::Range;
use std::time::Duration;

const SEEDS: Range<u64> = 0..8;
const WARM_UP: Duration = Duration::from_secs(1);
const MEASURED: Duration = Duration::from_secs(2);

/// A seeded sequence of numbers.
struct Random(DefaultHasher);

impl Random {
    fn new(seed: u64) -> Self {
        let mut hasher = DefaultHasher::new();
        hasher.write_u64(seed);
        Self(hasher)
    }

    fn within(&mut self, range: Range<usize>) -> usize {
        self.0.write_u8(0);
        range.start + self.0.finish() as usize % range.len()
    }
}

/// The costs of the modelled node.
struct Model {
    round_time: Duration,
    call_time: Duration,
}

/// What happened after the warm-up.
struct Outcome {
    /// Completed calls, by account.
    completed: Vec<usize>,
    /// Calls that waited or were throttled, by account.
    delayed: Vec<usize>,
    longest_round: Duration,
}

impl Model {
    fn new(random: &mut Random) -> Self {
        let call_time = Duration::from_micros(random.within(300..600) as u64);
        Self { round_time: call_time * random.within(5..20) as u32, call_time }
    }

    /// Runs accounts with these numbers of callers. Each caller calls again after its response.
    fn run(&self, callers: &[usize]) -> Outcome {
        let accounts: Vec<_> = (0..callers.len()).map(account).collect();
        self.run_tenants(&accounts, callers)
    }

    fn run_tenants(&self, tenants: &[Tenant], callers: &[usize]) -> Outcome {
        let admission = Admission::new(&Limits::default());
        let mut state = admission.lock();
        let zeros = vec![0; callers.len()];
        let mut outcome = Outcome { completed: zeros.clone(), delayed: zeros, longest_round: Duration::ZERO };
        // A call whose receiver is dropped counts as cancelled.
        let mut receivers = Vec::new();

        let mut now = Instant::now();
        let measured_from = now + WARM_UP;
        while now < measured_from + MEASURED {
            let is_measured = now >= measured_from;
            for (number, tenant) in tenants.iter().enumerate() {
                let present = state.tenants.get(tenant).map_or(0, TenantCalls::count);
                for _ in present..callers[number] {
                    let arrival = state.arrive(tenant, now);
                    outcome.delayed[number] += usize::from(is_measured && !matches!(arrival, Ok(Arrival::Running(_))));
                    match arrival {
                        Ok(Arrival::Running(_)) => {}
                        Ok(Arrival::Waiting(receiver)) => receivers.push(receiver),
                        Err(Throttled) => break,
                    }
                }
            }
            check_invariants(&state);

            let started_at = now;
            now += self.round_time + self.call_time * state.running as u32;
            let running_of =
                |tenant: &Tenant| state.tenants.get(tenant).map_or(Vec::new(), |calls| calls.running.tickets());
            let round: Vec<_> = tenants.iter().map(running_of).collect();
            for (number, tickets) in round.into_iter().enumerate() {
                for ticket in &tickets {
                    state.end(&tenants[number], *ticket, now);
                }
                if is_measured {
                    outcome.completed[number] += tickets.len();
                    outcome.longest_round = outcome.longest_round.max(now - started_at);
                }
            }
        }
        outcome
    }
}

fn check_invariants(state: &State) {
    assert!(state.running <= state.running_max && state.waiting <= state.waiting_max);
    assert_eq!(state.running, state.tenants.values().map(|calls| calls.running.count()).sum::<usize>());
    assert_eq!(state.waiting, state.round_robin.iter().map(|tenant| state.waiting_of(tenant)).sum::<usize>());
    for (tenant, calls) in &state.tenants {
        assert!(calls.running.count() <= state.tenant_max);
        assert!(calls.waiting.is_empty() || !state.has_slot(tenant, Some(calls)), "a call waits beside a free slot");
    }
}

#[test]
fn equally_busy_accounts_get_the_throughput_of_one() {
    for seed in SEEDS {
        let mut random = Random::new(seed);
        let model = Model::new(&mut random);
        let accounts = random.within(2..9);
        let callers = random.within(8..120);

        // One account would fill every round up to its configured limit.
        let calls = (accounts * callers).min(Limits::default().calls_per_account_max);
        let alone = calls * MEASURED.div_duration_f64(model.round_time + model.call_time * calls as u32) as usize;
        let together: usize = model.run(&vec![callers; accounts]).completed.iter().sum();
        assert!(10 * together >= 9 * alone, "seed {seed}: {together} calls instead of {alone}");
    }
}

#[test]
fn no_call_waits_below_a_flood() {
    for seed in SEEDS {
        let mut random = Random::new(seed);
        let callers = [random.within(64..129), random.within(1..32), 1];
        assert_eq!(Model::new(&mut random).run(&callers).delayed, [0, 0, 0], "seed {seed}");
    }
}

#[test]
fn a_flood_at_most_doubles_the_latency_of_a_quiet_account() {
    for seed in SEEDS {
        let model = Model::new(&mut Random::new(seed));
        let alone = model.run(&[1]).longest_round;
        let flooded = model.run(&[1, 1_500]).longest_round;
        assert!(flooded <= 2 * alone, "seed {seed}: {flooded:?} instead of {alone:?}");
    }
}

#[test]
fn floods_get_equal_shares_and_a_small_burst_does_not_wait() {
    for seed in SEEDS {
        let mut random = Random::new(seed);
        let callers = [limits::EXEMPT_CALLS_MAX, 1_500, random.within(32..300)];
        let Outcome { completed, delayed, .. } = Model::new(&mut random).run(&callers);
        assert_eq!(delayed[0], 0, "seed {seed}");
        assert!(10 * completed[1].abs_diff(completed[2]) < completed[1], "seed {seed}: {completed:?}");
    }
}

#[test]
fn a_flood_without_credentials_lowers_the_limit_of_no_account() {
    let tenants = [account(0), account(1), Tenant::Unauthenticated];
    for seed in SEEDS {
        let mut random = Random::new(seed);
        let callers = [random.within(64..129), 1, 1_500];
        let Outcome { completed, delayed, .. } = Model::new(&mut random).run_tenants(&tenants, &callers);
        assert_eq!(delayed[..2], [0, 0], "seed {seed}");
        assert!(completed[2] < completed[0], "seed {seed}: {completed:?}");
    }
}

#[tokio::test]
async fn cancelled_calls_leak_no_slot() {
    for seed in SEEDS {
        let mut random = Random::new(seed);
        let admission = admission(random.within(1..16), random.within(1..8), random.within(4..32));
        let mut waiting: Vec<Entering> = Vec::new();
        let mut running = Vec::new();
        for _ in 0..1_000 {
            match random.within(0..5) {
                0 if !running.is_empty() => drop(running.swap_remove(random.within(0..running.len()))),
                // This call may have been sent a slot that it has not received yet.
                1 if !waiting.is_empty() => drop(waiting.swap_remove(random.within(0..waiting.len()))),
                2 => waiting.retain_mut(|entering| {
                    let Some(entered) = entering.as_mut().now_or_never() else { return true };
                    running.extend(entered.ok());
                    false
                }),
                _ => {
                    let admission = admission.clone();
                    let tenant = account(random.within(0..4));
                    waiting.push(Box::pin(tokio::task::unconstrained(async move { admission.enter(tenant).await })));
                }
            }
            check_invariants(&admission.lock());
        }

        drop((running, waiting));
        assert_eq!(admission.counts(), (0, 0), "seed {seed}");
        assert!(admission.lock().tenants.is_empty(), "seed {seed}");
    }
}
