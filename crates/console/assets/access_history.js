// What a person has read through any chain of roles, and which of those values are still current.

import { isOwn, shortName } from './access_account.js';
import { Activity } from './access_reads.js';
import { beginning, callsOf } from './access_trail.js';
import { call, Refusal, session, sha256 } from './aws.js';
import { split } from './may.js';
import { field, form, h, moment, state, table, to, wide } from './ui.js';

/** @typedef {import('./access_reads.js').Value} Value */

/** The length of a source identity. */
const PERSON_CHARS_MAX = 64;
/** The most urgent first. */
const STATES = {
  current: { kind: 'bad', text: 'Current' },
  unknown: { kind: 'warn', text: 'Unknown' },
  'new-version': { kind: 'good', text: 'New version' },
  'not-found': { kind: '', text: 'Not found' },
  'not-decrypted': { kind: '', text: 'Not decrypted' },
};
const ADVICE = 'Rotate what is current or unknown. Values are not compared: a new version may still have the old password, and a deleted one may still be valid. A database with two users or two passwords accepts the old password until a second rotation.';

/** @param {string | null} person */
export function historyForm(person) {
  const place = h('div', { 'data-outcome': true });
  const asked = form(undefined, (values) => search(values.person.trim(), place), [
    h('div', { class: 'asked' },
      field('Person', 'person', { required: true, value: person, class: 'mono', placeholder: 'ann@example.com' }),
      h('button', { class: 'primary' }, 'Search')),
    h('p', { class: 'small muted' }, 'The address that the person signs in with, or the name of an IAM user. Lists what they have read, through any chain of roles.'),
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
    const activity = new Activity();
    const calls = callsOf(await namesInRecords(person), () => progress(`Searching… ${activity.calls} calls found.`));
    for await (const record of calls) activity.add(record);
    if (!activity.calls) activity.warnings.add(`No record names ${person}. Check the spelling and its case.`);

    const values = await activity.values(() => progress('Looking up the current versions…'));
    for (const text of activity.warnings) status.before(h('p', { class: 'finding warn' }, split(text)[0]));
    if (values.length) status.before(tableOf(values), h('p', {}, ADVICE));
    else if (activity.calls) status.before(h('p', {}, `No recorded call of ${person} has read a value.`));

    const since = await beginning(activity.firstCall, () => progress('Searching for the oldest record…'));
    if (since) status.replaceChildren(`The records of account ${session.account} in ${session.region} go back to `, moment(since), '.');
    else status.replaceChildren('The account has no audit records.');
  } catch (cause) {
    status.replaceChildren('The search is incomplete.');
    throw cause;
  }
}

/**
 * Adds the source identities of a person who is still signed in. Auditors may not list those, so a failure is ignored.
 * @type {(person: string) => Promise<Set<string>>}
 */
async function namesInRecords(Person) {
  const { People = [] } = await call('LockstepSignIn', 'ListSignedInPeople', { Person }, { quiet: true }).catch(() => ({}));
  return new Set([Person, await sourceIdentity(Person), ...People]);
}

/**
 * The name that single sign-on gives a person, as in IAM's `sso::people`. It differs for an address with an apostrophe.
 * @param {string} person
 */
async function sourceIdentity(person) {
  const allowed = person.replace(/[^\w+=,.@-]/gu, '-');
  if (allowed === person && person.length >= 2 && person.length <= PERSON_CHARS_MAX) return person;
  const suffix = `=${(await sha256(person)).slice(0, 16)}`;
  return allowed.slice(0, PERSON_CHARS_MAX - suffix.length) + suffix;
}

/** @param {Value[]} values */
function tableOf(values) {
  const order = Object.keys(STATES);
  const sorted = values.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state) || a.name.localeCompare(b.name));
  const rows = sorted.map((value) => [
    linkTo(value),
    state(STATES[value.state].kind, STATES[value.state].text),
    value.kind,
    [...value.through].sort().map((arn) => h('div', {}, shortName(arn))),
    moment(value.last),
    value.count,
  ]);
  return table('Values read', ['Name', ['State', 'tight'], ['Kind', 'tight'], 'Through', ['Last read', 'tight'], ['Reads', 'tight end number']], rows);
}

/** @param {Value} value */
function linkTo({ arn, kind, name, state }) {
  if (!isOwn(arn)) return arn;
  return state === 'not-found' ? name : h('a', { href: to(`${kind}s`, name) }, name);
}
