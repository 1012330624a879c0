//! The service, and the steps that its operations share: finding a stack, authorizing, and proposing a change.

use crate::draft::{self, Draft};
use crate::limits::{ATTEMPTS_MAX, NAME_CHARS_MAX};
use crate::tables::{self, PutStackReply};
use crate::{Runtime, StackError, Work};
use futures::channel::oneshot;
use operation::{Call, Conditions, Host, Permit, Resource, ResourceArn, ResourceType, ServiceError as _, page, tag};
use prost::Message as _;
use state_machine::{AccountId, Key, Outcome, ProposeError, Row, Unavailable, View, deduplication, feature_level};
use std::sync::Arc;

/// The CloudFormation of one cluster.
pub struct CloudFormation {
    pub(crate) host: Host,
    pub(crate) runtime: Arc<dyn Runtime>,
}

/// The decision of a call.
pub(crate) enum Decision {
    /// The stack with the call's changes.
    Change(Permit, Box<Draft>, PutStackReply),
    /// There is nothing to do.
    Done(PutStackReply),
}

impl Decision {
    pub(crate) fn change(permit: Permit, draft: Draft) -> Self {
        let reply = draft.reply();
        Self::Change(permit, Box::new(draft), reply)
    }
}

impl CloudFormation {
    /// The service on `host`.
    pub fn new(host: Host, runtime: Arc<dyn Runtime>) -> Self {
        Self { host, runtime }
    }

    /// Authorizes an action on the stack with this name or ARN. Only its ARN finds a deleted one.
    pub(crate) fn lookup(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        stack: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, Option<Draft>), StackError> {
        let account = &call.caller.account;
        let parsed = ResourceArn::parse(ResourceType::Stack, &call.region, stack).filter(|arn| call.owns(arn));
        let (name, id) = match parsed.as_ref().and_then(|arn| arn.name().split_once('/')) {
            Some((name, id)) => (name, Some(id)),
            None => (stack, None),
        };
        let record = match id {
            Some(id) => tables::stack(view, account, id).filter(|record| record.name == name),
            None if stack.starts_with("arn:") => return Err(missing(stack)),
            None => tables::named(view, account, checked_name("stackName", name)?),
        };

        let arn = draft::arn(&call.region, account, name, record.as_ref().map_or("*", |record| &record.id));
        let tag = |key: &str| tag::values(&record.as_ref()?.tags, key);
        let permit =
            self.host.permit(view, call, action, Resource { tag: &tag, ..Resource::untagged(&arn) }, conditions)?;
        Ok((permit, record.map(|record| Draft::of(view, &self.host, account, record, call.received_at))))
    }

    /// As [`Self::lookup`], for a stack that has to exist.
    pub(crate) fn find(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        stack: &str,
    ) -> Result<(Permit, Draft), StackError> {
        let (permit, draft) = self.lookup(view, call, action, stack, Conditions::NONE)?;
        Ok((permit, draft.ok_or_else(|| missing(stack))?))
    }

    /// A page of rows, and the token of the next one.
    pub(crate) fn page(
        &self,
        view: &dyn View,
        rows: &Key,
        token: Option<&str>,
    ) -> Result<(Vec<Row>, Option<String>), StackError> {
        let prefix = hex::encode(rows.as_bytes());
        let scope = ["cloudformation", &prefix];
        let pages = self.host.pages(&scope);
        // Tokens have only the end of a row's key, to stay below their limit of 1,024 characters.
        let from = pages.start(token, StackError::invalid("Invalid NextToken"))?;
        let page = page::read(view, rows, &[rows.as_bytes(), &from].concat(), crate::limits::PAGE_MAX);
        Ok((page.rows, pages.marker(page.next.map(|next| next[rows.as_bytes().len()..].to_vec()))?))
    }

    /// Proposes the change that `decide` makes behind a read barrier. A retry gets the reply of the attempt that took effect.
    pub(crate) async fn change(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<Decision, StackError>,
    ) -> Result<PutStackReply, StackError> {
        for _ in 0..ATTEMPTS_MAX {
            let decision = {
                let view = self.host.read().await?;
                match earlier_reply(&*view, call) {
                    Some(reply) => Decision::Done(reply),
                    None => decide(&*view)?,
                }
            };
            match self.propose(call, decision).await {
                Err(StackError::Contended | StackError::NotProposed(ProposeError::Reauthorize)) => {}
                result => return result,
            }
        }
        Err(StackError::Contended)
    }

    pub(crate) async fn propose(&self, call: &Call, decision: Decision) -> Result<PutStackReply, StackError> {
        let (permit, mut draft, reply) = match decision {
            Decision::Change(permit, draft, reply) => (permit, draft, reply),
            Decision::Done(reply) => return Ok(reply),
        };

        if feature_level::of(&*self.host.replica.local()) < feature_level::STACKS {
            return Err(StackError::invalid("Stacks need the new version on every node. Finish the upgrade first."));
        }

        let outcome = call.propose(&*self.host.replica, permit.into_access(), draft.command(Some(reply))).await?;
        outcome.map_err(|refusal| StackError::of_refusal(&refusal))
    }

    /// Starts `task` with [`Runtime::spawn`]. It runs to its end even if the returned future is dropped.
    pub(crate) fn spawn<T: Send + 'static, F: Future<Output = T> + Send + 'static>(
        &self,
        account: &AccountId,
        work: Work,
        task: F,
    ) -> impl Future<Output = Result<T, StackError>> + use<T, F> {
        let (sender, receiver) = oneshot::channel();
        self.runtime.spawn(account, work, Box::pin(async move { drop(sender.send(task.await)) }));
        async { receiver.await.map_err(|_| Unavailable::Unknown.into()) }
    }
}

/// The reply of an earlier attempt at the call.
pub(crate) fn earlier_reply(view: &dyn View, call: &Call) -> Option<PutStackReply> {
    match deduplication::outcome(view, call.attempt.id)? {
        Outcome::Reply(reply) => PutStackReply::decode(reply.as_slice()).ok(),
        Outcome::Refused(_) | Outcome::Reauthorize => None,
    }
}

/// The AWS CLI, SAM and the CDK match this text.
pub(crate) fn missing(stack: &str) -> StackError {
    StackError::Invalid(format!("Stack with id {stack} does not exist"))
}

/// Checks the name of a stack or change set.
pub(crate) fn checked_name<'a>(member: &str, name: &'a str) -> Result<&'a str, StackError> {
    let is_name = name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.len() <= NAME_CHARS_MAX
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    let text = || {
        format!(
            "1 validation error detected: Value at '{member}' failed to satisfy constraint: Member must satisfy regular expression pattern: [a-zA-Z][-a-zA-Z0-9]*"
        )
    };
    if is_name { Ok(name) } else { Err(StackError::Invalid(text())) }
}
