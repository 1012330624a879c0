// The dialogs that grant and revoke access. Each shows a preview first. The node plans, changes and judges, as `lockstep access` does.

import { callAccess, cards, entityOf, iamLink, shortName, warning } from './access_account.js';
import { refresh } from './app.js';
import { Refusal, session } from './aws.js';
import { button, check, copyable, field, form, h, section, show } from './ui.js';

/** A wide policy allows every read in the scope. The table shows this many. */
const ROWS_MAX = 20;
/** The members of a grantee that only some kinds have. */
const OPTIONS = ['provider', 'claim', 'branch', 'environment'];

/** @typedef {Record<string, string>} Change The values of the form: `path`, `access`, `kind`, `name`, `browse` and the `OPTIONS`. */
/** @typedef {Record<string, any>} Response */
/**
 * @typedef {object} Job
 * @property {'Grant' | 'Revoke'} verb
 * @property {string} about
 * @property {(response: Response, change: Change) => unknown} preview What follows the changes in the preview.
 * @property {(response: Response, change: Change) => unknown} result What follows them when they are made.
 */

/** @type {Record<string, { title: string, example: string, provider?: string, fields: string[] }>} */
const KINDS = {
  user: { title: 'User', example: 'ann', fields: ['browse'] },
  role: { title: 'Role', example: 'deploy', fields: ['browse'] },
  'sso-group': { title: 'Single sign-on group', example: 'developers', provider: 'The account’s only provider', fields: ['provider', 'claim', 'browse'] },
  'service-account': { title: 'Kubernetes service account', example: 'namespace/name', provider: 'k8s.example.com', fields: ['provider'] },
  github: { title: 'GitHub repository', example: 'owner/repository', provider: 'token.actions.githubusercontent.com', fields: ['provider', 'branch', 'environment'] },
};

/** @type {Job} */
export const GRANT = {
  verb: 'Grant',
  about: 'Attaches an IAM policy for a path in this Region. A missing user is created. Groups and workloads get a role.',
  preview: ({ TrustPolicy, Policies }) => [TrustPolicy && shownDocument('Trust policy', TrustPolicy), shownDocument('Policy', Policies[0])],
  result: ({ Principal }, { kind }) => credentialsAdvice(Principal, kind),
};

/** @type {Job} */
export const REVOKE = {
  verb: 'Revoke',
  about: 'Detaches the policy of a grant. The user or role and its access keys stay.',
  preview: remainingAccess,
  result: remainingAccess,
};

/**
 * Opens the form, with these values in it.
 * @type {(job: Job, initial?: Change) => void}
 */
export function askToChange(job, initial = {}) {
  const { place, preview, discard, open } = changeDialog(job);
  const asked = form('Preview', (_, element) => preview(valuesOf(element)), fields(job, initial), { kind: '' });
  asked.addEventListener('input', discard);
  open(section(`${job.verb} access`, job.about, asked), place);
}

/**
 * Opens the preview of the end of a listed grant.
 * @param {import('./access_account.js').Grant} grant
 */
export async function askToRevoke({ Principal, Path = '', Access }) {
  const { kind, name } = entityOf(Principal);
  const { place, preview, open } = changeDialog(REVOKE);
  open(section(`Revoke ${Access} access to ${Path} from ${name}?`, REVOKE.about), place);
  await preview({ kind, name, path: Path, access: Access }).catch((cause) => show(place, cause));
}

/** @param {Job} job */
function changeDialog(job) {
  const title = `${job.verb} access`;
  const place = h('div', { 'data-outcome': true });
  let edits = 0;
  let hasBegun = false;

  /** @type {(heading: string, response: Response, prefix: string, ...content: unknown[]) => void} */
  const draw = (heading, { Changes, Warnings, Principal }, prefix, ...content) => {
    const { kind, name } = entityOf(Principal);
    const changes = Changes.length ? h('ol', {}, Changes.map((/** @type {string} */ text) => h('li', {}, `${prefix} ${text}`))) : h('p', {}, `The ${kind} ${name} has this grant already.`);
    place.replaceChildren(section(heading, undefined, changes, Warnings.map((/** @type {string} */ text) => warning(text)), content));
    place.querySelector('h2').focus();
  };
  /** @type {(change: Change, previewed: string[]) => Promise<void>} */
  const apply = async (change, previewed) => {
    // A preview can stay open for long.
    const { Changes } = await send(job, change, true);
    if (!Changes.every((/** @type {string} */ text) => previewed.includes(text))) throw new Refusal('Not changed', 'The account has changed since the preview. Preview again.');
    hasBegun = true;
    const response = await send(job, change, false);
    draw('Result', response, 'Done:', job.result(response, change));
    if (!place.isConnected) await refresh();
  };
  /** @param {Change} change */
  const preview = async (change) => {
    const editsBefore = edits;
    place.replaceChildren(h('p', { class: 'muted', role: 'status' }, 'Checking…'));
    const response = await send(job, change, true).finally(() => edits === editsBefore && place.replaceChildren());
    if (edits !== editsBefore) return;
    const confirm = button(title, () => apply(change, response.Changes), { kind: job === REVOKE ? 'danger' : 'primary', place });
    draw('Preview', response, 'Will', response.Changes.length ? [job.preview(response, change), h('div', {}, confirm)] : job.result(response, change));
  };
  const discard = () => {
    edits++;
    place.replaceChildren();
  };
  /** @param {unknown[]} content */
  const open = (...content) => {
    const dialog = h('dialog', { class: 'large', 'aria-label': title }, content, button('Close', () => dialog.close()));
    dialog.addEventListener('close', () => {
      dialog.remove();
      if (hasBegun) refresh();
    });
    document.body.append(dialog);
    dialog.showModal();
  };
  return { place, preview, discard, open };
}

