// What the pages about access share: the calls of the node, and links to the account's identities.

import { InputError, listeners, quoted, Refusal, session } from './aws.js';
import { callNewer } from './bulk.js';
import { split, whyClosed } from './may.js';
import { h, table, to } from './ui.js';

/** @typedef {{ Principal: string, PolicyArn: string, Access: 'read' | 'write' | 'unknown', Path?: string, Region?: string, Console?: boolean, BindsDenies?: boolean }} Grant */

export const ACCESS_TITLES = { read: 'Read', write: 'Read and write', unknown: 'Unknown' };

/** @param {string} arn */
export const isOwn = (arn) => arn.split(':')[4] === session.account;

/**
 * `user/ann` for that user's ARN.
 * @param {string} arn
 */
export const shortName = (arn) => arn.split(':').slice(5).join(':') || arn;

/**
 * `user` and `ann` for that user's ARN, whatever its path.
 * @param {string} arn
 */
export function entityOf(arn) {
  const [kind, ...names] = shortName(arn).split('/');
  return { kind, name: names.at(-1) ?? kind };
}

/**
 * A link to the page of a user, group, role or policy, if the caller can open it.
 * @type {(text: string, part: string, id: string) => Node | string}
 */
export const iamLink = (text, part, id) => (whyClosed('iam') ? text : h('a', { href: to('iam', part, id) }, text));

/**
 * The name of an identity, and its kind.
 * @param {string} arn
 */
export function identityLink(arn) {
  const { kind, name } = entityOf(arn);
  if (!isOwn(arn)) return [arn];
  if (kind === 'root') return ['Account root'];
  if (!['user', 'group', 'role'].includes(kind)) return [shortName(arn)];
  return [iamLink(name, `${kind}s`, name), ' ', h('span', { class: 'small muted' }, kind)];
}

/**
 * A table whose rows become cards in a narrow window.
 * @type {(name: string, columns: unknown[], rows: unknown[][]) => HTMLElement}
 */
export function cards(name, columns, rows) {
  const element = table(name, columns, rows);
  element.classList.add('cards');
  return element;
}

/**
 * The node words its messages for the command line. An option at the beginning has the name of a field.
 * @param {string} message
 */
export const sentence = (message) => message.replace(/^--/, '').replace(/^[a-z]/, (first) => first.toUpperCase()).replace(/[^.?]$/, '$&.');

/** @type {(message: string, kind?: 'warn' | 'bad') => HTMLElement} */
export const warning = (message, kind = 'warn') => h('p', { class: `finding ${kind}` }, sentence(split(message)[0]));

/**
 * Calls an operation of the access review. `command` has the words of `lockstep access` for the same job.
 * @type {(operation: string, input: Record<string, unknown>, command?: string[]) => Promise<any>}
 */
export async function callAccess(operation, input, command) {
  if (command) listeners.command(['lockstep', 'access', ...command.map(quoted), '--region', session.region].join(' '));
  try {
    return await callNewer('LockstepAccessReview', operation, input);
  } catch (/** @type {any} */ cause) {
    // A job is several changes, so it can stop between two.
    if (input.DryRun === false && (cause.code === 'No answer' || cause.status >= 500)) {
      throw new Refusal('The result is unknown', 'No node has reported the end of this job. Some or all of its changes may have been made.');
    }
    if (cause.code === 'ValidationException') throw new InputError(sentence(cause.message));
    throw cause.code === 'InvalidRequestException' ? new Refusal('This cannot be done', sentence(cause.message)) : cause;
  }
}
