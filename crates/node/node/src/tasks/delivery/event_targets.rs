//! Sends events to the targets of rules: webhooks, functions that implement Lambda's Invoke, commands on the node, and topics of SNS.

use crate::tasks::delivery::invoke::{ExternalFunction, invoke};
use crate::tasks::delivery::rotation_functions::ConfiguredFunctions;
use crate::tasks::delivery::sending::{check_status, in_order, retryable_failure};
use access::Denied;
use async_trait::async_trait;
use eventbridge::{Message, Targets};
use node_config::{EventCommand, EventWebhook, LiveConfig, admits};
use operation::{Call, Host, Permit};
use outbound::Webhook;
use sns::{ServiceMessage, Sns};
use state_machine::delivery::{Failure, Sent};
use state_machine::{AccountId, Arn, View};
use std::process::Stdio;
use std::sync::Arc;
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;

/// The targets of the configuration, and all topics.
pub(crate) struct ConfiguredTargets {
    host: Host,
    config: LiveConfig,
    functions: Arc<ConfiguredFunctions>,
    topics: Arc<Sns>,
}

enum Target {
    Webhook(EventWebhook),
    Command(EventCommand),
    Function(ExternalFunction),
    /// A topic, for the account that the rule belongs to.
    Topic(AccountId),
}

impl ConfiguredTargets {
    pub(crate) fn new(host: Host, config: LiveConfig, functions: Arc<ConfiguredFunctions>, topics: Arc<Sns>) -> Self {
        Self { host, config, functions, topics }
    }

    /// Returns the target of an ARN, in any Region, if the configuration offers it to the account `sender`.
    fn find(&self, text: &str, sender: &str) -> Option<Target> {
        let config = self.config.get();
        let arn: Arn = text.parse().ok()?;
        match arn.service() {
            "events" => {
                let name = arn.resource().strip_prefix("api-destination/")?;
                let webhook = config.event_webhooks.iter().find(|webhook| webhook.name == name)?;
                admits(webhook.accounts.as_deref(), sender).then(|| Target::Webhook(webhook.clone()))
            }
            "ssm" => {
                let name = arn.resource().strip_prefix("document/").filter(|_| arn.account() == sender)?;
                let matches_arn = |command: &&EventCommand| command.name == name && command.account == arn.account();
                config.event_commands.iter().find(matches_arn).cloned().map(Target::Command)
            }
            "lambda" => self.functions.external(text, sender).map(Target::Function),
            "sns" => sender.parse().ok().map(Target::Topic),
            _ => None,
        }
    }

    /// Sends one event.
    async fn send_one(&self, arn: &str, message: &Message) -> Result<(), Failure> {
        match self.find(arn, message.sender.account()) {
            Some(Target::Webhook(webhook)) => {
                let EventWebhook { url, key, ca, .. } = &webhook;
                let webhook = Webhook { url, key, ca: ca.as_deref() };
                let response = webhook.post(&message.id, message.sender.as_str(), message.body.clone()).await;
                check_status(response.map_err(retryable_failure)?.status())
            }
            Some(Target::Command(command)) => {
                run(&command, message).await.map_err(|cause| retryable_failure(cause.to_string()))
            }
            Some(Target::Function(function)) => {
                let event = message.body.clone().into_bytes();
                invoke(&function, message.sender.account(), event).await.map_err(retryable_failure)
            }
            Some(Target::Topic(account)) => {
                let account = &account;
                let id = &message.id;
                let event = message.body.clone();
                let event = ServiceMessage {
                    service: "events",
                    account,
                    source: &message.sender,
                    topic: arn,
                    id,
                    subject: None,
                    message: event,
                    mail: None,
                };
                self.topics.publish_for_service(event).await
            }
            None => Err(retryable_failure("the configuration does not have this target")),
        }
    }
}

#[async_trait]
impl Targets for ConfiguredTargets {
    fn knows(&self, arn: &str, account: &str) -> bool {
        self.find(arn, account).is_some()
    }

    fn permit(&self, view: &dyn View, call: &Call, arn: &Arn) -> Result<Option<Permit>, Denied> {
        match self.find(arn.as_str(), call.caller.account.as_str()) {
            Some(Target::Function(_)) => self.host.permit_function(view, call, arn).map(Some),
            Some(Target::Topic(account)) => self.topics.permit_publish(view, call, &account, arn.resource()).map(Some),
            // No policy applies: the configuration says which accounts may use webhooks and commands.
            Some(Target::Webhook(_) | Target::Command(_)) | None => Ok(None),
        }
    }

    async fn send(&self, arn: &str, messages: &[Message]) -> Sent {
        in_order(messages.iter(), |message| self.send_one(arn, message)).await
    }
}

/// Runs a command with an event on its standard input. It has accepted the event if it exits with 0.
async fn run(command: &EventCommand, message: &Message) -> std::io::Result<()> {
    let mut child = Command::new(&command.program)
        .args(&command.arguments)
        .env_clear()
        .env("LOCKSTEP_EVENT_ID", &message.id)
        .env("LOCKSTEP_EVENT_SENDER", message.sender.as_str())
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .kill_on_drop(true)
        .spawn()?;

    let mut input = child.stdin.take().expect("the input is a pipe");
    // A command that does not read its input closes the pipe.
    let _ = input.write_all(message.body.as_bytes()).await;
    drop(input);

    let status = child.wait().await?;
    if status.success() { Ok(()) } else { Err(std::io::Error::other(format!("{status}"))) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_command_gets_the_event_and_accepts_it_with_its_exit_status() {
        let directory = tempfile::tempdir().expect("a directory");
        let file = directory.path().join("event");
        let command = |script: &str| EventCommand {
            name: "c".to_owned(),
            account: "111122223333".to_owned(),
            program: "/bin/sh".into(),
            arguments: vec!["-c".to_owned(), script.to_owned()],
        };
        let sender = "arn:aws:events:us-east-1:111122223333:rule/r";
        let message = Message { id: "i".to_owned(), sender: sender.parse().expect("an ARN"), body: "{}".to_owned() };
        let script = format!("{{ /bin/cat; echo $LOCKSTEP_EVENT_ID $LOCKSTEP_EVENT_SENDER; }} > {}", file.display());
        run(&command(&script), &message).await.expect("it accepts the event");
        assert_eq!(std::fs::read_to_string(file).expect("written"), format!("{{}}i {sender}\n"));
        assert_eq!(run(&command("exit 3"), &message).await.expect_err("refused").to_string(), "exit status: 3");
    }
}
