//! Delivers messages to subscriptions, and asks for confirmations. [`state_machine::delivery`] handles ordering and
//! retries.
//!
//! <https://docs.aws.amazon.com/sns/latest/dg/SendMessageToHttp.prepare.html>

use crate::limits::CONFIRMATION_RETRIES_MAX;
use crate::links::Action;
use crate::notification::{Notification, canonical, time};
use crate::subscription::{is_aws_only, is_mail};
use crate::tables::state::DeliverNotificationsCommand;
use crate::tables::{self, SignerRecord, SubscriptionKey, SubscriptionRecord};
use crate::{Outgoing, Sns, SnsError, filter};
use crypto::CryptoError;
use operation::Fault;
use serde_json::{Map, Value, json};
use state_machine::delivery::{Batch, Failure, Outcome, Progress, RetryPolicy, Sent, add_undelivered, retry_pause};
use state_machine::{Applied, Command, Refusal, Region, Timestamp, View, Writes, cluster, due, kind};
use std::sync::Arc;

/// The parts of a delivery other than the messages.
struct Receiver {
    key: SubscriptionKey,
    record: SubscriptionRecord,
    region: Region,
    signer: SignerRecord,
    signature_version: u32,
}

impl Sns {
    /// Sends the next messages of a subscription. Returns the command with the outcome.
    pub(crate) async fn deliver(
        self: Arc<Self>,
        command: DeliverNotificationsCommand,
    ) -> Result<DeliverNotificationsCommand, Fault> {
        let signer = self.signer().await?;
        // After the read barrier, a previous leader sees that the delivery is no longer due.
        let delivery = next_delivery(&*self.host.read().await.map_err(SnsError::from)?, &command, signer);

        // The due queue has checked the account of the topic. The subscription can be another's.
        if let Some((receiver, _)) = &delivery
            && let Ok(owner) = receiver.record.owner.parse()
            && !state_machine::account::is_active(&*self.host.replica.local(), &receiver.record.owner)
        {
            return Err(Fault::until_active(&owner));
        }

        let outcome = match delivery {
            None => Outcome::default(),
            Some((receiver, Delivery::ConfirmationRequest(at))) => {
                let request = self.confirmation(&receiver, at).map_err(signing_failure);
                let sent = self.send(&receiver.record, &mut std::iter::once(request)).await;
                match sent.failure {
                    Some(Failure { cause, is_refused }) => Outcome { failure: cause, is_refused, ..Outcome::default() },
                    None => Outcome::default(),
                }
            }
            Some((receiver, Delivery::Messages(batch))) => {
                let outgoing = |message: &Notification| {
                    if is_aws_only(&receiver.record.protocol) {
                        return Err(unreachable_protocol(&receiver.record.protocol));
                    }
                    self.outgoing(&receiver, message).map_err(signing_failure)
                };
                let sent = self.send(&receiver.record, &mut batch.messages.iter().map(outgoing)).await;
                batch.outcome(sent)
            }
        };
        Ok(DeliverNotificationsCommand { outcome: Some(outcome), ..command })
    }

    /// Sends messages to an endpoint. A development cluster accepts endpoints that it does not reach, and drops their
    /// messages.
    async fn send(
        &self,
        record: &SubscriptionRecord,
        messages: &mut (dyn Iterator<Item = Result<Outgoing, Failure>> + Send),
    ) -> Sent {
        let mut sent = self.endpoints.send(&record.owner, messages).await;
        if let Some(failure) = &mut sent.failure {
            // `is_refused` marks a failure as permanent, so the message is not retried.
            failure.is_refused |=
                self.endpoints.check(&record.owner, &record.protocol, &record.endpoint).is_err() && self.host.is_dev();
        }
        sent
    }

    /// Returns the message that asks for the confirmation of a subscription, or offers to restore an ended one.
    fn confirmation(&self, receiver: &Receiver, at: Timestamp) -> Result<Outgoing, CryptoError> {
        let Receiver { key, record, region, .. } = receiver;
        let topic = key.topic(region).arn.to_string();
        let token = self.token(key)?;
        let link = self.link(Action::Confirm, &token);

        if record.protocol == "email" {
            let text = format!(
                "You have chosen to subscribe to the topic:\n{topic}\n\nTo confirm this subscription, open this link:\n\
                 {link}\n\nIf you do not know of this, there is nothing to do.\n"
            );
            let subject = "AWS Notification - Subscription Confirmation".to_owned();
            return Ok(Outgoing::Mail { to: record.endpoint.clone(), subject, text });
        }

        let (kind, message) = if record.is_ended {
            let subscription = key.arn(region);
            let message = format!(
                "You have chosen to deactivate subscription {subscription}.\n\
                 To cancel this operation and restore the subscription, visit the SubscribeURL included in this message."
            );
            ("UnsubscribeConfirmation", message)
        } else {
            let message = format!(
                "You have chosen to subscribe to the topic {topic}.\n\
                 To confirm the subscription, visit the SubscribeURL included in this message."
            );
            ("SubscriptionConfirmation", message)
        };

        let id = operation::random_uuid().to_string();
        let members = vec![
            ("Message", message),
            ("MessageId", id.clone()),
            ("SubscribeURL", link),
            ("Timestamp", time(at.as_millis())),
            ("Token", token),
            ("TopicArn", topic),
            ("Type", kind.to_owned()),
        ];
        let body = self.signed(receiver, members, Map::new())?;
        Ok(addressed(receiver, kind, &id, None, body))
    }

