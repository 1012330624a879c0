//! The list of services, and how they start. A new service is a row of [`SERVICES`] and a line of [`start`].

use crate::state::member::Member;
use crate::state::peer_clusters::standing;
use crate::state::recent_calls::CallCounter;
use crate::tasks::certificates::acme::{self as acme_site, AcmeSite, ChallengeNetwork};
use crate::tasks::certificates::domain_approval_page::{self, ApprovalSite};
use crate::tasks::certificates::revocation_port::RevocationSite;
use crate::tasks::delivery::event_targets::ConfiguredTargets;
use crate::tasks::delivery::rotation_functions::ConfiguredFunctions;
use crate::tasks::delivery::sns_endpoints::{self, ConfiguredEndpoints, NotificationSite};
use crate::tasks::disaster_recovery::new_material;
use crate::tasks::hosting::isolation_gate::IsolationGate;
use crate::tasks::hosting::public_parameters::ConfiguredCatalogue;
use crate::tasks::hosting::stack_runtime::{LateGateway, StackRuntime};
use crate::tasks::hosting::tool_runtime::ToolRuntime;
use crate::{Config, SystemClock};
use access::{NamedRate, Rates};
use acm::{Acm, AcmeBackend, Issuer, Mailer, PublicCertificates};
use acme::Server;
use acmpca::AcmPca;
use audit_record::Recorder;
use cloudformation::CloudFormation;
use cloudtrail::CloudTrail;
use cloudwatch::CloudWatch;
use eventbridge::EventBridge;
use gateway::Services;
use iam::Iam;
use keystore::Stores;
use kms::Kms;
use node_audit::search::Records;
use node_buckets::LiveBuckets;
use node_config::{LiveConfig, SealConfig};
use operation::watch::Source;
use operation::{Declared, Handlers, Host, Jobs, Meter, Regions, Running, Service as _, Transactions};
use ram::Ram;
use recovery::backup_catalogue;
use recovery::originals;
use rolesanywhere::RolesAnywhere;
use secretsmanager::SecretsManager;
use sns::Sns;
use ssm::Ssm;
use state_machine::{Machine, Region, Replica};
use std::sync::Arc;
use tagging::Tagging;
use tokio::sync::Notify;
use tool_operations::{Reviewed, Runtime, job_handlers, review_handlers};
use values::Values;

#[cfg(test)]
mod recorded_logs;
pub(crate) mod sealed;

/// Every service.
pub(crate) const SERVICES: [Declared; 14] = [
    Declared::of::<Iam>(),
    Declared::of::<Kms>(),
    Declared::of::<SecretsManager>(),
    Declared::of::<Ssm>(),
    Declared::of::<Ram>(),
    Declared::of::<AcmPca>(),
    Declared::of::<Acm>(),
    Declared::of::<CloudTrail>(),
    Declared::of::<EventBridge>(),
    Declared::of::<Sns>(),
    Declared::of::<CloudWatch>(),
    Declared::of::<RolesAnywhere>(),
    Declared::of::<CloudFormation>(),
    Declared::of::<Tagging>(),
];

