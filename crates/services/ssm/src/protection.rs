//! Reads the [`Protection`] of a parameter's value.

use crate::review::ciphertext;
use crate::tables::{self, VersionRecord};
use kms::Protection;
use operation::Call;
use state_machine::View;

/// How a parameter of the caller's account is protected, for a write that names `key_name` or else keeps its key. It authorizes
/// nothing.
pub fn protection(view: &dyn View, call: &Call, name: &str, key_name: Option<&str>) -> Protection {
    let account = &call.caller.account;
    let Some(newest) = tables::parameter(view, account, name).and_then(|parameter| parameter.newest) else {
        return Protection::default();
    };

    let key_of = |version: &VersionRecord| ciphertext(version).map(|blob| Protection::key_of(view, call, &blob));
    let key = key_of(&newest);
    let next_name = key_name.or(key.is_some().then_some(newest.key_id.as_str()));
    let next_key = next_name.and_then(|name| kms::target_arn(view, call, name)).map(|arn| arn.to_string());

    // A version that has left the history may have had any key.
    let has_next_key =
        |number| tables::previous_version(view, account, name, number).is_some_and(|old| key_of(&old) == next_key);
    let is_covered = key == next_key && (1..newest.version).all(has_next_key);

    Protection {
        version: newest.version.to_string(),
        written_at: newest.modified_at,
        key,
        previous_version: None,
        key_name: newest.key_id,
        next_key,
        is_covered,
    }
}
