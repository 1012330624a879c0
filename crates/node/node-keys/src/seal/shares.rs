//! Collects the key shares that operators submit to a node, until there are enough to unseal it or to open a file.

use crate::limits;
use crypto::{RootSeal, Share, SharesKey, SharesMacKey, SharesSeal};
use node_base::NodeError;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// The shares of one node. In memory only.
#[derive(Default)]
pub struct GivenShares(Mutex<Given>);

#[derive(Default)]
struct Given {
    sets: Vec<GivenSet>,
    /// The sets that commands have lacked, the last one first.
    asked: Vec<SharesKey>,
    /// The seal of the previous start in this process. It needs no shares, nor anything else.
    open: Option<Arc<RootSeal>>,
}

/// The shares of one set.
struct GivenSet {
    key: SharesKey,
    shares: Vec<Share>,
    /// The seal's key, once enough shares are known.
    seal: Option<Arc<SharesSeal>>,
    last_given_at: Instant,
}

/// How many shares a node has, and how many it needs to unseal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Progress {
    /// The distinct shares that were entered so far.
    pub given: usize,
    /// The set's threshold.
    pub needed: usize,
}

impl Progress {
    pub(crate) fn is_complete(self) -> bool {
        self.given >= self.needed
    }
}

impl GivenShares {
    /// Takes one more share. It must be of one of the sets `keys`, or of one that was asked for. The same share counts once.
    ///
    /// # Errors
    /// When the share cannot be used. If enough shares do not fit together, all are dropped, since the wrong one cannot
    /// be found.
    pub fn give(&self, keys: &[SharesKey], text: &str) -> Result<Progress, NodeError> {
        let share = Share::parse(text).map_err(|cause| NodeError::Refused(cause.to_string()))?;
        let mut given = self.given();
        if keys.is_empty() && given.asked.is_empty() {
            return Err(NodeError::Refused("this node has no seal with shares".to_owned()));
        }
        let Some(&key) = keys.iter().chain(&given.asked).find(|key| key.check(&share).is_ok()) else {
            return Err(NodeError::Refused("no seal of this node has this share".to_owned()));
        };

        if given.set(&key).is_none() {
            given.sets.push(GivenSet { key, shares: Vec::new(), seal: None, last_given_at: Instant::now() });
        }
        given.sets.iter_mut().find(|set| set.key == key).expect("the set was added").take(share)
    }

    /// Accepts the shares of this set from now on, also if no seal of the node has it.
    pub fn ask_for(&self, key: SharesKey) -> Progress {
        let progress = self.progress(&key);
        let mut given = self.given();
        given.asked.retain(|asked| *asked != key);
        given.asked.insert(0, key);
        given.asked.truncate(limits::ASKED_SETS_MAX);
        progress
    }

    /// The seal of a set; `None` while there are too few shares.
    pub(crate) fn seal(&self, key: &SharesKey) -> Option<Arc<SharesSeal>> {
        self.given().set(key)?.seal.clone()
    }

    /// The MAC key of a set; `None` while there are too few shares.
    pub fn mac_key(&self, key: &SharesKey) -> Option<SharesMacKey> {
        self.seal(key)?.mac_key().cloned()
    }

    /// How many shares of a set the node has.
    pub(crate) fn progress(&self, key: &SharesKey) -> Progress {
        self.given().set(key).map_or(Progress { given: 0, needed: key.needed.into() }, GivenSet::progress)
    }

    /// Keeps the node's seal open for its next start.
    pub fn keep_open(&self, seal: Arc<RootSeal>) {
        self.given().open = Some(seal);
    }

    /// The seal that was kept open.
    pub(super) fn open(&self) -> Option<Arc<RootSeal>> {
        self.given().open.clone()
    }

    /// Wipes the shares, the key that they gave, and the seal that was kept open.
    pub fn forget(&self) {
        *self.given() = Given::default();
    }

    /// Wipes the sets whose last share was given this long ago.
    pub fn forget_older_than(&self, age: Duration) {
        self.given().sets.retain(|set| set.last_given_at.elapsed() < age);
    }

    fn given(&self) -> MutexGuard<'_, Given> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Given {
    fn set(&self, key: &SharesKey) -> Option<&GivenSet> {
        self.sets.iter().find(|set| set.key == *key)
    }
}

impl GivenSet {
    fn take(&mut self, share: Share) -> Result<Progress, NodeError> {
        // A share is not verified once the set is complete, so it must not prolong the life of the key.
        if self.seal.is_some() {
            return Ok(self.progress());
        }
        self.last_given_at = Instant::now();
        if self.shares.iter().all(|known| known.number() != share.number()) {
            self.shares.push(share);
        }

        if self.progress().is_complete() {
            let combined = self.key.combine(&std::mem::take(&mut self.shares));
            let seal = combined
                .map_err(|cause| NodeError::Refused(format!("{cause}. All were forgotten: give them again")))?;
            self.seal = Some(Arc::new(seal));
        }
        Ok(self.progress())
    }

    fn progress(&self) -> Progress {
        let needed = self.key.needed.into();
        Progress { given: if self.seal.is_some() { needed } else { self.shares.len() }, needed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(shares: &[Share]) -> Vec<String> {
        let text = |share: &Share| String::from_utf8(share.to_text().expose_secret().to_vec()).expect("a string");
        shares.iter().map(text).collect()
    }

    #[test]
    fn a_node_counts_each_share_once() {
        let (key, shares) = SharesKey::split(2, 3).expect("shares");
        let given = GivenShares::default();
        let texts = texts(&shares);
        let progress = |given, needed| Progress { given, needed };
        assert_eq!(given.progress(&key), progress(0, 2));
        for _ in 0..2 {
            assert_eq!(given.give(&[key], &texts[0]).expect("taken"), progress(1, 2));
            assert!(given.seal(&key).is_none());
        }
        assert_eq!(given.give(&[key], &texts[2]).expect("taken"), progress(2, 2));
        assert!(given.seal(&key).is_some());
        assert_eq!(given.give(&[key], &texts[1]).expect("one too many"), progress(2, 2));
        given.forget();
        assert!(given.seal(&key).is_none());
    }

    #[test]
    fn shares_that_were_asked_for_are_taken_and_expire() {
        let (key, shares) = SharesKey::split(2, 2).expect("shares");
        let given = GivenShares::default();
        given.ask_for(key);
        for text in texts(&shares) {
            given.give(&[], &text).expect("taken");
        }
        given.forget_older_than(limits::GIVEN_SHARES_LIFETIME);
        assert!(given.seal(&key).is_some());
        given.forget_older_than(Duration::ZERO);
        assert!(given.seal(&key).is_none());
    }

    #[test]
    fn a_share_of_another_set_is_rejected() {
        let (key, _) = SharesKey::split(2, 3).expect("shares");
        let (_, others) = SharesKey::split(2, 3).expect("shares");
        let given = GivenShares::default();
        for (keys, text, expected) in [
            (&[key][..], texts(&others)[0].as_str(), "no seal of this node has this share"),
            (&[], &texts(&others)[0], "this node has no seal with shares"),
            (&[key], "lockstep-share-01", "this is no share, or it is mistyped"),
        ] {
            assert_eq!(given.give(keys, text).expect_err("refused").to_string(), expected);
        }
    }
}
