//! Restores single resources in a running cluster.

use super::Supervisor;
use crate::NodeError;
use crate::base::messages::v1::restore_resources_request::Resource;
use crate::base::messages::v1::{RestoreResourcesRequest, RestoreResourcesResponse, RestoredResource};
use crate::state::member::Member;
use crate::tasks::cluster::membership::feature_level;
use crate::tasks::hosting::services;
use access::{Authority, SoftPolicies};
use audit_record::Recorder;
use node_backup::inheritance;
use operation::{Call, Handlers, Host, Regions, Service as _, Transactions};
use recovery::Past;
use recovery::restore::{self, DryRun, RestoreContext, RestoreLog, Wanted};
use state_machine::{AccountId, Region, Replica as _, cluster};
use std::sync::Arc;
use tokio::sync::MutexGuard;

/// The services, once on the tables of the past and once on the present ones.
pub(super) struct BothServices {
    node: Arc<dyn recovery::Host>,
    past: Arc<Past>,
    then: Handlers,
    now: Handlers,
    recorder: Arc<dyn Recorder>,
    region: Region,
}

impl BothServices {
    /// Returns the past and the present state, for a restore of resources of `account`.
    pub(super) fn context<'a>(&'a self, member: &'a Member, account: AccountId) -> RestoreContext<'a> {
        let region = self.region.clone();
        let log = RestoreLog {
            recorder: &*self.recorder,
            region: region.clone(),
            account: account.clone(),
            now: member.clock.now(),
        };
        RestoreContext { host: &*self.node, account, region, past: &self.past, then: &self.then, now: &self.now, log }
    }
}

impl Supervisor {
    /// Restores resources of an account from a scheduled backup, a snapshot file or another Region.
    pub(crate) async fn restore_resources(
        &self,
        member: &Arc<Member>,
        request: RestoreResourcesRequest,
        is_dry_run: bool,
    ) -> Result<RestoreResourcesResponse, NodeError> {
        let _claim = lock_scratch_database(member)?;
        let account = account_or_first(member, &request.account)?;
        let wanted = match request.resource {
            Some(Resource::Secret(name)) => Wanted::Secret(name),
            Some(Resource::Parameter(name)) => Wanted::Parameter(name),
            Some(Resource::Key(id)) => Wanted::Key(id),
            Some(Resource::Path(path)) => Wanted::Path(path),
            None => Wanted::All,
        };
        let wanted = request.confirmed.map_or(wanted, Wanted::Confirmed);
        if !request.region.is_empty() {
            if is_dry_run {
                let reason =
                    "--from-region has no dry run, because the other Region sends the key. Nothing was changed";
                return Err(NodeError::Refused(reason.to_owned()));
            }
            return self.restore_from_region(member, &request.region, &account, wanted).await;
        }

        let config = self.config();
        let opener = self.file_opener_with(&request.seal_key, &request.seal_config)?;
        let past = if request.file.is_empty() {
            // Named seals and given shares may open backups of other incarnations that this node could not read so far.
            let names_seal = !request.seal_key.is_empty() || !request.seal_config.is_empty();
            let inherited = recovery::inherited_backups::all(&member.node.local());
            let may_lack_key = request.at.is_some() && inherited.iter().any(|backup| backup.key_sealed.is_empty());
            if names_seal || may_lack_key {
                inheritance::inherit_backups(member, &config, &opener).await?;
            }
            node_backup::open_past(member, &config, request.at).await?
        } else {
            node_backup::open_file(member, &config, &opener, request.file.as_ref(), request.accept_damage || is_dry_run)
                .await?
        };

        // A deleted value needs the newest level. The backup is chosen first, because a later one may lack that value.
        feature_level::wait_for_raises(member).await;
        let dry_run = if is_dry_run { Some(self.begin_dry_run(member, &account).await?) } else { None };
        let services = self.both_services(member, past, dry_run.clone());
        let mut restored =
            restore::restore_resources(&services.context(member, account), wanted, request.ignore_guards).await?;
        if let Some(dry_run) = dry_run {
            dry_run.check_size()?;
        }

        restored.warnings.extend(opener.warnings());
        Ok(restored)
    }

    async fn begin_dry_run(&self, member: &Member, account: &AccountId) -> Result<Arc<DryRun>, NodeError> {
        let transactions = Transactions::new(self.host_of(member).replica, Arc::new(services::machine()));
        let call = Call::by_service("backup", &self.config().region(), account.clone(), member.clock.now());
        Ok(Arc::new(DryRun::begin(member.state.clone(), transactions, &call).await?))
    }

    async fn restore_from_region(
        &self,
        member: &Member,
        region: &str,
        account: &AccountId,
        wanted: Wanted,
    ) -> Result<RestoreResourcesResponse, NodeError> {
        let (Wanted::Key(name), Ok(source_region)) = (wanted, region.parse()) else {
            return Err(NodeError::Refused("--from-region needs --key, and a Region such as eu-west-1".to_owned()));
        };
        let outcome =
            restore::request_key(&*member.state, &*self.client_port.other_regions(), &source_region, account, &name)
                .await;
        let outcome = outcome?.to_owned();
        let resources = vec![RestoredResource { kind: "key".to_owned(), name, outcome, ..RestoredResource::default() }];
        Ok(RestoreResourcesResponse { saved_at: self.clock.now().as_millis(), resources, ..Default::default() })
    }

    /// With a `dry_run`, the services change and record nothing outside of it.
    pub(super) fn both_services(&self, member: &Member, past: Arc<Past>, dry_run: Option<Arc<DryRun>>) -> BothServices {
        // Policies are not enforced for the operator, because some allow only an application to use a secret or key.
        let home = Arc::new(self.client_port.home.clone());
        let authority = Authority::new(home, Arc::new(SoftPolicies::new(Box::new(|_, _| {}))));
        let mut present = Host { authority, ..self.host_of(member) };
        let mut node: Arc<dyn recovery::Host> = member.state.clone();
        let mut recorder: Arc<dyn Recorder> = self.client_port.recorder();
        let mut regions: Arc<dyn Regions> = self.client_port.other_regions();
        if let Some(dry_run) = &dry_run {
            regions = dry_run.clone();
            present.replica = dry_run.clone();
            node = dry_run.clone();
            recorder = dry_run.clone();
        }

        let then = Host { replica: past.clone(), vault: past.vault.clone(), ..present.clone() };
        let handlers = |host| {
            let regions = (regions.clone(), Arc::default());
            services::start(host, regions, member, recorder.clone(), &self.config).0.into_handlers()
        };

        let mut now = handlers(present);
        // IAM runs on the real replica. Only merges call it.
        if dry_run.is_none() {
            now.extend(member.iam.handlers());
        }
        BothServices { node, past, then: handlers(then), now, recorder, region: self.config().region() }
    }
}

/// Locks the node's only temporary database. Fails if a backup is being saved or read.
pub(super) fn lock_scratch_database(member: &Member) -> Result<MutexGuard<'_, ()>, NodeError> {
    member.saving.try_lock().map_err(|_| NodeError::Refused("a backup is being saved or read here already".to_owned()))
}

/// The account with this id, or the cluster's first one.
pub(super) fn account_or_first(member: &Member, id: &str) -> Result<AccountId, NodeError> {
    let first = cluster::record(&member.node.local()).unwrap_or_default().default_account;
    let id = if id.is_empty() { &first } else { id };
    id.parse().map_err(|_| NodeError::Refused("an account is twelve digits".to_owned()))
}
