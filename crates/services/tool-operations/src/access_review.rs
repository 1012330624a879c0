//! ListReaders, PlanAccess and CheckPolicy. Joins a Region's resources with the home Region's identities for an
//! [access review](access::review).

use crate::reader_summaries::Summaries;
use crate::runtime::{LOG_TARGET, Runtime, on_thread};
use access::Rates;
use access::organization::Organizations;
use access::policy::{Policy, PolicyKind, ineffective_statements};
use access::review::{
    Access, FolderReader, Identity, Plan, Planner, Purpose, Reader, Scope, Target, TooLarge, Verdict,
};
use cloudtrail::Trails;
use fair_share::Pool;
use iam::Iam;
use kms::Kms;
use operation::{Call, Fault, FaultKind, Handlers, Host, Operations as _};
use proto::access_review::v1::{
    self, CheckPolicyRequest, CheckPolicyResponse, ListReadersRequest, ListReadersResponse, PlanAccessRequest,
    PlanAccessResponse, ScopePlan,
};
use secretsmanager::SecretsManager;
use ssm::Ssm;
use state_machine::{AccountId, View};
use std::collections::BTreeSet;
use std::sync::Arc;

/// What no plan covers.
const NOT_PLANNED: [&str; 2] =
    ["roles that it can assume", "values of other accounts and Regions, except for replica secrets in other Regions"];

/// What the reviews of one Region read.
#[derive(Clone)]
pub struct Reviewed {
    /// The Region's tables, and the authorization of calls.
    pub host: Host,
    /// Has the policies and grants of the keys that encrypt values.
    pub kms: Arc<Kms>,
    /// Lists the secrets of a scope, with their policies and versions.
    pub secrets: Arc<SecretsManager>,
    /// Lists the parameters of a scope, with their versions.
    pub ssm: Arc<Ssm>,
    /// The audit records that GetAccessHistory searches.
    pub trails: Arc<dyn Trails>,
    /// The days for which this node's configuration keeps them.
    pub audit_days: Arc<dyn Fn() -> u64 + Send + Sync>,
    /// Each page of such a search counts as a call of LookupEvents.
    pub rates: Arc<Rates>,
    /// Has the threads on which reviews run.
    pub runtime: Arc<dyn Runtime>,
}

struct Reviews {
    services: Reviewed,
    iam: Arc<Iam>,
    /// One review runs at a time, because it takes a core and holds all policies of an account.
    turn: Pool<AccountId>,
    /// CheckPolicy has a queue of its own, because it needs no permission.
    check_turn: Pool<AccountId>,
}

/// The views of one review.
#[derive(Clone, Copy)]
struct Views<'a> {
    home: &'a dyn View,
    region: &'a dyn View,
    organizations: &'a Arc<Organizations>,
}

/// The operations for the gateway.
pub(crate) fn handlers(services: Reviewed, iam: Arc<Iam>) -> Handlers {
    let reviews = Arc::new(Reviews { services, iam, turn: Pool::new(1), check_turn: Pool::new(1) });
    operation::handlers(reviews, |list| {
        list.add::<CheckPolicyRequest, _, _, _>(check_policy);
        list.add::<ListReadersRequest, _, _, _>(list_readers);
        list.add::<PlanAccessRequest, _, _, _>(plan_access);
    })
}

impl Reviewed {
    /// The stored values of a scope in each service, with the permission that they need.
    fn stored<'a>(
        &'a self,
        view: &'a dyn View,
        call: &'a Call,
        scope: &Scope,
        purpose: Purpose,
    ) -> [(&'static str, Result<Targets<'a>, Fault>); 2] {
        [
            (Ssm::LIST_ACTION, self.ssm.review_scope(view, call, scope, purpose)),
            (SecretsManager::LIST_ACTION, self.secrets.review_scope(view, call, scope, purpose)),
        ]
    }
}

type Targets<'a> = Box<dyn Iterator<Item = Target> + 'a>;

async fn check_policy(
    reviews: Arc<Reviews>,
    call: Call,
    request: CheckPolicyRequest,
) -> Result<CheckPolicyResponse, Fault> {
    // No authorization runs here, so check separately that the credential is still valid.
    let iam = &reviews.iam;
    access::credential_stands(&**iam.identities(), &*iam.host().read().await?, &call.caller)?;

    let kind = match request.kind() {
        "identity" => PolicyKind::Identity,
        "key" => PolicyKind::Key,
        "trust" => PolicyKind::Trust,
        "resource" => PolicyKind::Resource,
        _ => return Err(Fault::validation("Kind must be identity, key, trust or resource.")),
    };
    let check = async move || Ok(ineffective_statements(request.policy(), kind, request.arn.as_deref()));
    let warnings = in_turn(&*reviews.services.runtime, &reviews.check_turn, call.caller.account.clone(), check).await?;
    Ok(CheckPolicyResponse::default().with_warnings(warnings))
}

