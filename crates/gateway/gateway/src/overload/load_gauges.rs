//! Publishes the node's load as metrics: its calls, their limit, and how long ready tasks wait for a thread.

use crate::overload::admission::Admission;
use crate::{limits, metrics};
use std::convert::Infallible;
use std::time::Duration;
use tokio::time::Instant;

/// Updates the gauges for as long as the gateway serves.
pub(crate) async fn publish(admission: &Admission) -> Infallible {
    let mut delay = Duration::ZERO;
    loop {
        let is_flooded = admission.is_flooded();
        let (running, waiting) = admission.counts();
        metrics::load(delay, admission.tenant_limit(), running, waiting);
        if running + waiting == 0 && !is_flooded {
            // An idle node has no delay, and measuring it would be most of the node's work.
            admission.next_call().await;
        }

        delay = task_delay().await;
    }
}

/// Returns how long a ready task waits until it runs, on average.
async fn task_delay() -> Duration {
    let mut waited = Duration::ZERO;
    for _ in 0..limits::DELAY_SAMPLES {
        tokio::time::sleep(limits::DELAY_SAMPLE_INTERVAL).await;
        let ready = Instant::now();
        tokio::task::yield_now().await; // runs after all ready tasks and one poll for I/O
        waited += ready.elapsed();
    }
    waited / limits::DELAY_SAMPLES
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_delay_is_the_time_for_which_a_ready_task_waits() {
        const OCCUPIED: Duration = Duration::from_millis(10);
        let others = tokio::spawn(async {
            loop {
                std::thread::sleep(OCCUPIED); // keeps the only thread busy
                tokio::task::yield_now().await;
            }
        });
        let waited = task_delay().await;
        others.abort();
        assert!(waited >= OCCUPIED, "{waited:?}");
    }
}