    /// Returns a message as the endpoint of a subscription gets it.
    fn outgoing(&self, receiver: &Receiver, message: &Notification) -> Result<Outgoing, CryptoError> {
        let Receiver { key, record, region, .. } = receiver;
        let subject = message.subject.as_deref();
        if record.settings().is_raw {
            return Ok(addressed(receiver, "Notification", &message.id, subject, message.message.clone()));
        }

        let link = self.link(Action::Unsubscribe, &key.arn(region));
        if record.protocol == "email" {
            let text = format!("{}\n\n--\nTo end this subscription, open this link:\n{link}\n", message.message);
            return Ok(addressed(receiver, "Notification", &message.id, subject, text));
        }
        if record.protocol == "lambda" {
            return self.invocation(receiver, message, link);
        }

        let mut unsigned_members = Map::from_iter([("UnsubscribeURL".to_owned(), link.into())]);
        if !message.attributes.is_empty() {
            unsigned_members.insert("MessageAttributes".to_owned(), message.attributes.clone().into());
        }
        let body = self.signed(receiver, message.signed_members(), unsigned_members)?;
        Ok(addressed(receiver, "Notification", &message.id, subject, body))
    }

    /// Returns a message as a function gets it: <https://docs.aws.amazon.com/lambda/latest/dg/with-sns.html>.
    fn invocation(&self, receiver: &Receiver, message: &Notification, link: String) -> Result<Outgoing, CryptoError> {
        let Receiver { key, record, region, .. } = receiver;
        let mut document = self.signed_document(receiver, message.signed_members())?;

        // Unlike web servers, functions get `Url` for `URL` in two names, and always the attributes and the subject.
        let certificate = document.remove("SigningCertURL").unwrap_or_default();
        document.insert("SigningCertUrl".to_owned(), certificate);
        document.insert("UnsubscribeUrl".to_owned(), link.into());
        document.insert("MessageAttributes".to_owned(), attributes_for_function(message).into());
        document.entry("Subject").or_insert(Value::Null);

        let event = json!({
            "EventSource": "aws:sns",
            "EventVersion": "1.0",
            "EventSubscriptionArn": key.arn(region),
            "Sns": document,
        });
        let event = json!({"Records": [event]}).to_string();
        Ok(Outgoing::Invocation { function: record.endpoint.clone(), event })
    }

