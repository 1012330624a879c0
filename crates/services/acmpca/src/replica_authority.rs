//! A replica in its own Region: its creation by the Region of the primary authority, and the reports of its status.
//! [`crate::replication`] is the other end.

use crate::authority::specs;
use crate::authority_arn::AuthorityArn;
use crate::authority_event::AuthorityEvent;
use crate::replication::in_other_region;
use crate::service::SERVICE;
use crate::tables::state::{
    CreateReplicaCommand, ExamineRegionCommand, ExamineRegionReply, NoteReplicaCommand, ReportReplicaCommand,
};
use crate::tables::{self, AuthorityRecord, FORMAT, ReplicaRecord};
use crate::{AcmPca, Authority, PcaError};
use operation::{Call, Fault, tag};
use pki::{Certificate, Request, SigningAlgorithm};
use prost::Message as _;
use proto::Enumeration as _;
use proto::acmpca::v1::{
    CertificateAuthorityConfiguration, CertificateAuthorityStatus as Status, CreateCertificateAuthorityRequest,
    CreateCertificateAuthorityResponse, RevocationConfiguration,
};
use state_machine::{
    AccountId, Applied, Command, Refusal, Region, Timestamp, View, Writes, cluster, due, feature_level, kind,
    stored_bytes,
};
use std::sync::Arc;

impl AcmPca {
    /// Checks the request from a primary authority's Region.
    pub(crate) async fn accept_examination(
        self: Arc<Self>,
        command: ExamineRegionCommand,
    ) -> Result<ExamineRegionCommand, Fault> {
        if feature_level::of(&*self.host.replica.local()) < ExamineRegionCommand::LEVEL {
            return Err(Fault::validation("Replicas of private CAs need the new version on every node."));
        }
        command.account.parse::<AccountId>().map_err(|_| Fault::validation("The command names no account."))?;
        Ok(command)
    }

    /// Checks and records a new replica, and seals its key under this Region's keyring.
    pub(crate) async fn accept_replica(
        self: Arc<Self>,
        command: CreateReplicaCommand,
    ) -> Result<CreateReplicaCommand, Fault> {
        let view = self.host.replica.local();
        let region = cluster::region(&*view);
        let record = command.authority.clone().filter(|record| is_valid(record, &region));
        let (Some(record), Ok(account)) = (record, command.account.parse::<AccountId>()) else {
            return Err(Fault::validation("The command is not about a replica in this Region."));
        };

        let key =
            self.kms.accept_service_key((&region, &account, &record.key_id), &command.key).map_err(PcaError::from)?;
        // A retry, or a replica that apply will reject, gets no audit record.
        if check_room(&*view, &account, &record).is_ok() {
            self.record_creation(&region, view.applied_at(), &Authority::of(&region, &account, record))?;
        }
        Ok(CreateReplicaCommand { key, ..command })
    }

