//! The shared part of SimulateCustomPolicy and SimulatePrincipalPolicy. The same engine decides on real requests.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/access_policies_testing-policies.html>

use crate::entity::EntityName;
use crate::limits::{CONTEXT_VALUE_COST, PAGE_DEFAULT, SIMULATED_BYTES_MAX, SIMULATED_DECISIONS_MAX};
use crate::listing::{Page, PageRequest};
use crate::policy_source::entity_name;
use crate::{Iam, IamError};
use access::organization::{Organizations, Parties};
use access::policy::{
    BYPASSES_DENY, Decision, Denial, Effect, Keys, Layer, Policies, Policy, PolicyKind, Position, Principal,
    PrincipalKind, Request, StatementResult, explain, is_read_denied, reads_parameters,
};
use operation::{Call, page};
use proto::iam::v1::{
    self as api, EvaluationResult, OrganizationsDecisionDetail, PermissionsBoundaryDecisionDetail,
    PolicyEvaluationDecisionType, PolicySourceType, ResourceSpecificResult, SimulateCustomPolicyRequest,
};
use state_machine::{AccountId, Arn};
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt;
use std::mem::take;
use std::sync::{Arc, OnceLock};

/// A policy in the simulation, and its name in responses.
pub(crate) struct Source {
    pub policy: Arc<Policy>,
    pub kind: PolicySourceType,
    /// Such as `PolicyInputList.1`, or `role_app_inline` for an inline policy.
    pub id: String,
    spans: OnceLock<Vec<Span>>,
}

/// The name of a simulated user or session that has no name of its own.
pub(crate) const PLACEHOLDER_NAME: &str = "simulated";

/// Where a statement starts and ends in the text of its policy.
type Span = (api::Position, api::Position);

/// The principal of the simulated requests.
pub(crate) struct Actor {
    pub arn: Arn,
    /// Its unique id.
    pub id: String,
    pub tags: Vec<(String, String)>,
    /// The ARN of the assumed role, if it is a role session.
    pub role: Option<String>,
}

/// The caller and the policies of the simulation.
pub(crate) struct SimulationInput {
    pub actor: Actor,
    /// False if the request names no user or role. Then condition keys about the caller are missing.
    pub has_caller: bool,
    /// Identity-based policies.
    pub identity: Vec<Source>,
    pub boundary: Option<Source>,
    /// Service control policies, one list per level of the organization.
    pub service_control: Vec<Vec<Source>>,
    pub organizations: Organizations,
}

/// Parses the documents in a request's list. `member` is the list's name.
///
/// # Errors
/// [`IamError::InvalidInput`]
pub(crate) fn parse_all(member: &str, documents: Vec<String>) -> Result<Vec<Source>, IamError> {
    let parse = |(text, number): (String, usize)| {
        let id = format!("{member}.{number}");
        let policy = Policy::parse(PolicyKind::Identity, &text).map_err(|malformed| invalid(&id, malformed))?;
        policy.check_version().map_err(|malformed| invalid(&id, malformed))?;
        Ok(Source::new(Arc::new(policy), PolicySourceType::None, id))
    };
    documents.into_iter().zip(1..).map(parse).collect()
}

pub(crate) fn invalid(member: &str, reason: impl fmt::Display) -> IamError {
    IamError::InvalidInput { reason: format!("Invalid input in {member}: {reason}") }
}

impl Source {
    pub(crate) fn new(policy: Arc<Policy>, kind: PolicySourceType, id: String) -> Self {
        Self { policy, kind, id, spans: OnceLock::new() }
    }

    /// The spans of the statements. Each response names them many times, so the text is read once.
    fn spans(&self) -> &[Span] {
        self.spans.get_or_init(|| {
            let text = self.policy.text();
            let mut cursor = Cursor { text, at: 0, line: 1, column: 1 };
            let positions = self.policy.positions().into_iter();
            positions
                .map(|range| {
                    let start = cursor.move_to(start_of_statement(text, range.start));
                    (start, cursor.move_to(range.end))
                })
                .collect()
        })
    }
}

impl Actor {
    /// A user, who may not exist.
    pub(crate) fn user(arn: Arn) -> Self {
        Self { arn, id: String::new(), tags: Vec::new(), role: None }
    }

