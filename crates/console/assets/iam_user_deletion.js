// Deletes a user. IAM deletes only a user without keys, devices, policies and groups, so these are removed first.

import { all, call } from './aws.js';
import { go, refresh } from './app.js';
import { ask, h, notice, to } from './ui.js';

/**
 * What a user can have: how to list it, the member with its name, and how to remove it with which member. Access keys come first, so
 * that a deletion that stops halfway leaves no working key of a user whose Deny policies are gone.
 */
const DEPENDENTS = [
  { title: 'Delete access keys', list: 'ListAccessKeys', member: 'AccessKeyMetadata', name: 'AccessKeyId', remove: 'DeleteAccessKey', id: 'AccessKeyId' },
  { title: 'Deactivate MFA devices', list: 'ListMFADevices', member: 'MFADevices', name: 'SerialNumber', remove: 'DeactivateMFADevice', id: 'SerialNumber' },
  { title: 'Delete inline policies', list: 'ListUserPolicies', member: 'PolicyNames', name: 'PolicyName', remove: 'DeleteUserPolicy', id: 'PolicyName' },
  { title: 'Detach policies', list: 'ListAttachedUserPolicies', member: 'AttachedPolicies', name: 'PolicyName', remove: 'DetachUserPolicy', id: 'PolicyArn' },
  { title: 'Leave groups', list: 'ListGroupsForUser', member: 'Groups', name: 'GroupName', remove: 'RemoveUserFromGroup', id: 'GroupName' },
];
const quiet = { quiet: true };

/**
 * Lists what goes with a user, and removes exactly that after a confirmation.
 * @param {string} UserName
 */
export async function askToDeleteUser(UserName) {
  const listed = await Promise.all(DEPENDENTS.map(async (kind) => ({ ...kind, items: await itemsOf(UserName, kind) })));
  const found = listed.filter(({ items }) => items.length);
  let hasBegun = false;
  const work = async () => {
    hasBegun = true;
    for (const { remove, id, items } of found) {
      for (const item of items) await call('iam', remove, { UserName, [id]: item[id] }).catch(ignoreMissing);
    }
    await call('iam', 'DeleteUser', { UserName });
    hasBegun = false;
    notice(`The user ${UserName} is deleted.`);
    await go(to('iam'));
  };
  const content = [
    h('p', {}, found.length ? 'Applications with its access keys lose their access. This cannot be undone.' : 'The user has no access keys, policies or groups. This cannot be undone.'),
    found.map(({ title, name, items }) => h('div', {}, h('h3', { class: 'muted' }, title), h('ul', {}, items.map((item) => h('li', {}, h('code', {}, item[name])))))),
  ];
  // After a deletion that stopped halfway, the page shows what is left.
  ask(`Delete the user ${UserName}?`, 'Delete user', content, work, { kind: 'danger', closed: () => hasBegun && refresh() });
  // A second Enter must not confirm.
  /** @type {HTMLElement} */ (document.querySelector('dialog[open] button[type=button]')).focus();
}

/**
 * @param {string} UserName
 * @param {{ list: string, member: string, name: string }} kind
 * @returns {Promise<Record<string, string>[]>}
 */
async function itemsOf(UserName, { list, member, name }) {
  const items = await all('iam', list, { UserName }, member, quiet);
  return items.map((item) => (typeof item === 'string' ? { [name]: item } : item));
}

/**
 * An earlier attempt may have removed it.
 * @param {{ code?: string }} cause
 */
function ignoreMissing(cause) {
  if (cause.code !== 'NoSuchEntity') throw cause;
}