/** @type {(job: Job, change: Change, DryRun: boolean) => Promise<Response>} */
function send(job, change, DryRun) {
  const { kind, name, path, access, provider, claim, branch, environment } = change;
  const Grantee = { Kind: kind, Name: name, Provider: provider, Claim: claim, Branch: branch, Environment: environment };
  const NoConsole = (job === GRANT && KINDS[kind].fields.includes('browse') && !change.browse) || undefined;
  const options = OPTIONS.filter((option) => change[option]).flatMap((option) => [`--${option}`, change[option]]);
  const flags = [NoConsole ? ['--no-console'] : [], DryRun ? ['--dry-run'] : []].flat();
  const command = [job.verb.toLowerCase(), `--${access}`, path, `--${kind}`, name, ...options, ...flags];
  return callAccess(`${job.verb}Access`, { Grantee, Path: path, Access: access, DryRun, NoConsole }, command);
}

/**
 * The values that `form` passes include disabled fields, which belong to other kinds of subjects.
 * @type {(element: HTMLFormElement) => any}
 */
const valuesOf = (element) => Object.fromEntries([...new FormData(element)].filter(([, value]) => value));

/** @type {(job: Job, initial: Change) => unknown} */
function fields(job, initial) {
  const hint = 'A name and everything below it. Without a leading slash, it covers only secrets.';
  const path = field('Path', 'path', { required: true, class: 'mono', placeholder: '/prod/shop', value: initial.path, hint });
  const access = field('Access', 'access', { options: [['read', 'Read'], ['write', 'Read and write']] });
  const kind = field('Who', 'kind', { options: Object.entries(KINDS).map(([value, { title }]) => [value, title]) });
  const name = field('Name', 'name', { required: true, class: 'mono', value: initial.name });
  const provider = field('Provider', 'provider', { class: 'mono', hint: 'The issuer of the tokens.' });
  const optional = [
    provider,
    field('Claim', 'claim', { class: 'mono', placeholder: 'groups', hint: 'The claim that lists a person’s groups.' }),
    field('Branch', 'branch', { class: 'mono', placeholder: 'main' }),
    field('Environment', 'environment', { class: 'mono', hint: 'Instead of a branch.' }),
  ];
  const browse = check('Allow browsing in the console', 'browse', { checked: true, hint: 'Shows the names and metadata of all parameters and secrets in the Region.' });

  const adapt = () => {
    const chosen = KINDS[kind.control.value];
    name.control.placeholder = chosen.example;
    provider.control.placeholder = chosen.provider ?? '';
    for (const label of [...optional, browse]) label.hidden = label.control.disabled = !chosen.fields.includes(label.control.name);
  };
  kind.addEventListener('change', adapt);
  adapt();
  return [h('div', { class: 'columns' }, path, access, kind, name, optional), job === GRANT && browse];
}

/** @type {(title: string, document: string) => Element} */
const shownDocument = (title, document) =>
  h('details', {}, h('summary', {}, title), h('pre', { class: 'secret', tabindex: '0' }, JSON.stringify(JSON.parse(document), null, 2)));

/** @type {(arn: string, kind: string) => Element | undefined} */
function credentialsAdvice(arn, kind) {
  const { name } = entityOf(arn);
  if (kind === 'role') return undefined;
  if (kind === 'user') return h('p', { onclick: closeOnLink }, 'If the user needs an access key, create it on ', iamLink('the user’s page', 'users', name), '.');
  if (kind === 'sso-group') return h('p', {}, 'Members sign in to the console, or with ', copyable(`lockstep login --role ${name}`, 'the command'));
  return h('p', {}, 'Give the workload the path of its token in AWS_WEB_IDENTITY_TOKEN_FILE, and ', copyable(`AWS_ROLE_ARN=${arn}`, 'the variable'));
}

/** @param {MouseEvent} event */
function closeOnLink({ target }) {
  if (target instanceof HTMLAnchorElement) target.closest('dialog')?.close();
}

/** @type {(response: Response, change: Change) => unknown} */
function remainingAccess({ Principal, Remaining, Doubts, NotChecked }, { access }) {
  const { kind, name } = entityOf(Principal);
  const doubts = Doubts.map((/** @type {string} */ text) => warning(text));
  const limits = NotChecked.length > 0 && h('p', { class: 'muted' }, `Not checked: ${NotChecked.join(', ')}. The tab “Readers” of a value lists all who can read it.`);
  const evaluated = `The present policies in account ${session.account} and ${session.region} were evaluated. None that remains lets the ${kind} ${name} ${access} these values.`;
  if (!Remaining.length) return [doubts.length ? doubts : h('p', { class: 'finding' }, evaluated), limits];

  /** @param {Response} call */
  const row = ({ Resource, Action, Policies, DependsOn }) => [shortName(Resource), Action, Policies.join(', '), DependsOn.join(', ')];
  return [
    warning(`The ${kind} ${name} may still ${access} values through other policies.`),
    cards('Remaining access', ['Resource', 'Action', 'Allowed by', 'Depends on'], Remaining.slice(0, ROWS_MAX).map(row)),
    Remaining.length > ROWS_MAX && h('p', {}, `and ${Remaining.length - ROWS_MAX} more`),
    doubts,
    limits,
  ];
}
