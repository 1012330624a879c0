// Who has access to the environments of an application: the grants, and all readers of each path.

import { grantsView } from './access_grants.js';
import { ownGrants, ownGrantsTable } from './access_own.js';
import { readersView } from './access_who.js';
import { denials } from './may.js';
import { h, problem, wide } from './ui.js';

const REVIEW = 'iam:GetAccountAuthorizationDetails';

/** @type {(kind: 'Parameter' | 'Secret', paths: string[]) => Promise<HTMLElement[]>} */
export async function accessOf(kind, paths) {
  const why = (await denials([REVIEW]))[REVIEW];
  if (why) return [wide(h('p', {}, `You may not see who else has access. ${why}`), await ownAccess())];

  const readers = paths.map((path) => {
    const title = `Who can read ${path}?`;
    const place = h('div', { class: 'stack' }, h('p', { class: 'muted' }, 'Checking the policies…'));
    // The node runs one review at a time, so the page does not wait for them.
    readersView(title, kind === 'Secret' ? { SecretId: path } : { Path: path }).then((content) => place.replaceChildren(content));
    return wide(h('h2', {}, title), place);
  });
  return [wide(h('h2', {}, 'Grants'), await grantsView(paths)), ...readers];
}

const ownAccess = () =>
  ownGrants().then(
    (grants) => grants.length > 0 && [h('h2', {}, 'Your grants'), ownGrantsTable(grants)],
    (cause) => problem(cause, 'Failed to list your grants'),
  );
