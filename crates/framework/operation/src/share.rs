//! Resources shared through AWS RAM. The crate `ram` writes these rows. The service of a resource reads them as an
//! additional policy of the resource. A share can therefore only add permissions: an explicit deny wins, and the
//! caller's own account must allow the call.
//!
//! <https://docs.aws.amazon.com/ram/latest/userguide/getting-started-how-works.html>
//!
//! `docs/decisions/0060-a-share-is-one-more-policy.md` has the reasons.

use crate::Principal;
use state_machine::{AccountId, Arn, Key, KeyReader, Region, Table, Timestamp, View, Writes, access_version, scan_all};
use std::collections::BTreeSet;

/// A shareable resource.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SharedResource {
    /// The owner.
    pub owner: AccountId,
    /// Its service, such as `kms`.
    pub service: String,
    /// The resource part of its ARN, such as `key/1234abcd-…`.
    pub name: String,
}

/// A resource share.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShareId {
    /// The owner.
    pub owner: AccountId,
    /// A UUID.
    pub id: String,
}

/// A principal of a share.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recipient {
    /// An account, a user or a role.
    pub principal: Principal,
    /// True if it has access to the resources. False while its invitation is pending, or if it was rejected.
    pub has_access: bool,
}

impl SharedResource {
    /// A resource of `owner`.
    pub fn new(owner: &AccountId, service: &str, name: impl Into<String>) -> Self {
        Self { owner: owner.clone(), service: service.to_owned(), name: name.into() }
    }

    /// The resource with this ARN. `None` if the ARN contains no account.
    pub fn of(arn: &Arn) -> Option<Self> {
        Some(Self::new(&arn.account().parse().ok()?, arn.service(), arn.resource()))
    }

    /// Its ARN.
    pub fn arn(&self, region: &Region) -> Arn {
        Arn::new(&self.service, region, &self.owner, &self.name)
    }

    /// The rows of the resource's shares. The values are the allowed actions, separated by spaces. The condition follows in a
    /// second line, if there is one.
    fn shares(&self) -> Key {
        Key::of(Table::SharedResources, &self.owner).text(&self.service).text(&self.name)
    }

