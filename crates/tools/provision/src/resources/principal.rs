//! AWS::IAM::User, AWS::IAM::Group and AWS::IAM::Role. Their IAM operations differ only by one word.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/AWS_IAM.html>

use super::{added_tags, members, policy, tags, wanted_tags, with};
use crate::account::{has_code, if_permitted};
use crate::{Account, Physical};
use anyhow::Result;
use serde_json::{Map, Value, json};
use template::{Attribute, Attributes, Edit, Found, Wanted};

const TAG: [&str; 2] = ["Key", "Value"];

/// A type that has policies.
pub(super) struct Principal {
    /// The word in names of operations, such as `User` in `GetUser`.
    pub(super) noun: &'static str,
    /// The request member with its name.
    pub(super) named_by: &'static str,
}

pub(super) const USER: Principal = Principal { noun: "User", named_by: "UserName" };
pub(super) const GROUP: Principal = Principal { noun: "Group", named_by: "GroupName" };
pub(super) const ROLE: Principal = Principal { noun: "Role", named_by: "RoleName" };

impl Principal {
    /// Returns a request with this name.
    pub(super) fn named(&self, name: &str) -> Map<String, Value> {
        with(Map::new(), self.named_by, name)
    }

    pub(super) async fn find(&self, account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
        let request = self.named(name).into();
        let response = account.find("iam", &format!("Get{}", self.noun), request).await?;
        let Some(response) = response else { return Ok(None) };
        let principal = &response[self.noun];

        let mut found = members(principal, &["Description", "MaxSessionDuration", "Path"]);
        found.members.insert("AssumeRolePolicyDocument", policy(&principal["AssumeRolePolicyDocument"]));
        found.members.insert("PermissionsBoundary", principal["PermissionsBoundary"]["PermissionsBoundaryArn"].clone());
        found.members.insert("Tags", tags(&principal["Tags"], TAG));
        found.attributes = self.attributes(principal);

        if wanted.value("ManagedPolicyArns").is_some() {
            let operation = format!("ListAttached{}Policies", self.noun);
            let list = account.list(&operation, self.named(name), "AttachedPolicies").await?;
            found.members.insert("ManagedPolicyArns", set(list.iter().map(|policy| &policy["PolicyArn"])));
        }
        if wanted.value("Policies").is_some() {
            found.members.insert("Policies", self.inline_policies(account, name).await?);
        }
        if wanted.value("Groups").is_some() {
            let list = account.list("ListGroupsForUser", self.named(name), "Groups").await?;
            found.members.insert("Groups", set(list.iter().map(|group| &group["GroupName"])));
        }
        Ok(Some(found))
    }

    async fn inline_policies(&self, account: &Account, name: &str) -> Result<Value> {
        let mut documents = Map::new();
        for policy in account.list(&format!("List{}Policies", self.noun), self.named(name), "PolicyNames").await? {
            let policy = policy.as_str().unwrap_or_default();
            if let Some(document) = self.inline_policy(account, name, policy).await? {
                documents.insert(policy.to_owned(), document);
            }
        }
        Ok(Value::Object(documents))
    }

    /// Returns the document of an inline policy.
    pub(super) async fn inline_policy(
        &self,
        account: &Account,
        name: &str,
        policy_name: &str,
    ) -> Result<Option<Value>> {
        let request = with(self.named(name), "PolicyName", policy_name);
        let response = account.find("iam", &format!("Get{}Policy", self.noun), request.into()).await?;
        Ok(response.map(|response| policy(&response["PolicyDocument"])))
    }

    pub(super) async fn create(
        &self,
        account: &Account,
        wanted: &Wanted<'_>,
        name: &str,
        edits: &[Edit],
    ) -> Result<Attributes> {
        let plain = wanted.request(&["Description", "MaxSessionDuration", "Path", "PermissionsBoundary"]);
        let mut request = with(plain, self.named_by, name);
        if let Some(document) = wanted.value("AssumeRolePolicyDocument") {
            request = with(request, "AssumeRolePolicyDocument", document.to_string());
        }
        if wanted.value("Tags").is_some() {
            request = with(request, "Tags", wanted_tags(wanted, TAG));
        }

        let response = account.call("iam", &format!("Create{}", self.noun), request.into()).await?;
        for edit in edits.iter().filter(|edit| ["Groups", "ManagedPolicyArns", "Policies"].contains(&edit.name)) {
            self.change_member(account, name, edit).await?;
        }
        Ok(self.attributes(&response[self.noun]))
    }

    pub(super) async fn change(&self, account: &Account, name: &str, edits: &[Edit]) -> Result<()> {
        for edit in edits {
            self.change_member(account, name, edit).await?;
        }
        Ok(())
    }

