// The forms that grant and revoke access. Each shows a preview first.

import { conflict, messageOf, shortName } from './access_account.js';
import { GITHUB_ISSUER } from './access_subject.js';
import { judgeGrant, remainingReads } from './access_verdict.js';
import { split } from './may.js';
import { button, check, copyable, field, form, h, section, table, to } from './ui.js';

/** A wide policy allows every read in the scope. The table shows this many. */
const ROWS_MAX = 20;

/** @typedef {import('./access_plan.js').Change} Change */
/** @typedef {import('./access_plan.js').Plan} Plan */
/**
 * @typedef {object} Job
 * @property {string} title
 * @property {string} about
 * @property {(change: Change) => Promise<Plan>} plan
 * @property {(plan: Plan) => Promise<unknown>} preview What follows the steps in the preview.
 * @property {(plan: Plan, change: Change) => Promise<unknown>} result What follows them when they are done.
 */

/** @type {Record<string, { title: string, example: string, provider?: string, fields: string[] }>} */
const KINDS = {
  user: { title: 'User', example: 'ann', fields: ['browse'] },
  role: { title: 'Role', example: 'deploy', fields: ['browse'] },
  'sso-group': { title: 'Single sign-on group', example: 'developers', provider: 'The account’s only provider', fields: ['provider', 'claim', 'browse'] },
  'service-account': { title: 'Kubernetes service account', example: 'namespace/name', provider: 'k8s.example.com', fields: ['provider'] },
  github: { title: 'GitHub repository', example: 'owner/repository', provider: GITHUB_ISSUER, fields: ['provider', 'branch', 'environment'] },
};

// The form appears without this module.
const loadPlanner = () => import('./access_plan.js');

/** @type {Job} */
export const GRANT = {
  title: 'Grant access',
  about: 'Attaches an IAM policy that reads a path in this Region. A missing user is created. Groups and workloads get a role.',
  plan: async (change) => (await loadPlanner()).planGrant(change),
  preview: async ({ subject, policies, warnings = [] }) => [
    warnings.map(warning),
    subject.federation && shownDocument('Trust policy', subject.federation.trustPolicy),
    policies.map(({ document }) => shownDocument('Policy', document)),
  ],
  result: async (plan, { kind }) => [await grantWarnings(plan), credentialsAdvice(plan, kind)],
};

/** @type {Job} */
export const REVOKE = {
  title: 'Revoke access',
  about: 'Detaches the policy of a grant for reading. The user or role and its access keys stay.',
  plan: async (change) => (await loadPlanner()).planRevocation(change),
  preview: (plan) => remainingAccess(plan, plan.policies.map(({ arn }) => arn)),
  // The result assumes no change, so that it shows the state that the node has.
  result: (plan) => remainingAccess(plan, []),
};

/** @param {Job} job */
export function changeForm(job) {
  const place = h('div', { 'data-outcome': true });
  /** @type {(title: string, ...content: unknown[]) => void} */
  const draw = (title, ...content) => {
    place.replaceChildren(section(title, undefined, content));
    place.querySelector('h2').focus();
  };
  /** @type {(change: Change, previewed: Plan) => Promise<void>} */
  const apply = async (change, previewed) => {
    // A preview can stay open for long, so all of its checks run again.
    const plan = await job.plan(change);
    const isPreviewed = plan.steps.every((step) => previewed.steps.some(({ text }) => text === step.text));
    if (!isPreviewed) throw conflict('The account has changed since the preview. Preview again.');
    const { applyPlan } = await loadPlanner();
    await applyPlan(plan);
    draw('Result', stepList(plan, 'Done:'), await job.result(plan, change));
  };

  let edits = 0;
  /** @param {Change} change */
  const preview = async (change) => {
    const editsBefore = edits;
    place.replaceChildren();
    const plan = await job.plan(change);
    const hasSteps = plan.steps.length > 0;
    const details = await (hasSteps ? job.preview(plan) : job.result(plan, change));
    if (edits !== editsBefore) return;
    const confirm = button(job.title, () => apply(change, plan), { kind: job === REVOKE ? 'danger' : 'primary', place });
    draw('Preview', stepList(plan, 'Will'), details, hasSteps && h('div', {}, confirm));
  };
  const asked = form('Preview', (_, element) => preview(valuesOf(element)), fields(job), { kind: '' });
  asked.addEventListener('input', () => {
    edits++;
    place.replaceChildren();
  });
  return [section(job.title, job.about, asked), place];
}

