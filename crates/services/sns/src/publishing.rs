//! Checks messages and publishes them, for Publish, PublishBatch and the rules of EventBridge.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_Publish.html>,
//! <https://docs.aws.amazon.com/sns/latest/dg/sns-message-attributes.html>
//!
//! `docs/decisions/0097-messages-of-topics-are-in-the-event-log.md` has the reasons.

use crate::limits::{ATTRIBUTE_NAME_CHARS_MAX, MESSAGE_BYTES_MAX, SUBJECT_CHARS_MAX};
use crate::tables::state::{NewMessage, PublishCommand, PublishReply};
use crate::topic::TopicName;
use crate::{Sns, SnsError, notification, tables};
use access::Denied;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use operation::{Call, Conditions, Fault, FaultKind, Permit};
use proto::sns::v1::{MessageAttributeValue, PublishResponse};
use serde_json::{Map, Number, Value, json};
use state_machine::delivery::Failure;
use state_machine::{AccountId, RequestId, View, cluster};

/// A message that is not checked yet.
#[derive(Default)]
pub(crate) struct Draft {
    pub message: String,
    pub subject: Option<String>,
    pub structure: Option<String>,
    pub attributes: Vec<(String, MessageAttributeValue)>,
}

impl Draft {
    /// Returns the message and its size in bytes.
    pub(crate) fn check(self) -> Result<(NewMessage, usize), SnsError> {
        if self.message.is_empty() {
            return Err(SnsError::invalid("Empty message"));
        }
        if self.subject.as_deref().is_some_and(|subject| !is_subject(subject)) {
            return Err(SnsError::invalid("Subject"));
        }

        let mut bytes = self.message.len();
        let mut attributes = Map::new();
        for (name, value) in self.attributes {
            let (value, length) = attribute(&name, value)?;
            bytes += name.len() + length;
            attributes.insert(name, value);
        }
        if bytes > MESSAGE_BYTES_MAX {
            return Err(SnsError::invalid("Message too long"));
        }

        let message = match self.structure.as_deref() {
            None => Value::String(self.message),
            Some("json") => parse_bodies(&self.message)?,
            Some(_) => return Err(SnsError::invalid("MessageStructure")),
        };
        let id = operation::random_uuid().to_string();
        let content = notification::content(self.subject.as_deref(), &message, attributes);
        Ok((NewMessage { id, content }, bytes))
    }
}

/// Returns true for a string that fits the header of an e-mail.
fn is_subject(text: &str) -> bool {
    (1..=SUBJECT_CHARS_MAX).contains(&text.chars().count()) && !text.chars().any(char::is_control)
}

/// Reads a message that has a separate body for each protocol.
fn parse_bodies(message: &str) -> Result<Value, SnsError> {
    let invalid = |reason: &str| SnsError::invalid(format!("Message Structure - {reason}"));
    let mut bodies: Map<String, Value> =
        serde_json::from_str(message).map_err(|_| invalid("JSON message body failed to parse"))?;
    if !bodies.get("default").is_some_and(Value::is_string) {
        return Err(invalid("No default entry in JSON message body"));
    }
    // As at AWS, values that are not strings are ignored. A deeply nested one would make the stored message unreadable.
    bodies.retain(|_, text| text.is_string());
    Ok(Value::Object(bodies))
}

/// Returns true for a string that AWS accepts as the name of an attribute. AWS reserves names that start with `AWS.`,
/// but has a use for some of them, such as `AWS.SNS.SMS.SenderID`.
fn is_attribute_name(text: &str) -> bool {
    let is_name_char = |letter: char| letter.is_ascii_alphanumeric() || "_-.".contains(letter);
    let has_parts = text.split('.').all(|part| !part.is_empty());
    has_parts && text.len() <= ATTRIBUTE_NAME_CHARS_MAX && text.chars().all(is_name_char)
}