async fn list_readers(
    reviews: Arc<Reviews>,
    call: Call,
    request: ListReadersRequest,
) -> Result<ListReadersResponse, Fault> {
    // Callers without the permission must not fill the queue.
    reviews.iam.check_review(&*reviews.iam.host().read().await?, &call)?;
    let account = call.caller.account.clone();
    with_views(reviews, account, move |reviews, views| reviews.list_readers(views, &call, &request)).await
}

async fn plan_access(
    reviews: Arc<Reviews>,
    call: Call,
    request: PlanAccessRequest,
) -> Result<PlanAccessResponse, Fault> {
    reviews.iam.check_plan(&*reviews.iam.host().read().await?, &call, request.principal())?;
    let account = call.caller.account.clone();
    with_views(reviews, account, move |reviews, views| reviews.plan_access(views, &call, &request)).await
}

/// Runs a review in its turn. The views borrow their replicas, so they are taken on its thread.
async fn with_views<T: Send + 'static>(
    reviews: Arc<Reviews>,
    account: AccountId,
    review: impl FnOnce(&Reviews, Views<'_>) -> Result<T, Fault> + Send + 'static,
) -> Result<T, Fault> {
    let runtime = reviews.services.runtime.clone();
    let queue = reviews.turn.clone();
    let work = async move || -> Result<T, Fault> {
        let home = reviews.iam.host().read().await?;
        let region = reviews.services.host.read().await?;
        let organizations = Arc::new(Organizations::read(&*region));
        review(&reviews, Views { home: &*home, region: &*region, organizations: &organizations })
    };
    in_turn(&*runtime, &queue, account, work).await
}

/// Runs `work` on a thread that may block. It keeps its turn until it ends, even if the caller has left.
pub(crate) async fn in_turn<T: Send + 'static>(
    runtime: &dyn Runtime,
    queue: &Pool<AccountId>,
    account: AccountId,
    work: impl AsyncFnOnce() -> Result<T, Fault> + Send + 'static,
) -> Result<T, Fault> {
    let turn = queue.acquire(account).await;
    on_thread(runtime, turn, work).await.map_err(|cause| {
        tracing::error!(target: LOG_TARGET, %cause, "failed to review access");
        Fault::from(state_machine::Unavailable::Poison)
    })?
}

impl Reviews {
    fn list_readers(
        &self,
        views: Views<'_>,
        call: &Call,
        request: &ListReadersRequest,
    ) -> Result<ListReadersResponse, Fault> {
        self.iam.check_review(views.home, call)?;
        let Reviewed { kms, secrets, ssm, .. } = &self.services;
        let target = match (&request.secret_id, &request.parameter_name, &request.key_id, &request.path) {
            (Some(id), None, None, None) => secrets.review(views.region, call, id)?,
            (None, Some(name), None, None) => ssm.review(views.region, call, name)?,
            (None, None, Some(id), None) => kms.review(views.region, call, id)?,
            (None, None, None, Some(path)) => return self.list_folder_readers(views, call, &parse_scope(path)?),
            _ => return Err(Fault::validation("Specify exactly one of SecretId, ParameterName, KeyId and Path.")),
        };
        if !call.owns(&target.arn) {
            return Err(Fault::validation("Only the account that owns a resource can list its readers."));
        }

        let target = target.within(views.organizations);
        let identities = self.identities(views, call);
        let readers = access::review::readers(&identities, &target)
            .map_err(|TooLarge| too_large("The resource has too many readers and roles for a complete list."))?;
        let summaries = self.summaries(views, call, &identities);
        Ok(ListReadersResponse::default()
            .with_arn(target.arn.to_string())
            .with_readers(readers.into_iter().map(|reader| public_reader(reader, &summaries)))
            .with_warnings(target.warnings(&mut BTreeSet::new())))
    }

    fn list_folder_readers(&self, views: Views<'_>, call: &Call, scope: &Scope) -> Result<ListReadersResponse, Fault> {
        self.services.secrets.check_scope_is_describable(views.region, call, scope)?;
        let [(_, parameters), (_, secrets)] = self.services.stored(views.region, call, scope, Purpose::Read);
        let targets = parameters?.chain(secrets?).map(|target| target.within(views.organizations));
        let identities = self.identities(views, call);
        let folder = access::review::folder_readers(&identities, targets).map_err(|TooLarge| {
            too_large("The path has too many values and readers for a complete list. Review narrower paths.")
        })?;

        let summaries = self.summaries(views, call, &identities);
        let readers = folder.readers.into_iter().map(|FolderReader { reader, value_count, resources }| {
            let mut message = public_reader(reader, &summaries);
            if let Some(summary) = message.summary.as_mut().filter(|_| value_count < folder.value_count) {
                *summary += &format!(" ({value_count} of {} values)", folder.value_count);
            }
            message.with_value_count(public_count(value_count)).with_resources(resources)
        });
        Ok(ListReadersResponse::default()
            .with_readers(readers)
            .with_warnings(folder.warnings)
            .with_value_count(public_count(folder.value_count)))
    }

