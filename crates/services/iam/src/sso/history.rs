//! The names and the id by which audit records know a person.

use super::{people, sessions};
use crate::{Iam, tables};
use access_history::Person;
use operation::Call;
use state_machine::{Timestamp, View};

impl Iam {
    /// Looks up the name or unique id of a user, or any name of somebody who has signed in, in the caller's account.
    pub fn person_in_records(&self, view: &dyn View, call: &Call, name: &str) -> Person {
        let account = &call.caller.account;
        // A history outlasts a sign-in, so expired ones count.
        let signed_in =
            people::matching(view, account, name, Timestamp::default()).into_iter().map(|person| person.name);
        // These are the names whose sessions RevokeSessions ends, which a history reports as the person's own.
        let mut names = sessions::other_names(view, call, name);
        names.extend(signed_in.chain([name.to_owned()]));

        let id = match tables::user(view, account, name) {
            Some(user) => Some(user.id),
            None if name == "root" => Some(account.to_string()),
            None => name.starts_with(Person::USER_ID_PREFIX).then(|| name.to_owned()),
        };
        Person { names, id }
    }
}
