//! Links by which the owner of an endpoint confirms or ends a subscription, without an access key. Nodes serve them.
//!
//! Nothing is stored for a link. A confirmation link contains the sealed name of its subscription, and works until its
//! epoch of the keyring is retired. An unsubscribe link must keep working in old messages, so it contains the
//! subscription's ARN, as at AWS. The random id in the ARN cannot be guessed.

use crate::subscription::is_mail;
use crate::tables::state::{ConfirmSubscriptionCommand, UnsubscribeCommand};
use crate::tables::{SubscriptionKey, SubscriptionRecord};
use crate::{Sns, SnsError, subscription};
use crypto::CryptoError;
use operation::Fault;
use prost::Message as _;
use state_machine::{Command, cluster};

/// The scope of confirmations among the tokens of the vault.
const SCOPE: [&str; 2] = ["sns", "confirm"];

/// The action of a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// Confirms a subscription.
    Confirm,
    /// Ends a subscription.
    Unsubscribe,
}

impl Action {
    /// The first part of the link's path.
    pub fn path(self) -> &'static str {
        match self {
            Self::Confirm => "confirm",
            Self::Unsubscribe => "unsubscribe",
        }
    }
}

/// An opened link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Link {
    /// Its action.
    pub action: Action,
    /// The ARN of the topic.
    pub topic: String,
    /// The ARN of the subscription.
    pub subscription: String,
    /// True for an e-mail address. Mail filters open links, so a person has to agree on a page.
    pub is_mail: bool,
    key: SubscriptionKey,
}

impl Sns {
    /// Returns the token that confirms a subscription.
    pub(crate) fn token(&self, key: &SubscriptionKey) -> Result<String, CryptoError> {
        self.host.vault.seal_token(&SCOPE, &key.encode_to_vec())
    }

    /// Returns the URL of a link. `token` is that of [`Self::token`], or the ARN of the subscription to end.
    pub(crate) fn link(&self, action: Action, token: &str) -> String {
        format!("{}/{}/{token}", self.url, action.path())
    }

    /// Decrypts a token from [`Self::token`].
    pub(crate) fn open_token(&self, token: &str) -> Option<SubscriptionKey> {
        let opened = self.host.vault.open_token(&SCOPE, token).ok()?;
        SubscriptionKey::decode(opened.as_slice()).ok()
    }

    /// Opens a link.
    ///
    /// # Errors
    /// NotFound if the subscription does not exist any more.
    pub async fn open_link(&self, action: Action, token: &str) -> Result<Link, Fault> {
        let region = cluster::region(&*self.host.replica.local());
        let key = match action {
            Action::Confirm => self.open_token(token),
            Action::Unsubscribe => subscription::parse(Some(token), &region).ok(),
        };
        let key = key.ok_or(SnsError::UnknownSubscription)?;

        let view = self.host.read().await?;
        let is_known = |record: &SubscriptionRecord| action == Action::Confirm || !record.is_pending();
        let record = key.get(&*view).filter(is_known).ok_or(SnsError::UnknownSubscription)?;
        // A receiver can always withdraw its consent.
        if action == Action::Confirm {
            access::check_active(&*view, &key.account)?;
            access::check_active(&*view, &record.owner)?;
        }

        let topic = key.topic(&region).arn.to_string();
        let subscription = key.arn(&region);
        Ok(Link { action, topic, subscription, is_mail: is_mail(&record.protocol), key })
    }

    /// Runs the action of a link.
    ///
    /// # Errors
    /// NotFound if the subscription does not exist any more, AuthorizationError if only a signed call may end it.
    pub async fn follow_link(&self, link: &Link) -> Result<(), Fault> {
        let key = Some(link.key.clone());
        match link.action {
            Action::Confirm => {
                self.propose(ConfirmSubscriptionCommand { key, ..ConfirmSubscriptionCommand::default() }).await
            }
            Action::Unsubscribe => {
                let record = link.key.get(&*self.host.read().await?).ok_or(SnsError::UnknownSubscription)?;
                if record.keeps_strangers_out {
                    let text = "This subscription is ended by a signed call of Unsubscribe alone.";
                    return Err(Fault::new(operation::FaultKind::Denied, "AuthorizationError", text));
                }
                self.propose(UnsubscribeCommand { key, by_endpoint: true }).await
            }
        }
    }

    async fn propose<C: Command<Reply = ()>>(&self, command: C) -> Result<(), Fault> {
        Ok(self.host.propose_without_call::<_, SnsError>(command).await?)
    }
}