    /// The caller for the user, group or role with this ARN and name, which may not exist. For a role it is a session of the role, for a
    /// group an unnamed user.
    pub(crate) fn of(arn: &Arn, name: &EntityName) -> Self {
        let named = |service: &str, resource: String| {
            let text = format!("arn:{}:{service}::{}:{resource}", arn.partition(), arn.account());
            text.parse().expect("an ARN with another resource")
        };
        match name {
            EntityName::User(_) => Self::user(arn.clone()),
            EntityName::Role(role) => {
                let session = Self::user(named("sts", format!("assumed-role/{role}/{PLACEHOLDER_NAME}")));
                Self { role: Some(arn.to_string()), ..session }
            }
            EntityName::Group(_) => Self::user(named("iam", format!("user/{PLACEHOLDER_NAME}"))),
        }
    }

    fn principal(&self) -> Principal<'_> {
        let kind = match &self.role {
            Some(role) => PrincipalKind::RoleSession { role },
            None => PrincipalKind::User,
        };
        Principal { account: self.arn.account(), kind, arn: self.arn.as_str(), user_id: &self.id, tags: &self.tags }
    }
}

impl SimulationInput {
    /// Adds the caller and the policies in the request. Its permissions boundary replaces the principal's own.
    fn add(&mut self, request: &mut SimulateCustomPolicyRequest) -> Result<(), IamError> {
        const BOUNDARY: &str = "PermissionsBoundaryPolicyInputList";
        if let Some(caller) = request.caller_arn.take() {
            let (arn, name) = entity_name(&caller)?;
            self.actor = Actor::of(&arn, &name);
            self.has_caller = !matches!(name, EntityName::Group(_));
        }

        self.identity.extend(parse_all("PolicyInputList", take(&mut request.policy_input_list))?);
        let mut boundaries = parse_all(BOUNDARY, take(&mut request.permissions_boundary_policy_input_list))?;
        if boundaries.len() > 1 {
            return Err(invalid(BOUNDARY, "more than one policy"));
        }
        self.boundary = boundaries.pop().or(self.boundary.take());

        for level in take(&mut request.ordered_organization_policy_input_list) {
            let policies = parse_all("ServiceControlPolicyInputList", level.service_control_policy_input_list)?;
            self.service_control.push(policies);
        }
        Ok(())
    }

    /// Maximum number of decisions in one response. Each decision reads all policies, and can name each statement and condition key.
    fn decisions_max(&self, request: &SimulateCustomPolicyRequest) -> usize {
        let sources = self.identity.iter().chain(&self.boundary).chain(self.service_control.iter().flatten());
        let policies = sources.map(|source| source.policy.text().len()).sum::<usize>();
        let values = request.context_entries.iter().map(|entry| entry.context_key_values.len()).sum::<usize>();
        let bytes = policies + request.resource_policy.as_ref().map_or(0, String::len) + values * CONTEXT_VALUE_COST;
        (SIMULATED_BYTES_MAX / bytes.max(1)).clamp(1, SIMULATED_DECISIONS_MAX)
    }
}

impl Iam {
    /// Simulates each action in the request with the policies in `simulated` and those in the request. `operation` is part of
    /// markers.
    ///
    /// # Errors
    /// [`IamError::InvalidInput`]
    pub(crate) fn simulate(
        &self,
        call: &Call,
        operation: &str,
        mut simulated: SimulationInput,
        mut request: SimulateCustomPolicyRequest,
    ) -> Result<Page<EvaluationResult>, IamError> {
        simulated.add(&mut request)?;
        if let Some(action) = request.action_names.iter().find(|action| !action.contains(':')) {
            return Err(invalid("ActionNames", format!("{action} has no service")));
        }
        if let Some(action) = request.action_names.iter().find(|action| action.contains('*')) {
            return Err(invalid("ActionNames", format!("{action} has a wildcard")));
        }

        if request.resource_arns.is_empty() {
            request.resource_arns.push("*".to_owned());
        }
        let decisions_max = simulated.decisions_max(&request);
        if request.resource_arns.len() > decisions_max {
            return Err(invalid(
                "ResourceArns",
                format!("more than {decisions_max} resources for policies of this length"),
            ));
        }

        // Each action takes one decision per resource, which limits the actions on a page.
        let limit = decisions_max / request.resource_arns.len();
        let limit = page::limit(request.max_items, PAGE_DEFAULT, limit);
        let range = PageRequest { max_items: i32::try_from(limit).ok(), marker: request.marker.take() };
        let actions = take(&mut request.action_names).into_iter().zip(0_u32..);
        let actions = actions.map(|(action, position)| (position.to_be_bytes().to_vec(), action));
        let page = self.page(call, [operation, ""], range, |_| actions)?;

        let simulation = Simulation::new(&simulated, request)?;
        Ok(page.map(|action| simulation.result(action)))
    }
}

