//! ListAccessGrants, GrantAccess, RevokeAccess and OffboardPerson: runs the jobs of `lockstep access` for the console.
//!
//! They have no permission of their own. A job reads and changes only by calls that the node makes as the caller.

use crate::caller_api::{CallerApi, OuterOperation};
use crate::limits::{ACCESS_JOB_THREADS_MAX, ACCESS_JOB_TIME_MAX, OFFBOARD_SEARCH_TIME_MAX};
use crate::runtime::{Runtime, on_thread};
use access_grants::{
    Access, Account, AttachedGrant, Finding, Grant, GrantPlan, Grantee, Offboarding, Permission, Reader, Recognized,
    Revocation, Scope, Subject, ask_other_regions, list_grants, offboard, search_history, warn_if_empty,
};
use api::CallError;
use fair_share::Pool;
use operation::{Call, Fault, FaultKind, Handlers, Operations as _};
use proto::access_review::v1::{
    self, GrantAccessRequest, GrantAccessResponse, ListAccessGrantsRequest, ListAccessGrantsResponse,
    OffboardPersonRequest, OffboardPersonResponse, RevokeAccessRequest, RevokeAccessResponse,
};
use state_machine::{AccountId, Unavailable};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// Bearer tokens cannot call these operations, so none has to be checked for these services.
const CALLED_SERVICES: &[&str] = &["cloudtrail", "iam", "kms", "lockstep", "sts"];

/// The jobs of one Region.
struct AccessJobs {
    runtime: Arc<dyn Runtime>,
    /// An account runs one job at a time, so that it cannot take all threads.
    threads: Pool<AccountId>,
}

/// The operations for the gateway.
pub(crate) fn handlers(runtime: Arc<dyn Runtime>) -> Handlers {
    let jobs = Arc::new(AccessJobs { runtime, threads: Pool::one_each(ACCESS_JOB_THREADS_MAX) });
    operation::handlers(jobs, |list| {
        list.add::<GrantAccessRequest, _, _, _>(grant_access);
        list.add::<ListAccessGrantsRequest, _, _, _>(list_access_grants);
        list.add::<OffboardPersonRequest, _, _, _>(offboard_person);
        list.add::<RevokeAccessRequest, _, _, _>(revoke_access);
    })
}

impl AccessJobs {
    /// An API that starts no call after `time` from now.
    fn api(&self, call: &Call, operation: &'static str, time: Duration) -> Result<Arc<CallerApi>, Fault> {
        let deadline = self.runtime.elapsed() + time;
        let operation = OuterOperation { name: operation, services: CALLED_SERVICES };
        Ok(Arc::new(CallerApi::new(self.runtime.clone(), call.clone(), operation, deadline)?))
    }

    /// Runs a job on its own thread. So it is not cut short between two changes if the caller leaves.
    async fn run<T: Send + 'static>(
        &self,
        call: &Call,
        api: Arc<CallerApi>,
        job: impl AsyncFnOnce(Account) -> anyhow::Result<T> + Send + 'static,
    ) -> Result<T, Fault> {
        let thread = self.threads.acquire(call.caller.account.clone()).await;
        let running = on_thread(&*self.runtime, thread, async move || {
            let outcome = async { job(Account::of(api.clone()).await?).await };
            outcome.await.map_err(|error| fault(&api, &error))
        });
        // The process's hook has logged a panic.
        running.await.map_err(|_| Unavailable::Poison)?
    }
}

async fn list_access_grants(
    jobs: Arc<AccessJobs>,
    call: Call,
    request: ListAccessGrantsRequest,
) -> Result<ListAccessGrantsResponse, Fault> {
    let scopes = request.paths.iter().map(|path| Scope::parse(path, "Path").map_err(invalid));
    let scopes = scopes.collect::<Result<Vec<Scope>, Fault>>()?;

    let api = jobs.api(&call, "ListAccessGrants", ACCESS_JOB_TIME_MAX)?;
    let mut grants = jobs.run(&call, api, async |account: Account| list_grants(&account, None).await).await?;
    grants.retain(|grant| scopes.is_empty() || scopes.iter().any(|scope| grant.may_overlap(scope)));
    Ok(ListAccessGrantsResponse::default().with_grants(grants.into_iter().map(public_grant)))
}

