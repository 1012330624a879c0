// The part of the Cluster page that shows what the account itself stores and calls.

import { call } from './aws.js';
import { facts, h, problem, section, state, table } from './ui.js';

/**
 * @typedef {object} OperationUse
 * @property {string} Operation
 * @property {number} Calls
 * @property {number} ThrottledCalls
 * @property {string} [RateName]
 * @property {number} [RateCalls]
 * @property {number} [RateSeconds]
 */

/**
 * @typedef {object} Account The response of DescribeAccount.
 * @property {string} [Name]
 * @property {string} [OrganizationId]
 * @property {number} [StoredBytes]
 * @property {number} RecentMinutes
 * @property {OperationUse[]} [RecentCalls]
 * @property {boolean} IsIncomplete
 */

const COLUMNS = ['Operation', ['Calls', 'tight end'], ['Throttled', 'tight end'], ['Rate limit', 'tight end']];

/** Returns the section. If the call fails, it shows the error, so that the rest of the page still works. */
export async function usageSection() {
  const content = await call('lockstep', 'DescribeAccount', {}, { quiet: true }).then(usage, problem);
  return section('Usage', 'What this account stores and calls in this Region.', content);
}

/** @param {Account} account */
function usage({ Name, OrganizationId, StoredBytes, RecentMinutes, RecentCalls = [], IsIncomplete }) {
  const total = RecentCalls.reduce((sum, { Calls }) => sum + Calls, 0);
  const busiestFirst = RecentCalls.toSorted((a, b) => b.Calls - a.Calls);
  const summary = facts([
    ['Name', Name],
    ['Organization', OrganizationId],
    ['Stored', StoredBytes === undefined ? 'Not counted yet' : `${digits(StoredBytes)} bytes`],
    ['Calls', `${digits(total)} in the last ${RecentMinutes} minutes`],
  ]);
  return [
    summary,
    IsIncomplete && h('p', {}, state('warn', 'A node did not respond, so its calls are missing.')),
    total > 0 && table('Recent calls', COLUMNS, busiestFirst.map(operationRow)),
  ];
}

/** @param {OperationUse} use */
function operationRow({ Operation, Calls, ThrottledCalls, RateName, RateCalls, RateSeconds }) {
  const throttled = ThrottledCalls > 0 ? state('warn', digits(ThrottledCalls)) : '0';
  const limit = RateCalls && RateSeconds ? `${digits(RateCalls / RateSeconds)} per second` : '';
  return [
    h('code', {}, Operation),
    h('span', { class: 'number' }, digits(Calls)),
    h('span', { class: 'number' }, throttled),
    h('span', { class: 'number', title: RateName }, limit),
  ];
}

/** @param {number} number */
function digits(number) {
  return number.toLocaleString('en');
}