    /// Records a new replica as the service's call. The Region of the primary authority has the record with the caller.
    fn record_creation(&self, region: &Region, at: Timestamp, replica: &Authority) -> Result<(), Fault> {
        let call = Call::by_service(SERVICE, region, replica.account().clone(), at);
        call.details.add_resource(&replica.name.arn);
        let request = CreateCertificateAuthorityRequest {
            certificate_authority_configuration: Some(replica.configuration()),
            certificate_authority_type: Some(replica.record.r#type),
            tags: tag::shown(&replica.record.tags),
            ..CreateCertificateAuthorityRequest::default()
        };
        self.record(&call, &request, Ok(CreateCertificateAuthorityResponse::default())).map(drop)
    }

    /// Sends the status of a replica to the Region of its primary authority.
    pub(crate) async fn report_replica(
        self: Arc<Self>,
        command: ReportReplicaCommand,
    ) -> Result<ReportReplicaCommand, Fault> {
        let region = command.primary_region.parse().expect("a record names Regions");
        match self.apply_in(&region, command.note.as_ref().expect("a report carries its note")).await {
            Err(error @ PcaError::NotProposed(_)) => Err(in_other_region(error)),
            // A Region that is no longer a peer gets no report.
            _ => Ok(command),
        }
    }
}

/// True if the record is that of a replica from another Region, and the code that reads authorities can read it.
fn is_valid(record: &AuthorityRecord, region: &Region) -> bool {
    let primary = record.origin.as_ref().and_then(|origin| origin.primary_region.parse::<Region>().ok());
    let configuration = CertificateAuthorityConfiguration::decode(record.configuration.as_slice()).unwrap_or_default();
    primary.is_some_and(|primary| primary != *region)
        && uuid::Uuid::try_parse(&record.authority_id).is_ok()
        && specs(configuration.key_algorithm()).is_some()
        && SigningAlgorithm::named(configuration.signing_algorithm().aws_name()).is_some()
        && RevocationConfiguration::decode(record.revocation.as_slice()).is_ok()
        && Request::from_der(&record.csr).is_ok()
        && record.chain.iter().chain([&record.certificate]).all(|der| Certificate::from_der(der).is_ok())
}

/// Rejects a replica if an authority of this Region has its id or its key, or if the account has no room.
fn check_room(view: &dyn View, account: &AccountId, new: &AuthorityRecord) -> Result<(), PcaError> {
    if tables::is_id_or_key_taken(view, new) {
        return Err(PcaError::ReplicaExists { region: cluster::region(view).to_string() });
    }
    if tables::is_full(view, account) { Err(PcaError::too_many_authorities()) } else { Ok(()) }
}

/// Schedules the report of a replica's new status. Does nothing for other authorities.
pub(crate) fn report_status(view: &dyn View, writes: &mut Writes, account: &AccountId, record: &mut AuthorityRecord) {
    let Some(origin) = &mut record.origin else { return };
    origin.revision += 1;
    if feature_level::of(view) >= feature_level::FORKS {
        // The primary ignores a revision that is not above the last one. The time keeps it rising after lost writes.
        origin.revision = origin.revision.max(cluster::last_applied_at(view).as_millis());
    }

    let replica = ReplicaRecord {
        region: cluster::region(view).to_string(),
        since: origin.since,
        status: record.status,
        revision: origin.revision,
        ..ReplicaRecord::default()
    };
    let account = account.to_string();
    let authority_id = record.authority_id.clone();
    let note = Some(NoteReplicaCommand { account, authority_id, replica: Some(replica) });
    let report =
        ReportReplicaCommand { note, primary_region: origin.primary_region.clone(), due_at: record.status_changed_at };
    due::schedule(writes, Timestamp::from_millis(report.due_at), &report);
}

/// Writes nothing. It goes through the log so that the reply is current.
impl Command for ExamineRegionCommand {
    const KIND: u32 = kind::ACMPCA + 17;
    const LEVEL: u32 = feature_level::AUTHORITY_REPLICAS;
    type Reply = ExamineRegionReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<ExamineRegionReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let exists = tables::find_by_id_or_key_hash(view, self.authority_id.as_bytes()).is_some();
        let authority = tables::authority(view, &account, &self.authority_id);
        let has_level = feature_level::of(view) >= feature_level::COMPARED_REGIONS;
        let is_storage_full = stored_bytes::is_full(view, &account);
        let is_full = tables::is_full(view, &account) || is_storage_full;
        let status = authority.filter(|_| has_level).map(|authority| authority.status);
        Ok(Applied { writes: Writes::new(), reply: ExamineRegionReply { exists, status, is_full, is_storage_full } })
    }
}

impl Command for CreateReplicaCommand {
    const KIND: u32 = kind::ACMPCA + 18;
    const LEVEL: u32 = feature_level::AUTHORITY_REPLICAS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let new = self.authority.expect("a command carries its authority");
        let mut writes = Writes::new();

        let since = |record: &AuthorityRecord| record.origin.as_ref().map(|origin| origin.since);
        // A retry finds the replica.
        if tables::authority(view, &account, &new.authority_id).is_some_and(|present| since(&present) == since(&new)) {
            return Ok(writes.into());
        }
        check_room(view, &account, &new)?;

        let status = Status::Active.into();
        let created_at = at.as_millis();
        let record = AuthorityRecord { format: FORMAT, status, created_at, status_changed_at: created_at, ..new };

        let region = cluster::region(view);
        let configuration =
            CertificateAuthorityConfiguration::decode(record.configuration.as_slice()).unwrap_or_default();
        let (spec, _) = specs(configuration.key_algorithm()).expect("the command was checked");
        let description = format!("Private key of {}", AuthorityArn::new(&region, &account, &record.authority_id).arn);
        if !kms::put_service_key(view, &mut writes, (&account, SERVICE), description, (spec, &self.key), at) {
            return Err(PcaError::ReplicaExists { region: region.to_string() }.into());
        }

        tables::put_authority(&mut writes, &account, &record);
        tables::put_names(&mut writes, &account, &record);
        AuthorityEvent::Creation.emit(view, &mut writes, at, &account, &record.authority_id);
        Ok(writes.into())
    }
}

impl Command for ReportReplicaCommand {
    const KIND: u32 = kind::ACMPCA + 19;
    const LEVEL: u32 = feature_level::AUTHORITY_REPLICAS;
    type Reply = ();

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);
        Ok(writes.into())
    }
}
