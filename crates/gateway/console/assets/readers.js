// The tab "Readers" of a secret or parameter: who can read its value, and who has read it by the event history.

import { entityOf, iamLink, isOwn, shortName } from './access_account.js';
import { whoCanRead } from './access_who.js';
import { lossWarning } from './audit_loss.js';
import { call } from './aws.js';
import { button, callerOf, h, moment, problem, show, table, time, wide } from './ui.js';

/** Requests of 50 events each, at first and for each "Search earlier events". */
const STEP_REQUESTS_MAX = 20;

/** @typedef {Record<string, any>} Json */
/** @typedef {{ reads: number, denials: number, arn?: string, last?: Json }} Reader */

/**
 * The two lists need different permissions, so each shows its own error.
 * @param {string} arn
 * @param {(record: Json) => boolean} isRead True for a call that asks for the value.
 */
export async function readersOf(arn, isRead) {
  const allowed = await whoCanRead(arn);
  // This comes last, because its search continues only if the list is on the page right afterwards.
  const past = await pastReaders(arn, isRead).catch((cause) => problem(cause, 'Failed to search the event history'));
  const sections = document.createDocumentFragment();
  sections.append(allowed, wide(h('h2', {}, 'Who has read it?'), past));
  return sections;
}

/** @type {(arn: string, isRead: (record: Json) => boolean) => Promise<Element>} */
async function pastReaders(arn, isRead) {
  /** @type {Map<string, Reader>} */
  const readers = new Map();
  /** @type {string | undefined} */
  let NextToken;
  /** @type {number | undefined} */
  let since;
  /** @type {string | undefined} */
  let loss;
  const readPage = async () => {
    const input = { LookupAttributes: [{ AttributeKey: 'ResourceName', AttributeValue: arn }], MaxResults: 50, NextToken };
    const page = await call('cloudtrail', 'LookupEvents', input, { quiet: Boolean(NextToken) });
    for (const event of page.Events ?? []) {
      const record = JSON.parse(event.CloudTrailEvent);
      if (isRead(record)) count(readers, identityOf(event, record), record);
      since = event.EventTime;
    }
    NextToken = page.NextToken;
    loss ??= page.AuditLoss;
  };
  const list = h('div', {});
  const status = h('p', { class: 'muted', role: 'status', tabindex: '-1' });
  /** @param {boolean} isSearching */
  const draw = (isSearching) => {
    list.replaceChildren(readers.size ? tableOf(readers) : h('p', {}, NextToken || loss ? 'No reads so far.' : 'Nobody has read the value.'));
    if (loss) list.prepend(lossWarning(loss));
    const range = NextToken ? ['Earlier events are not counted yet.', ...(since ? [' The oldest so far: ', moment(since)] : [])] : ['All events of the last 90 days that the cluster keeps are counted.'];
    status.replaceChildren(...(isSearching ? ['Searching…'] : range));
    if (!NextToken && document.activeElement === earlier) status.focus();
    earlier.hidden = !NextToken || (isSearching && !earlier.ariaBusy);
  };
  const search = async () => {
    try {
      for (let requests = 0; NextToken && requests < STEP_REQUESTS_MAX && list.isConnected; requests++) {
        draw(true);
        await readPage();
      }
    } finally {
      draw(false);
    }
  };
  const earlier = button('Search earlier events', search);
  const place = h('div', { class: 'stack' }, list, h('div', { class: 'row far' }, status, earlier));
  await readPage();
  draw(Boolean(NextToken));
  if (NextToken) setTimeout(() => search().catch((cause) => show(place, cause)));
  return place;
}

/**
 * The record of another account's call has only that account's id.
 * @type {(event: Json, record: Json) => string}
 */
const identityOf = (event, { userIdentity = {} }) => (userIdentity.type === 'AWSAccount' ? `Account ${userIdentity.accountId}` : callerOf(event));

/**
 * Records arrive with the latest first.
 * @type {(readers: Map<string, Reader>, name: string, record: Json) => void}
 */
function count(readers, name, record) {
  const isDenied = record.errorCode?.startsWith('AccessDenied');
  if (record.errorCode && !isDenied) return;
  /** @type {Reader} */
  const reader = readers.get(name) ?? { reads: 0, denials: 0, arn: record.userIdentity?.arn };
  readers.set(name, reader);
  reader[isDenied ? 'denials' : 'reads']++;
  if (!isDenied) reader.last ??= record;
}

/** @param {Map<string, Reader>} readers */
function tableOf(readers) {
  const sorted = [...readers].sort(([, a], [, b]) => (b.last?.eventTime ?? '').localeCompare(a.last?.eventTime ?? ''));
  const rows = sorted.map(([name, { reads, denials, arn, last }]) => [
    [linked(name, arn), last && h('div', { class: 'small muted clip' }, [last.sourceIPAddress, clientOf(last.userAgent)].filter(Boolean).join(' · '))],
    last ? time(last.eventTime, Date.now()) : 'None found',
    [h('div', {}, reads), denials > 0 && h('div', { class: 'small danger' }, `${denials} denied`)],
  ]);
  return table('Readers', ['Identity', ['Last read', 'tight'], ['Reads', 'tight end number']], rows);
}

/**
 * Links the name of a user to its page, and that of a session to the page of its role.
 * @type {(name: string, arn?: string) => Node | string}
 */
function linked(name, arn) {
  if (!arn || !isOwn(arn)) return name;
  const [kind, role] = shortName(arn).split('/');
  if (kind === 'assumed-role') return iamLink(name, 'roles', role);
  return kind === 'user' ? iamLink(name, 'users', entityOf(arn).name) : name;
}

const clientOf = (agent = '') => (agent.startsWith('Mozilla/') ? 'browser' : agent.split(' ')[0]);
