// The head of an environment's column: its path, what is known about it, and the actions on all its rows.

import { isDenial } from './application_environment.js';
import { isRevealed, missingIn } from './application_lookup.js';
import { countOf } from './bulk.js';
import { button, h, to } from './ui.js';

/** @typedef {import('./application_environment.js').Environment} Environment */

/** @type {(sheet: import('./application_values.js').Sheet, column: number) => { element: HTMLElement, draw: () => void }} */
export function columnHead(sheet, column) {
  const environment = sheet.environments[column];
  const next = sheet.environments[column + 1];
  const { kind, path } = environment;

  /** @param {'toggleColumn' | 'promoteMissing'} action */
  const control = (action) => button('', () => sheet.attempt(async () => (await import('./application_actions.js'))[action](sheet, column)), { kind: 'slim' });
  const toggle = control('toggleColumn');
  const promote = control('promoteMissing');
  const status = h('div', { class: 'small number' });
  const href = kind === 'Secret' ? to('secrets', path) : `${to('parameters')}?path=${encodeURIComponent(`${path}/`)}`;
  const element = h('th', { role: 'columnheader' }, h('a', { href, class: 'mono' }, path), status, h('div', { class: 'row' }, toggle, promote));

  /** @type {(control: HTMLElement, text: string, isOffered: unknown) => void} */
  const offer = (control, text, isOffered) => {
    if (control.textContent !== text) control.textContent = text;
    control.hidden = !isOffered;
    control.ariaLabel = `${text}: ${path}`;
  };
  const draw = () => {
    const { entries, why } = environment;
    const limit = why.read ? 'No access to values' : why.write && 'Read only';
    status.replaceChildren(statusOf(environment), limit ? h('span', { class: 'tag', title: why.read ?? why.write }, limit) : '');

    const promotable = missingIn(sheet, column).length;
    offer(toggle, isRevealed(environment) ? 'Hide values' : 'Show values', entries?.size && !why.read);
    offer(promote, `Promote ${promotable} missing →`, promotable && !next.why.write && !why.read);
  };
  return { element, draw };
}

/** @param {Environment} environment */
function statusOf({ kind, entries, failure, seen }) {
  if (failure) return isDenial(failure) ? `You may not ${kind === 'Secret' ? 'read' : 'list'} it` : 'Failed to load';
  if (!entries) return 'Not read yet';
  return kind === 'Secret' && !seen ? 'No such secret yet' : countOf(entries.size, 'name');
}