/// A request and its policies, in the form that the engine needs.
struct Simulation<'a> {
    simulated: &'a SimulationInput,
    identity: Vec<Arc<Policy>>,
    service_control: Vec<Vec<Arc<Policy>>>,
    resources: Vec<String>,
    resource_policy: Option<Source>,
    /// The owner of resources whose ARN contains no account.
    owner: String,
    /// The key is the condition key in lower case.
    context: BTreeMap<String, Vec<String>>,
    /// The condition keys listed in responses: those of all policies except service control policies.
    shown_keys: BTreeSet<String>,
}

/// The condition keys in the request.
struct SimulatedKeys<'a> {
    simulation: &'a Simulation<'a>,
    parties: Parties<'a>,
    /// Keys that a policy looked up, and that neither the request nor the principal has.
    missing: RefCell<BTreeSet<String>>,
    /// The default of [`BYPASSES_DENY`].
    bypasses_deny: Cell<bool>,
}

impl Keys for SimulatedKeys<'_> {
    /// The engine gets here only for a key that `replaced` has no value for. It is missing, unless it is about an organization.
    fn get(&self, key: &str) -> Option<Vec<String>> {
        if key == BYPASSES_DENY {
            return access::one(self.bypasses_deny.get());
        }
        let values = self.simulation.simulated.organizations.condition(self.parties, key);
        if values.is_none() {
            self.missing.borrow_mut().insert(key.to_owned());
        }
        values
    }

    /// The request's context entries, which override the values of the principal and the resource.
    fn replaced(&self, key: &str) -> Option<Vec<String>> {
        let given = self.simulation.context.get(&key.to_ascii_lowercase()).cloned();
        let is_of_caller = key.starts_with("aws:Principal") || key == "aws:userid" || key == "aws:username";
        if given.is_none() && is_of_caller && !self.simulation.simulated.has_caller {
            self.missing.borrow_mut().insert(key.to_owned());
            // No values: the policies must not see the placeholder for the caller.
            return Some(Vec::new());
        }
        given
    }
}

/// A decision, with the details for the response.
struct Evaluation {
    decision: PolicyEvaluationDecisionType,
    matched_statements: Vec<api::Statement>,
    missing_context_values: BTreeSet<String>,
    allowed_by_boundary: Option<bool>,
    allowed_by_organizations: Option<bool>,
}

impl<'a> Simulation<'a> {
    fn new(simulated: &'a SimulationInput, request: SimulateCustomPolicyRequest) -> Result<Self, IamError> {
        let policies = |sources: &Vec<Source>| sources.iter().map(|source| source.policy.clone()).collect();
        let entry = |entry: api::ContextEntry| {
            (entry.context_key_name.unwrap_or_default().to_ascii_lowercase(), entry.context_key_values)
        };
        let resource_policy = resource_policy(request.resource_policy, &request.resource_arns)?;
        let shown = simulated.identity.iter().chain(&simulated.boundary).chain(&resource_policy);
        Ok(Self {
            simulated,
            shown_keys: shown.flat_map(|source| source.policy.context_keys()).map(str::to_owned).collect(),
            identity: policies(&simulated.identity),
            service_control: simulated.service_control.iter().map(policies).collect(),
            resource_policy,
            resources: request.resource_arns,
            owner: owner(request.resource_owner, &simulated.actor)?,
            context: request.context_entries.into_iter().map(entry).collect(),
        })
    }

    /// The results of an action on all resources.
    fn result(&self, action: String) -> EvaluationResult {
        let evaluated: Vec<_> = self.resources.iter().map(|resource| self.evaluate(&action, resource)).collect();
        let all = Evaluation::all(&evaluated);
        let of_resource = |(evaluated, resource): (Evaluation, &String)| ResourceSpecificResult {
            eval_resource_name: Some(resource.clone()),
            eval_resource_decision: Some(evaluated.decision.into()),
            matched_statements: evaluated.matched_statements,
            missing_context_values: evaluated.missing_context_values.into_iter().collect(),
            permissions_boundary_decision_detail: evaluated.allowed_by_boundary.map(boundary_detail),
            ..ResourceSpecificResult::default()
        };

        let (resource, resource_specific_results) = match self.resources.as_slice() {
            [any] if any == "*" => (any.clone(), vec![]),
            resources => {
                let name = if let [one] = resources { one.clone() } else { "*".to_owned() };
                (name, evaluated.into_iter().zip(resources).map(of_resource).collect())
            }
        };

        let organizations = |allowed| OrganizationsDecisionDetail { allowed_by_organizations: Some(allowed) };
        EvaluationResult {
            eval_action_name: Some(action),
            eval_resource_name: Some(resource),
            eval_decision: Some(all.decision.into()),
            matched_statements: all.matched_statements,
            missing_context_values: all.missing_context_values.into_iter().collect(),
            organizations_decision_detail: all.allowed_by_organizations.map(organizations),
            permissions_boundary_decision_detail: all.allowed_by_boundary.map(boundary_detail),
            resource_specific_results,
            ..EvaluationResult::default()
        }
    }