    /// Signs members, and returns the JSON document with them, the signature and `unsigned_members`.
    fn signed(
        &self,
        receiver: &Receiver,
        members: Vec<(&'static str, String)>,
        unsigned_members: Map<String, Value>,
    ) -> Result<String, CryptoError> {
        let mut document = self.signed_document(receiver, members)?;
        document.extend(unsigned_members);
        Ok(format!("{:#}", Value::Object(document)))
    }

    /// Signs members, and returns them with the signature.
    fn signed_document(
        &self,
        receiver: &Receiver,
        members: Vec<(&'static str, String)>,
    ) -> Result<Map<String, Value>, CryptoError> {
        let Receiver { region, signer, signature_version, .. } = receiver;
        let signature = self.sign(region, signer, *signature_version, &canonical(&members))?;
        let mut document: Map<String, Value> =
            members.into_iter().map(|(name, value)| (name.to_owned(), value.into())).collect();
        document.insert("SignatureVersion".to_owned(), signature_version.to_string().into());
        document.insert("Signature".to_owned(), signature.into());
        document.insert("SigningCertURL".to_owned(), format!("{}/{}", self.url, signer.file()).into());
        Ok(document)
    }
}

/// Returns the attributes of a message as functions get them: numbers and lists have the type String.
///
/// <https://docs.aws.amazon.com/sns/latest/dg/sns-message-attributes.html>
fn attributes_for_function(message: &Notification) -> Map<String, Value> {
    let mut attributes = message.attributes.clone();
    for attribute in attributes.values_mut() {
        if attribute["Type"] == "Number" || attribute["Type"] == "String.Array" {
            attribute["Type"] = "String".into();
        }
    }
    attributes
}

/// The next delivery to a subscription.
enum Delivery {
    /// The confirmation request, with this time.
    ConfirmationRequest(Timestamp),
    Messages(Batch<Notification>),
}

/// Returns a subscription and its next delivery. `None` if the delivery is not due.
fn next_delivery(
    view: &dyn View,
    command: &DeliverNotificationsCommand,
    signer: SignerRecord,
) -> Option<(Receiver, Delivery)> {
    let key = command.key.clone().expect("a command names its subscription");
    let record = key.get(view).filter(|record| record.progress().due_at == command.due_at)?;
    let region = cluster::region(view);
    let topic = key.topic(&region);
    // A topic without the attribute has 0, and the default version is 1.
    let signature_version = tables::topic(view, &topic.account, &topic.name)?.signature_version.max(1);

    let next = if record.is_pending() {
        Delivery::ConfirmationRequest(view.applied_at())
    } else {
        let settings = record.settings();
        let pattern = filter::parse(&settings).expect("a subscription has a sound filter policy");
        let wanted = tables::last_message(view, &topic.account, &topic.name);
        let progress = Progress { wanted, ..record.progress() };
        Delivery::Messages(Batch::read(view, &topic.account, &progress, |_, event, steps_left| {
            let size = event.detail.len();
            let message = Notification::read(event, topic.arn.as_str(), &record.protocol)?;
            filter::accepts(pattern.as_ref(), settings.filters_body, &message, steps_left).then_some((message, size))
        }))
    };
    Some((Receiver { key, record, region, signer, signature_version }, next))
}

/// Addresses a message to the endpoint of a subscription.
fn addressed(receiver: &Receiver, kind: &str, id: &str, subject: Option<&str>, body: String) -> Outgoing {
    let Receiver { key, record, region, .. } = receiver;
    if is_mail(&record.protocol) {
        let subject = subject.unwrap_or("AWS Notification Message").to_owned();
        return Outgoing::Mail { to: record.endpoint.clone(), subject, text: body };
    }

    let mut headers = vec![
        ("content-type", "text/plain; charset=UTF-8".to_owned()),
        ("user-agent", "Amazon Simple Notification Service Agent".to_owned()),
        ("x-amz-sns-message-type", kind.to_owned()),
        ("x-amz-sns-message-id", id.to_owned()),
        ("x-amz-sns-topic-arn", key.topic(region).arn.to_string()),
    ];
    // Only the request to confirm a new subscription lacks the ARN. An ended subscription counts as pending, too.
    if record.is_ended || !record.is_pending() {
        headers.push(("x-amz-sns-subscription-arn", key.arn(region)));
    }
    if record.settings().is_raw && !record.is_pending() {
        headers.push(("x-amz-sns-rawdelivery", "true".to_owned()));
    }
    Outgoing::Request { url: record.endpoint.clone(), headers, body }
}

/// Only a development cluster has such subscriptions.
fn unreachable_protocol(protocol: &str) -> Failure {
    Failure { cause: format!("there are no endpoints of the protocol {protocol}"), is_refused: true }
}

fn signing_failure(cause: CryptoError) -> Failure {
    Failure { cause: format!("the message could not be signed: {cause}"), is_refused: false }
}

impl Command for DeliverNotificationsCommand {
    const KIND: u32 = kind::SNS + 9;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let key = self.key.clone().expect("a command names its subscription");
        let mut writes = Writes::new();
        let Some(outcome) = self.outcome.clone() else { return Ok(writes.into()) };
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &Self { outcome: None, ..self.clone() });
        let Some(record) = key.get(view).filter(|record| record.progress().due_at == self.due_at) else {
            return Ok(writes.into());
        };

        let next = if record.is_pending() {
            after_confirmation_request(at, &record.progress(), &outcome)
        } else {
            let wanted = tables::last_message(view, &key.account(), &key.topic);
            let progress = Progress { wanted, ..record.progress() };
            let (next, given_up) = progress.after(at, view, outcome, RetryPolicy::default(), |_, event| event.detail);
            let region = cluster::region(view);
            let names = [
                ("TOPIC_ARN", key.topic(&region).arn.to_string()),
                ("SUBSCRIPTION_ARN", key.arn(&region)),
                ("ENDPOINT", record.endpoint.clone()),
            ];
            let names = names.map(|(name, value)| (name.to_owned(), value)).into();
            add_undelivered(view, &mut writes, at, &key.account(), &names, given_up);
            next
        };

        key.put(&mut writes, Some(&record), &SubscriptionRecord { progress: Some(next), ..record.clone() });
        Ok(writes.into())
    }
}

/// Returns the progress of a subscription after its endpoint was asked for a confirmation.
fn after_confirmation_request(at: Timestamp, progress: &Progress, outcome: &Outcome) -> Progress {
    let failures = progress.failures + 1;
    if outcome.failure.is_empty() || outcome.is_refused || failures > CONFIRMATION_RETRIES_MAX {
        // The request was delivered, or is given up. With `due_at` 0, nothing more is scheduled.
        return Progress { due_at: 0, failures: 0, ..*progress };
    }
    let due_at = at.plus_millis(retry_pause(failures)).as_millis().max(progress.due_at + 1);
    Progress { due_at, failures, ..*progress }
}
