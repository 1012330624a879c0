//! BatchCreateCertificateAuthorityReplica: creates replicas in several Regions. A denial or an invalid request creates none. After that,
//! each Region succeeds or fails by itself.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_BatchCreateCertificateAuthorityReplica.html>

use super::create_certificate_authority_replica::{create, decide};
use crate::authority_arn::AuthorityArn;
use crate::service::SERVICE;
use crate::tables::ReplicaRecord;
use crate::{AcmPca, PcaError};
use futures::future::join_all;
use operation::{Call, tag};
use proto::acmpca::v1::{
    BatchCreateCertificateAuthorityReplicaRequest, BatchCreateCertificateAuthorityReplicaResponse, FailedReplica,
    ReplicaFailureReason,
};
use state_machine::ProposeError;
use std::collections::BTreeSet;
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: BatchCreateCertificateAuthorityReplicaRequest,
) -> Result<BatchCreateCertificateAuthorityReplicaResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let regions: Vec<String> = request.replicas.iter().map(|entry| entry.replica_region().to_owned()).collect();
    if regions.iter().collect::<BTreeSet<_>>().len() < regions.len() {
        return Err(PcaError::InvalidArgs("Replicas must not name a Region twice.".to_owned()));
    }

    // Authorize all entries first. The futures in `creations` do nothing until `join_all`.
    let view = pca.host.read().await?;
    let mut creations = Vec::new();
    for (step, entry) in (0..=u8::MAX).zip(request.replicas) {
        // Invalid tags fail only their own Region, so the error is returned inside its future.
        let tags = tag::parse(entry.tags).map_err(PcaError::from);
        let wanted = ReplicaRecord {
            region: entry.replica_region.unwrap_or_default(),
            token: entry.idempotency_token.unwrap_or_default(),
            tags: tags.clone().unwrap_or_default(),
            ..ReplicaRecord::default()
        };
        let decision = decide(&pca, &*view, &call, &name, &wanted)?;

        // Each proposal needs an id of its own.
        let call = Call { attempt: call.through(SERVICE, step).attempt, ..call.clone() };
        let pca = &pca;
        let name = &name;
        creations.push(async move {
            tags?;
            create(pca, &call, name, decision, wanted).await
        });
    }
    drop(view);

    let mut response = BatchCreateCertificateAuthorityReplicaResponse::default();
    for (region, created) in regions.into_iter().zip(join_all(creations).await) {
        match created {
            Ok(replica) => response.successful.push(replica),
            // The gateway runs the call again. The tokens find the replicas that were added.
            Err(error @ PcaError::NotProposed(ProposeError::Reauthorize)) => return Err(error),
            Err(error) => response.failed.push(failed(region, &error)),
        }
    }
    Ok(response)
}

fn failed(region: String, error: &PcaError) -> FailedReplica {
    let reason = match error {
        PcaError::ReplicaExists { .. } => ReplicaFailureReason::Conflict,
        PcaError::InvalidTag(_) | PcaError::TooManyTags => ReplicaFailureReason::InvalidTag,
        PcaError::Limit { .. } | PcaError::NotProposed(ProposeError::StorageQuota) => {
            ReplicaFailureReason::LimitExceeded
        }
        PcaError::NotProposed(_) => ReplicaFailureReason::RequestTimedOut,
        _ => ReplicaFailureReason::Other,
    };
    FailedReplica { region: Some(region), failure_reason: Some(reason.into()), message: Some(error.to_string()) }
}
