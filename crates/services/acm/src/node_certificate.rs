//! The TLS certificate that nodes present on the client port. The operator names it in the configuration, so there is
//! no caller to authorize.
//!
//! `docs/decisions/0090-a-node-takes-its-certificate-from-its-own-tables.md` has the reasons.

use crate::acme::check_has_key;
use crate::operations::get_certificate::check_issued;
use crate::private_key::KeyPermit;
use crate::tables::state::{FollowCertificateCommand, RecordExportCommand};
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError, chain};
use crypto::Secret;
use operation::{Call, Fault};
use proto::acm::v1::CertificateType;
use state_machine::{AccountId, Arn, Timestamp, View, cluster};

/// A certificate with its private key.
pub struct NodeCertificate {
    /// Rises with each renewal.
    pub version: i64,
    /// The certificate, and those of its issuers behind it, in DER.
    pub chain: Vec<Vec<u8>>,
    /// PKCS#8, DER.
    pub private_key: Secret,
}

impl Acm {
    /// A certificate from this node's own tables. `None` if its version is `known`. `now` is the node's clock.
    ///
    /// # Errors
    /// ResourceNotFoundException, and errors of a certificate that is not issued.
    pub async fn node_certificate(
        &self,
        arn: &Arn,
        known: i64,
        now: Timestamp,
    ) -> Result<Option<NodeCertificate>, Fault> {
        let view = self.host.replica.local();
        let (account, record) = find_by_arn(&*view, arn)?;
        check_issued(&record)?;
        check_has_key(&record)?;
        if record.version() == known {
            return Ok(None);
        }

        let key = tables::key(&*view, &account, &record.id).expect("an issued certificate has a key");
        let call = Call::by_service("acm", &cluster::region(&*view), account, now);
        let private_key = self.open_key(&*view, &call, &KeyPermit::of_configuration(arn), &key).await?;
        let version = record.version();
        let issuers = chain::issuers(&record.certificate, &key.chain);
        let chain = [vec![record.certificate], issuers.to_vec()].concat();
        Ok(Some(NodeCertificate { version, chain, private_key }))
    }

    /// Records that a node uses the certificate: as an export, so that it is renewed, and as a follower in `InUseBy`.
    /// Proposes only what the tables lack.
    ///
    /// # Errors
    /// ResourceNotFoundException, and errors of a cluster without a leader.
    pub async fn hold_certificate(&self, arn: &Arn, node: &str, now: Timestamp) -> Result<(), Fault> {
        let (account, record, now) = {
            let view = self.host.replica.local();
            let (account, record) = find_by_arn(&*view, arn)?;
            (account.to_string(), record, cluster::time(&*view, now))
        };

        if record.exported_at == 0 && record.origin() != CertificateType::Imported {
            let id = record.id.clone();
            let issued_at = record.issued_at;
            self.host
                .propose_without_call::<_, AcmError>(RecordExportCommand { account: account.clone(), id, issued_at })
                .await?;
        }

        if !record.has_fresh_lease(node, now) {
            let follower = node.to_owned();
            self.host
                .propose_without_call::<_, AcmError>(FollowCertificateCommand {
                    account,
                    id: record.id,
                    follower,
                    stops: false,
                })
                .await?;
        }
        Ok(())
    }
}

/// The certificate with this ARN, and its account.
fn find_by_arn(view: &dyn View, arn: &Arn) -> Result<(AccountId, CertificateRecord), AcmError> {
    let not_found = || AcmError::NotFound { arn: arn.to_string() };
    let account: AccountId = arn.account().parse().map_err(|_| not_found())?;
    let id = arn.resource().strip_prefix("certificate/").ok_or_else(not_found)?;
    let record = tables::certificate(view, &account, id).ok_or_else(not_found)?;
    Ok((account, record))
}
