// Who can read a secret or parameter, or use a key, and why. The cluster computes the list.

import { cards, entityOf, iamLink, identityLink } from './access_account.js';
import { call } from './aws.js';
import { h, problem, state, wide } from './ui.js';

/** @type {Record<string, string>} The member of ListReaders for the ARNs of each service. */
const MEMBERS = { secretsmanager: 'SecretId', ssm: 'ParameterName', kms: 'KeyId' };
const LIMITS = 'By the current policies, tags, grants and shares. A condition counts as possible. Those who could give themselves access are not listed.';
/** The name of a policy in a reason or a condition: the ARN of a managed one, or the owner and name of an inline one. */
const POLICY = /(arn:[\w-]+:iam::\w+:policy\/\S+|^(?:user|group|role)\/\S+\/\S+)(?= #|$)/;

/** @typedef {{ Principal: string, Kind: string, Through?: string, Actions?: string[], Reasons?: string[], Conditions?: string[], ValueCount?: number, Summary?: string }} Reader */

/**
 * A section with all readers of a resource, or with the error.
 * @param {string} arn
 */
export async function whoCanRead(arn) {
  const title = memberFor(arn) === 'KeyId' ? 'Who can decrypt or sign with this key?' : 'Who can read this?';
  return wide(h('h2', {}, title), await readersView(title, { [memberFor(arn)]: arn }));
}

/**
 * All readers of the resource or the folder in a request of ListReaders, or the error.
 * @type {(title: string, request: Record<string, string>) => Promise<Element>}
 */
export const readersView = (title, request) =>
  listReaders(request).then(
    ({ Readers = [], Warnings = [], ValueCount }) => h('div', { class: 'stack' },
      Warnings.map((text) => h('p', { class: 'finding warn' }, text)),
      Readers.length ? summariesOf(title, Readers, ValueCount) : h('p', {}, ValueCount === 0 ? 'The path has no values.' : 'Nobody.'),
      h('p', { class: 'muted' }, LIMITS)),
    (cause) => problem(cause, 'Failed to list who has access'),
  );

/**
 * Corrects a denial of IAM's simulator, which knows no tags, grants or policies of the resource. Returns nothing unless the
 * cluster lists the principal as a reader by this action.
 * @type {(principal: string, action: string, arn: string) => Promise<Element | undefined>}
 */
export async function correctDenial(principal, action, arn) {
  const review = memberFor(arn) ? await listReaders({ [memberFor(arn)]: arn }).catch(() => undefined) : undefined;
  const direct = review?.Readers?.find(({ Principal, Through }) => Principal === principal && !Through);
  if (!direct?.Actions?.some((name) => name.toLowerCase() === action.toLowerCase())) return undefined;
  const verdict = direct.Conditions?.length ? state('warn', 'This depends on conditions') : state('good', 'This identity has access');
  return h('div', { class: 'stack' }, h('h2', {}, verdict), tableOf('Reasons', [direct]));
}

/** @param {string} arn */
const memberFor = (arn) => MEMBERS[arn.split(':')[2]];

/** @type {(request: Record<string, string>) => Promise<{ Readers?: Reader[], Warnings?: string[], ValueCount?: number }>} */
const listReaders = (request) => call('LockstepAccessReview', 'ListReaders', request, { quiet: true });

/**
 * A line for each reader, with the table folded below. An older node sends no summaries.
 * @type {(title: string, readers: Reader[], valueCount?: number) => Element | Element[]}
 */
function summariesOf(title, readers, valueCount) {
  const details = tableOf(title, readers, valueCount);
  const lines = readers.flatMap(({ Summary }) => (Summary ? h('li', {}, Summary.replace(/^./, (first) => first.toUpperCase())) : []));
  if (!lines.length) return details;
  return [h('ul', { class: 'stack near', 'data-readers': true }, lines), h('details', {}, h('summary', {}, 'Roles, statements and conditions'), details)];
}

/** @type {(title: string, readers: Reader[], valueCount?: number) => Element} */
function tableOf(title, readers, valueCount) {
  /** @param {string[]} texts */
  const lines = (texts = []) => texts.map((text) => h('div', {}, withPolicyLink(text)));
  /** @param {unknown[]} content */
  const note = (...content) => h('div', { class: 'small muted' }, content);
  const rows = readers.map((reader) => [
    [
      h('div', { title: reader.Principal }, principalOf(reader)),
      reader.Through && note('through ', identityLink(reader.Through)),
      reader.ValueCount !== valueCount && note(`${reader.ValueCount} of ${valueCount} values`),
    ],
    [lines(reader.Reasons), note(reader.Actions?.join(', '))],
    lines(reader.Conditions),
  ]);
  return cards(title, ['Identity', 'Why', 'Conditions'], rows);
}

/** @param {Reader} reader */
function principalOf({ Kind, Principal }) {
  if (Kind !== 'account') return identityLink(Principal);
  return Principal === '*' ? 'any account' : `account ${Principal}`;
}

/** @param {string} text */
function withPolicyLink(text) {
  const match = POLICY.exec(text);
  if (!match) return text;
  const [policy] = match;
  const [kind, owner, inline] = policy.split('/');
  const shown = policy.startsWith('arn:') ? iamLink(entityOf(policy).name, 'policies', policy) : [`${inline} of `, iamLink(owner, `${kind}s`, owner)];
  return [text.slice(0, match.index), shown, text.slice(match.index + policy.length)];
}
