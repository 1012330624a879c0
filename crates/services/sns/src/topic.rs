//! Topics: names, permissions and attributes.
//!
//! <https://docs.aws.amazon.com/sns/latest/dg/sns-create-topic.html>

use crate::limits::{GROUP_ID_CHARS_MAX, NAME_CHARS_MAX};
use crate::tables::state::TopicAttributes;
use crate::tables::{self, SubscriptionKey, TopicRecord};
use crate::{Sns, SnsError};
use access::policy::PolicyKind;
use access::{Denied, Resource, ResourcePolicy};
use operation::{Call, Conditions, Permit, ResourceArn, ResourceType, policy_for_account, tag};
use state_machine::{AccountId, Region, View};

/// The name of a topic.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TopicName {
    pub account: AccountId,
    pub name: String,
    pub arn: ResourceArn,
}

/// The suffix of FIFO topic names. Only development clusters have FIFO topics.
const FIFO: &str = ".fifo";
/// The sequence number of position 0 in the event log. With it, each number has 20 digits, as at AWS.
const SEQUENCE_NUMBER_MIN: u64 = 10_000_000_000_000_000_000;

impl TopicName {
    pub(crate) fn new(region: &Region, account: &AccountId, name: &str) -> Self {
        let arn = ResourceArn::new(ResourceType::Topic, region, account, name);
        Self { account: account.clone(), name: name.to_owned(), arn }
    }

    /// True if this can be the name of a new topic.
    pub(crate) fn is_valid(name: &str, is_fifo: bool) -> bool {
        let base_name = if is_fifo { name.strip_suffix(FIFO).unwrap_or_default() } else { name };
        let is_name_char = |letter: char| letter.is_ascii_alphanumeric() || letter == '-' || letter == '_';
        !base_name.is_empty() && name.len() <= NAME_CHARS_MAX && base_name.chars().all(is_name_char)
    }

    /// True if messages of this topic keep their order.
    pub(crate) fn is_fifo(&self) -> bool {
        self.name.ends_with(FIFO)
    }

    /// Checks the members of a message that depend on the type of the topic. Standard topics pass the group on to queues only.
    /// `needs_id` is the result of [`Sns::needs_deduplication_id`].
    pub(crate) fn check_group(
        &self,
        group_id: Option<&str>,
        deduplication_id: Option<&str>,
        needs_id: bool,
    ) -> Result<(), SnsError> {
        for (member, id) in [("MessageGroupId", group_id), ("MessageDeduplicationId", deduplication_id)] {
            if id.is_some_and(|id| !is_group_id(id)) {
                let reason = format!(
                    "{member} Reason: It must have 1 to {GROUP_ID_CHARS_MAX} alphanumeric and punctuation characters"
                );
                return Err(SnsError::invalid(reason));
            }
        }

        let reason = match (self.is_fifo(), group_id, deduplication_id) {
            (true, None, _) => "The MessageGroupId parameter is required for FIFO topics",
            (true, _, None) if needs_id => {
                "The topic should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided \
                 explicitly"
            }
            (false, _, Some(_)) => {
                "The request includes MessageDeduplicationId parameter that is not valid for this topic type"
            }
            _ => return Ok(()),
        };
        Err(SnsError::invalid(reason))
    }

    /// Returns the sequence number of a message from its position in the event log. Only messages of FIFO topics have one.
    pub(crate) fn sequence_number(&self, position: u64) -> Option<String> {
        self.is_fifo().then(|| (SEQUENCE_NUMBER_MIN + position).to_string())
    }

    /// Parses the ARN of a topic of this Region. `member` is the request's member with the ARN.
    pub(crate) fn parse(text: Option<&str>, member: &str, region: &Region) -> Result<Self, SnsError> {
        let text = text.unwrap_or_default();
        let parts = text.split(':').count();
        if parts < 6 {
            let reason = format!("{member} Reason: An ARN must have at least 6 elements, not {parts}");
            return Err(SnsError::invalid(reason));
        }

        let arn = ResourceArn::parse(ResourceType::Topic, region, text).filter(|arn| !arn.name().contains([':', '/']));
        let name = arn.and_then(|arn| Some(Self { account: arn.owner()?, name: arn.name().to_owned(), arn }));
        name.ok_or_else(|| SnsError::invalid(member))
    }
}

/// Returns true for a string that can be the id of a group or a deduplication id.
fn is_group_id(text: &str) -> bool {
    (1..=GROUP_ID_CHARS_MAX).contains(&text.len()) && text.chars().all(|letter| letter.is_ascii_graphic())
}

impl Sns {
    /// Returns a topic, and the permission for `action` on it. Callers of other accounts do not learn whether it exists.
    pub(crate) fn permitted_topic(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &TopicName,
        conditions: Conditions<'_>,
    ) -> Result<(TopicRecord, Permit), SnsError> {
        let (topic, permit) = self.permit_topic(view, call, action, name, conditions)?;
        Ok((topic.ok_or(SnsError::UnknownTopic)?, permit))
    }