    async fn change_member(&self, account: &Account, name: &str, edit: &Edit) -> Result<()> {
        let noun = self.noun;
        let value = edit.value.clone().unwrap_or_default();
        match edit.name {
            "Description" | "MaxSessionDuration" => {
                self.call(account, "UpdateRole", name, [(edit.name, value)]).await?;
            }
            "AssumeRolePolicyDocument" => {
                let document = json!(value.to_string());
                self.call(account, "UpdateAssumeRolePolicy", name, [("PolicyDocument", document)]).await?;
            }
            "PermissionsBoundary" if value.is_null() => {
                self.call(account, &format!("Delete{noun}PermissionsBoundary"), name, []).await?;
            }
            "PermissionsBoundary" => {
                let operation = format!("Put{noun}PermissionsBoundary");
                self.call(account, &operation, name, [(edit.name, value)]).await?;
            }
            "Tags" => {
                if !edit.added.is_empty() {
                    self.call(account, &format!("Tag{noun}"), name, [("Tags", added_tags(edit, TAG))]).await?;
                }
                if !edit.removed.is_empty() {
                    let keys = json!(edit.removed);
                    self.call(account, &format!("Untag{noun}"), name, [("TagKeys", keys)]).await?;
                }
            }
            "Groups" => {
                self.each(account, "AddUserToGroup", name, "GroupName", added(edit)).await?;
                self.each(account, "RemoveUserFromGroup", name, "GroupName", &edit.removed).await?;
            }
            "ManagedPolicyArns" => {
                self.each(account, &format!("Attach{noun}Policy"), name, "PolicyArn", added(edit)).await?;
                self.each(account, &format!("Detach{noun}Policy"), name, "PolicyArn", &edit.removed).await?;
            }
            "Policies" => {
                for (policy, document) in &edit.added {
                    self.put_policy(account, name, policy, document).await?;
                }
                self.each(account, &format!("Delete{noun}Policy"), name, "PolicyName", &edit.removed).await?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Deletes it with what its template has attached. IAM rejects that while a user or group has anything else.
    pub(super) async fn delete(&self, account: &Account, principal: &Physical) -> Result<()> {
        let noun = self.noun;
        let name = &principal.name;

        // Try without detaching first: a caller who was denied the attachments may also be denied their removal.
        if self.delete_if_unused(account, name).await? {
            return Ok(());
        }

        for (operation, member, property) in [
            ("RemoveUserFromGroup".to_owned(), "GroupName", "Groups"),
            (format!("Detach{noun}Policy"), "PolicyArn", "ManagedPolicyArns"),
            (format!("Delete{noun}Policy"), "PolicyName", "Policies"),
        ] {
            self.remove_each(account, &operation, name, member, principal.version.entries(property)).await?;
        }

        if noun == ROLE.noun {
            if self.delete_if_unused(account, name).await? {
                return Ok(());
            }
            self.remove_other_policies(account, name).await?;
        }
        account.remove("iam", &format!("Delete{noun}"), self.named(name).into()).await
    }

    async fn delete_if_unused(&self, account: &Account, name: &str) -> Result<bool> {
        match account.remove("iam", &format!("Delete{}", self.noun), self.named(name).into()).await {
            Err(error) if has_code(&error, &["DeleteConflict"]) => Ok(false),
            deleted => deleted.map(|()| true),
        }
    }

    /// Removes the policies that others have put on a role, as AWS does. If an instance profile blocks the deletion
    /// anyway, they stay, because the role remains usable and one of them may be a Deny.
    async fn remove_other_policies(&self, account: &Account, role: &str) -> Result<()> {
        let profiles =
            if_permitted(account.list("ListInstanceProfilesForRole", self.named(role), "InstanceProfiles").await)?;
        if profiles.is_some_and(|profiles| !profiles.is_empty()) {
            return Ok(());
        }

        let attached = account.list("ListAttachedRolePolicies", self.named(role), "AttachedPolicies").await?;
        let inline = account.list("ListRolePolicies", self.named(role), "PolicyNames").await?;
        for policy in attached {
            self.call(account, "DetachRolePolicy", role, [("PolicyArn", policy["PolicyArn"].clone())]).await?;
        }
        for policy in inline {
            self.call(account, "DeleteRolePolicy", role, [("PolicyName", policy)]).await?;
        }
        Ok(())
    }

    pub(super) async fn delete_policy(&self, account: &Account, name: &str, policy: &str) -> Result<()> {
        account
            .remove_entry(
                "iam",
                &format!("Delete{}Policy", self.noun),
                with(self.named(name), "PolicyName", policy).into(),
            )
            .await
    }

    /// As [`Self::each`], for things that may be gone already.
    pub(super) async fn remove_each(
        &self,
        account: &Account,
        operation: &str,
        name: &str,
        member: &str,
        texts: impl IntoIterator<Item = &String>,
    ) -> Result<()> {
        for text in texts {
            account.remove_entry("iam", operation, with(self.named(name), member, text.as_str()).into()).await?;
        }
        Ok(())
    }

    /// Writes an inline policy.
    pub(super) async fn put_policy(&self, account: &Account, name: &str, policy: &str, document: &Value) -> Result<()> {
        let members = [("PolicyName", json!(policy)), ("PolicyDocument", json!(document.to_string()))];
        self.call(account, &format!("Put{}Policy", self.noun), name, members).await
    }

    /// Calls an operation once for each text.
    pub(super) async fn each(
        &self,
        account: &Account,
        operation: &str,
        name: &str,
        member: &str,
        texts: impl IntoIterator<Item = &String>,
    ) -> Result<()> {
        for text in texts {
            self.call(account, operation, name, [(member, json!(text))]).await?;
        }
        Ok(())
    }

    async fn call<const N: usize>(
        &self,
        account: &Account,
        operation: &str,
        name: &str,
        members: [(&str, Value); N],
    ) -> Result<()> {
        let request =
            members.into_iter().fold(self.named(name), |request, (member, value)| with(request, member, value));
        account.call("iam", operation, request.into()).await.map(drop)
    }

    fn attributes(&self, principal: &Value) -> Attributes {
        // Names and ARNs follow from the template. The id does not: a new role of the same name has another id.
        let id = principal["RoleId"].as_str();
        id.into_iter().map(|id| ("RoleId", Attribute::Text(id.to_owned()))).collect()
    }
}

/// Returns the names of the entries that an edit adds.
pub(super) fn added(edit: &Edit) -> impl Iterator<Item = &String> {
    edit.added.iter().map(|(name, _)| name)
}

/// Returns strings as a set in the form of templates: an object in which each string has the value `null`.
pub(super) fn set<'a>(texts: impl Iterator<Item = &'a Value>) -> Value {
    texts.filter_map(|text| Some((text.as_str()?.to_owned(), Value::Null))).collect::<Map<_, _>>().into()
}
