//! The key that signs notifications, and its certificate. All nodes of a cluster share them.
//!
//! <https://docs.aws.amazon.com/sns/latest/dg/sns-verify-signature-of-message.html>

use crate::tables::state::SetSignerCommand;
use crate::tables::{self, FORMAT, SignerRecord};
use crate::{Sns, SnsError};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use crypto::{CryptoError, KeyIdentity, NotificationKey};
use state_machine::{
    Applied, Command, Partition, Refusal, Region, Timestamp, Unavailable, View, Writes, cluster, kind,
};

/// The name of the key in place of a key id.
const KEY_ID: &str = "sns-notifications";
/// No account has the key.
const ACCOUNT: &str = "000000000000";

/// Returns the identity that the key is sealed for.
pub(crate) fn identity(region: &Region) -> KeyIdentity {
    KeyIdentity {
        partition: Partition::of(region).as_str().to_owned(),
        region: region.to_string(),
        account: ACCOUNT.to_owned(),
        key_id: KEY_ID.to_owned(),
        material_version: 1,
    }
}

impl Sns {
    /// Returns the key that signs notifications. The first call creates it.
    pub(crate) async fn signer(&self) -> Result<SignerRecord, SnsError> {
        let (region, now) = {
            let view = self.host.replica.local();
            if let Some(signer) = tables::signer(&*view) {
                return Ok(signer);
            }
            (cluster::region(&*view), view.applied_at())
        };

        let name = format!("sns.{region}.amazonaws.com");
        let NotificationKey { sealed, certificate } =
            self.host.vault.new_notification_key(&identity(&region), &name, now.as_secs()).await?;
        let signer = SignerRecord { format: FORMAT, sealed_key: sealed, certificate };
        self.host.propose_without_call::<_, SnsError>(SetSignerCommand { signer: Some(signer) }).await?;

        // Apply keeps the first key, which may be another node's, so read the one that was stored. It is missing only
        // after the reset of a development cluster.
        tables::signer(&*self.host.read().await?).ok_or_else(|| Unavailable::NotReady.into())
    }

    /// Signs a string, with SHA-1 for version 1 and with SHA-256 for version 2. Returns base64.
    pub(crate) fn sign(
        &self,
        region: &Region,
        signer: &SignerRecord,
        version: u32,
        text: &str,
    ) -> Result<String, CryptoError> {
        let key = &signer.sealed_key;
        let identity = identity(region);
        let signature = self.host.vault.sign_notification(key, &identity, version == 1, text.as_bytes())?;
        Ok(BASE64.encode(signature))
    }

    /// Returns the certificate with this file name, as PEM; `None` if there is none.
    pub fn certificate(&self, file: &str) -> Option<String> {
        let signer = tables::signer(&*self.host.replica.local())?;
        (signer.file() == file).then_some(signer.certificate)
    }
}

impl SignerRecord {
    /// Returns the name of the certificate's file. Receivers may cache it forever.
    pub(crate) fn file(&self) -> String {
        let hash = crypto::sha256(self.certificate.as_bytes());
        format!("SimpleNotificationService-{}.pem", hex::encode(&hash[..16]))
    }
}

impl Command for SetSignerCommand {
    const KIND: u32 = kind::SNS + 11;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        if tables::signer(view).is_none() {
            tables::put_signer(&mut writes, &self.signer.expect("a command has its signer"));
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Receivers;
    use async_trait::async_trait;
    use futures::executor::block_on;
    use operation::{Host, Service as _};
    use state_machine::{Outcome, Proposal, Replica};
    use std::sync::Arc;
    use testkit::TestCluster;

    /// A cluster that is reset before each read barrier.
    struct ResetBeforeRead(Arc<dyn Replica>);

    #[async_trait]
    impl Replica for ResetBeforeRead {
        fn local(&self) -> Box<dyn View + '_> {
            self.0.local()
        }

        async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
            Ok(Box::new(testkit::bootstrapped()))
        }

        async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
            self.0.propose(proposal).await
        }
    }

    #[test]
    fn signer_is_unavailable_if_a_reset_deletes_the_new_key() {
        let cluster = TestCluster::new(&[Sns::register]);
        let replica = Arc::new(ResetBeforeRead(cluster.host().replica));
        let host = Host { replica, ..cluster.host() };
        let sns = Sns::new(host, Arc::new(Receivers::default()), "https://localhost/sns/us-east-1".to_owned());

        assert_eq!(block_on(sns.signer()).err(), Some(Unavailable::NotReady.into()));
        assert!(tables::signer(&*cluster.host().replica.local()).is_some(), "the key was stored before the reset");
    }
}
