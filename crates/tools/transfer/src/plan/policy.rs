//! Decides on the resource policy of a copy.

use super::conflict::{Conflict, Difference};
use super::own_arn::{self, Arns, PolicyError};
use super::planner::Planner;
use super::write::{Original, Write};
use crate::Kind;
use crate::note::{Fate, GuardName};
use crate::record::digest;
use crate::resource::{Guard, Policy};
use api::Condition;
use proto::{secretsmanager::v1 as secrets, ssm::v1 as ssm};
use serde_json::Value;

static NO_POLICIES: Vec<Policy> = Vec::new();

#[derive(Default)]
pub(super) struct Changes {
    pub put: Option<Write>,
    pub removal: Option<Write>,
}

/// A copy's side of the comparison.
struct Target<'a> {
    arn: String,
    /// `None` if it cannot be read.
    policies: Option<&'a [Policy]>,
}

pub(super) fn compare(
    planner: &mut Planner<'_>,
    wanted: &Guard<Vec<Policy>>,
    source_arn: Option<&str>,
) -> Result<Changes, Conflict> {
    let known_arn = planner.present.and_then(|copy| copy.arn.clone());
    let target = Target {
        arn: known_arn.unwrap_or_else(|| planner.mode.home.future_arn(planner.plan.kind, &planner.plan.name)),
        policies: planner.guard(|copy| &copy.policies, &NO_POLICIES).map(Vec::as_slice),
    };
    let source_arn = source_arn.unwrap_or_default();

    match wanted {
        Guard::Known(policies) => match policies.as_slice() {
            [] => return Ok(Changes { put: None, removal: removal(planner, &target) }),
            [policy] => {
                if denies_only_in_source(&policy.document, source_arn, &target.arn) {
                    planner.note(GuardName::Policy, Fate::NamesSource);
                }
                let original = Original { document: policy.document.clone(), arn: source_arn.to_owned() };
                return Ok(Changes { put: put(planner, original, &target)?, removal: None });
            }
            _ => return Err(Conflict::Policy(PolicyError::Several)),
        },
        Guard::NotCarried(policies) => {
            if policies.iter().any(|policy| target.equivalent(&policy.document, source_arn).is_none()) {
                planner.note(GuardName::Policy, Fate::NotCarried);
            }
        }
        Guard::CannotSee => planner.note(GuardName::Policy, Fate::Unseen),
        Guard::NotApplicable => {}
    }
    Ok(Changes::default())
}

/// True if a Deny names a Region or account that only the source has, such as in a principal. Nothing can rewrite that: a user of the same
/// name in another account is somebody else.
fn denies_only_in_source(document: &str, source_arn: &str, copy_arn: &str) -> bool {
    let rewritten = own_arn::rewrite(document, Arns { source: source_arn, copy: copy_arn });
    let Some(policy) = rewritten.ok().and_then(|rewritten| serde_json::from_str::<Value>(&rewritten.document).ok())
    else {
        return false;
    };
    let statements = policy["Statement"].as_array().map_or(std::slice::from_ref(&policy["Statement"]), Vec::as_slice);
    let denies: Vec<String> =
        statements.iter().filter(|statement| statement["Effect"] == "Deny").map(Value::to_string).collect();

    // An ARN is `arn:partition:service:region:account:resource`.
    let fields = source_arn.split(':').zip(copy_arn.split(':')).skip(3).take(2);
    let mut of_source = fields.filter(|(source, copy)| source != copy).map(|(source, _)| source);
    of_source.any(|field| denies.iter().any(|deny| deny.contains(field)))
}

/// Returns the write that gives the copy the policy of its source, unless it has it.
fn put(planner: &mut Planner<'_>, original: Original, target: &Target<'_>) -> Result<Option<Write>, Conflict> {
    if let Some(present) = target.equivalent(&original.document, &original.arn) {
        planner.next.policy = Some(target.digest(&present.document));
        return Ok(None);
    }

    let arns = Arns { source: &original.arn, copy: &target.arn };
    let wanted = own_arn::rewrite(&original.document, arns).map_err(Conflict::Policy)?;
    planner.next.policy = Some(target.digest(&wanted.document));
    check_replacement(planner, &original.document, target)?;

    let is_home_known = planner.mode.home.account.is_some();
    let present = target.policies.and_then(<[Policy]>::first);
    if planner.plan.kind == Kind::Parameter {
        if planner.present.is_none() && !is_home_known {
            return Err(Conflict::Policy(PolicyError::UnknownAccount));
        }
        // The id and the hash are the condition of this operation.
        let handle = present.and_then(|present| present.handle.as_ref());
        let request = ssm::PutResourcePolicyRequest {
            resource_arn: Some(target.arn.clone()),
            policy: Some(wanted.document),
            policy_id: handle.map(|handle| handle.id.clone()),
            policy_hash: handle.map(|handle| handle.hash.clone()),
        };
        return Ok(Some(Write::new("policy", request)));
    }

    let secret_id = Some(planner.plan.name.clone());
    let request =
        secrets::PutResourcePolicyRequest { secret_id, resource_policy: Some(wanted.document), ..Default::default() };
    let mut write = Write::new("policy", request).when(target.condition());
    // Wildcards stand for the suffix in a Resource, but StringEquals would take them literally.
    if planner.present.is_none() && (wanted.changes_condition || !is_home_known) {
        write.unresolved = Some(original);
    }
    Ok(Some(write))
}