async fn grant_access(
    jobs: Arc<AccessJobs>,
    call: Call,
    request: GrantAccessRequest,
) -> Result<GrantAccessResponse, Fault> {
    let grants = parse_grant(request.path(), request.access())?;
    let grantee = parse_grantee(request.grantee.clone().unwrap_or_default())?;
    let reader = if request.no_console() || grantee.is_workload() { Reader::Program } else { Reader::Console };
    let is_dry_run = request.dry_run();

    let api = jobs.api(&call, "GrantAccess", ACCESS_JOB_TIME_MAX)?;
    let job = async move |account: Account| -> anyhow::Result<GrantAccessResponse> {
        let subject = Subject::parse(&account, &grantee).await?;
        let mut plan = GrantPlan::new(&account, &subject, &grants, reader).await?;
        if !is_dry_run {
            plan.apply().await?;
        }

        let mut response = GrantAccessResponse::default()
            .with_principal(plan.arn.clone())
            .with_changes(plan.changes())
            .with_warnings(plan.warnings.clone())
            .with_policies(plan.policies.iter().map(|policy| policy.document.to_string()));
        response.trust_policy = subject.trust_policy().map(ToString::to_string);
        Ok(response)
    };
    jobs.run(&call, api, job).await
}

async fn revoke_access(
    jobs: Arc<AccessJobs>,
    call: Call,
    request: RevokeAccessRequest,
) -> Result<RevokeAccessResponse, Fault> {
    let grants = parse_grant(request.path(), request.access())?;
    let grantee = parse_grantee(request.grantee.clone().unwrap_or_default())?;
    let is_dry_run = request.dry_run();
    let may_have_run = call.attempt.is_retry && !is_dry_run;

    let api = jobs.api(&call, "RevokeAccess", ACCESS_JOB_TIME_MAX)?;
    let regions_api = api.clone();
    let job = async move |account: Account| -> anyhow::Result<RevokeAccessResponse> {
        let subject = Subject::parse(&account, &grantee).await?;
        let revocation = match Revocation::new(&account, &subject, &grants).await {
            Err(cause) if may_have_run => {
                return Err(cause.context("an earlier attempt may have revoked it. In this one"));
            }
            planned => planned?,
        };

        let mut response = RevokeAccessResponse::default().with_principal(revocation.principal.clone());
        for policy in &revocation.policies {
            if !is_dry_run {
                revocation.detach(policy).await?;
            }
            response.changes.push(format!("detach {} from the {subject}", policy.name));
        }

        // The policies are detached by now, so what fails from here on is a doubt, not an error.
        match revocation.remaining(is_dry_run).await {
            Ok(remaining) => {
                response.remaining.extend(remaining.calls.into_iter().map(public_access));
                response.not_checked.extend(remaining.not_checked);
                response.warnings.extend(remaining.warnings);
            }
            Err(cause) => response.doubts.push(format!("{cause:#}")),
        }
        if !is_dry_run {
            response.doubts.extend(doubts_about_regions(&regions_api).await);
        }
        Ok(response)
    };
    jobs.run(&call, api, job).await
}

async fn doubts_about_regions(api: &CallerApi) -> Vec<String> {
    let regions = match ask_other_regions(api).await {
        Ok(regions) => regions,
        Err(cause) => return vec![format!("other Regions were not checked: {cause}")],
    };
    let doubts = regions.into_iter().filter_map(|other| {
        other.doubt.map(|doubt| format!("not confirmed in {}: {doubt}. Repeat the revocation there", other.region))
    });
    doubts.collect()
}

