// Disables the pages of the menu that the caller cannot use, and chooses the first page.

import { session } from './aws.js';
import { denials } from './may.js';
import { notice } from './ui.js';

/** A page is of use with any one of its actions. The first page is the first of these that is. */
const NEEDS = {
  keys: ['kms:ListKeys'],
  applications: ['ssm:GetParametersByPath', 'ssm:GetParameter', 'secretsmanager:GetSecretValue'],
  parameters: ['ssm:DescribeParameters'],
  secrets: ['secretsmanager:ListSecrets'],
  certificates: ['acm:ListCertificates'],
  iam: ['iam:ListUsers'],
  trail: ['cloudtrail:LookupEvents'],
  access: ['iam:GetAccountAuthorizationDetails', 'iam:AttachUserPolicy', 'iam:AttachRolePolicy', 'cloudtrail:LookupEvents'],
  cluster: ['lockstep:DescribeCluster', 'lockstep:DescribeAccount', 'lockstep:ListQuotas'],
};

/**
 * Returns the first page for a caller who finds no applications.
 * The page `start` is for all who read values but manage no keys, and for those who can do nothing.
 * @param {HTMLElement} main It remembers the Region for which the menu is marked.
 */
export async function markRooms(main) {
  const { region } = session;
  const why = await denials([...new Set(Object.values(NEEDS).flat())]);
  const open = Object.entries(NEEDS).filter(([, actions]) => actions.some((action) => !why[action])).map(([room]) => room);
  if (region !== session.region) return 'start';

  for (const [room, [action]] of Object.entries(NEEDS)) {
    const link = main.parentElement?.querySelector(`[data-room=${room}]`);
    if (!(link instanceof HTMLElement)) continue;
    link.ariaDisabled = open.includes(room) ? null : 'true';
    link.title = open.includes(room) ? '' : why[action];
  }
  main.dataset.region = region;
  return !open.length || open[0] === 'applications' ? 'start' : open[0];
}

/**
 * Somebody may have allowed it since the link was disabled.
 * @type {(link: HTMLAnchorElement, follow: (href: string) => unknown) => Promise<unknown>}
 */
export async function followIfOpened(link, follow) {
  const main = document.querySelector('main');
  if (main && link.dataset.room) await markRooms(main);
  return link.ariaDisabled ? notice(link.title, 8000) : follow(link.pathname);
}
