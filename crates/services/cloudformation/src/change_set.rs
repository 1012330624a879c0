//! Change sets: a definition that waits for its execution, with the changes that it would make.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/using-cfn-updating-stacks-changesets.html>

use crate::definition::Definition;
use crate::draft::{Draft, Stored};
use crate::preview::Changes;
use crate::service::{checked_name, missing};
use crate::{CloudFormation, StackError, tables};
use operation::{Call, Conditions, Permit, one, random_uuid};
use proto::cloudformation::v1::{ChangeSetStatus, ExecutionStatus, StackStatus};
use serde::{Deserialize, Serialize};
use state_machine::{Arn, View, scan_lazily};

/// The id of a change set begins with this many characters of its stack's id, so that its ARN finds the stack.
const SHARED_CHARS: usize = 18;

/// Stored as a part of the stack under its name. Its definition and its changes are stored under its id.
#[derive(Serialize, Deserialize)]
pub(crate) struct ChangeSet {
    pub arn: String,
    pub name: String,
    pub description: Option<String>,
    pub created_at: u64,
    /// True if it would change nothing. Its status is then FAILED.
    pub is_empty: bool,
    /// Empty for none.
    pub role_arn: String,
    /// An OnFailure of the API.
    pub on_failure: Option<String>,
    pub token: Option<String>,
}

impl Stored for ChangeSet {
    const KIND: &'static str = "change-set";
}

impl ChangeSet {
    pub(crate) fn new_arn(draft: &Draft, name: &str) -> String {
        let id = [&draft.record.id[..SHARED_CHARS], &random_uuid().to_string()[SHARED_CHARS..]].concat();
        Arn::new("cloudformation", &draft.region, &draft.account, format!("changeSet/{name}/{id}")).to_string()
    }

    pub(crate) fn id(&self) -> &str {
        self.arn.rsplit('/').next().unwrap_or_default()
    }

    pub(crate) fn status(&self) -> ChangeSetStatus {
        if self.is_empty { ChangeSetStatus::Failed } else { ChangeSetStatus::CreateComplete }
    }

    /// The AWS CLI, SAM and the CDK match this text.
    pub(crate) fn reason(&self) -> Option<String> {
        let text =
            "The submitted information didn't contain changes. Submit different information to create a change set.";
        self.is_empty.then(|| text.to_owned())
    }

    pub(crate) fn execution(&self, draft: &Draft) -> ExecutionStatus {
        let is_executed = draft.record.operation.as_ref().is_some_and(|operation| operation.change_set == self.arn);
        match draft.record.state() {
            _ if self.is_empty => ExecutionStatus::Unavailable,
            _ if !is_executed => ExecutionStatus::Available,
            StackStatus::CreateComplete | StackStatus::UpdateComplete => ExecutionStatus::ExecuteComplete,
            _ if draft.record.is_running() => ExecutionStatus::ExecuteInProgress,
            _ => ExecutionStatus::ExecuteFailed,
        }
    }

    pub(crate) fn definition(&self, view: &dyn View, draft: &Draft) -> Result<Definition, StackError> {
        Ok(draft.get(view, self.id())?.expect("a change set has its definition"))
    }
}

pub(crate) fn delete(draft: &mut Draft, change_set: &ChangeSet) {
    draft.delete::<ChangeSet>(&change_set.name);
    draft.delete::<Definition>(change_set.id());
    draft.delete::<Changes>(change_set.id());
}

/// The result of [`CloudFormation::change_set`].
pub(crate) struct ChangeSetLookup {
    pub permit: Permit,
    pub draft: Draft,
    /// An error if the stack exists, and the change set does not.
    pub change_set: Result<ChangeSet, StackError>,
}

/// Returns the ARN of the stack that owns a change set, and the change set's name.
fn resolve_arn(view: &dyn View, call: &Call, change_set_arn: &Arn) -> Option<(String, String)> {
    let (name, id) = change_set_arn.resource().strip_prefix("changeSet/")?.split_once('/')?;
    let rows = tables::stack_rows(&call.caller.account).text_prefix(id.get(..SHARED_CHARS)?);
    let (_, row) = scan_lazily(view, rows).next()?;
    let stack = tables::read(&row);
    let stack_arn = crate::draft::arn(&call.region, &call.caller.account, &stack.name, &stack.id);
    Some((stack_arn.to_string(), name.to_owned()))
}

impl CloudFormation {
    /// Finds a change set, and authorizes an action on its stack. `stack` is needed unless `name_or_arn` is an ARN.
    pub(crate) fn change_set(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        stack: Option<&str>,
        name_or_arn: &str,
    ) -> Result<ChangeSetLookup, StackError> {
        let unknown = || StackError::NoChangeSet(name_or_arn.to_owned());
        let (stack, name) = match (name_or_arn.parse::<Arn>(), stack) {
            (Ok(arn), _) => resolve_arn(view, call, &arn).ok_or_else(unknown)?,
            (Err(_), Some(stack)) => (stack.to_owned(), checked_name("changeSetName", name_or_arn)?.to_owned()),
            (Err(_), None) => {
                return Err(StackError::invalid(
                    "StackName must be specified if ChangeSetName is not specified as an ARN.",
                ));
            }
        };

        let conditions = |key: &str| if key == "cloudformation:ChangeSetName" { one(&name) } else { None };
        let (permit, draft) = self.lookup(view, call, action, &stack, Conditions::of(&conditions))?;
        let draft = draft.ok_or_else(|| missing(&stack))?;

        let stored = draft
            .get::<ChangeSet>(view, &name)?
            .filter(|stored| stored.name == name_or_arn || stored.arn == name_or_arn);
        Ok(ChangeSetLookup { permit, draft, change_set: stored.ok_or_else(unknown) })
    }
}
