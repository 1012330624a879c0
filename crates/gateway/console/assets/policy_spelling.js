// Checks the actions and condition keys of a policy. IAM accepts any name, and a misspelled one silently never matches.

import { ACTIONS, CONDITION_KEYS } from './policy_names.js';

/** @param {Record<string, string[]>} table */
const qualified = (table) => Object.entries(table).flatMap(([service, lines]) => lines.join(' ').split(' ').map((name) => `${service}:${name}`));
/** @param {string[]} names */
const byLowerCase = (names) => new Map(names.map((name) => [name.toLowerCase(), name]));
const KNOWN_ACTIONS = byLowerCase(qualified(ACTIONS));
const KNOWN_KEYS = byLowerCase(qualified(CONDITION_KEYS));
const KEY_PREFIXES = [...KNOWN_KEYS.keys()].filter((key) => /[/:]$/.test(key));
/** A name that needs more edits is not suggested. */
const EDITS_MAX = 3;

/** @param {string} name */
const serviceOf = (name) => name.split(':')[0].toLowerCase();
/** @param {string | undefined} name */
const suggestion = (name) => (name ? ` Did you mean ${name}?` : '');

/**
 * Returns a sentence if an action or pattern, such as `kms:Get*`, matches no action of Lockstep's services.
 * @param {string} action
 */
export function actionFinding(action) {
  const [service, wanted] = [serviceOf(action), action.toLowerCase()];
  if (action === '*' || KNOWN_ACTIONS.has(wanted)) return undefined;
  if (!Object.hasOwn(ACTIONS, service)) return `${service} is not a Lockstep service.`;
  if (!/[*?]/.test(action)) return `${action} is not a known action.${suggestion(nearest(wanted, KNOWN_ACTIONS))}`;
  return [...KNOWN_ACTIONS.keys()].some((known) => matches(wanted, known)) ? undefined : `${action} matches no known action.`;
}

/**
 * Returns a sentence for an unknown condition key. Keys of other services and the claims of identity providers have none.
 * @param {string} key
 */
export function conditionKeyFinding(key) {
  const [service, wanted] = [serviceOf(key), key.toLowerCase()];
  if (KEY_PREFIXES.includes(wanted)) return `${key} needs a name at its end.`;
  if (KNOWN_KEYS.has(wanted) || KEY_PREFIXES.some((prefix) => wanted.startsWith(prefix))) return undefined;
  if (key.includes(':') && service !== 'aws' && !Object.hasOwn(ACTIONS, service)) return undefined;
  const [, prefix, own] = key.match(/^([^:]+:[^/:]+)[/:](.+)$/) ?? [];
  const nearPrefix = prefix && nearest(`${prefix.toLowerCase()}/`, KNOWN_KEYS);
  const near = nearPrefix && /[/:]$/.test(nearPrefix) ? nearPrefix + own : nearest(key.includes(':') ? wanted : `aws:${wanted}`, KNOWN_KEYS);
  return `${key} is not a known condition key.${suggestion(near)}`;
}

/**
 * The most similar name of the same service.
 * @param {string} wanted
 * @param {Map<string, string>} known
 */
function nearest(wanted, known) {
  const service = `${serviceOf(wanted)}:`;
  const limit = Math.min(EDITS_MAX, Math.ceil((wanted.length - service.length) / 3));
  const candidates = [...known].filter(([name]) => name.startsWith(service) && Math.abs(name.length - wanted.length) <= limit);
  const rated = candidates.map(([name, spelling]) => ({ spelling, edits: editDistance(wanted, name), completes: Number(name.startsWith(wanted)) }));
  return rated.filter(({ edits }) => edits <= limit).sort((a, b) => a.edits - b.edits || b.completes - a.completes)[0]?.spelling;
}

/**
 * The optimal string alignment distance, in which two swapped letters are one edit.
 * @param {string} a
 * @param {string} b
 */
function editDistance(a, b) {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    rows.push([i]);
    for (let j = 1; j <= b.length; j++) {
      const swap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? rows[i - 2][j - 2] + 1 : Infinity;
      rows[i][j] = Math.min(swap, rows[i - 1][j] + 1, rows[i][j - 1] + 1, rows[i - 1][j - 1] + Number(a[i - 1] !== b[j - 1]));
    }
  }
  return rows[a.length][b.length];
}

/**
 * Matches `*` and `?`. A regular expression would take exponential time for many stars.
 * @param {string} pattern
 * @param {string} name
 */
function matches(pattern, name) {
  let [at, star, resume] = [0, -1, 0];
  for (let index = 0; index < name.length; ) {
    if (pattern[at] === '*') [star, resume] = [++at, index];
    else if (pattern[at] === '?' || pattern[at] === name[index]) [at, index] = [at + 1, index + 1];
    else if (star >= 0) [at, index] = [star, ++resume];
    else return false;
  }
  return /^\**$/.test(pattern.slice(at));
}
