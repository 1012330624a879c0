//! The statements in a topic's policy.

use crate::attributes::Support;
use crate::tables::state::{SetTopicAttributesCommand, TopicAttributes};
use crate::topic::TopicName;
use crate::{Sns, SnsError};
use access::policy::items;
use operation::{Call, Conditions};
use serde_json::Value;
use state_machine::View;

/// The actions that AWS accepts in the policy of a topic.
///
/// <https://docs.aws.amazon.com/sns/latest/dg/sns-access-policy-language-api-permissions-reference.html>
pub(crate) const ACTIONS: [&str; 12] = [
    "AddPermission",
    "DeleteTopic",
    "GetDataProtectionPolicy",
    "GetTopicAttributes",
    "ListSubscriptionsByTopic",
    "ListTagsForResource",
    "Publish",
    "PutDataProtectionPolicy",
    "Receive",
    "RemovePermission",
    "SetTopicAttributes",
    "Subscribe",
];

/// True if all actions in an accepted policy are for topics. Actions with wildcards count as such.
pub(crate) fn is_for_topics(policy: &str) -> bool {
    let is_known = |action: &str| {
        let (service, name) = action.split_once(':').unwrap_or_default();
        let is_action = |known: &&str| known.eq_ignore_ascii_case(name);
        action.contains(['*', '?']) || service.eq_ignore_ascii_case("sns") && ACTIONS.iter().any(is_action)
    };
    let policy = proto::read_document(policy.as_bytes()).unwrap_or_default();
    let mut actions = items(&policy["Statement"]).iter().flat_map(|statement| items(&statement["Action"]));
    actions.all(|action| action.as_str().is_none_or(is_known))
}

impl Sns {
    /// Changes the statements of a topic's policy, or of the default one if it has none. Concurrent changes start over, because each
    /// change of a policy raises the account's access version.
    pub(crate) async fn change_statements(
        &self,
        call: &Call,
        action: &'static str,
        topic_arn: Option<&str>,
        change: impl Fn(&mut Vec<Value>, &TopicName) -> Result<(), SnsError>,
    ) -> Result<(), SnsError> {
        let topic = TopicName::parse(topic_arn, "TopicArn", &call.region)?;
        let decide = |view: &dyn View| {
            let (record, permit) = self.permitted_topic(view, call, action, &topic, Conditions::NONE)?;

            let policy = self.shown_policy(view, call, &topic, &record);
            let mut policy = proto::read_document(policy.as_bytes()).expect("an accepted policy is JSON");
            let mut statements = items(&policy["Statement"]).to_vec();
            change(&mut statements, &topic)?;
            policy["Statement"] = statements.into();
            let policy = policy.to_string();

            let mut attributes = TopicAttributes::default();
            let support = self.read_topic_attribute(view, call, &mut attributes, "Policy", &policy)?;
            assert_eq!(support, Support::Supported, "topics have policies");
            let account = topic.account.to_string();
            let name = topic.name.clone();
            Ok((permit, SetTopicAttributesCommand { account, name, attributes: Some(attributes) }))
        };
        self.change(call, decide).await
    }
}