async fn offboard_person(
    jobs: Arc<AccessJobs>,
    call: Call,
    request: OffboardPersonRequest,
) -> Result<OffboardPersonResponse, Fault> {
    let now = jiff::Timestamp::from_second(call.received_at.as_secs().cast_signed()).unwrap_or(jiff::Timestamp::MIN);
    let api = jobs.api(&call, "OffboardPerson", ACCESS_JOB_TIME_MAX)?;
    let search_api = jobs.api(&call, "OffboardPerson", OFFBOARD_SEARCH_TIME_MAX)?;

    let job = async move |account: Account| {
        let person = request.person();
        let searcher = account.through(search_api);
        let search = async || {
            let history = search_history(&searcher, person, |_| {}).await;
            history.map(|history| warn_if_empty(history, person))
        };
        let offboarding = Offboarding { person, accepted: &request.accept, dry_run: request.dry_run(), now };
        offboard(&account, &offboarding, search).await
    };
    let report = jobs.run(&call, api, job).await?;

    let mut response = OffboardPersonResponse::default()
        .with_remaining(i32::try_from(report.remaining).unwrap_or(i32::MAX))
        .with_findings(report.findings.iter().map(public_finding))
        .with_errors(report.errors)
        .with_warnings(report.warnings)
        .with_not_checked(report.not_checked.iter().map(ToString::to_string));
    response.records_since = report.records_since;
    Ok(response)
}

fn parse_grant(path: &str, access: &str) -> Result<BTreeSet<Grant>, Fault> {
    let permission = match access {
        "read" => Permission::Read,
        "write" => Permission::Write,
        _ => return Err(Fault::validation("Access must be read or write.")),
    };
    Ok(BTreeSet::from([Grant::parse(path, permission, "Path").map_err(invalid)?]))
}

/// Rejects the members of other kinds, because the caller would take them for a restriction.
fn parse_grantee(message: v1::Grantee) -> Result<Grantee, Fault> {
    let v1::Grantee { kind, name, provider, claim, branch, environment, .. } = message;
    let kind = kind.unwrap_or_default();
    let has_place = branch.is_some() || environment.is_some();
    let mut grantee = Grantee { provider, claim, branch, environment, ..Grantee::default() };
    match kind.as_str() {
        "user" => grantee.user = name,
        "role" => grantee.role = name,
        "sso-group" => grantee.sso_group = name,
        "service-account" => grantee.service_account = name,
        "github" => grantee.github = name,
        _ => return Err(Fault::validation("Kind must be user, role, sso-group, service-account or github.")),
    }

    if grantee.provider.is_some() && (kind == "user" || kind == "role") {
        return Err(Fault::validation("A user or role has no Provider."));
    }
    if grantee.provider.is_none() && kind == "service-account" {
        return Err(Fault::validation("A service account needs a Provider."));
    }
    if grantee.claim.is_some() && kind != "sso-group" {
        return Err(Fault::validation("Only a single sign-on group has a Claim."));
    }
    if has_place && kind != "github" {
        return Err(Fault::validation("Only a GitHub repository has a Branch or an Environment."));
    }
    if grantee.branch.is_some() && grantee.environment.is_some() {
        return Err(Fault::validation("Specify at most one of Branch and Environment."));
    }
    Ok(grantee)
}

pub(crate) fn public_grant(attached: AttachedGrant) -> v1::AccessGrant {
    let message = v1::AccessGrant::default().with_principal(attached.principal).with_policy_arn(attached.policy);
    let Some(Recognized { grant, form, region }) = attached.recognized else { return message.with_access("unknown") };
    message
        .with_access(grant.permission.name())
        .with_path(grant.scope.name())
        .with_region(region)
        .with_console(form.reader == Reader::Console)
        .with_binds_denies(form.binds_denies)
}

fn public_access(access: Access) -> v1::Access {
    v1::Access::default()
        .with_action(access.action)
        .with_resource(access.resource)
        .with_policies(access.policies)
        .with_depends_on(access.depends_on)
}

fn public_finding(finding: &Finding) -> v1::OffboardingFinding {
    v1::OffboardingFinding::default()
        .with_kind(finding.kind_name())
        .with_id(finding.id.clone())
        .with_state(finding.state_name())
        .with_acceptable(finding.is_acceptable())
        .with_accepted(finding.accepted)
        .with_detail(finding.detail.clone())
}

fn invalid(error: anyhow::Error) -> Fault {
    Fault::validation(error.to_string())
}

/// A job that a call has stopped fails with that call's code.
fn fault(api: &CallerApi, error: &anyhow::Error) -> Fault {
    let message = format!("{error:#}");
    match error.downcast_ref::<CallError>() {
        Some(cause) => api.fault(cause, message),
        None => Fault::new(FaultKind::State, "InvalidRequestException", message),
    }
}
