// What a grant or a revocation does to a user's or role's reads. The node decides that, by PlanAccess.
// Follows crates/cli/src/access/findings.rs.

import { hasCode, messageOf, shortName } from './access_account.js';
import { call } from './aws.js';

/** The errors of PlanAccess after which a grant goes on with a warning. */
const LASTING_ERRORS = ['UnknownOperation', 'AccessDenied'];
const BYPASS_CAUSE = 'because GetParametersByPath returns everything below a path. Grant narrower paths, or move the parameter.';

/** @typedef {import('./access_scope.js').Scope} Scope */
/** @typedef {{ Action: string, Resource: string, Policies?: string[], DependsOn?: string[] }} Access */
/** @typedef {{ attached?: object[], detached?: string[] }} Assumed The documents and ARNs of changes that are not made yet. */
/**
 * @typedef {object} ScopePlan
 * @property {string} [Verdict]
 * @property {number} [ValueCount]
 * @property {string[]} [Unknown]
 * @property {Access[]} [Obstacles]
 * @property {Access[]} [Possible]
 * @property {Access[]} [BypassedDenies]
 */

/**
 * `bypass` names a Deny that the grant gets past. There are no `warnings` only if every read is known to work.
 * Fails if a retry could give the missing plan.
 * @type {(principal: string, scope: Scope, assumed?: Assumed) => Promise<{ bypass?: string, warnings: string[] }>}
 */
export async function judgeGrant(principal, scope, assumed = {}) {
  /** @param {string} cause */
  const cannotTell = (cause) => `Cannot tell whether the grant bypasses a Deny, or whether its reads work. ${cause}`;
  let plan;
  try {
    ({ plan } = await planAccess(principal, scope, assumed, true));
  } catch (cause) {
    if (!LASTING_ERRORS.some((code) => hasCode(cause, code))) throw cause;
    return { warnings: [cannotTell(failureOf(cause))] };
  }

  const warnings = [];
  const gap = gapOf(plan);
  if (gap) warnings.push(cannotTell(gap));
  else if (!plan.ValueCount) warnings.push(`${scope.name} matches no parameter or secret in ${scope.region}. Check the spelling.`);
  if (plan.Verdict !== 'sure') warnings.push(obstacleWarning(scope, plan.Obstacles ?? []));

  // A Deny by tag can apply to a future value of any path. That alone would rule out every grant.
  /** @param {Access} denied */
  const isSpeculative = ({ Resource, DependsOn = [] }) => /[*?]$/.test(Resource) && DependsOn.length > 0;
  const bypassed = plan.BypassedDenies ?? [];
  const denied = bypassed.find((access) => !isSpeculative(access));
  if (denied) return { bypass: `A grant of ${scope.name} bypasses the Deny on ${denied.Resource}, ${BYPASS_CAUSE}`, warnings };

  if (bypassed.length) warnings.push(`A grant of ${scope.name} can bypass a Deny on future values that depends on ${conditionsOf(bypassed)}, ${BYPASS_CAUSE}`);
  return { warnings };
}

/**
 * The reads that some request can still make. With a `doubt`, there may be others.
 * @type {(principal: string, scope: Scope, assumed?: Assumed) => Promise<{ reads: Access[], notChecked: string[], doubt?: string }>}
 */
export async function remainingReads(principal, scope, assumed = {}) {
  /** @param {string} cause */
  const cannotTell = (cause) => `Cannot tell whether access remains. ${cause}`;
  try {
    const { plan, notChecked } = await planAccess(principal, scope, assumed, false);
    const gap = gapOf(plan);
    return { reads: plan.Possible ?? [], notChecked, doubt: gap && cannotTell(gap) };
  } catch (cause) {
    return { reads: [], notChecked: [], doubt: cannotTell(failureOf(cause)) };
  }
}

/** @type {(principal: string, scope: Scope, assumed: Assumed, omitPossible: boolean) => Promise<{ plan: ScopePlan, notChecked: string[] }>} */
async function planAccess(principal, scope, { attached = [], detached = [] }, omitPossible) {
  const input = {
    Principal: principal,
    Scopes: [scope.name],
    AttachedPolicies: attached.map((document) => JSON.stringify(document)),
    DetachedPolicyArns: detached,
    OmitPossible: omitPossible,
  };
  const { Scopes = [], NotChecked = [] } = await call('LockstepAccessReview', 'PlanAccess', input, { quiet: true });

  // `call` returns an empty object for a body that was cut short, which must not pass for a plan without findings.
  if (!Scopes[0]?.Verdict) throw new Error('The response of PlanAccess is incomplete.');
  return { plan: Scopes[0], notChecked: NotChecked };
}

/** @param {unknown} cause */
const failureOf = (cause) => (hasCode(cause, 'UnknownOperation') ? 'This node has an older release. Upgrade the cluster.' : messageOf(cause));

/**
 * Says why the plan omits stored values, if it does.
 * @type {(plan: ScopePlan) => string | undefined}
 */
const gapOf = ({ Unknown = [] }) => (Unknown.length ? `To check the stored values, you need ${Unknown.join(' and ')}.` : undefined);

/** @type {(scope: Scope, obstacles: Access[]) => string} */
function obstacleWarning({ name }, obstacles) {
  const blocked = obstacles.find(({ DependsOn }) => !DependsOn?.length);
  if (blocked) {
    const isBlocked = (/** @type {string} */ action) => obstacles.some(({ Action, DependsOn }) => Action === action && !DependsOn?.length);
    const byPath = isBlocked('ssm:GetParameter') && !isBlocked('ssm:GetParametersByPath') ? ' GetParametersByPath may still return every parameter.' : '';
    return `A Deny, a permissions boundary or a key blocks reads of ${name}, such as ${blocked.Action} on ${shortName(blocked.Resource)}.${byPath}`;
  }
  return `Reads of ${name} depend on ${conditionsOf(obstacles)}.`;
}

/** @param {Access[]} accesses */
const conditionsOf = (accesses) => [...new Set(accesses.flatMap(({ DependsOn = [] }) => DependsOn))].join(', ');
