//! Decides on the KMS key of a copy.

use super::conflict::{Conflict, Difference};
use super::planner::Planner;
use crate::Kind;
use crate::note::{Fate, GuardName};
use crate::resource::{Guard, History, ValueType};

/// The key of the versions that are written.
pub(super) struct Choice {
    /// The key that requests name. `None` keeps that of the copy, or takes the default key.
    pub named: Option<String>,
    /// True if a copy moves to the source's key, which takes a new version even for the same value.
    pub is_moved: bool,
    /// The customer managed key that the copy has now.
    pub present: Option<String>,
    /// The source's customer managed key, if the copy's new versions have it too.
    pub shared: Option<String>,
}

pub(super) fn choose(
    planner: &mut Planner<'_>,
    wanted: &Guard<Option<String>>,
    history: History,
) -> Result<Choice, Conflict> {
    let seen = planner.guard(|copy| &copy.key, &None);
    let present = seen.cloned().flatten();
    let has_key = match planner.plan.kind {
        Kind::Secret => planner.present.is_some(),
        Kind::Parameter => {
            let content = planner.versions().last().and_then(|version| version.content.as_ref());
            content.is_some_and(|content| content.value_type == ValueType::SecureString)
        }
    };

    if let Guard::Known(Some(key)) = wanted {
        let shared = Some(key.clone());
        if !has_key {
            return Ok(Choice { named: Some(key.clone()), is_moved: false, present, shared });
        }
        if present.as_deref().is_some_and(|present| present == key || is_same(present, key)) {
            return Ok(Choice { named: None, is_moved: false, present, shared });
        }

        match seen {
            Some(present) => planner.check_guard(present.as_deref(), None, Difference::Key)?,
            None => planner.check_overwrites(Difference::Unseen("key"))?,
        }
        if seen.is_none() {
            planner.note(GuardName::Key(None), Fate::ReplacedUnseen);
        }
        return Ok(Choice { named: Some(key.clone()), is_moved: true, present, shared });
    }

    // An import from AWS encrypts every version of a parameter under --key. Other copies keep the key that they have.
    let named = planner.mode.key.clone().filter(|_| !has_key || history == History::Numbered);
    let mut shared = None;
    match wanted {
        Guard::NotCarried(Some(key)) if named.as_ref().or(present.as_ref()).is_some_and(|own| is_same(own, key)) => {
            shared = Some(key.clone());
        }
        Guard::NotCarried(Some(key)) => planner.note(GuardName::Key(Some(key.clone())), Fate::NotCarried),
        Guard::CannotSee => planner.note(GuardName::Key(None), Fate::Unseen),
        Guard::Known(_) | Guard::NotCarried(None) | Guard::NotApplicable => {}
    }
    Ok(Choice { named, is_moved: false, present, shared })
}

impl Choice {
    /// Names the copy's key if a new version has another one.
    pub fn note_replacement(&self, planner: &mut Planner<'_>) {
        if let (Some(named), Some(present)) = (&self.named, &self.present)
            && named != present
            && !is_same(named, present)
        {
            planner.note(GuardName::Key(Some(present.clone())), Fate::Replaced);
        }
    }
}

/// True if both certainly name one key. An alias can name another key in each account, and each replica of a multi-Region key has a
/// policy of its own.
pub(crate) fn is_same(one: &str, other: &str) -> bool {
    if one.contains("alias/") || other.contains("alias/") {
        return false;
    }
    if one.starts_with("arn:") && other.starts_with("arn:") {
        return one == other;
    }

    let id = |key: &str| key.rsplit('/').next().unwrap_or_default().to_owned();
    id(one) == id(other) && !id(one).starts_with("mrk-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ids_prove_that_keys_are_the_same() {
        let arn = "arn:aws:kms:us-east-1:111122223333:key/1234";
        assert!(is_same(arn, arn) && is_same(arn, "1234") && is_same("1234", "1234"));
        assert!(!is_same(arn, "arn:aws:kms:eu-west-1:111122223333:key/1234"));
        assert!(!is_same("alias/app", "alias/app") && !is_same("alias/1234", "1234") && !is_same("mrk-1", "mrk-1"));
    }
}
