//! CreateCertificateAuthorityReplica: gives another Region an authority with the same id, key and certificate.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_CreateCertificateAuthorityReplica.html>. The command adds the replica
//! to the primary authority; [`crate::replication`] creates it in its own Region.

use super::create_certificate_authority;
use crate::authority_arn::AuthorityArn;
use crate::tables::state::{AddReplicaCommand, AddReplicaReply};
use crate::tables::{self, AuthorityRecord, ReplicaRecord};
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions, Permit, tag};
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, CreateCertificateAuthorityReplicaRequest,
    CreateCertificateAuthorityReplicaResponse, GetCertificateAuthorityCertificateRequest, Replica,
};
use state_machine::{
    Applied, Command, Partition, ProposeError, Refusal, Region, Timestamp, View, Writes, due, feature_level, kind,
};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: CreateCertificateAuthorityReplicaRequest,
) -> Result<CreateCertificateAuthorityReplicaResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let requested = ReplicaRecord {
        region: request.replica_region.unwrap_or_default(),
        token: request.idempotency_token.unwrap_or_default(),
        tags: tag::parse(request.tags)?,
        ..ReplicaRecord::default()
    };
    let decided = decide(&pca, &*pca.host.read().await?, &call, &name, &requested)?;
    let replica = create(&pca, &call, &name, decided, requested).await?;
    Ok(CreateCertificateAuthorityReplicaResponse { replica: Some(replica) })
}

/// A replica that the caller may create.
pub(super) struct Decision {
    permit: Permit,
    region: Region,
    /// True if the primary authority has the replica from a request with the same token.
    is_retry: bool,
}

/// Checks the permissions in both Regions, and the primary authority. As for multi-Region keys, the caller's cluster evaluates both.
pub(super) fn decide(
    pca: &AcmPca,
    view: &dyn View,
    call: &Call,
    name: &AuthorityArn,
    requested: &ReplicaRecord,
) -> Result<Decision, PcaError> {
    let conditions = |key: &str| tag::condition(&requested.tags, key);
    let (primary, permit) =
        pca.find(view, call, "acm-pca:CreateCertificateAuthorityReplica", name, Conditions::of(&conditions))?;

    let is_other = |region: &Region| *region != call.region && Partition::of(region) == Partition::of(&call.region);
    let region = requested.region.parse().ok().filter(is_other);
    let invalid = || PcaError::InvalidArgs("ReplicaRegion must be another Region of the same partition.".to_owned());
    let replica_call = Call { region: region.ok_or_else(invalid)?, ..call.clone() };
    let permit = permit.and(create_certificate_authority::permit(pca, view, &replica_call, &requested.tags)?);

    // The replica gets the key and the certificate, but not the policy. So the caller must be allowed to read the
    // certificate, and to issue with any template.
    let any_template = Conditions::withholding(&["acm-pca:TemplateArn"]);
    let permit = permit.and(pca.find(view, call, "acm-pca:IssueCertificate", name, any_template)?.1);
    let permit =
        permit.and(pca.find(view, call, "acm-pca:GetCertificateAuthorityCertificate", name, Conditions::NONE)?.1);

    primary.record.check_primary()?;
    check_state(&primary.record, call.time(view))?;
    if feature_level::of(view) < AddReplicaCommand::LEVEL {
        let message = "cannot be replicated until every node has the new version. Finish the upgrade first.";
        return Err(PcaError::InvalidState(message.to_owned()));
    }
    if !kms::is_replicable(&primary.record.key_id) {
        return Err(PcaError::InvalidState(
            "has a single-Region key. Replicate a new certificate authority.".to_owned(),
        ));
    }
    Ok(Decision {
        permit,
        region: replica_call.region,
        is_retry: replica_with_same_token(&primary.record, requested).is_some(),
    })
}

/// Adds the replica if its Region has room, and waits a short time for its creation.
pub(super) async fn create(
    pca: &Arc<AcmPca>,
    call: &Call,
    name: &AuthorityArn,
    Decision { permit, region, is_retry }: Decision,
    requested: ReplicaRecord,
) -> Result<Replica, PcaError> {
    if !is_retry {
        let examined = pca.examine(&region, name).await?.outcome;
        if examined.exists {
            return Err(PcaError::ReplicaExists { region: requested.region });
        }
        if examined.is_storage_full {
            return Err(ProposeError::StorageQuota.into());
        }
        if examined.is_full {
            return Err(PcaError::too_many_authorities());
        }
    }

    // Replication copies the certificate, so the audit trail shows a read of it.
    let reading = call.through("acm-pca", 0);
    reading.details.add_resource(&name.arn);
    let read = GetCertificateAuthorityCertificateRequest { certificate_authority_arn: Some(name.arn.to_string()) };
    pca.record_call(&reading, &read, None)?;

    let command = AddReplicaCommand {
        account: name.account.to_string(),
        authority_id: name.id.clone(),
        replica: Some(requested),
    };
    let reply = pca.host.propose::<_, PcaError>(call, permit, command).await?;
    let replica = reply.replica.expect("a replica is in the reply");
    call.details.add_resource(&AuthorityArn::new(&region, &name.account, &name.id).arn);
    if replica.is(Status::Creating) {
        pca.wait_for_replica(replica.send_command(name.account.as_str(), &name.id)).await;
    }
    // As in AWS, a new replica has the status `CREATING`, although it may already be active.
    Ok(replica.to_response(name))
}

fn check_state(record: &AuthorityRecord, now: Timestamp) -> Result<(), PcaError> {
    if record.status_at(now) == Status::Active {
        return Ok(());
    }
    Err(PcaError::InvalidState("must be in the ACTIVE state to be replicated.".to_owned()))
}

/// The replica of an earlier request with the same token.
fn replica_with_same_token<'a>(record: &'a AuthorityRecord, requested: &ReplicaRecord) -> Option<&'a ReplicaRecord> {
    let is_same = |replica: &&ReplicaRecord| !requested.token.is_empty() && replica.token == requested.token;
    record.replica(&requested.region).filter(is_same).filter(|replica| !replica.is(Status::Deleted))
}

impl Command for AddReplicaCommand {
    const KIND: u32 = kind::ACMPCA + 15;
    const LEVEL: u32 = feature_level::AUTHORITY_REPLICAS;
    type Reply = AddReplicaReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<AddReplicaReply>, Refusal> {
        let (account, mut record) = tables::existing_authority(view, &self.account, &self.authority_id)?;
        let requested = self.replica.expect("a command carries its replica");
        let mut writes = Writes::new();
        if let Some(replica) = replica_with_same_token(&record, &requested) {
            return Ok(Applied { writes, reply: AddReplicaReply { replica: Some(replica.clone()) } });
        }

        check_state(&record, at)?;
        let previous = record.replica(&requested.region);
        if previous.is_some_and(|previous| !previous.is(Status::Failed) && !previous.is(Status::Deleted)) {
            return Err(PcaError::ReplicaExists { region: requested.region }.into());
        }

        // `since` distinguishes this replica from earlier ones in the Region, so it must be greater than theirs.
        let since = at.as_millis().max(previous.map_or(0, |previous| previous.since + 1));
        let replica = ReplicaRecord { since, status: Status::Creating.into(), ..requested };
        due::schedule(
            &mut writes,
            Timestamp::from_millis(since),
            &replica.send_command(&self.account, &self.authority_id),
        );
        record.replicas.retain(|other| other.region != replica.region);
        record.replicas.push(replica.clone());
        tables::put_authority(&mut writes, &account, &record);
        Ok(Applied { writes, reply: AddReplicaReply { replica: Some(replica) } })
    }
}
