// The list of grants, with the buttons that grant and revoke.

import { ACCESS_TITLES, callAccess, cards, entityOf, iamLink, identityLink } from './access_account.js';
import { session } from './aws.js';
import { denials } from './may.js';
import { button, filter, h, problem, state } from './ui.js';

/** A shorter list needs no filter. */
const UNFILTERED_ROWS_MAX = 8;
const ACTIONS = ['AttachUserPolicy', 'AttachRolePolicy', 'DetachUserPolicy', 'DetachRolePolicy'].map((action) => `iam:${action}`);

/** @typedef {import('./access_account.js').Grant} Grant */

const dialogs = () => import('./access_change.js');

/**
 * The grants that may cover one of the paths or something below it. Without paths, all of them.
 * @type {(paths?: string[]) => Promise<Grant[]>}
 */
export async function listGrants(paths = []) {
  const { Grants } = await callAccess('ListAccessGrants', { Paths: paths }, paths.length === 1 ? ['list', '--path', paths[0]] : ['list']);
  return Grants;
}

/**
 * The list or its error. Granting and revoking need other permissions, so their buttons stay.
 * @type {(paths?: string[]) => Promise<unknown[]>}
 */
export async function grantsView(paths = []) {
  const [grants, why] = await Promise.all([listGrants(paths).catch((cause) => problem(cause, 'Failed to list the grants')), denials(ACTIONS)]);
  /** @type {(job: 'GRANT' | 'REVOKE') => () => Promise<void>} */
  const ask = (job) => async () => {
    const module = await dialogs();
    module.askToChange(module[job], { path: paths[0] });
  };
  const buttons = [
    button('Grant access…', ask('GRANT'), { kind: 'primary', why: why['iam:AttachRolePolicy'] && why['iam:AttachUserPolicy'] }),
    button('Revoke by name…', ask('REVOKE'), { why: why['iam:DetachRolePolicy'] && why['iam:DetachUserPolicy'] }),
  ];
  if (!Array.isArray(grants)) return [h('div', { class: 'row' }, buttons), grants];
  if (!grants.length) return [h('div', { class: 'row' }, buttons), h('p', {}, paths.length ? 'No grant covers these paths.' : 'Nobody has a grant yet. A grant lets a person or an application read or write a path.')];

  const rows = grants.map((grant) => [identityLink(grant.Principal), pathOf(grant), accessOf(grant), revocation(grant, why)]);
  const list = cards('Grants', ['Who', 'Path', 'Access', ['', 'tight']], rows);
  return [h('div', { class: 'row' }, buttons, rows.length > UNFILTERED_ROWS_MAX && filter('Filter grants', list)), list];
}

/** @param {Grant} grant */
function pathOf({ Path, Region, PolicyArn }) {
  if (!Path) return ['Somebody has edited ', iamLink(entityOf(PolicyArn).name, 'policies', PolicyArn), '. It can allow anything.'];
  return [h('code', {}, Path), Region !== session.region && h('div', { class: 'small muted' }, `in ${Region}`)];
}

/** @param {Grant} grant */
function accessOf({ Access, Console, BindsDenies }) {
  if (Access === 'unknown') return state('warn', ACCESS_TITLES.unknown);
  const remarks = [!Console && 'without browsing', !BindsDenies && 'can bypass a Deny: grant it again'];
  return [ACCESS_TITLES[Access], remarks.map((remark) => remark && h('div', { class: 'small muted' }, remark))];
}

/** @type {(grant: Grant, why: Record<string, string>) => HTMLElement} */
function revocation(grant, why) {
  const { kind, name } = entityOf(grant.Principal);
  const revoke = async () => (await dialogs()).askToRevoke(grant);
  const pressed = button('Revoke…', revoke, { kind: 'slim', why: whyNotHere(grant) ?? why[kind === 'user' ? 'iam:DetachUserPolicy' : 'iam:DetachRolePolicy'] });
  pressed.ariaLabel = `Revoke… ${grant.Access} access to ${grant.Path ?? 'unknown paths'} from ${name}`;
  return pressed;
}

/** @param {Grant} grant */
function whyNotHere({ Principal, Access, Region }) {
  const { kind } = entityOf(Principal);
  if (Access === 'unknown') return `The policy may have a Deny. Review it, and detach it on the page of the ${kind}.`;
  if (kind === 'group') return 'Detach the policy on the page of the group.';
  return Region === session.region ? undefined : `Revoke it in the Region ${Region}.`;
}