/// The state machine, with every command registered.
pub(crate) fn machine() -> Machine {
    let mut machine = Machine::new();
    // It continues the log and the tables of the legacy release.
    machine.succeed(legacy::PREDECESSOR);
    machine.register::<legacy::MigrateTables>();

    machine.register::<crate::base::messages::v1::AdmitNode>();
    machine.register::<crate::base::messages::v1::RemoveNode>();
    machine.register::<crate::base::messages::v1::RestoreCluster>();
    machine.register::<crate::base::messages::v1::RecoverCluster>();
    machine.register::<crate::base::messages::v1::MakeToken>();
    machine.register::<crate::base::messages::v1::RenewNodeKey>();
    machine.register::<crate::base::messages::v1::SettleNodeKey>();
    crate::tasks::security::rekey::register(&mut machine);
    machine.register::<crate::base::messages::v1::RotateCa>();
    machine.register::<crate::base::messages::v1::SetAuditKey>();
    machine.register::<crate::base::messages::v1::NameAuditBlock>();
    machine.register::<crate::base::messages::v1::SetRate>();
    machine.register::<crate::base::messages::v1::SetAccount>();
    machine.register::<crate::base::messages::v1::ResetPolicy>();
    machine.register::<crate::base::messages::v1::MoveNode>();
    machine.register::<crate::base::messages::v1::PromoteNode>();
    machine.register::<crate::base::messages::v1::SwitchSite>();
    machine.register::<crate::base::messages::v1::TakeOver>();
    machine.register::<crate::base::messages::v1::ConfirmMaterials>();
    machine.register::<crate::base::messages::v1::RotateAuditKey>();
    machine.register::<crate::base::messages::v1::ReplaceRootKeys>();
    machine.register::<crate::base::messages::v1::NoteRootKey>();
    machine.register::<crate::base::messages::v1::EndRootKeyReplacement>();
    machine.register::<crate::base::messages::v1::ShredValues>();
    machine.register::<crate::base::messages::v1::SettleLostWrites>();
    machine.register::<crate::base::messages::v1::NoteMergedRows>();
    machine.register::<crate::base::messages::v1::ConnectCopy>();
    machine.register::<crate::base::messages::v1::InheritBackups>();
    machine.register::<crate::base::messages::v1::JudgeInheritance>();
    machine.register::<crate::base::messages::v1::ExpireInheritedBackup>();
    machine.register::<crate::base::messages::v1::OrderClosure>();
    machine.register::<crate::base::messages::v1::AdvanceClosure>();
    machine.register::<crate::base::messages::v1::EraseAccountRows>();
    machine.register::<crate::base::messages::v1::FindDependents>();
    machine.register::<crate::base::messages::v1::MembershipKey>();
    machine.register::<crate::base::messages::v1::SharesMacKeyRecord>();

    // These hooks see the writes of every command.
    machine.follow(originals::keep);
    machine.follow(new_material::count);
    machine.follow(crate::tasks::security::deleted_values::note);

    backup_catalogue::register(&mut machine);
    standing::register(&mut machine);
    for service in SERVICES {
        (service.register)(&mut machine);
    }
    for kind in sealed::kinds() {
        machine.seals(kind.rows);
    }
    machine
}

/// How often an account may call each service's operations. `uses` is notified when the other nodes should learn of calls.
pub(crate) fn rates(region: Region, uses: Arc<Notify>) -> Rates {
    let inner = |service: Declared| {
        (service.inner_rates)().into_iter().map(move |rate| NamedRate { service: service.name, rate })
    };
    let all =
        rates_of_operations(&region).into_iter().map(|(_, rate)| rate).chain(SERVICES.into_iter().flat_map(inner));
    Rates::new(region, SERVICES.map(|service| (service.name, service.rate))).shared(all, move || uses.notify_one())
}

/// The operations that have a rate.
pub(crate) fn rates_of_operations(region: &Region) -> Vec<(&'static str, NamedRate)> {
    let mut rates = Vec::new();
    for Declared { name: service, rate, operations, .. } in SERVICES {
        for operation in operations() {
            rates.extend(rate(region, operation).map(|rate| (operation, NamedRate { service, rate })));
        }
    }
    rates.extend(values::RATES.map(|named| (named.rate.bucket, named)));
    rates
}

/// The services of a Region that clients can call.
pub(crate) struct Served {
    /// All operations but those of `iam`.
    handlers: Handlers,
    reviewed: Reviewed,
    acme: AcmeSite,
    approvals: ApprovalSite,
    notifications: NotificationSite,
    /// For the certificate of the clients' port.
    pub(crate) acm: Arc<Acm>,
    /// The services with streams of changes.
    pub(crate) sources: Vec<Arc<dyn Source>>,
    meter: Arc<dyn Meter>,
    anchors: Arc<RolesAnywhere>,
    /// For [`node_config::Listen::revocation`].
    pub(crate) revocation: Arc<RevocationSite>,
    /// For the delivery of trails.
    pub(crate) cloudtrail: Arc<CloudTrail>,
}