/// Returns an attribute as subscribers get it, and its size in bytes.
fn attribute(name: &str, value: MessageAttributeValue) -> Result<(Value, usize), SnsError> {
    let reject = |reason: String| Err(SnsError::Attribute(reason));
    if !is_attribute_name(name) {
        return reject(format!("The message attribute name '{name}' is not valid."));
    }

    let MessageAttributeValue { data_type, string_value, binary_value } = value;
    let kind = data_type.unwrap_or_default();
    let (text, length) = match kind.split('.').next() {
        Some("Binary") => binary_value.map_or((String::new(), 0), |bytes| (BASE64.encode(&bytes), bytes.len())),
        Some("String" | "Number") => {
            let text = string_value.unwrap_or_default();
            let length = text.len();
            (text, length)
        }
        _ => {
            return reject(format!(
                "The message attribute '{name}' has an invalid message attribute type, the set of supported type \
                 prefixes is Binary, Number, and String."
            ));
        }
    };

    if text.is_empty() {
        return reject(format!(
            "The message attribute '{name}' must contain non-empty message attribute value for message attribute type \
             '{kind}'."
        ));
    }
    if kind.starts_with("Number") && text.parse::<Number>().is_err() {
        return reject(format!("Could not cast message attribute '{name}' value to number."));
    }
    let length = length + kind.len();
    Ok((json!({"Type": kind, "Value": text}), length))
}

/// A message that another service of the cluster publishes for an account.
#[derive(Debug)]
pub struct ServiceMessage<'a> {
    /// The name of the service, such as `events`.
    pub service: &'a str,
    /// The account that the service acts for. The topic may be another account's, if its policy allows that.
    pub account: &'a AccountId,
    /// The alarm or rule that sends the message: `aws:SourceArn`.
    pub source: &'a state_machine::Arn,
    /// The ARN of the topic.
    pub topic: &'a str,
    /// Messages with the same id are deduplicated.
    pub id: &'a str,
    /// The subject, mostly for e-mails.
    pub subject: Option<String>,
    /// The text.
    pub message: String,
    /// The text of e-mails, if they have another one.
    pub mail: Option<String>,
}

impl Sns {
    /// Publishes checked messages. Returns a response for each.
    pub(crate) async fn publish(
        &self,
        call: &Call,
        topic: &TopicName,
        messages: Vec<NewMessage>,
    ) -> Result<Vec<PublishResponse>, SnsError> {
        let decide = |view: &dyn View| {
            let (_, permit) = self.permitted_topic(view, call, "SNS:Publish", topic, Conditions::NONE)?;
            let account = topic.account.to_string();
            let topic = topic.name.clone();
            Ok((permit, PublishCommand { account, topic, messages: messages.clone() }))
        };
        let PublishReply { ids, first_position } = self.change(call, decide).await?;
        let response =
            |(id, position)| PublishResponse { message_id: Some(id), sequence_number: topic.sequence_number(position) };
        Ok(ids.into_iter().zip(first_position..).map(response).collect())
    }