    /// As [`Self::permitted_topic`], also for a topic that does not exist.
    pub(crate) fn permit_topic(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &TopicName,
        conditions: Conditions<'_>,
    ) -> Result<(Option<TopicRecord>, Permit), Denied> {
        let topic = tables::topic(view, &name.account, &name.name);
        let authorize = |resource: Resource<'_>| self.host.permit(view, call, action, resource, conditions);
        let permit = authorize_topic(call, name, topic.as_ref(), authorize)?;
        Ok((topic, permit))
    }

    /// Returns the permission for `action` on a subscription, which is authorized on its topic. Another account needs no Allow in the
    /// topic's policy: the caller of this method checks that it owns the subscription, or has the token of its confirmation.
    pub(crate) fn permit_subscription(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        key: &SubscriptionKey,
    ) -> Result<Permit, Denied> {
        let name = key.topic(&call.region);
        let is_own = name.account == call.caller.account;
        // A Deny in the topic's policy must not show strangers that the topic exists.
        let topic = tables::topic(view, &name.account, &name.name).filter(|_| is_own || key.get(view).is_some());

        let consent = (!is_own).then(|| policy_for_account(&call.caller.account, action));
        let shared = consent.as_deref().map(|text| ResourcePolicy { kind: PolicyKind::Resource, text });
        authorize_topic(call, &name, topic.as_ref(), |resource| {
            self.host.permit(view, call, action, Resource { shared, ..resource }, Conditions::NONE)
        })
    }

    /// Returns true for a FIFO topic that does not derive the deduplication ids of messages from their content.
    pub(crate) async fn needs_deduplication_id(&self, call: &Call, name: &TopicName) -> Result<bool, SnsError> {
        if !name.is_fifo() {
            return Ok(false);
        }
        let view = self.host.read().await?;
        let (topic, _) = self.permitted_topic(&*view, call, "SNS:Publish", name, Conditions::NONE)?;
        Ok(topic.aws_only.get("ContentBasedDeduplication").is_none_or(|value| value != "true"))
    }

    /// Returns the policy of a topic as it was given, or the default one.
    pub(crate) fn shown_policy(&self, view: &dyn View, call: &Call, name: &TopicName, topic: &TopicRecord) -> String {
        match topic.policy.as_str() {
            "" => default_policy(name),
            text => self.host.shown_policy(view, call, text, &topic.policy_as_given),
        }
    }
}

impl TopicRecord {
    /// Returns the topic with other attributes.
    pub(crate) fn with(mut self, attributes: TopicAttributes) -> Self {
        let TopicAttributes { display_name, policy, policy_as_given, signature_version, aws_only } = attributes;
        self.display_name = display_name.unwrap_or(self.display_name);
        self.signature_version = signature_version.unwrap_or(self.signature_version);
        if let Some(policy) = policy {
            self.policy = policy;
            self.policy_as_given = policy_as_given;
        }
        self.aws_only.extend(aws_only);
        self.aws_only.retain(|_, value| !value.is_empty());
        self
    }
}

/// Authorizes a request about a topic, with its policy and tags.
fn authorize_topic(
    call: &Call,
    name: &TopicName,
    topic: Option<&TopicRecord>,
    authorize: impl FnOnce(Resource<'_>) -> Result<Permit, Denied>,
) -> Result<Permit, Denied> {
    let tag = |key: &str| tag::values(&topic?.tags, key);
    let default = topic.filter(|topic| topic.policy.is_empty()).map(|_| default_policy(name));
    let text = topic.map(|topic| default.as_deref().unwrap_or(&topic.policy));
    let policy = text.map(|text| ResourcePolicy { kind: PolicyKind::Resource, text });
    let permit = authorize(Resource { tag: &tag, policy, ..Resource::untagged(&name.arn) });
    permit
        .map_err(|denied| if name.account == call.caller.account { denied } else { denied.across_accounts(&name.arn) })
}

/// Returns the policy of a topic without one. It admits services that call for the owner's account. Users and roles need a policy of
/// their own, because their calls have no `aws:SourceOwner`.
fn default_policy(name: &TopicName) -> String {
    let actions = [
        "SNS:GetTopicAttributes",
        "SNS:SetTopicAttributes",
        "SNS:AddPermission",
        "SNS:RemovePermission",
        "SNS:DeleteTopic",
        "SNS:Subscribe",
        "SNS:ListSubscriptionsByTopic",
        "SNS:Publish",
    ];
    let statement = serde_json::json!({
        "Sid": "__default_statement_ID",
        "Effect": "Allow",
        "Principal": {"AWS": "*"},
        "Action": actions,
        "Resource": name.arn.as_str(),
        "Condition": {"StringEquals": {"AWS:SourceOwner": name.account.as_str()}},
    });
    serde_json::json!({"Version": "2008-10-17", "Id": "__default_policy_ID", "Statement": [statement]}).to_string()
}
