//! Regions that callers name and this process does not serve yet. `lockstep dev` follows them over the admin socket, and starts
//! a node of each in every zone.

use std::collections::BTreeSet;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// The requests, and the Regions that are served.
#[derive(Default)]
pub(crate) struct RegionRequests {
    /// Requested and not served yet. `lockstep dev` is the only receiver.
    requested: watch::Sender<BTreeSet<String>>,
    /// Regions whose node exists in this process and is not served yet.
    starting: watch::Sender<BTreeSet<String>>,
    served: watch::Sender<BTreeSet<String>>,
}

impl RegionRequests {
    /// Everything that is requested: now, and after every change.
    pub(crate) fn follow(&self) -> watch::Receiver<BTreeSet<String>> {
        let mut requested = self.requested.subscribe();
        requested.mark_changed();
        requested
    }

    /// Requests a Region. False when no receiver is left: the Region will not start.
    pub(crate) fn request(&self, region: &str) -> bool {
        self.requested.send_if_modified(|requested| requested.insert(region.to_owned()));
        self.requested.receiver_count() > 0
    }

    /// Waits until the Region is served. False when `wait_max` passed first; the next request starts anew then.
    pub(crate) async fn wait_served(&self, region: &str, wait_max: Duration) -> bool {
        let mut served = self.served.subscribe();
        let is_served = timeout(wait_max, served.wait_for(|served| served.contains(region))).await.is_ok();
        if !is_served {
            self.withdraw(region);
        }
        is_served
    }

    /// Records that this process has got a node of a Region, or has given it up.
    pub(crate) fn set_starting(&self, region: &str, is_starting: bool) {
        self.starting.send_if_modified(|starting| match is_starting {
            true => starting.insert(region.to_owned()),
            false => starting.remove(region),
        });
    }

    /// Waits until every Region with a node in this process is served. Returns one that is not, when `wait_max` passed first.
    pub(crate) async fn wait_all_served(&self, wait_max: Duration) -> Result<(), String> {
        let _ = timeout(wait_max, self.starting.subscribe().wait_for(BTreeSet::is_empty)).await;
        self.starting.borrow().first().cloned().map_or(Ok(()), Err)
    }

    /// Records that a Region is served from now on.
    pub(crate) fn set_served(&self, region: &str) {
        self.served.send_if_modified(|served| served.insert(region.to_owned()));
        self.set_starting(region, false);
        self.withdraw(region);
    }

    /// True if the Region is served.
    pub(crate) fn is_served(&self, region: &str) -> bool {
        self.served.borrow().contains(region)
    }

    fn withdraw(&self, region: &str) {
        self.requested.send_if_modified(|requested| requested.remove(region));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EU: &str = "eu-west-1";

    #[tokio::test]
    async fn a_region_is_requested_until_it_is_served() {
        let requests = RegionRequests::default();
        assert!(!requests.request(EU), "nobody follows");
        let mut followed = requests.follow();
        followed.changed().await.expect("what was requested before");
        assert!(followed.borrow_and_update().contains(EU) && requests.request(EU));
        assert!(!followed.has_changed().expect("alive"), "the same request again");

        let moment = Duration::from_millis(10);
        let long = Duration::from_secs(20);
        assert!(!requests.wait_served(EU, moment).await);
        assert!(followed.borrow_and_update().is_empty(), "a request that timed out");
        assert!(requests.request(EU) && followed.has_changed().expect("alive"), "the next one starts anew");

        let (waited, ()) = tokio::join!(requests.wait_served(EU, long), async { requests.set_served(EU) });
        assert!(waited && requests.is_served(EU) && followed.borrow_and_update().is_empty());
    }
}
