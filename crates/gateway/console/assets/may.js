// What the caller may not do. The node answers that; the page decides nothing itself.

import { call, session } from './aws.js';

/// Returns why actions on a resource are not possible for the caller: `{ 'kms:DisableKey': 'No policy …' }`. A final `*` stands for
/// all resources below. An action without an entry is offered: if it is denied after all, the page shows the refusal.
export async function denials(Actions, Resource = '*') {
  if (session.arn.endsWith(':root')) return {};
  const { Denied = [] } = await call('LockstepAccessReview', 'GetOwnAccess', { Actions, Resource }, { patient: false }).catch(() => ({})); // nothing is known to be denied
  return Object.fromEntries(Denied.map(({ Action, Explicit }) => [Action, `${Explicit ? 'A policy denies' : 'No policy allows'} you ${Action} here.`]));
}

/// Why the caller cannot use a page of the menu, if that is known. rooms.js marks them.
export const whyClosed = (room) => document.querySelector(`[data-room=${room}][aria-disabled]`)?.title;

const MESSAGE = /\s*Encoded authorization failure message: (\S+)/;

/// Splits the text of a refusal into its sentence and the encoded message.
export const split = (text) => [text.replace(MESSAGE, ''), text.match(MESSAGE)?.[1]];
