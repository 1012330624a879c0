//! Blocks the services' calls to other systems while the cluster is an isolated copy (`operator restore --copy`).
//!
//! The due queue does not start such work in a copy. The gate also covers calls that a request makes directly.
//! Buckets and peer Regions have their own checks. Lookups, identity providers and custom key stores have none: a drill
//! needs them, and they neither change nor delete anything of production.

use crate::tasks::delivery::sending::retryable_failure;
use access::Denied;
use acm::{AcmeIssuer, Mailer, Order, RenewalInformation};
use async_trait::async_trait;
use crypto::Secret;
use eventbridge::{Message, Targets};
use node_records::isolation;
use operation::{Call, Functions, Logins, Permit, RotatedSecret};
use proto::acm::v1::{FailureReason, RevocationReason};
use sns::{Endpoints, Outgoing};
use state_machine::delivery::{Failure, Sent};
use state_machine::{AccountId, Arn, Replica, View};
use std::sync::Arc;

/// Wraps the clients that a node hands to its services.
pub(super) struct IsolationGate {
    pub(super) replica: Arc<dyn Replica>,
}

impl IsolationGate {
    pub(super) fn wrap<C>(&self, client: Arc<C>) -> Arc<Gated<C>> {
        Arc::new(Gated { client, replica: self.replica.clone() })
    }
}

/// A client whose calls fail in an isolated copy. Methods that only read the configuration still work.
pub(super) struct Gated<C> {
    client: Arc<C>,
    replica: Arc<dyn Replica>,
}

impl<C> Gated<C> {
    /// The client, or the reason why it must not be called.
    fn unless_isolated(&self) -> Result<&C, &'static str> {
        if isolation::is_isolated(&self.replica.local()) {
            return Err(isolation::REASON);
        }
        Ok(self.client.as_ref())
    }
}

#[async_trait]
impl<C: AcmeIssuer> AcmeIssuer for Gated<C> {
    fn directory(&self) -> &str {
        self.client.directory()
    }

    fn zone(&self) -> &str {
        self.client.zone()
    }

    fn blocked_reason(&self) -> Option<&'static str> {
        self.unless_isolated().err()
    }

    async fn register(&self) -> Result<Secret, String> {
        self.unless_isolated()?.register().await
    }

    async fn issue(&self, account: &Secret, order: &Order) -> Result<String, FailureReason> {
        // `Unspecified` leaves the certificate pending.
        self.unless_isolated().map_err(|_| FailureReason::Unspecified)?.issue(account, order).await
    }

    async fn renewal_information(&self, certificate: &[u8]) -> Result<Option<RenewalInformation>, String> {
        self.unless_isolated()?.renewal_information(certificate).await
    }

    async fn revoke(&self, account: &Secret, certificate: &[u8], reason: RevocationReason) -> Result<(), String> {
        self.unless_isolated()?.revoke(account, certificate, reason).await
    }
}

#[async_trait]
impl<C: Mailer> Mailer for Gated<C> {
    async fn send(&self, to: &[String], subject: &str, text: &str) -> Result<(), String> {
        self.unless_isolated()?.send(to, subject, text).await
    }
}

#[async_trait]
impl<C: Functions> Functions for Gated<C> {
    fn knows(&self, arn: &str, account: &AccountId) -> bool {
        self.client.knows(arn, account)
    }

    fn role(&self, arn: &str) -> Option<String> {
        self.client.role(arn)
    }

    async fn invoke(&self, arn: &str, event: Vec<u8>, secret: &dyn RotatedSecret) -> Result<(), String> {
        self.unless_isolated()?.invoke(arn, event, secret).await
    }

    fn logins(&self, arn: &str) -> Result<Box<dyn Logins>, String> {
        self.unless_isolated()?.logins(arn)
    }
}

#[async_trait]
impl<C: Targets> Targets for Gated<C> {
    fn knows(&self, arn: &str, account: &str) -> bool {
        self.client.knows(arn, account)
    }

    fn permit(&self, view: &dyn View, call: &Call, arn: &Arn) -> Result<Option<Permit>, Denied> {
        self.client.permit(view, call, arn)
    }

    async fn send(&self, arn: &str, messages: &[Message]) -> Sent {
        match self.unless_isolated() {
            Ok(client) => client.send(arn, messages).await,
            Err(reason) => nothing_sent(reason),
        }
    }
}

#[async_trait]
impl<C: Endpoints> Endpoints for Gated<C> {
    fn check(&self, account: &str, protocol: &str, endpoint: &str) -> Result<(), String> {
        self.client.check(account, protocol, endpoint)
    }

    async fn send(
        &self,
        account: &str,
        messages: &mut (dyn Iterator<Item = Result<Outgoing, Failure>> + Send),
    ) -> Sent {
        match self.unless_isolated() {
            Ok(client) => client.send(account, messages).await,
            Err(reason) => nothing_sent(reason),
        }
    }
}

fn nothing_sent(reason: &str) -> Sent {
    Sent { delivered: 0, failure: Some(retryable_failure(reason)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use state_machine::testing::Local;
    use state_machine::{Machine, Timestamp, Writes};

    /// Every call succeeds.
    struct FakeCa;

    #[async_trait]
    impl AcmeIssuer for FakeCa {
        fn directory(&self) -> &str {
            "https://acme.example/directory"
        }

        fn zone(&self) -> &str {
            "acme.example"
        }

        async fn register(&self) -> Result<Secret, String> {
            Ok(Secret::new(vec![1]))
        }

        async fn issue(&self, _: &Secret, _: &Order) -> Result<String, FailureReason> {
            Ok(String::new())
        }

        async fn renewal_information(&self, _: &[u8]) -> Result<Option<RenewalInformation>, String> {
            Ok(None)
        }

        async fn revoke(&self, _: &Secret, _: &[u8], _: RevocationReason) -> Result<(), String> {
            Ok(())
        }
    }

    #[tokio::test]
    async fn an_isolated_copy_does_not_call_the_public_ca() {
        let replica = Arc::new(Local::new(Machine::new(), Timestamp::from_millis(1)));
        let ca = IsolationGate { replica: replica.clone() }.wrap(Arc::new(FakeCa));
        let account = ca.register().await.expect("the cluster is not isolated");
        assert_eq!(ca.blocked_reason(), None);

        let mut writes = Writes::new();
        isolation::begin(&mut writes);
        replica.commit(&writes);

        assert_eq!(ca.blocked_reason(), Some(isolation::REASON));
        assert_eq!(ca.revoke(&account, &[], RevocationReason::CaCompromise).await, Err(isolation::REASON.to_owned()));
        assert!(ca.register().await.is_err());
        assert!(ca.renewal_information(&[]).await.is_err());
        let order = Order { request: Vec::new(), names: Vec::new() };
        assert_eq!(ca.issue(&account, &order).await, Err(FailureReason::Unspecified));
    }
}