    /// The permissions that the shares give to other accounts, as a resource-based policy. `None` if nobody has access.
    /// `name` returns the name of a principal: for authorization it must be the id.
    pub fn policy(&self, view: &(impl View + ?Sized), name: impl Fn(&Principal) -> String) -> Option<String> {
        let mut statements = Vec::new();
        for (row, allowed) in scan_all(view, self.shares().as_bytes()) {
            // The key's parts are the owner, the service, the resource's name and the share's id.
            let [_, _, _, id] = key_parts(&row, Table::SharedResources);
            let share = ShareId { owner: self.owner.clone(), id };
            let with_access = share.recipients(view).into_iter().filter(|recipient| recipient.has_access);
            let names: Vec<String> = with_access.map(|recipient| name(&recipient.principal)).collect();

            let allowed = String::from_utf8(allowed).expect("actions are text");
            let (actions, condition) = match allowed.split_once('\n') {
                Some((actions, condition)) => (actions, format!(r#","Condition":{condition}"#)),
                None => (allowed.as_str(), String::new()),
            };

            if names.is_empty() {
                continue;
            }
            let principals = quoted(names.iter().map(String::as_str));
            let actions = quoted(actions.split(' '));
            statements.push(format!(
                r#"{{"Effect":"Allow","Principal":{{"AWS":{principals}}},"Action":{actions},"Resource":"*"{condition}}}"#
            ));
        }

        if statements.is_empty() {
            return None;
        }
        Some(format!(r#"{{"Version":"2012-10-17","Statement":[{}]}}"#, statements.join(",")))
    }

    /// Removes the resource from all shares. For the apply of commands that delete it, because a new resource can get
    /// the same name.
    pub fn unshare(&self, view: &(impl View + ?Sized), writes: &mut Writes) {
        let shares = scan_all(view, self.shares().as_bytes());
        for (row, _) in &shares {
            let [_, _, _, id] = key_parts(row, Table::SharedResources);
            ShareId { owner: self.owner.clone(), id }.remove_resource(writes, self);
        }

        if !shares.is_empty() {
            // Apply then rejects the pending proposals that these shares have authorized.
            access_version::raise(view, writes, &self.owner);
        }
    }
}

impl ShareId {
    fn rows(&self, table: Table) -> Key {
        Key::of(table, &self.owner).text(&self.id)
    }

    fn resource_row(&self, resource: &SharedResource) -> Key {
        self.rows(Table::ShareResources).text(&resource.service).text(&resource.name)
    }

    fn received_row(&self, receiver: &Principal) -> Key {
        Key::cluster(Table::SharesReceived).text(receiver.arn.account()).text(self.owner.as_str()).text(&self.id)
    }

    /// Adds a resource, for which the principals may do `actions`, such as `kms:Encrypt`. `condition` is the condition of a policy
    /// in JSON, or empty.
    pub fn add_resource(
        &self,
        writes: &mut Writes,
        resource: &SharedResource,
        actions: &[&str],
        condition: &str,
        at: Timestamp,
    ) {
        let actions = actions.join(" ");
        let allowed = if condition.is_empty() { actions } else { format!("{actions}\n{condition}") };
        writes.put(resource.shares().text(&self.id), allowed);
        writes.put(self.resource_row(resource), at.as_millis().to_be_bytes());
    }

    /// Ends the access to a resource, which stays in the list of the share's resources.
    pub fn end_access(&self, writes: &mut Writes, resource: &SharedResource) {
        writes.delete(resource.shares().text(&self.id));
    }

    /// Removes a resource.
    pub fn remove_resource(&self, writes: &mut Writes, resource: &SharedResource) {
        self.end_access(writes, resource);
        writes.delete(self.resource_row(resource));
    }

    /// The share's resources, each with the time when it was added.
    pub fn resources(&self, view: &(impl View + ?Sized)) -> Vec<(SharedResource, Timestamp)> {
        let resource = |(row, at): (Vec<u8>, Vec<u8>)| {
            let [_, _, service, name] = key_parts(&row, Table::ShareResources);
            let at = u64::from_be_bytes(at.as_slice().try_into().expect("a time is eight bytes"));
            (SharedResource { owner: self.owner.clone(), service, name }, Timestamp::from_millis(at))
        };
        scan_all(view, self.rows(Table::ShareResources).as_bytes()).into_iter().map(resource).collect()
    }

    /// The share's principals.
    pub fn recipients(&self, view: &(impl View + ?Sized)) -> Vec<Recipient> {
        let recipient = |(row, value): (Vec<u8>, Vec<u8>)| {
            let [_, _, id] = key_parts(&row, Table::ShareRecipients);
            // The value is a flag byte followed by the ARN.
            let (has_access, arn) = value.split_first().expect("a recipient has an ARN");
            let arn = std::str::from_utf8(arn).ok().and_then(|arn| arn.parse().ok()).expect("a recipient has an ARN");
            Recipient { principal: Principal { arn, id }, has_access: *has_access == 1 }
        };
        scan_all(view, self.rows(Table::ShareRecipients).as_bytes()).into_iter().map(recipient).collect()
    }

    /// Replaces the share's principals, and updates the index for [`Self::received`].
    pub fn set_recipients(&self, view: &(impl View + ?Sized), writes: &mut Writes, recipients: &[Recipient]) {
        for Recipient { principal, .. } in self.recipients(view) {
            writes.delete(self.rows(Table::ShareRecipients).text(&principal.id));
            writes.delete(self.received_row(&principal));
        }

        for Recipient { principal, has_access } in recipients {
            let value = [&[u8::from(*has_access)], principal.arn.as_str().as_bytes()].concat();
            writes.put(self.rows(Table::ShareRecipients).text(&principal.id), value);
            writes.put(self.received_row(principal), []);
        }
    }

    /// The shares with a principal of this account, with or without access.
    pub fn received(view: &(impl View + ?Sized), account: &AccountId) -> Vec<Self> {
        let share = |(row, _): (Vec<u8>, Vec<u8>)| {
            let [_, owner, id] = key_parts(&row, Table::SharesReceived);
            Self { owner: owner.parse().expect("a share has an account"), id }
        };
        scan_all(view, Key::of(Table::SharesReceived, account).as_bytes()).into_iter().map(share).collect()
    }

    /// True if a principal of this account has access to the share.
    pub fn is_open_to(&self, view: &(impl View + ?Sized), account: &AccountId) -> bool {
        let gives_access =
            |recipient: &Recipient| recipient.has_access && recipient.principal.arn.account() == account.as_str();
        self.recipients(view).iter().any(gives_access)
    }
}

/// The resources of a service that other accounts share with this one, sorted.
pub fn shared_with(view: &(impl View + ?Sized), account: &AccountId, service: &str) -> BTreeSet<SharedResource> {
    let shares = ShareId::received(view, account).into_iter().filter(|share| share.is_open_to(view, account));
    let resources = shares.flat_map(|share| share.resources(view)).map(|(resource, _)| resource);
    resources.filter(|resource| resource.service == service).collect()
}

/// Each resource of `owner` that is in a share, with that share.
pub fn shared_by(view: &dyn View, owner: &AccountId) -> Vec<(SharedResource, ShareId)> {
    let parse = |(row, _): (Vec<u8>, Vec<u8>)| {
        let [_, service, name, id] = key_parts(&row, Table::SharedResources);
        (SharedResource::new(owner, &service, name), ShareId { owner: owner.clone(), id })
    };
    scan_all(view, Key::of(Table::SharedResources, owner).as_bytes()).into_iter().map(parse).collect()
}

/// The parts of a row's key.
fn key_parts<const N: usize>(row: &[u8], table: Table) -> [String; N] {
    let mut reader = KeyReader::new(row, table).expect("a row of its table");
    std::array::from_fn(|_| reader.text().expect("a row of shares has texts"))
}

/// A JSON list of strings without special characters.
fn quoted<'a>(items: impl Iterator<Item = &'a str>) -> String {
    let quoted: Vec<String> = items.map(|text| format!("\"{text}\"")).collect();
    format!("[{}]", quoted.join(","))
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Tables;

    const OWNER: &str = "111122223333";
    const OTHER: &str = "444455556666";

    fn share(id: &str) -> ShareId {
        ShareId { owner: OWNER.parse().expect("an account"), id: id.to_owned() }
    }

    fn key(name: &str) -> SharedResource {
        SharedResource::new(&OWNER.parse().expect("an account"), "kms", name)
    }

    fn recipient(account: &str, has_access: bool) -> Recipient {
        let arn = format!("arn:aws:iam::{account}:root").parse().expect("an ARN");
        Recipient { principal: Principal { arn, id: account.to_owned() }, has_access }
    }

    fn change(tables: &mut Tables, change: impl FnOnce(&Tables, &mut Writes)) {
        let mut writes = Writes::new();
        change(tables, &mut writes);
        tables.commit(&writes);
    }

    #[test]
    fn a_resource_has_a_statement_for_each_accepted_share() {
        let mut tables = Tables::default();
        change(&mut tables, |tables, writes| {
            for (id, has_access) in [("a", true), ("b", false), ("c", true)] {
                let actions = ["kms:Encrypt", "kms:Decrypt"];
                let at = Timestamp::from_millis(7);
                share(id).add_resource(writes, &key("key/k"), &actions, "", at);
                share(id).set_recipients(tables, writes, &[recipient(OTHER, has_access)]);
            }
        });
        let statement = format!(
            r#"{{"Effect":"Allow","Principal":{{"AWS":["{OTHER}"]}},"Action":["kms:Encrypt","kms:Decrypt"],"Resource":"*"}}"#
        );
        let policy = key("key/k").policy(&tables, |principal| principal.id.clone()).expect("shared");
        assert_eq!(policy, format!(r#"{{"Version":"2012-10-17","Statement":[{statement},{statement}]}}"#));
        change(&mut tables, |tables, writes| share("a").set_recipients(tables, writes, &[]));
        change(&mut tables, |tables, writes| share("c").set_recipients(tables, writes, &[recipient(OTHER, false)]));
        assert_eq!(key("key/k").policy(&tables, |principal| principal.id.clone()), None);
    }

    #[test]
    fn a_statement_has_the_condition_of_its_permission() {
        let mut tables = Tables::default();
        let condition = r#"{"StringEquals":{"kms:EncryptionContext:a":"b"}}"#;
        change(&mut tables, |tables, writes| {
            share("a").add_resource(writes, &key("key/k"), &["kms:Encrypt"], condition, Timestamp::from_millis(7));
            share("a").set_recipients(tables, writes, &[recipient(OTHER, true)]);
        });
        let policy = key("key/k").policy(&tables, |principal| principal.id.clone()).expect("shared");
        assert!(policy.ends_with(&format!(r#""Action":["kms:Encrypt"],"Resource":"*","Condition":{condition}}}]}}"#)));
    }

    #[test]
    fn accounts_find_the_resources_shared_with_them() {
        let mut tables = Tables::default();
        let account = OTHER.parse().expect("an account");
        change(&mut tables, |tables, writes| {
            share("a").add_resource(writes, &key("key/k"), &["kms:Encrypt"], "", Timestamp::from_millis(7));
            share("a").set_recipients(tables, writes, &[recipient(OTHER, false)]);
        });
        assert_eq!(ShareId::received(&tables, &account), [share("a")]);
        assert!(shared_with(&tables, &account, "kms").is_empty());
        change(&mut tables, |tables, writes| share("a").set_recipients(tables, writes, &[recipient(OTHER, true)]));
        assert_eq!(shared_with(&tables, &account, "kms"), [key("key/k")].into());
        assert!(shared_with(&tables, &account, "ssm").is_empty());
        change(&mut tables, |tables, writes| share("a").set_recipients(tables, writes, &[]));
        assert_eq!(ShareId::received(&tables, &account), []);
    }

    #[test]
    fn a_deleted_resource_is_in_no_share() {
        let mut tables = Tables::default();
        let owner = OWNER.parse().expect("an account");
        change(&mut tables, |_, writes| {
            for (id, name) in [("a", "key/k"), ("b", "key/k"), ("b", "key/l")] {
                share(id).add_resource(writes, &key(name), &["kms:Encrypt"], "", Timestamp::from_millis(7));
            }
        });
        change(&mut tables, |tables, writes| key("key/none").unshare(tables, writes));
        assert_eq!(access_version::read(&tables, &owner), 0);
        change(&mut tables, |tables, writes| key("key/k").unshare(tables, writes));
        assert_eq!(access_version::read(&tables, &owner), 1);
        assert_eq!(share("a").resources(&tables), []);
        assert_eq!(share("b").resources(&tables), [(key("key/l"), Timestamp::from_millis(7))]);
    }
}
