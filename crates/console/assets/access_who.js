// Who can read a secret or parameter, or use a key, and why. The cluster computes the list.

import { shortName } from './access_account.js';
import { call } from './aws.js';
import { h, problem, state, table, wide } from './ui.js';

/** @type {Record<string, string>} The member of ListReaders for the ARNs of each service. */
const MEMBERS = { secretsmanager: 'SecretId', ssm: 'ParameterName', kms: 'KeyId' };
const LIMITS = 'By the current policies, tags, grants and shares. A condition counts as possible. Those who could give themselves access are not listed.';

/** @typedef {{ Principal: string, Kind: string, Through?: string, Actions?: string[], Reasons?: string[], Conditions?: string[] }} Reader */

/**
 * A section with all readers of a resource, or with the error.
 * @param {string} arn
 */
export async function whoCanRead(arn) {
  const title = memberFor(arn) === 'KeyId' ? 'Who can decrypt or sign with this key?' : 'Who can read this?';
  const content = await listReaders(arn).then(
    ({ Readers = [], Warnings = [] }) => [
      Warnings.map((text) => h('p', { class: 'finding warn' }, text)),
      Readers.length ? tableOf(title, Readers) : h('p', {}, 'Nobody.'),
      h('p', { class: 'muted' }, LIMITS),
    ],
    (cause) => problem(cause, 'Failed to list who has access'),
  );
  return wide(h('h2', {}, title), content);
}

/**
 * Corrects a denial of IAM's simulator, which knows no tags, grants or policies of the resource. Returns nothing unless the
 * cluster lists the principal as a reader by this action.
 * @type {(principal: string, action: string, arn: string) => Promise<Element | undefined>}
 */
export async function correctDenial(principal, action, arn) {
  const review = memberFor(arn) ? await listReaders(arn).catch(() => undefined) : undefined;
  const direct = review?.Readers?.find(({ Principal, Through }) => Principal === principal && !Through);
  if (!direct?.Actions?.some((name) => name.toLowerCase() === action.toLowerCase())) return undefined;
  const verdict = direct.Conditions?.length ? state('warn', 'This depends on conditions') : state('good', 'This identity has access');
  return h('div', { class: 'stack' }, h('h2', {}, verdict), tableOf('Reasons', [direct]));
}

/** @param {string} arn */
const memberFor = (arn) => MEMBERS[arn.split(':')[2]];

/** @type {(arn: string) => Promise<{ Readers?: Reader[], Warnings?: string[] }>} */
const listReaders = (arn) => call('LockstepAccessReview', 'ListReaders', { [memberFor(arn)]: arn }, { quiet: true });

/** @type {(title: string, readers: Reader[]) => Element} */
function tableOf(title, readers) {
  /** @param {string[]} texts */
  const lines = (texts = []) => texts.map((text) => h('div', {}, text));
  const rows = readers.map((reader) => [
    [h('div', { title: reader.Principal }, principalOf(reader)), reader.Through && h('div', { class: 'small muted' }, `through ${shortName(reader.Through)}`)],
    [lines(reader.Reasons), h('div', { class: 'small muted' }, reader.Actions?.join(', '))],
    lines(reader.Conditions),
  ]);
  return table(title, ['Identity', 'Why', 'Conditions'], rows);
}

/** @param {Reader} reader */
function principalOf({ Kind, Principal }) {
  if (Kind !== 'account') return shortName(Principal);
  return Principal === '*' ? 'any account' : `account ${Principal}`;
}