    fn evaluate(&self, action: &str, resource: &str) -> Evaluation {
        let arn: Option<Arn> = resource.parse().ok();
        let account = arn.as_ref().map(Arn::account).filter(|account| account.parse::<AccountId>().is_ok());
        let resource_account = account.unwrap_or(&self.owner);
        let principal = self.simulated.actor.principal();
        let parties = Parties { principal: Some(principal.account), resource: Some(resource_account), source: None };
        let keys =
            SimulatedKeys { simulation: self, parties, missing: RefCell::default(), bypasses_deny: Cell::new(false) };
        let request = Request { principal: &principal, action, resource, resource_account, keys: &keys };
        let policies = Policies {
            identity: &self.identity,
            boundary: self.simulated.boundary.as_ref().map(|source| &*source.policy),
            service_control: &self.service_control,
            resource: self.resource_policy.as_ref().map(|source| &*source.policy),
            ..Policies::default()
        };

        if reads_parameters(action) && self.shown_keys.contains(BYPASSES_DENY) {
            keys.bypasses_deny.set(is_read_denied(&request, &policies));
        }
        let explanation = explain(&request, &policies);
        let (decision, effect) = match explanation.decision {
            Decision::Allowed => (PolicyEvaluationDecisionType::Allowed, Some(Effect::Allow)),
            Decision::Denied(Denial::Explicit(_)) => (PolicyEvaluationDecisionType::ExplicitDeny, Some(Effect::Deny)),
            Decision::Denied(Denial::Implicit(_)) => (PolicyEvaluationDecisionType::ImplicitDeny, None),
        };

        let matching: Vec<_> =
            explanation.statements.into_iter().filter(|statement| statement.mismatch.is_none()).collect();

        // If there is a Deny, only Deny statements are shown. For an Allow, policies that only limit permissions are omitted. Service
        // control policies are never shown.
        let is_shown = |layer: Layer| match layer {
            Layer::Identity | Layer::Resource => true,
            Layer::Boundary => effect == Some(Effect::Deny),
            Layer::Endpoint | Layer::ServiceControl | Layer::Session => false,
        };
        let decisive =
            matching.iter().filter(|statement| Some(statement.effect) == effect && is_shown(statement.position.layer));

        let mut missing_context_values = keys.missing.take();
        missing_context_values.retain(|key| self.shown_keys.contains(key));
        Evaluation {
            decision,
            matched_statements: decisive.filter_map(|statement| self.statement(statement.position)).collect(),
            allowed_by_boundary: self
                .simulated
                .boundary
                .as_ref()
                .map(|_| policies_allow(&matching, Layer::Boundary, 0..1)),
            allowed_by_organizations: self.allowed_by_organizations(&matching),
            missing_context_values,
        }
    }

