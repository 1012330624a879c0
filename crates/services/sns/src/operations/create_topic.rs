//! CreateTopic: creates a topic, or returns the one with the same name, attributes and tags.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_CreateTopic.html>

use crate::attributes::Support;
use crate::limits::TOPICS_MAX;
use crate::tables::state::{CreateTopicCommand, TopicAttributes};
use crate::tables::{self, FORMAT, TopicRecord};
use crate::topic::TopicName;
use crate::{Sns, SnsError};
use access::Resource;
use operation::{Call, Conditions, tag};
use proto::sns::v1::{CreateTopicRequest, CreateTopicResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: CreateTopicRequest,
) -> Result<CreateTopicResponse, SnsError> {
    let name = request.name.unwrap_or_default();
    let is_fifo = request.attributes.get("FifoTopic").is_some_and(|value| value.eq_ignore_ascii_case("true"));
    if !TopicName::is_valid(&name, is_fifo) {
        return Err(SnsError::invalid("Topic Name"));
    }
    if request.data_protection_policy.is_some_and(|policy| !policy.is_empty()) {
        return Err(SnsError::invalid("DataProtectionPolicy Reason: It is not supported"));
    }

    let tags = tag::parse(request.tags)?;
    let topic = TopicName::new(&call.region, &call.caller.account, &name);
    let decide = |view: &dyn View| {
        let actions = ["SNS:CreateTopic", "SNS:TagResource"];
        let permit =
            sns.host.permit_new(view, &call, actions, Resource::untagged(&topic.arn), &tags, Conditions::NONE)?;

        let mut attributes = TopicAttributes::default();
        for (name, value) in &request.attributes {
            if sns.read_topic_attribute(view, &call, &mut attributes, name, value)? == Support::Unsupported {
                return Err(SnsError::invalid(format!("Attributes Reason: Unknown attribute {name}")));
            }
        }

        let account = topic.account.to_string();
        let name = name.clone();
        let tags = call.with_stack_tags(&tags);
        Ok((permit, CreateTopicCommand { account, name, attributes: Some(attributes), tags }))
    };

    sns.change(&call, decide).await?;
    Ok(CreateTopicResponse { topic_arn: Some(topic.arn.to_string()) })
}

impl Command for CreateTopicCommand {
    const KIND: u32 = kind::SNS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let attributes = self.attributes.unwrap_or_default();
        let mut writes = Writes::new();

        if let Some(topic) = tables::topic(view, &account, &self.name) {
            // Only the attributes and tags in the request must be the same.
            if topic.clone().with(attributes) != topic {
                let reason = "Attributes Reason: Topic already exists with different attributes";
                return Err(SnsError::invalid(reason).into());
            }
            if !self.tags.iter().all(|tag| topic.tags.contains(tag)) {
                return Err(SnsError::invalid("Tags Reason: Topic already exists with different tags").into());
            }
            return Ok(writes.into());
        }

        let count = tables::topic_count(view, &account);
        if count >= TOPICS_MAX {
            return Err(SnsError::TopicLimit.into());
        }
        tables::set_topic_count(&mut writes, &account, count + 1);

        let topic = TopicRecord { format: FORMAT, name: self.name, tags: self.tags, ..TopicRecord::default() };
        let topic = topic.with(attributes);
        if !topic.policy.is_empty() {
            // A pending proposal may have been authorized by the default policy of a deleted topic of this name.
            access_version::raise(view, &mut writes, &account);
        }
        tables::put_topic(&mut writes, &account, &topic);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::state::DeleteTopicCommand;
    use state_machine::testing::Tables;

    #[test]
    fn topics_are_counted() {
        let mut rows = Tables::default();
        let account = "111122223333".to_owned();
        let owner: AccountId = account.parse().expect("an account");
        let create = |rows: &mut Tables, name: &str| {
            let command =
                CreateTopicCommand { account: account.clone(), name: name.to_owned(), ..CreateTopicCommand::default() };
            rows.apply(Timestamp::default(), command)
        };
        create(&mut rows, "a").expect("created");
        assert_eq!(tables::topic_count(&rows, &owner), 1);
        let mut writes = Writes::new();
        tables::set_topic_count(&mut writes, &owner, TOPICS_MAX - 1);
        rows.commit(&writes);
        create(&mut rows, "b").expect("created");
        assert_eq!(create(&mut rows, "c"), Err(SnsError::TopicLimit.into()));
        let delete = DeleteTopicCommand { account: account.clone(), name: "a".to_owned() };
        rows.apply(Timestamp::default(), delete).expect("deleted");
        create(&mut rows, "c").expect("created");
    }
}
