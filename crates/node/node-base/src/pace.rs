//! Timer coalescing for the periodic tasks of a process. Waking a thread costs more than most of these tasks, so they
//! wake together, on a shared beat.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

const BEAT: Duration = Duration::from_millis(200);
/// Tasks with at least this interval use every fifth beat, so that an idle process sleeps through the others.
const SLOW_BEAT: Duration = Duration::from_secs(1);

/// Adjusts `interval` to end on a beat: the last one that is at most 100 ms late. An interval shorter than a beat stays
/// as it is.
pub fn aligned(interval: Duration) -> Duration {
    static FIRST: LazyLock<Instant> = LazyLock::new(Instant::now);
    align(FIRST.elapsed(), interval)
}

/// Sleeps for about `interval`: see [`aligned`].
pub async fn sleep(interval: Duration) {
    tokio::time::sleep(aligned(interval)).await;
}

fn align(now: Duration, interval: Duration) -> Duration {
    if interval < BEAT {
        return interval;
    }

    // Round the latest allowed end down to a beat. `now` is the time since the first beat.
    let latest = interval + BEAT / 2;
    let beat = if interval < SLOW_BEAT { BEAT } else { SLOW_BEAT };
    let past_beat = (now + latest).as_nanos() % beat.as_nanos();
    latest - Duration::from_nanos(u64::try_from(past_beat).expect("less than a beat"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_ends_at_a_beat() {
        // In milliseconds. `now + expected` is on a beat, except in the last row, whose interval is too short.
        let rows =
            [(0, 1_000, 1_000), (3, 250, 197), (99, 1_000, 901), (601, 2_000, 1_399), (901, 1_000, 1_099), (7, 50, 50)];
        for (now, interval, expected) in rows {
            let [now, interval, expected] = [now, interval, expected].map(Duration::from_millis);
            assert_eq!(align(now, interval), expected, "{interval:?} from {now:?}");
        }
    }
}
