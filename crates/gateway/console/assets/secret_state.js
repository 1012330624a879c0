// What the list and the page of a secret both show: its folders, its tags, and the state of its rotation.

import { now } from './aws.js';
import { state, time, to } from './ui.js';

/** @typedef {Record<string, any>} Secret The response of DescribeSecret, or an entry of ListSecrets. */
/** @typedef {{ Key: string, Value?: string }} Tag */

/** @param {string} path */
export const folderHref = (path) => `${to('secrets')}?path=${encodeURIComponent(path)}`;

/**
 * Returns the name and address of each folder of a name, from the top.
 * @param {string} name
 */
export const crumbsOf = (name) => [
  ['Secrets', to('secrets')],
  ...[...name.matchAll(/([^/]*)\//g)].map((part) => [part[1] || '/', folderHref(name.slice(0, part.index + part[0].length))]),
];

/**
 * Returns the tags that users can change.
 * @type {(secret: Secret) => Tag[]}
 */
export const tagsOf = (secret) => (secret.Tags ?? []).filter((/** @type {Tag} */ { Key }) => !Key.startsWith('aws:'));

/**
 * Returns why the rotation fails, if it does.
 * @type {(secret: Secret) => string | undefined}
 */
export const failureOf = (secret) => secret.Tags?.find((/** @type {Tag} */ { Key }) => Key === 'aws:secretsmanager:rotationError')?.Value;

/** @param {string[]} [stages] */
export const isPending = (stages = []) => stages.includes('AWSPENDING') && !stages.includes('AWSCURRENT');

/** @param {Secret} secret */
export function scheduleOf({ RotationRules: { AutomaticallyAfterDays: days, ScheduleExpression: expression } = {} }) {
  if (expression) return expression.replace(/^rate\((.*)\)$/, 'Every $1');
  return days ? `Every ${days === 1 ? 'day' : `${days} days`}` : 'On demand';
}

/**
 * @param {Secret} secret
 * @param {string} [healthy] The text for a rotation that works.
 */
export function rotationState(secret, healthy = scheduleOf(secret).replace(/^cron.*/, 'Scheduled')) {
  if (secret.DeletedDate || !secret.RotationEnabled) return state('', 'Off');
  if (failureOf(secret)) return state('bad', 'Failing');
  if (Object.values(secret.VersionIdsToStages ?? secret.SecretVersionsToStages ?? {}).some(isPending)) return state('warn', 'In progress');
  return secret.NextRotationDate < now() / 1000 ? state('warn', 'Overdue') : state('good', healthy);
}

/**
 * Secrets Manager only knows the day: its midnight in UTC.
 * @param {Secret} secret
 */
export const lastRetrieved = ({ LastAccessedDate: day }) => (!day ? 'Never' : now() / 1000 - day < 86400 ? 'Today' : time(day));