fn check_replacement(planner: &mut Planner<'_>, original: &str, target: &Target<'_>) -> Result<(), Conflict> {
    let Some(policies) = target.policies else {
        planner.check_overwrites(Difference::Unseen("resource policy"))?;
        planner.note(GuardName::Policy, Fate::ReplacedUnseen);
        return Ok(());
    };

    // Releases up to 0.3.0 copied the original, with the source's ARN. That is no change by somebody else.
    let present = policies.first().map(|present| present.document.as_str());
    if present.is_some_and(|present| is_same(present, original)) {
        return Ok(());
    }

    let own = present.map(|present| target.digest(present));
    let recorded = planner.record.and_then(|record| record.policy.as_deref());
    planner.check_guard(own.as_deref(), recorded, Difference::Policy)?;
    planner.note_new_guard(GuardName::Policy, own.is_some());
    Ok(())
}

/// Returns the write that deletes the policy of a mirror's secret whose source has none.
fn removal(planner: &mut Planner<'_>, target: &Target<'_>) -> Option<Write> {
    if !planner.reverts() || planner.plan.kind == Kind::Parameter {
        // An import needs no permission to delete a policy.
        keep(planner, target);
        return None;
    }

    match target.policies {
        None => planner.note(GuardName::Policy, Fate::ReplacedUnseen),
        Some([]) => return None,
        Some(_) => planner.note(GuardName::Policy, Fate::Removed),
    }
    let request =
        secrets::DeleteResourcePolicyRequest { secret_id: Some(planner.plan.name.clone()), policy_name: None };
    Some(Write::new("removed policy", request).when(target.condition()))
}

/// Leaves the copy the policy that it may have, although its source has none.
fn keep(planner: &mut Planner<'_>, target: &Target<'_>) {
    match (target.policies, planner.record.and_then(|record| record.policy.clone())) {
        (Some([]), _) => {}
        (_, Some(imported)) => {
            planner.keep_imported(GuardName::Policy);
            planner.next.policy = Some(imported);
        }
        (Some(_), None) => planner.keep_other(GuardName::Policy, Fate::OnlyHere),
        (None, None) => planner.keep_other(GuardName::Policy, Fate::KeptUnseen),
    }
}

impl Target<'_> {
    /// Returns the policy of the copy that means the same as a source's.
    fn equivalent(&self, original: &str, source_arn: &str) -> Option<&Policy> {
        let exact = own_arn::rewrite(original, Arns { source: source_arn, copy: &self.arn }).ok()?;
        // A policy that was written together with its secret has wildcards for the suffix.
        let pattern = own_arn::with_any_suffix(&self.arn).filter(|_| !exact.changes_condition);
        let early = pattern.and_then(|copy| own_arn::rewrite(original, Arns { source: source_arn, copy: &copy }).ok());

        self.policies?.iter().find(|present| {
            is_same(&present.document, &exact.document)
                || early.as_ref().is_some_and(|early| is_same(&present.document, &early.document))
        })
    }

    /// Returns a digest that depends neither on white space nor on the copy's ARN, which a plan for a new copy does not know.
    fn digest(&self, document: &str) -> String {
        let mut text =
            serde_json::from_str::<Value>(document).map_or_else(|_| document.to_owned(), |json| json.to_string());
        let pattern = own_arn::with_any_suffix(&self.arn);
        for arn in
            [Some(self.arn.as_str()), pattern.as_deref(), own_arn::without_suffix(&self.arn)].into_iter().flatten()
        {
            text = text.replace(&format!("\"{arn}\""), "self");
        }
        digest(&text)
    }

    fn condition(&self) -> Option<Condition> {
        let present = self.policies?.first();
        Some(present.map_or(Condition::Absent, |present| Condition::Policy(present.document.clone())))
    }
}

/// Ignores white space, because a server may format the policies that it stores.
fn is_same(one: &str, other: &str) -> bool {
    let parse = |policy: &str| serde_json::from_str::<Value>(policy).ok();
    one == other || parse(one).is_some_and(|one| Some(one) == parse(other))
}