impl Served {
    /// The operations, for calls without a client.
    pub(crate) fn into_handlers(self) -> Handlers {
        self.handlers
    }
}

/// Starts the services of one Region on `host`. Returns the services that clients can call, and the jobs of all services.
pub(crate) fn start(
    host: Host,
    (regions, gateway): (Arc<dyn Regions>, LateGateway),
    member: &Member,
    recorder: Arc<dyn Recorder>,
    live: &LiveConfig,
) -> (Served, Jobs) {
    let config = &*live.get();
    // Key store proxies reject signatures with a skewed time, so this is the system clock, not the node's.
    let clock = Arc::new(SystemClock);
    let vault = host.vault.clone();
    let transactions = Transactions::new(host.replica, Arc::new(machine()));
    let host = Host { replica: transactions.clone(), ..host };

    // Wrap any new client that changes another system, or a copy restored for a drill would act on production.
    let gate = IsolationGate { replica: member.node.clone() };
    let functions = Arc::new(ConfiguredFunctions::new(live.clone()));
    let endpoints = Arc::new(ConfiguredEndpoints::new(config, functions.clone()));
    let sns = Arc::new(Sns::new(host.clone(), gate.wrap(endpoints), config.site_url(sns_endpoints::PATH)));
    let countdowns = SERVICES.map(|service| service.countdowns);
    let cloudwatch = Arc::new(CloudWatch::new(host.clone(), sns.clone(), clock.clone(), countdowns));

    let modules = &config.security_modules;
    let proxies = &config.key_store_proxies;
    let ca = config.key_store_ca.as_deref();
    let stores = Arc::new(Stores::new(vault, clock.clone(), cloudwatch.clone(), modules, proxies, ca));
    let kms = Kms::new(host.clone(), recorder.clone(), regions.clone()).with_key_stores(stores);
    let kms = kms.with_meter(cloudwatch.clone());
    let kms = Arc::new(kms.with_rates(member.rates.clone()));

    let secrets = SecretsManager::new(host.clone(), kms.clone(), recorder.clone(), regions.clone())
        .with_functions(gate.wrap(functions.clone()));
    let secrets = Arc::new(secrets);
    let ssm = Ssm::new(host.clone(), kms.clone(), secrets.clone());
    let ssm = Arc::new(ssm.with_catalogue(Arc::new(ConfiguredCatalogue::new(config))));

    let steps = ssm.handlers().into_iter().chain(secrets.handlers());
    let values = Values::new(transactions, steps, recorder.clone(), clock.clone()).with_rates(member.rates.clone());

    let buckets = Arc::new(LiveBuckets { config: live.clone(), replica: host.replica.clone() });
    let acmpca = AcmPca::new(host.clone(), kms.clone(), recorder, regions.clone()).with_buckets(buckets.clone());
    let reloadable = live.clone();
    let acmpca = acmpca.with_retention_days(move || reloadable.get().limits.expired_certificate_days);
    let acmpca = Arc::new(acmpca.with_meter(cloudwatch.clone()));
    let tool_runtime: Arc<dyn Runtime> = Arc::new(ToolRuntime::new(gateway.clone(), member.clock.clone()));
    let reloadable = live.clone();
    let reviewed = Reviewed {
        host: host.clone(),
        kms: kms.clone(),
        secrets: secrets.clone(),
        ssm: ssm.clone(),
        trails: Arc::new(Records::of(member)),
        audit_days: Arc::new(move || reloadable.get().limits.audit_days),
        rates: member.rates.clone(),
        runtime: tool_runtime.clone(),
    };
    let ram = Arc::new(Ram::new(host.clone(), kms.clone(), ssm.clone(), acmpca.clone()));

    let network = ChallengeNetwork::new(&config.acme, config.seal == SealConfig::Dev);
    let revocation =
        RevocationSite { host: host.clone(), pca: acmpca.clone(), clock: clock.clone(), region: config.region() };
    let acm = Acm::new(host.clone(), kms.clone(), acmpca.clone()).with_meter(cloudwatch.clone());
    let acm = acm.with_acme(Arc::new(network), config.site_url(acme_site::PATH));
    let acm = Arc::new(acm.with_public(public_certificates(config, &gate)));
    let acme = AcmeSite(Server::new(Arc::new(AcmeBackend::new(acm.clone(), clock.clone()))));

    let targets = gate.wrap(Arc::new(ConfiguredTargets::new(host.clone(), live.clone(), functions, sns.clone())));
    let events = Arc::new(EventBridge::new(host.clone(), regions, targets, Records::of(member)));

    let anchors = Arc::new(RolesAnywhere::new(host.clone(), acmpca.clone()));
    let stacks =
        Arc::new(CloudFormation::new(host.clone(), Arc::new(StackRuntime::new(member, config.region(), gateway))));
    let tagging = Arc::new(Tagging::new(host.clone(), SERVICES.iter().flat_map(|service| (service.tagged)())));
    let cloudtrail = Arc::new(CloudTrail::new(host, Records::of(member), buckets));

    let running = Running::default().with(&kms).with(&secrets).with(&ssm).with(&ram);
    let running = running.with(&acmpca).with(&acm).with(&cloudtrail).with(&events).with(&sns).with(&cloudwatch);
    let Running { mut names, mut handlers, mut jobs } = running.with(&anchors).with(&stacks).with(&tagging);
    handlers.extend(values.handlers());
    handlers.extend(job_handlers(&tool_runtime));
    // IAM already runs as a part of the member.
    names.insert(0, Iam::NAME);
    member.iam.jobs(&mut jobs);
    standing::accept_requests(&mut jobs);
    assert_eq!(names, SERVICES.map(|service| service.name), "every service runs");

    let sources: Vec<Arc<dyn Source>> = vec![ssm, secrets, acm.clone()];
    let approvals = ApprovalSite(acm.clone());
    let notifications = NotificationSite(sns);
    let revocation = Arc::new(revocation);
    (
        Served {
            handlers,
            reviewed,
            acme,
            approvals,
            notifications,
            acm,
            sources,
            meter: Arc::new(CallCounter { recent: member.recent_calls.clone(), next: cloudwatch }),
            anchors,
            revocation,
            cloudtrail,
        },
        jobs,
    )
}

