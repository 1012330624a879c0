//! Clients that do little else than read parameters.

use super::{PARAMETERS, PAUSE_MILLIS, Worker};
use crate::field::Busy;
use rand::Rng as _;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::time::sleep;

/// Share of writes at a read replica of a large cluster.
const WRITE_SHARE: f64 = 0.03;
/// Pause between two reads at a node that a fault aims at.
const PROBE_PAUSE: Duration = Duration::from_millis(60);

impl Worker {
    /// Reads the parameter that hurried workers write, whenever a fault aims at this node. It never waits for a write of its own.
    pub(crate) async fn probe(mut self) {
        while !self.place.has_ended() {
            if self.place.probed.load(Ordering::Relaxed) {
                let _busy = Busy::new(&self.field);
                let _ = self.get_parameter(0).await;
            }
            sleep(PROBE_PAUSE).await;
        }
    }

    /// Reads parameters, and rarely writes one, until its node ends. It never hurries.
    pub(crate) async fn read_mostly(mut self) {
        while !self.place.has_ended() {
            if self.field.is_loading() {
                let _busy = Busy::new(&self.field);
                let number = self.dice.random_range(0..PARAMETERS);
                if self.dice.random_bool(WRITE_SHARE) {
                    self.put_parameter(number).await;
                } else {
                    let _ = self.get_parameter(number).await;
                }
            }
            let pause = self.dice.random_range(PAUSE_MILLIS);
            sleep(Duration::from_millis(pause)).await;
        }
    }
}