/**
 * The values that `form` passes include disabled fields, which belong to other kinds of subjects.
 * @type {(element: HTMLFormElement) => any}
 */
const valuesOf = (element) => Object.fromEntries([...new FormData(element)].filter(([, value]) => value));

/** @param {Job} job */
function fields(job) {
  const hint = 'A name and everything below it. Without a leading slash, it covers only secrets.';
  const path = field('Path', 'path', { required: true, class: 'mono', placeholder: '/prod/shop', hint });
  const kind = field('Who', 'kind', { options: Object.entries(KINDS).map(([value, { title }]) => [value, title]) });
  const name = field('Name', 'name', { required: true, class: 'mono' });
  const provider = field('Provider', 'provider', { class: 'mono', hint: 'The issuer of the tokens.' });
  const optional = [
    provider,
    field('Claim', 'claim', { class: 'mono', placeholder: 'groups', hint: 'The claim that lists a person’s groups.' }),
    field('Branch', 'branch', { class: 'mono', placeholder: 'main' }),
    field('Environment', 'environment', { class: 'mono', hint: 'Instead of a branch.' }),
  ];
  if (job === GRANT) {
    optional.push(check('Allow browsing in the console', 'browse', { checked: true, hint: 'Shows the names and metadata of all parameters and secrets in the Region.' }));
  }

  const adapt = () => {
    const chosen = KINDS[kind.control.value];
    name.control.placeholder = chosen.example;
    provider.control.placeholder = chosen.provider ?? '';
    for (const label of optional) label.hidden = label.control.disabled = !chosen.fields.includes(label.control.name);
  };
  kind.addEventListener('change', adapt);
  adapt();
  return [path, kind, name, optional];
}

/** @type {(plan: Plan, prefix: string) => Element} */
function stepList({ steps, subject }, prefix) {
  if (!steps.length) return h('p', {}, `The ${subject} has this grant already.`);
  return h('ol', {}, steps.map(({ text }) => h('li', {}, `${prefix} ${text}`)));
}

/** @type {(title: string, document: object) => Element[]} */
const shownDocument = (title, document) => [h('h3', {}, title), h('pre', { class: 'secret', tabindex: '0' }, JSON.stringify(document, null, 2))];

/** @param {string} text */
const warning = (text) => h('p', { class: 'finding warn', role: 'alert' }, split(text)[0]);

/**
 * Judges the stored policies, without the assumptions of the preview.
 * @param {Plan} plan
 */
const grantWarnings = ({ arn, scope }) => judgeGrant(arn, scope).then(
  ({ bypass, warnings }) => [bypass && warning(bypass), warnings.map(warning)],
  (cause) => warning(`Cannot tell whether the reads work. ${messageOf(cause)}`),
);

/** @type {(plan: Plan, kind: string) => Element | undefined} */
function credentialsAdvice({ subject, arn }, kind) {
  if (kind === 'role') return undefined;
  if (kind === 'user') return h('p', {}, 'If the user needs an access key, create it on ', h('a', { href: to('iam', 'users', subject.name) }, 'the user’s page'), '.');
  if (kind === 'sso-group') return h('p', {}, 'Members sign in to the console, or with ', copyable(`lockstep login --role ${subject.name}`, 'the command'));
  return h('p', {}, 'Give the workload the path of its token in AWS_WEB_IDENTITY_TOKEN_FILE, and ', copyable(`AWS_ROLE_ARN=${arn}`, 'the variable'));
}

/** @type {(plan: Plan, detached: string[]) => Promise<unknown>} */
async function remainingAccess({ subject, arn, scope }, detached) {
  const { reads, notChecked, doubt } = await remainingReads(arn, scope, { detached });
  const limits = notChecked.length > 0 && h('p', { class: 'muted' }, `Not checked: ${notChecked.join(', ')}. The tab “Readers” of a value shows those.`);
  if (!reads.length) return [doubt ? warning(doubt) : h('p', { class: 'finding' }, `No other policy lets the ${subject} read these values.`), limits];

  const shown = reads.slice(0, ROWS_MAX);
  const rows = shown.map(({ Resource, Action, Policies = [], DependsOn = [] }) => [shortName(Resource), Action, Policies.join(', '), DependsOn.join(', ')]);
  return [
    warning(`The ${subject} may still read values through other policies.`),
    table('Remaining access', ['Resource', 'Action', 'Allowed by', 'Depends on'], rows),
    reads.length > ROWS_MAX && h('p', {}, `and ${reads.length - ROWS_MAX} more`),
    doubt && warning(doubt),
    limits,
  ];
}
