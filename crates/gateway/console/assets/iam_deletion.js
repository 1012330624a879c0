// Deletes a user or role. IAM deletes only one without keys, devices, policies, groups and instance profiles, so these are removed first.

import { all, call } from './aws.js';
import { go, refresh } from './app.js';
import { ask, h, notice, to } from './ui.js';

/** @typedef {'User' | 'Role'} Kind */
/** @typedef {{ title: string, list: string, member: string, name: string, remove: string, id: string }} Dependent How to list it, the member with its name, and how to remove it with which member. */

/** @type {(kind: Kind) => Dependent[]} */
const policiesOf = (kind) => [
  { title: 'Delete inline policies', list: `List${kind}Policies`, member: 'PolicyNames', name: 'PolicyName', remove: `Delete${kind}Policy`, id: 'PolicyName' },
  { title: 'Detach policies', list: `ListAttached${kind}Policies`, member: 'AttachedPolicies', name: 'PolicyName', remove: `Detach${kind}Policy`, id: 'PolicyArn' },
];

/**
 * Access keys come first, so that a deletion that stops halfway leaves no working key of a user whose Deny policies are gone.
 * @type {Record<Kind, Dependent[]>}
 */
const DEPENDENTS = {
  User: [
    { title: 'Delete access keys', list: 'ListAccessKeys', member: 'AccessKeyMetadata', name: 'AccessKeyId', remove: 'DeleteAccessKey', id: 'AccessKeyId' },
    { title: 'Deactivate MFA devices', list: 'ListMFADevices', member: 'MFADevices', name: 'SerialNumber', remove: 'DeactivateMFADevice', id: 'SerialNumber' },
    ...policiesOf('User'),
    { title: 'Leave groups', list: 'ListGroupsForUser', member: 'Groups', name: 'GroupName', remove: 'RemoveUserFromGroup', id: 'GroupName' },
  ],
  Role: [
    { title: 'Leave instance profiles', list: 'ListInstanceProfilesForRole', member: 'InstanceProfiles', name: 'InstanceProfileName', remove: 'RemoveRoleFromInstanceProfile', id: 'InstanceProfileName' },
    ...policiesOf('Role'),
  ],
};
const EFFECTS = { User: 'Applications with its access keys lose their access.', Role: 'Its sessions end, and nobody can assume it any more.' };

/** A role's sessions work until it is deleted. While its policies are removed, this one replaces their Denies. */
const GUARD = {
  PolicyName: 'lockstep-deletion',
  PolicyDocument: JSON.stringify({ Version: '2012-10-17', Statement: [{ Effect: 'Deny', Action: '*', Resource: '*' }] }),
};
const quiet = { quiet: true };

/**
 * Lists what goes with a user or role, and removes exactly that after a confirmation.
 * @type {(kind: Kind, name: string) => Promise<void>}
 */
export async function askToDelete(kind, name) {
  const noun = kind.toLowerCase();
  const entity = { [`${kind}Name`]: name };
  const listed = await Promise.all(DEPENDENTS[kind].map(async (dependent) => ({ ...dependent, items: await itemsOf(entity, dependent) })));
  const found = listed.filter(({ items }) => items.length);
  const needsGuard = kind === 'Role' && found.length > 0;

  let hasBegun = false;
  const work = async () => {
    hasBegun = true;
    if (needsGuard) await call('iam', 'PutRolePolicy', { ...entity, ...GUARD });
    for (const { remove, id, items } of found) {
      // An earlier attempt may have left the guard.
      const others = items.filter((item) => !needsGuard || item[id] !== GUARD.PolicyName);
      for (const item of others) await call('iam', remove, { ...entity, [id]: item[id] }).catch(ignoreMissing);
    }
    await (needsGuard ? deleteGuardedRole(name) : call('iam', `Delete${kind}`, entity));

    hasBegun = false;
    notice(`The ${noun} ${name} is deleted.`);
    await go(kind === 'User' ? to('iam') : to('iam', 'roles'));
  };
  const content = [
    h('p', {}, found.length || kind === 'Role' ? EFFECTS[kind] : 'The user has no access keys, policies or groups.', ' This cannot be undone.'),
    h('p', {}, `If a key policy names only this ${noun}, nobody can use or manage that key until an operator resets its policy.`),
    found.map((dependent) => h('div', {}, h('h3', { class: 'muted' }, dependent.title), h('ul', {}, dependent.items.map((item) => h('li', {}, h('code', {}, item[dependent.name])))))),
  ];

  // After a deletion that stopped halfway, the page shows what is left.
  const dialog = ask(`Delete the ${noun} ${name}?`, `Delete ${noun}`, content, work, { kind: 'danger', closed: () => hasBegun && refresh() });
  // A second Enter must not confirm.
  dialog.querySelector('button[type=button]').focus();
}

/**
 * IAM does not delete a role with the guard. If the role stays, it gets the guard back.
 * @param {string} RoleName
 */
async function deleteGuardedRole(RoleName) {
  await call('iam', 'DeleteRolePolicy', { RoleName, PolicyName: GUARD.PolicyName });
  try {
    await call('iam', 'DeleteRole', { RoleName });
  } catch (cause) {
    await call('iam', 'PutRolePolicy', { RoleName, ...GUARD });
    throw cause;
  }
}

/** @type {(entity: Record<string, string>, dependent: Dependent) => Promise<Record<string, string>[]>} */
async function itemsOf(entity, { list, member, name }) {
  const items = await all('iam', list, entity, member, quiet);
  return items.map((item) => (typeof item === 'string' ? { [name]: item } : item));
}

/**
 * An earlier attempt may have removed it.
 * @param {{ code?: string }} cause
 */
function ignoreMissing(cause) {
  if (cause.code !== 'NoSuchEntity') throw cause;
}
