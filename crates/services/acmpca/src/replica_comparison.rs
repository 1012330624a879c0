//! Compares private CAs with their replicas after a fork of either Region.
//!
//! A replica is an authority of its own, so only the primary authority's list can be wrong. Each replica states its status again,
//! and the primary authority checks that the listed ones exist.

use crate::authority_arn::AuthorityArn;
use crate::tables::state::{NoteReplicaCommand, ResetReplicaCommand};
use crate::tables::{self, AuthorityRecord, ReplicaRecord};
use crate::{AcmPca, PcaError};
use async_trait::async_trait;
use operation::Fault;
use operation::replicated::{Agreement, Replicated, Shared};
use proto::acmpca::v1::CertificateAuthorityStatus as Status;
use state_machine::{
    Applied, Command, Refusal, Region, Timestamp, Unavailable, View, Writes, cluster, feature_level, kind,
};
use std::sync::Arc;

const MISSING: &str =
    "The replica does not exist. Merge the lost writes there, or call CreateCertificateAuthorityReplica again.";

#[async_trait]
impl Replicated for AcmPca {
    fn kind(&self) -> &'static str {
        "ca"
    }

    fn shared_with(&self, view: &dyn View, region: &Region) -> Vec<Shared> {
        let is_shared = |record: &AuthorityRecord| follows(record, region) || replica_in(record, region).is_some();
        let shared = tables::all_authorities(view).filter(|(_, record)| is_shared(record));
        shared.map(|(account, record)| Shared { account, name: record.authority_id }).collect()
    }

    async fn compare(&self, region: &Region, authority: &Shared) -> Result<Agreement, Fault> {
        let record = self.read_shared(authority).await?;
        if follows(&record, region) {
            self.restate_status(region, authority, record).await?;
            return Ok(Agreement::Agrees);
        }

        // The due queue sends a replica that is being created.
        let listed = replica_in(&record, region).filter(|replica| !replica.is(Status::Creating));
        let Some(listed) = listed else { return Ok(Agreement::Agrees) };
        let examined =
            self.examine(region, &AuthorityArn::new(region, &authority.account, &authority.name)).await?.outcome;
        if !examined.exists {
            self.set_status(authority, listed, Status::Failed.into()).await?;
            return Ok(Agreement::Differs(MISSING.to_owned()));
        }
        // A merge has brought the replica back.
        if listed.is(Status::Failed)
            && let Some(status) = examined.status
        {
            self.set_status(authority, listed, status).await?;
        }
        Ok(Agreement::Agrees)
    }

    async fn give_up(&self, region: &Region, authority: &Shared) -> Result<&'static str, Fault> {
        let record = self.read_shared(authority).await?;
        let Some(listed) = replica_in(&record, region) else { return Ok("works without its primary") };
        self.set_status(authority, listed, Status::Failed.into()).await?;
        Ok("its replica has failed")
    }
}

impl AcmPca {
    /// The record of an authority. That of a missing one is empty.
    async fn read_shared(&self, authority: &Shared) -> Result<AuthorityRecord, PcaError> {
        Ok(tables::authority(&*self.host.read().await?, &authority.account, &authority.name).unwrap_or_default())
    }

    async fn restate_status(
        &self,
        primary_region: &Region,
        authority: &Shared,
        record: AuthorityRecord,
    ) -> Result<(), PcaError> {
        let origin = record.origin.clone().unwrap_or_default();
        let replica = ReplicaRecord {
            region: cluster::region(&*self.host.replica.local()).to_string(),
            since: origin.since,
            status: record.status,
            revision: origin.revision,
            ..ReplicaRecord::default()
        };
        self.apply_in(primary_region, &reset(authority, replica)).await?;

        // The reset may have overwritten the report of a concurrent change. The comparison is then retried.
        let is_unchanged = self.read_shared(authority).await?.origin == record.origin;
        if is_unchanged { Ok(()) } else { Err(Unavailable::Unknown.into()) }
    }

    async fn set_status(&self, authority: &Shared, listed: &ReplicaRecord, status: i32) -> Result<(), PcaError> {
        if listed.status == status {
            return Ok(());
        }
        self.host.propose_without_call(reset(authority, ReplicaRecord { status, ..listed.clone() })).await
    }

    /// Checks the statement of a replica's Region.
    pub(crate) async fn accept_reset(
        self: Arc<Self>,
        command: ResetReplicaCommand,
    ) -> Result<ResetReplicaCommand, Fault> {
        let note = self.accept_note(command.note.unwrap_or_default()).await?;
        if note.replica.as_ref().is_none_or(|replica| replica.region.parse::<Region>().is_err()) {
            return Err(Fault::validation("The command names no Region."));
        }
        Ok(ResetReplicaCommand { note: Some(note) })
    }
}

/// True for the replica of an authority in `region`.
fn follows(record: &AuthorityRecord, region: &Region) -> bool {
    record.origin.as_ref().is_some_and(|origin| origin.primary_region == region.as_str())
}

fn replica_in<'a>(record: &'a AuthorityRecord, region: &Region) -> Option<&'a ReplicaRecord> {
    record.replica(region.as_str()).filter(|replica| !replica.is(Status::Deleted))
}

fn reset(authority: &Shared, replica: ReplicaRecord) -> ResetReplicaCommand {
    let account = authority.account.to_string();
    let authority_id = authority.name.clone();
    ResetReplicaCommand { note: Some(NoteReplicaCommand { account, authority_id, replica: Some(replica) }) }
}

impl Command for ResetReplicaCommand {
    const KIND: u32 = kind::ACMPCA + 40;
    const LEVEL: u32 = feature_level::COMPARED_REGIONS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let note = self.note.expect("a command carries its note");
        let stated = note.replica.expect("a note carries its replica");
        let mut writes = Writes::new();
        let Ok((account, mut record)) = tables::existing_authority(view, &note.account, &note.authority_id) else {
            return Ok(writes.into());
        };

        match record.replicas.iter_mut().find(|listed| listed.region == stated.region) {
            // A caller has asked for another replica meanwhile.
            Some(listed) if listed.since > stated.since && listed.is(Status::Creating) => return Ok(writes.into()),
            Some(listed) => *listed = ReplicaRecord { token: listed.token.clone(), ..stated },
            None => record.replicas.push(stated),
        }
        tables::put_authority(&mut writes, &account, &record);
        Ok(writes.into())
    }
}