    /// Returns the caller's permission to publish to a topic of an account, also if there is no such topic yet.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn permit_publish(
        &self,
        view: &dyn View,
        call: &Call,
        account: &AccountId,
        topic: &str,
    ) -> Result<Permit, Denied> {
        let topic = TopicName::new(&call.region, account, topic);
        let (_, permit) = self.permit_topic(view, call, "SNS:Publish", &topic, Conditions::NONE)?;
        Ok(permit)
    }

    /// Publishes a message of another service.
    ///
    /// # Errors
    /// Those of Publish. The failure has `is_refused` if a retry would fail in the same way.
    pub async fn publish_for_service(&self, message: ServiceMessage<'_>) -> Result<(), Failure> {
        let published = self.publish_unsigned(message).await.map_err(Fault::from);
        published.map_err(|Fault { message: cause, kind, .. }| {
            let is_refused = [FaultKind::Invalid, FaultKind::NotFound, FaultKind::Denied].contains(&kind);
            Failure { cause, is_refused }
        })
    }

    async fn publish_unsigned(&self, message: ServiceMessage<'_>) -> Result<(), SnsError> {
        let ServiceMessage { service, account, source, topic, id, subject, message, mail } = message;
        let (region, now) = {
            let view = self.host.replica.local();
            (cluster::region(&*view), view.applied_at())
        };
        let topic = TopicName::parse(Some(topic), "TopicArn", &region)?;

        let draft = match mail {
            Some(mail) => Draft {
                message: json!({"default": message, "email": mail}).to_string(),
                subject,
                structure: Some("json".to_owned()),
                ..Draft::default()
            },
            None => Draft { message, subject, ..Draft::default() },
        };
        let (message, _) = draft.check()?;

        // The ids of the proposal and of the message derive from the service's id, so a retry publishes nothing new.
        let hash = crypto::sha256(format!("{}/{id}", topic.arn).as_bytes());
        let id: [u8; 16] = hash[..16].try_into().expect("a hash has 32 bytes");
        let mut call = Call::by_service(service, &region, account.clone(), now);
        call.attempt = RequestId(id).into();
        call.source_arn = Some(source.clone());
        let message = NewMessage { id: uuid::Builder::from_random_bytes(id).into_uuid().to_string(), ..message };

        let published = self.publish(&call, &topic, vec![message]).await;
        // A missing topic has no policy that admits the service, so the call is denied. The topic's own account may
        // learn the real cause.
        let is_missing = || tables::topic(&*self.host.replica.local(), account, &topic.name).is_none();
        match published {
            Err(SnsError::Denied(_)) if topic.account == *account && is_missing() => Err(SnsError::UnknownTopic),
            published => published.map(drop),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn checked(draft: Draft) -> String {
        match draft.check() {
            Ok((message, bytes)) => format!("{} {bytes}", message.content),
            Err(error) => error.to_string(),
        }
    }

    fn with_attribute(kind: &str, text: &str) -> Draft {
        let value = MessageAttributeValue {
            data_type: Some(kind.to_owned()),
            string_value: Some(text.to_owned()),
            binary_value: None,
        };
        Draft { message: "m".to_owned(), attributes: vec![("a".to_owned(), value)], ..Draft::default() }
    }

    #[test]
    fn names_of_attributes_have_parts() {
        for name in ["a", "a-b_c.D1", "AWS.SNS.SMS.SenderID"] {
            assert!(is_attribute_name(name), "{name}");
        }
        for name in ["", ".a", "a.", "a..b", "a b", "é", &"x".repeat(257)] {
            assert!(!is_attribute_name(name), "{name}");
        }
    }

    #[test]
    fn messages_must_follow_aws_rules() {
        let text = |text: &str| text.to_owned();
        let message = |message: &str| Draft { message: text(message), ..Draft::default() };
        let structured = |bodies: &str| Draft { structure: Some(text("json")), ..message(bodies) };
        for (draft, expected) in [
            (message("m"), r#"{"Subject":null,"Message":"m","MessageAttributes":{}} 1"#),
            (message(""), "Invalid parameter: Empty message"),
            (message(&"x".repeat(MESSAGE_BYTES_MAX + 1)), "Invalid parameter: Message too long"),
            (Draft { subject: Some(text("a\nb")), ..message("m") }, "Invalid parameter: Subject"),
            (
                Draft { subject: Some(text("Übung")), ..message("m") },
                r#"{"Subject":"Übung","Message":"m","MessageAttributes":{}} 1"#,
            ),
            (structured("{"), "Invalid parameter: Message Structure - JSON message body failed to parse"),
            (structured("{}"), "Invalid parameter: Message Structure - No default entry in JSON message body"),
            (
                structured(r#"{"default": "d"}"#),
                r#"{"Subject":null,"Message":{"default":"d"},"MessageAttributes":{}} 16"#,
            ),
            (
                structured(r#"{"default": "d", "email": [1]}"#),
                r#"{"Subject":null,"Message":{"default":"d"},"MessageAttributes":{}} 30"#,
            ),
            (
                with_attribute("Number", "1.5"),
                r#"{"Subject":null,"Message":"m","MessageAttributes":{"a":{"Type":"Number","Value":"1.5"}}} 11"#,
            ),
            (with_attribute("Number", "x"), "Could not cast message attribute 'a' value to number."),
            (
                with_attribute("String", ""),
                "The message attribute 'a' must contain non-empty message attribute value for message attribute type \
                 'String'.",
            ),
            (
                Draft { attributes: vec![(text("a b"), MessageAttributeValue::default())], ..message("m") },
                "The message attribute name 'a b' is not valid.",
            ),
            (
                with_attribute("Text", "x"),
                "The message attribute 'a' has an invalid message attribute type, the set of supported type prefixes \
                 is Binary, Number, and String.",
            ),
        ] {
            assert_eq!(checked(draft), expected);
        }
    }
}
