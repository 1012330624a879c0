// The caller's own grants. Listing them needs no permission.

import { ACCESS_TITLES, callAccess, cards } from './access_account.js';
import { session } from './aws.js';
import { whyClosed } from './may.js';
import { h, to } from './ui.js';

/** @typedef {import('./access_account.js').Grant} Grant */

/** @type {() => Promise<Grant[]>} */
export async function ownGrants() {
  const { Grants } = await callAccess('GetOwnAccess', { ListGrants: true });
  return Grants.sort((/** @type {Grant} */ a, /** @type {Grant} */ b) => String(a.Path).localeCompare(String(b.Path)));
}

/** @param {Grant[]} grants */
export function ownGrantsTable(grants) {
  const rows = grants.map((grant) => [h('code', {}, grant.Path), ACCESS_TITLES[grant.Access], h('div', { class: 'row far' }, linksOf(grant))]);
  return cards('Your grants', ['Path', 'You may', 'Open'], rows);
}

/** @param {Grant} grant */
function linksOf({ Path = '', Region }) {
  if (Region !== session.region) return h('a', { href: `/console/${Region}/start` }, `In ${Region}`);
  /** @type {(title: string, room: string, query: Record<string, string>) => unknown} */
  const offer = (title, room, query) => !whyClosed(room) && h('a', { href: `${to(room)}?${new URLSearchParams(query)}` }, title);
  const hasParameters = /^(\/[\w.-]+)+$/.test(Path);
  return [
    offer('Values', 'applications', hasParameters ? { path: Path } : { path: Path, kind: 'secret' }),
    hasParameters && offer('Parameters', 'parameters', { path: `${Path}/` }),
    offer('Secrets', 'secrets', { search: Path }),
  ];
}
