// The changes of a grant or a revocation. Planning only reads. Follows grant.rs and revoke.rs in crates/cli/src/access.

import { conflict, messageOf } from './access_account.js';
import { createPolicy, policyExists, policyOf } from './access_policy.js';
import { parseScope } from './access_scope.js';
import { Subject } from './access_subject.js';
import { judgeGrant } from './access_verdict.js';
import { Refusal } from './aws.js';

/** @typedef {import('./access_policy.js').Policy} Policy */
/** @typedef {import('./access_subject.js').Choice & { path: string, browse?: string }} Change */
/** @typedef {{ text: string, apply: () => Promise<unknown> }} Step */
/** @typedef {import('./access_scope.js').Scope} Scope */
/** @typedef {{ subject: Subject, arn: string, scope: Scope, policies: Policy[], steps: Step[], warnings?: string[] }} Plan */

/** @type {(change: Change) => Promise<Plan>} */
export async function planGrant(change) {
  const scope = parseScope(change.path);
  const subject = await Subject.parse(change);
  const wider = await policyOf(scope, 'browse');
  const policy = change.browse ? wider : await policyOf(scope, 'read');
  const existing = await subject.findForGrant();
  const arn = existing ?? (await subject.plannedArn());
  const attached = existing ? await subject.grants() : [];
  // This narrows an earlier grant. The reverse detaches nothing, or two concurrent grants could leave none.
  const narrows = !change.browse && attached.includes(wider.arn) && (await policyExists(wider));

  // An existing grant only gets a warning, so that it can still be narrowed.
  const isGranted = attached.includes(policy.arn) || attached.includes(wider.arn);
  const { bypass, warnings } = await judgeGrant(arn, scope, { attached: [policy.document], detached: narrows ? [wider.arn] : [] });
  if (bypass && !isGranted) throw conflict(bypass);
  if (bypass) warnings.unshift(bypass);

  const steps = [];
  if (!existing) steps.push({ text: `create the ${subject}`, apply: () => subject.create() });
  if (!(await policyExists(policy))) steps.push({ text: `create the policy ${policy.name}`, apply: () => createPolicy(policy) });
  if (!attached.includes(policy.arn)) steps.push({ text: `attach ${policy.name} to the ${subject}`, apply: () => subject.attach(policy.arn) });
  if (narrows) steps.push(detachStep(subject, wider));
  return { subject, arn, scope, policies: [policy], steps, warnings };
}

/**
 * Fails without such a grant, so that a mistyped path does not look like a success.
 * @type {(change: Change) => Promise<Plan>}
 */
export async function planRevocation(change) {
  const scope = parseScope(change.path);
  const subject = await Subject.parse(change);
  const candidates = [await policyOf(scope, 'read'), await policyOf(scope, 'browse')];
  const stored = await subject.find();
  if (!stored) throw conflict(`The ${subject} does not exist. Enter the same as for the grant.`);

  const attached = await subject.grants();
  const policies = [];
  for (const policy of candidates) {
    if (attached.includes(policy.arn) && (await policyExists(policy))) policies.push(policy);
  }
  if (!policies.length) {
    const names = attached.map((arn) => arn.split('/').at(-1)).join(', ') || 'none';
    const advice = /(^|, )(write|edit)-/.test(names) ? ' To revoke a grant for writing, run “lockstep access revoke --write”.' : '';
    throw conflict(`The ${subject} has no grant of exactly ${scope.name} for reading in ${scope.region}. Its grants: ${names}.${advice}`);
  }
  return { subject, arn: stored.Arn, scope, policies, steps: policies.map((policy) => detachStep(subject, policy)) };
}

/**
 * After a failure the earlier steps stay, so the error names them.
 * @param {Plan} plan
 */
export async function applyPlan({ steps }) {
  let done = '';
  for (const { text, apply } of steps) {
    try {
      await apply();
    } catch (cause) {
      throw new Refusal(`Failed to ${text}`, `${done}${messageOf(cause)}`);
    }
    done += `Done: ${text}. `;
  }
}

/** @type {(subject: Subject, policy: Policy) => Step} */
const detachStep = (subject, policy) => ({ text: `detach ${policy.name} from the ${subject}`, apply: () => subject.detach(policy.arn) });