/// The gateway's view of a Region: its own operations, and the home Region's identities.
pub(crate) fn served(region: Region, replica: Arc<dyn Replica>, served: Served, home: &Arc<Iam>) -> Services {
    let services = Services::new(region, replica, home.host().replica.clone(), home.identities().clone());
    let services = services.with(served.handlers).with(home.handlers()).metered(served.meter).trusting(served.anchors);
    let services = services.with(review_handlers(served.reviewed, home));
    let services = services.with_site(acme_site::PATH, Arc::new(served.acme));
    let services = services.with_site(domain_approval_page::PATH, Arc::new(served.approvals));
    services.with_site(sns_endpoints::PATH, Arc::new(served.notifications))
}

/// Sends the e-mails by which owners of domains approve certificates.
struct ApprovalMailer(outbound::MailServer);

#[async_trait::async_trait]
impl Mailer for ApprovalMailer {
    async fn send(&self, to: &[String], subject: &str, text: &str) -> Result<(), String> {
        self.0.send(to, subject, text).await
    }
}

/// The issuer of public certificates that the configuration names.
fn public_certificates(config: &Config, gate: &IsolationGate) -> Option<PublicCertificates> {
    let public = config.public_certificates.as_ref()?;
    let authority = public.authority().map(Issuer::Authority);
    let acme = || public.acme_server().map(|server| Issuer::Acme(gate.wrap(Arc::new(server))));
    Some(PublicCertificates {
        issuer: authority.or_else(acme)?,
        mailer: public.mail.clone().map(|server| gate.wrap(Arc::new(ApprovalMailer(server))) as Arc<dyn Mailer>),
        approval_url: config.site_url(domain_approval_page::PATH) + "/",
    })
}