    /// The users and roles of the caller's account.
    fn identities(&self, views: Views<'_>, call: &Call) -> Vec<Identity> {
        let mut identities = self.iam.review_identities(views.home, &call.caller.account);
        for trust in identities.iter_mut().filter_map(|identity| identity.trust.as_mut()) {
            trust.organizations = Some(views.organizations.clone());
        }
        identities
    }

    fn summaries<'a>(&self, views: Views<'_>, call: &Call, identities: &'a [Identity]) -> Summaries<'a> {
        Summaries::new(identities, &self.iam.review_sign_in_providers(views.home, &call.caller.account))
    }

    fn plan_access(
        &self,
        views: Views<'_>,
        call: &Call,
        request: &PlanAccessRequest,
    ) -> Result<PlanAccessResponse, Fault> {
        let scopes: Vec<Scope> = request.scopes.iter().map(|text| parse_scope(text)).collect::<Result<_, _>>()?;
        if scopes.is_empty() {
            return Err(Fault::validation("Specify at least one scope."));
        }
        let purpose = match request.access.as_deref() {
            None | Some("read") => Purpose::Read,
            Some("write") => Purpose::Write,
            Some(_) => return Err(Fault::validation("Access must be read or write.")),
        };
        let attached = parse_policies(&request.attached_policies)?;
        let detached = &request.detached_policy_arns;
        let identity = self.iam.planned_identity(views.home, call, request.principal(), attached, detached)?;

        let planner = Planner::new(&identity, !request.omit_possible());
        let mut response = PlanAccessResponse::default().with_not_checked(NOT_PLANNED.map(str::to_owned));
        if purpose == Purpose::Write {
            response.not_checked.push("KMS keys".to_owned());
        }
        for scope in &scopes {
            let mut stored = Vec::new();
            let mut unknown = Vec::new();
            for (permission, targets) in self.services.stored(views.region, call, scope, purpose) {
                match targets {
                    Ok(targets) => stored.push(targets),
                    Err(fault) if fault.kind == FaultKind::Denied => unknown.push(permission.to_owned()),
                    Err(fault) => return Err(fault),
                }
            }

            let mut patterns = Ssm::review_patterns(call, scope, purpose);
            patterns.extend(SecretsManager::review_patterns(call, scope, purpose));
            if !request.omit_possible() && !unknown.iter().any(|permission| permission == SecretsManager::LIST_ACTION) {
                patterns.extend(self.services.secrets.review_other_regions(views.region, call, scope, purpose)?);
            }
            let within = |target: Target| target.within(views.organizations);
            let patterns: Vec<Target> = patterns.into_iter().map(within).collect();
            let plan = planner.plan(&patterns, stored.into_iter().flatten().map(within)).map_err(|TooLarge| {
                too_large("The scopes have too many values for a complete plan. Name fewer or narrower paths.")
            })?;
            response.scopes.push(public_plan(plan).with_scope(scope.name()).with_unknown(unknown));
        }
        Ok(response)
    }
}

fn parse_scope(text: &str) -> Result<Scope, Fault> {
    Scope::parse(text).ok_or_else(|| {
        Fault::validation(format!(
            "{text:?} is not a name such as /prod/shop, of up to 512 characters, with letters, digits and _+=.@- between its slashes."
        ))
    })
}

fn parse_policies(documents: &[String]) -> Result<Vec<Policy>, Fault> {
    let parse = |(index, text): (usize, &String)| {
        Policy::parse(PolicyKind::Identity, text)
            .map_err(|cause| Fault::validation(format!("AttachedPolicies.{} is malformed: {cause}", index + 1)))
    };
    documents.iter().enumerate().map(parse).collect()
}

fn too_large(message: &'static str) -> Fault {
    Fault::new(FaultKind::State, "ReviewTooLargeException", message)
}

fn public_reader(reader: Reader, summaries: &Summaries<'_>) -> v1::Reader {
    let summary = summaries.of(&reader);
    let mut message = v1::Reader::default()
        .with_principal(reader.principal)
        .with_kind(reader.kind)
        .with_actions(reader.route.actions.into_iter().map(str::to_owned))
        .with_reasons(reader.route.reasons)
        .with_conditions(reader.route.conditions);
    message.through = reader.through;
    message.summary = summary;
    message
}

fn public_plan(plan: Plan) -> ScopePlan {
    let verdict = match plan.verdict() {
        Verdict::Sure => "sure",
        Verdict::Conditional => "conditional",
        Verdict::Blocked => "blocked",
    };
    ScopePlan::default()
        .with_value_count(public_count(plan.value_count))
        .with_verdict(verdict)
        .with_obstacles(plan.obstacles.into_iter().map(public_access))
        .with_possible(plan.possible.into_values().map(public_access))
        .with_bypassed_denies(plan.bypassed_denies.into_iter().map(public_access))
}

fn public_access(access: Access) -> v1::Access {
    v1::Access::default()
        .with_action(access.action)
        .with_resource(access.resource)
        .with_policies(access.policies)
        .with_depends_on(access.depends_on)
}

fn public_count(values: usize) -> i32 {
    values.try_into().expect("each value takes at least one of a limited number of evaluations")
}
