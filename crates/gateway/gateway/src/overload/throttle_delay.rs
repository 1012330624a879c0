//! Delays rejections for too many calls, so that clients that retry at once do not increase the overload.

use crate::limits;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::sync::Semaphore;

/// The delayed rejections of a gateway.
pub(crate) struct ThrottleDelay {
    /// One permit for each waiting rejection.
    waiting: Semaphore,
    /// The number of delayed rejections so far.
    count: AtomicU32,
}

impl ThrottleDelay {
    /// Creates the state without waiting rejections.
    pub fn new() -> Self {
        Self { waiting: Semaphore::new(limits::DELAYED_REJECTIONS_MAX), count: AtomicU32::new(0) }
    }

    /// Waits, and longer on a flooded node. Does not wait if too many rejections already wait.
    pub async fn wait(&self, is_flooded: bool) {
        if let Ok(_permit) = self.waiting.try_acquire() {
            let longest = if is_flooded { limits::THROTTLE_DELAY_MAX } else { limits::THROTTLE_DELAY };
            tokio::time::sleep(self.spread(longest)).await;
        }
    }

    /// Adds jitter: returns a time between half of `longest` and all of it, evenly spread, so that calls that were
    /// rejected together do not return together.
    fn spread(&self, longest: Duration) -> Duration {
        // The fractions of the multiples of the golden ratio are evenly spread, whatever their number (Weyl's sequence).
        // This is 2^32 divided by that ratio, so the wrapping product is the fraction, scaled to a `u32`.
        const GOLDEN: u32 = 0x9E37_79B9;
        let part = self.count.fetch_add(1, Ordering::Relaxed).wrapping_mul(GOLDEN);
        longest.mul_f64(0.5 + f64::from(part) / f64::from(u32::MAX) / 2.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_that_begin_together_end_evenly_spread() {
        const LONGEST: Duration = Duration::from_millis(1_000);
        let throttle_delay = ThrottleDelay::new();
        let mut ends: Vec<_> = (0..1_000).map(|_| throttle_delay.spread(LONGEST)).collect();
        ends.sort();
        assert!(ends[0] >= LONGEST / 2 && ends[999] <= LONGEST);

        // With perfect spacing, the delays are 0.5 ms apart, and ten in a row span 4.5 ms.
        let most_at_once = ends.windows(10).map(|ten| ten[9] - ten[0]).min().expect("there are some");
        assert!(most_at_once > Duration::from_millis(2), "ten of a thousand end within {most_at_once:?}");
    }
}