    /// Whether every level of the organization allows the request. `None` without service control policies.
    fn allowed_by_organizations(&self, matching: &[StatementResult<'_>]) -> Option<bool> {
        if self.service_control.is_empty() {
            return None;
        }

        // The engine numbers the policies consecutively across the levels.
        let mut start = 0;
        for level in &self.service_control {
            let end = start + level.len();
            if !policies_allow(matching, Layer::ServiceControl, start..end) {
                return Some(false);
            }
            start = end;
        }
        Some(true)
    }

    /// A statement in the wire format.
    fn statement(&self, position: Position) -> Option<api::Statement> {
        let source = match position.layer {
            Layer::Identity => self.simulated.identity.get(position.policy),
            Layer::Resource => self.resource_policy.as_ref(),
            Layer::Boundary => self.simulated.boundary.as_ref(),
            Layer::Endpoint | Layer::ServiceControl | Layer::Session => None,
        }?;
        let (start, end) = source.spans().get(position.statement)?;
        Some(api::Statement {
            source_policy_id: Some(source.id.clone()),
            source_policy_type: Some(source.kind.into()),
            start_position: Some(*start),
            end_position: Some(*end),
        })
    }
}

impl Evaluation {
    /// The combined result of an action on all resources. One Deny is enough.
    fn all(results: &[Self]) -> Self {
        use PolicyEvaluationDecisionType::{Allowed, ExplicitDeny, ImplicitDeny};
        let decisions = [ExplicitDeny, ImplicitDeny];
        let decision = decisions.into_iter().find(|decision| results.iter().any(|result| result.decision == *decision));
        let decision = decision.unwrap_or(Allowed);

        let decisive =
            results.iter().filter(|result| result.decision == decision).flat_map(|result| &result.matched_statements);
        let all =
            |allowed: fn(&Self) -> Option<bool>| results.iter().filter_map(allowed).reduce(|one, other| one && other);
        Self {
            decision,
            matched_statements: distinct(decisive),
            missing_context_values: results
                .iter()
                .flat_map(|result| result.missing_context_values.iter().cloned())
                .collect(),
            allowed_by_boundary: all(|result| result.allowed_by_boundary),
            allowed_by_organizations: all(|result| result.allowed_by_organizations),
        }
    }
}

/// True if the policies at `indexes` of `layer` have an Allow and no Deny among the `matching` statements.
fn policies_allow(matching: &[StatementResult<'_>], layer: Layer, indexes: std::ops::Range<usize>) -> bool {
    let effects: Vec<_> = matching
        .iter()
        .filter(|statement| statement.position.layer == layer && indexes.contains(&statement.position.policy))
        .map(|statement| statement.effect)
        .collect();
    effects.contains(&Effect::Allow) && !effects.contains(&Effect::Deny)
}

/// The statements, each once.
fn distinct<'a>(statements: impl Iterator<Item = &'a api::Statement>) -> Vec<api::Statement> {
    let mut known = HashSet::new();
    let is_new = |&statement: &&'a api::Statement| {
        let start = statement.start_position.map(|start| (start.line, start.column));
        known.insert((&statement.source_policy_id, statement.source_policy_type, start))
    };
    statements.filter(is_new).cloned().collect()
}

/// The resource-based policy of the simulated resources. The first resource determines its kind.
fn resource_policy(text: Option<String>, resources: &[String]) -> Result<Option<Source>, IamError> {
    const MEMBER: &str = "ResourcePolicy";
    let Some(text) = text else { return Ok(None) };
    let first: Option<Arn> = resources.first().and_then(|resource| resource.parse().ok());
    let kind = match first.as_ref().map(|arn| (arn.service(), arn.resource())) {
        Some(("kms", _)) => PolicyKind::Key,
        Some(("iam", resource)) if resource.starts_with("role/") => PolicyKind::Trust,
        _ => PolicyKind::Resource,
    };
    let policy = Policy::parse(kind, &text).map_err(|malformed| invalid(MEMBER, malformed))?;
    Ok(Some(Source::new(Arc::new(policy), PolicySourceType::Resource, MEMBER.to_owned())))
}

/// The account that owns resources whose ARN contains none: the one in ResourceOwner, or the caller's.
fn owner(named: Option<String>, actor: &Actor) -> Result<String, IamError> {
    let Some(named) = named else { return Ok(actor.arn.account().to_owned()) };
    let arn: Option<Arn> = named.parse().ok();
    let account = arn.as_ref().map_or(named.as_str(), Arn::account);
    let account: Option<AccountId> = account.parse().ok();
    account.map(|account| account.to_string()).ok_or_else(|| invalid("ResourceOwner", format!("{named} is no account")))
}

fn boundary_detail(allowed: bool) -> PermissionsBoundaryDecisionDetail {
    PermissionsBoundaryDecisionDetail { allowed_by_permissions_boundary: Some(allowed) }
}

/// Where a statement starts in AWS's responses: right after the bracket or comma before it, or inside its own brace if the
/// policy has no list of statements. `brace` is the position of its brace.
fn start_of_statement(text: &str, brace: usize) -> usize {
    let before = text[..brace].trim_end();
    if before.ends_with(['[', ',']) { before.len() } else { brace + 1 }
}

/// A forward-only cursor in a document. Lines and columns start at 1.
struct Cursor<'a> {
    text: &'a str,
    at: usize,
    line: i32,
    column: i32,
}

impl Cursor<'_> {
    fn move_to(&mut self, position: usize) -> api::Position {
        for letter in self.text[self.at..position].chars() {
            if letter == '\n' {
                self.line += 1;
                self.column = 1;
            } else {
                self.column += 1;
            }
        }
        self.at = position;
        api::Position { line: Some(self.line), column: Some(self.column) }
    }
}
