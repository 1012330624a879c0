//! Whom a name stands for, and the keys and grants of their IAM user.
//!
//! The user stays, because a key policy may name nobody else. So do its groups and other policies, which may have a Deny.

use super::report::{Finding, Kind, Report};
use crate::account::{Account, all_entries, entries, text};
use crate::list;
use access_history::History;
use anyhow::{Context as _, Result, ensure};
use jiff::Timestamp;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use transfer::CallError;

/// The users and managed policies of the account.
pub(super) struct Identities {
    pages: Vec<Value>,
    /// The ARNs of the policies that are as `grant` creates them, and so have no Deny.
    grants: BTreeSet<String>,
}

impl Identities {
    pub async fn read(account: &Account) -> Result<Self> {
        let request = json!({"Filter": ["User", "LocalManagedPolicy"], "MaxItems": list::PAGE_MAX});
        let pages = account.pages("GetAccountAuthorizationDetails", request).await?;
        let grants = list::recognize_all(&pages)?.into_keys().map(str::to_owned).collect();
        Ok(Self { pages, grants })
    }

    /// The user with this unique id.
    pub fn user(&self, id: &str) -> Option<&Value> {
        all_entries(&self.pages, "UserDetailList").find(|user| user["UserId"] == id)
    }

    fn user_named(&self, name: &str) -> Option<&Value> {
        all_entries(&self.pages, "UserDetailList").find(|user| text(&user["UserName"]).eq_ignore_ascii_case(name))
    }

    fn describe(&self, user: &Value) -> User {
        let attached = entries(&user["AttachedManagedPolicies"]).iter().map(|policy| text(&policy["PolicyArn"]));
        let (grants, managed): (Vec<_>, Vec<_>) = attached.partition(|arn| self.grants.contains(*arn));
        let inline = entries(&user["UserPolicyList"]).iter().map(|policy| text(&policy["PolicyName"]));
        let policies = managed.into_iter().chain(inline).map(|name| format!("the policy {name}"));
        let groups = entries(&user["GroupList"]).iter().map(|name| format!("the group {}", text(name)));
        User {
            id: text(&user["UserId"]).to_owned(),
            name: text(&user["UserName"]).to_owned(),
            created_at: time(&user["CreateDate"]),
            grants: grants.into_iter().map(str::to_owned).collect(),
            other_rights: policies.chain(groups).collect(),
        }
    }
}

struct User {
    id: String,
    name: String,
    created_at: Option<Timestamp>,
    /// The ARNs of their policies.
    grants: BTreeSet<String>,
    /// Groups and other policies, for people.
    other_rights: Vec<String>,
}

pub(super) struct Person {
    pub name: String,
    /// Their last sign-in has not expired. It may have been revoked.
    pub is_signed_in: bool,
    /// False while a node of release 0.3.0 or older is a member.
    pub is_revocable_by_origin: bool,
    user: Option<User>,
}

impl Person {
    /// Fails for a name that nobody has or had, and for the caller, who could not finish without credentials.
    pub async fn find(
        account: &Account,
        identities: &Identities,
        name: &str,
        search: &impl AsyncFn() -> Result<History>,
    ) -> Result<Self> {
        let user = identities.user(name).or_else(|| identities.user_named(name)).map(|user| identities.describe(user));
        ensure!(
            user.is_some() || (name != account.id && !name.eq_ignore_ascii_case("root")),
            "the root user cannot be offboarded. Replace its keys with `lockstep operator credential`"
        );

        let matched = account.call("lockstep", "ListSignedInPeople", &json!({"Person": name})).await?;
        // An older node does not say who the caller is.
        let caller = account.call("sts", "GetCallerIdentity", &json!({})).await?;
        let is_caller = matched["IsCaller"] == true || user.as_ref().is_some_and(|user| caller["UserId"] == user.id);
        ensure!(!is_caller, "your own credentials come from {name}. Use those of another administrator");

        let is_signed_in = !entries(&matched["People"]).is_empty();
        if user.is_none() && !is_signed_in {
            let history = search().await?;
            ensure!(
                history.calls > 0 || !history.user_ids.is_empty(),
                "no IAM user, sign-in or audit record of this account and Region has the name {name}. Check its \
                 spelling. `lockstep sessions revoke` also takes names that only another cluster knows"
            );
        }
        let is_revocable_by_origin = matched["RevokesByOrigin"] == true;
        Ok(Self { name: name.to_owned(), is_signed_in, is_revocable_by_origin, user })
    }

    pub fn user_id(&self) -> Option<&str> {
        Some(&self.user.as_ref()?.id)
    }

    pub fn created_at(&self) -> Option<Timestamp> {
        self.user.as_ref()?.created_at
    }

    pub async fn deactivate_keys(&self, account: &Account, report: &mut Report) {
        let Some(user) = &self.user else { return };
        let keys = report.check("list the access keys", access_keys(account, &user.name).await);
        for (id, _) in keys.into_iter().flatten().filter(|(_, is_active)| *is_active) {
            let request = json!({"UserName": user.name, "AccessKeyId": id, "Status": "Inactive"});
            report.check(&format!("deactivate {id}"), account.iam("UpdateAccessKey", request).await);
        }
    }

    pub async fn detach_grants(&self, account: &Account, report: &mut Report) {
        let Some(user) = &self.user else { return };
        for arn in &user.grants {
            let request = json!({"UserName": user.name, "PolicyArn": arn});
            report.check(&format!("detach {arn}"), account.iam("DetachUserPolicy", request).await);
        }
    }

    /// Reports the keys and grants as they are now, whatever the changes have returned.
    pub async fn read_back(&self, account: &Account, report: &mut Report) -> Result<()> {
        let Some(before) = &self.user else { return Ok(()) };
        let identities = Identities::read(account).await?;
        let user = identities.describe(identities.user(&before.id).context("somebody else has deleted the user")?);

        let advice = if report.dry_run { "offboarding ends it" } else { "offboard the person again" };
        for (id, is_active) in access_keys(account, &user.name).await? {
            report.add(match is_active {
                true => Finding::valid(Kind::AccessKey, &id, advice),
                false => Finding::ended(Kind::AccessKey, &id, "inactive, with its tokens"),
            });
        }
        for arn in before.grants.union(&user.grants) {
            let name = arn.rsplit('/').next().unwrap_or(arn);
            report.add(match user.grants.contains(arn) {
                true => Finding::valid(Kind::Grant, name, advice),
                false => Finding::ended(Kind::Grant, name, "detached"),
            });
        }

        if !user.other_rights.is_empty() {
            let rights = user.other_rights.join(", ");
            report.warn(format!("the user {} keeps {rights}. A new access key would have those rights", user.name));
        }
        Ok(())
    }
}

fn time(member: &Value) -> Option<Timestamp> {
    Timestamp::from_second(member.as_f64()? as i64).ok()
}

/// The ids of a user's access keys, each with true if it is active.
pub(super) async fn access_keys(account: &Account, user: &str) -> Result<BTreeMap<String, bool>, CallError> {
    let pages = account.pages("ListAccessKeys", json!({"UserName": user})).await?;
    let keys = all_entries(&pages, "AccessKeyMetadata");
    Ok(keys.map(|key| (text(&key["AccessKeyId"]).to_owned(), key["Status"] != "Inactive")).collect())
}
