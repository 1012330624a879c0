// The people of the account: its IAM users, and those who have used single sign-on lately.

import { ACCESS_TITLES, cards, entityOf, iamLink } from './access_account.js';
import { listGrants } from './access_grants.js';
import { go } from './app.js';
import { all, call, session } from './aws.js';
import { lossWarning } from './audit_loss.js';
import { whyClosed } from './may.js';
import { field, filter, form, h, link, problem, state, time, to, unknown, wide } from './ui.js';

/** Each user's access keys take a call. */
const KEY_LOOKUPS_MAX = 100;
/** One page of LookupEvents. */
const SIGN_INS_MAX = 50;
const quiet = { quiet: true };

/** @typedef {import('./access_account.js').Grant} Grant */
/** @typedef {{ UserName: string, Arn: string, GroupList?: string[] }} User */

/** @type {(part: string, person: string) => string} */
const pageOf = (part, person) => `${to('access', part)}?${new URLSearchParams({ person })}`;

/** The two lists need different permissions, so each shows its own error. */
export async function peopleView() {
  const [users, signedIn] = await Promise.all([
    usersTable().catch((cause) => problem(cause, 'Failed to list the users')),
    signInsTable().catch((cause) => problem(cause, 'Failed to search for sign-ins')),
  ]);
  const byName = form(undefined, ({ person }) => go(pageOf('offboard', person.trim())), [
    h('div', { class: 'asked' }, field('Somebody else', 'person', { required: true, class: 'mono', placeholder: 'ann@example.com' }), h('button', {}, 'Offboard…')),
  ]);
  return [wide(h('h2', {}, 'Users'), users), wide(h('h2', {}, 'Single sign-on'), signedIn, byName)];
}

async function usersTable() {
  const [users, grants] = await Promise.all([all('iam', 'GetAccountAuthorizationDetails', { Filter: ['User'], MaxItems: 1000 }, 'UserDetailList', quiet), listGrants()]);
  if (!users.length) return h('p', {}, 'The account has no IAM users.');

  const keyCells = users.map((_, index) => h('span', { class: 'muted' }, index < KEY_LOOKUPS_MAX ? '…' : 'On the user’s page'));
  const rows = users.map((user, index) => [
    [iamLink(user.UserName, 'users', user.UserName), user.GroupList?.length > 0 && h('div', { class: 'small muted' }, `in ${user.GroupList.join(', ')}`)],
    grantsOf(user, grants),
    keyCells[index],
    actionsFor(user.UserName, user.Arn === session.arn),
  ]);
  const list = cards('Users', ['Name', 'Grants', ['Access keys', 'tight'], ['', 'tight']], rows);
  fillInKeys(users.slice(0, KEY_LOOKUPS_MAX), keyCells);
  return [filter('Filter users', list), list];
}

/** @type {(user: User, grants: Grant[]) => unknown} */
function grantsOf({ Arn, GroupList = [] }, grants) {
  /** @param {Grant} grant */
  const isOfGroup = ({ Principal }) => entityOf(Principal).kind === 'group' && GroupList.includes(entityOf(Principal).name);
  const own = grants.filter((grant) => grant.Principal === Arn || isOfGroup(grant));
  if (!own.length) return h('span', { class: 'muted' }, 'None');
  return own.map(({ Path, Access, Region }) => {
    const access = [ACCESS_TITLES[Access].toLowerCase(), Region && Region !== session.region && `in ${Region}`].filter(Boolean).join(' ');
    return h('div', {}, Path ? h('code', {}, Path) : 'An edited policy', ' ', h('span', { class: 'small muted' }, access));
  });
}

/** @type {(users: User[], cells: Element[]) => Promise<void>} */
async function fillInKeys(users, cells) {
  for (const [index, { UserName }] of users.entries()) {
    cells[index].replaceWith(await all('iam', 'ListAccessKeys', { UserName }, 'AccessKeyMetadata', quiet).then(keysState, unknown));
    if (location.pathname !== to('access', 'people')) return;
  }
}

/** @param {{ Status: string }[]} keys */
function keysState(keys) {
  const active = keys.filter(({ Status }) => Status === 'Active').length;
  return active ? state('good', `${active} active`) : state('', keys.length ? 'Inactive' : 'None');
}

/** Nodes store no list of people, so the latest records of sign-ins stand for one. */
async function signInsTable() {
  const input = { LookupAttributes: [{ AttributeKey: 'EventName', AttributeValue: 'AssumeRoleWithSignIn' }], MaxResults: SIGN_INS_MAX };
  const { Events = [], NextToken, AuditLoss } = await call('cloudtrail', 'LookupEvents', input, quiet);
  const records = Events.map((/** @type {{ CloudTrailEvent: string }} */ event) => JSON.parse(event.CloudTrailEvent));
  const people = Map.groupBy(records.filter((/** @type {any} */ record) => record.responseElements?.person), (/** @type {any} */ record) => record.responseElements.person);

  const rows = [...people].map(([person, [latest]]) => {
    const role = entityOf(latest.requestParameters.roleArn).name;
    return [person, iamLink(role, 'roles', role), time(latest.eventTime, Date.now()), actionsFor(person, person === session.signIn?.person)];
  });
  const isComplete = !NextToken && !AuditLoss;
  return [
    AuditLoss && lossWarning(AuditLoss),
    rows.length ? cards('Single sign-on', ['Person', 'Role', ['Last session', 'tight'], ['', 'tight']], rows) : isComplete && h('p', {}, 'The event history has no sign-in.'),
    NextToken && h('p', { class: 'muted' }, 'Only the latest sessions were searched. Others may have signed in before.'),
  ];
}

/** @type {(person: string, isCaller: boolean) => HTMLElement} */
function actionsFor(person, isCaller) {
  const whyKept = isCaller ? 'This is you. Another administrator can offboard you.' : undefined;
  return h('div', { class: 'row unwrapped' }, link('History', pageOf('history', person), 'slim', whyClosed('trail')), link('Offboard…', pageOf('offboard', person), 'slim', whyKept));
}
