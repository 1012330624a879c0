// What a person has read and written through any chain of roles, and which of those values are still in use. The node decides that.

import { identityLink, isOwn } from './access_account.js';
import { Refusal, session } from './aws.js';
import { callNewer } from './bulk.js';
import { field, form, h, moment, state, table, to, wide } from './ui.js';

/** @typedef {{ Kind: string, Name: string, Arn: string, State: keyof typeof STATES, LastRead: string, Reads: number, Writes: number, Through: string[] }} Value */

/** The most urgent first. */
const STATES = {
  current: { kind: 'bad', text: 'Current' },
  unknown: { kind: 'warn', text: 'Unknown' },
  'new-version': { kind: 'good', text: 'New version' },
  'not-found': { kind: '', text: 'Not found' },
  'not-decrypted': { kind: '', text: 'Not decrypted' },
};
const ADVICE = 'Rotate what is current or unknown. Values are not compared: a new version may still have the old password, and a deleted one may still be valid.';

/** @param {string | null} person */
export function historyForm(person) {
  const place = h('div', { 'data-outcome': true });
  const asked = form(undefined, (values) => search(values.person.trim(), place), [
    h('div', { class: 'asked' },
      field('Person', 'person', { required: true, value: person, class: 'mono', placeholder: 'ann@example.com' }),
      h('button', { class: 'primary' }, 'Search')),
    h('p', { class: 'small muted' }, 'The address that the person signs in with, or the name of an IAM user. Lists what they have read and written, through any chain of roles.'),
  ]);
  return wide(asked, place);
}

/** @type {(person: string, place: Element) => Promise<void>} */
async function search(person, place) {
  history.replaceState(null, '', `?${new URLSearchParams({ person })}`);
  const status = h('p', { class: 'muted', role: 'status' });
  place.replaceChildren(h('div', { class: 'stack' }, status));
  /** @param {string} text */
  const progress = (text) => {
    if (!place.isConnected) throw new Refusal('Stopped', 'The page was closed.');
    if (status.textContent !== text) status.textContent = text;
  };

  try {
    const { calls, values, warnings, since } = await historyOf(person, progress);
    if (!calls) warnings.add(`No record names ${person}. Check the spelling and its case.`);

    for (const text of warnings) status.before(h('p', { class: 'finding warn' }, text));
    if (values.length) status.before(tableOf(values), h('p', {}, ADVICE));
    else if (calls) status.before(h('p', {}, `No recorded call of ${person} has read or written a value.`));
    status.replaceChildren(`The records of account ${session.account} in ${session.region} go back to `, moment(since), '.');
  } catch (cause) {
    status.replaceChildren('The search is incomplete.');
    throw cause;
  }
}

/**
 * Joins the pages of GetAccessHistory.
 * @type {(person: string, progress: (text: string) => void) => Promise<{ calls: number, values: Value[], warnings: Set<string>, since: string }>}
 */
async function historyOf(Person, progress) {
  /** @type {Map<string, Value>} */
  const values = new Map();
  const warnings = new Set();
  let calls = 0;
  /** @type {any} */
  let page = {};
  do {
    progress(`Searching… ${calls} calls found.`);
    page = await callNewer('LockstepAccessReview', 'GetAccessHistory', { Person, NextToken: page.NextToken });
    calls += page.Calls;
    for (const text of page.Warnings) warnings.add(text);
    for (const value of page.Values) values.set(value.Arn, merged(value, values.get(value.Arn)));
  } while (page.NextToken);
  return { calls, values: [...values.values()], warnings, since: page.RecordsSince };
}

/** @type {(value: Value, other: Value | undefined) => Value} */
function merged(value, other) {
  if (!other) return value;
  return {
    ...(rank(value) < rank(other) ? value : other),
    LastRead: value.LastRead > other.LastRead ? value.LastRead : other.LastRead,
    Reads: value.Reads + other.Reads,
    Writes: value.Writes + other.Writes,
    Through: [...new Set([...value.Through, ...other.Through])],
  };
}

/** @param {Value} value */
const rank = (value) => Object.keys(STATES).indexOf(value.State);

/** @param {Value[]} values */
function tableOf(values) {
  const sorted = values.toSorted((a, b) => rank(a) - rank(b) || a.Name.localeCompare(b.Name));
  const rows = sorted.map((value) => [
    linkTo(value),
    state(STATES[value.State].kind, STATES[value.State].text),
    value.Kind,
    value.Through.toSorted().map((arn) => h('div', {}, identityLink(arn))),
    moment(value.LastRead),
    String(value.Reads),
    String(value.Writes),
  ]);
  const counts = [['Reads', 'tight end number'], ['Writes', 'tight end number']];
  return table('Values read', ['Name', ['State', 'tight'], ['Kind', 'tight'], 'Through', ['Last call', 'tight'], ...counts], rows);
}

/** @param {Value} value */
function linkTo({ Arn, Kind, Name, State }) {
  if (!isOwn(Arn)) return Arn;
  return State === 'not-found' ? Name : h('a', { href: to(`${Kind}s`, Name) }, Name);
}
