// The members of a group, and the groups of a user.

import { refresh } from './app.js';
import { call } from './aws.js';
import { ask, button, h, table, to } from './ui.js';

/** @typedef {{ UserName: string, GroupName: string }} Membership */

const VIEWS = {
  users: { title: 'Users', column: 'User', member: /** @type {const} */ ('UserName') },
  groups: { title: 'Groups', column: 'Group', member: /** @type {const} */ ('GroupName') },
};

/**
 * Lists the users or the groups of some memberships. With the reason `why`, none can be ended.
 * @type {(part: keyof typeof VIEWS, memberships: Membership[], why?: string) => HTMLElement}
 */
export function membershipList(part, memberships, why) {
  if (!memberships.length) return h('p', { class: 'muted' }, `No ${part}.`);

  const { title, column, member } = VIEWS[part];
  const rows = memberships.map((membership) => {
    const remove = button('Remove…', () => askToRemove(membership), { kind: 'slim', why });
    remove.ariaLabel = `Remove… ${membership.UserName} from ${membership.GroupName}`;
    return [h('a', { href: to('iam', part, membership[member]) }, membership[member]), remove];
  });
  return table(title, [column, ['', 'tight']], rows);
}

/** @param {Membership} membership */
function askToRemove(membership) {
  const remove = async () => {
    await call('iam', 'RemoveUserFromGroup', membership);
    await refresh();
  };
  const effect = h('p', {}, 'The user loses the policies of the group, also those that deny something.');
  ask(`Remove ${membership.UserName} from ${membership.GroupName}?`, 'Remove', [effect], remove, { kind: 'danger' });
}
