// The buttons of a cell.

import { h, icon, notice, to } from './ui.js';

/** @typedef {'toggle' | 'copy' | 'edit' | 'remove' | 'undo' | 'promote'} Action A function of application_actions.js. */

const ICONS = {
  show: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8ZM8 6.2a1.8 1.8 0 1 0 0 3.6 1.8 1.8 0 0 0 0-3.6Z',
  hide: 'M1.5 8S4 3.5 8 3.5 14.5 8 14.5 8 12 12.5 8 12.5 1.5 8 1.5 8ZM2.5 13.5l11-11',
  copy: 'M5.5 5.5v-3h8v8h-3M2.5 5.5h8v8h-8Z',
  edit: 'M2.5 13.5l.7-3L11 2.7l2.3 2.3-7.8 7.8Z',
  add: 'M8 3v10M3 8h10',
  remove: 'M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.6 9h6.8l.6-9',
  undo: 'M5.5 3 2.5 6l3 3M2.5 6h7.5a3.5 3.5 0 0 1 0 7H7',
  promote: 'M2.5 8h11M9.5 4l4 4-4 4',
  open: 'M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2ZM8 7.5V11M8 5v0',
};

/** @type {(cell: import('./application_cell.js').Cell, look: import('./application_cell.js').Look) => HTMLElement} */
export function toolsOf(cell, { status, mark, type, value }) {
  const { environment, name } = cell;
  const next = cell.sheet.environments[cell.column + 1];
  const { read, write, remove } = environment.why;
  const hasValue = ['stored', 'put', 'copy'].includes(status);

  /** @type {(action: Action, label: string, drawing: string, why?: string) => HTMLElement} */
  const tool = (action, label, drawing, why) => {
    const attributes = { type: 'button', class: 'plain', 'data-action': action, 'aria-label': label, 'aria-disabled': why && 'true', title: why ?? label };
    return h('button', { ...attributes, onclick: () => (why ? notice(why, 8000) : cell.run(action)) }, icon(drawing, 14));
  };
  const details = `Open this ${type}, with its versions and readers`;
  return h('div', { class: 'tools' },
    hasValue && (value === undefined ? tool('toggle', 'Show', ICONS.show, read) : tool('toggle', 'Hide', ICONS.hide)),
    hasValue && tool('copy', 'Copy', ICONS.copy, read),
    hasValue && tool('edit', 'Edit', ICONS.edit, write),
    status === 'missing' && tool('edit', 'Add', ICONS.add, write),
    hasValue && next?.entries && tool('promote', `Promote to ${next.path}`, ICONS.promote, read ?? next.why.write),
    status === 'stored' && tool('remove', 'Delete', ICONS.remove, remove),
    mark && tool('undo', 'Undo', ICONS.undo),
    status === 'stored' && environment.kind === 'Parameter'
      && h('a', { class: 'button plain', href: to('parameters', environment.fullName(name)), 'aria-label': details, title: details }, icon(ICONS.open, 14)));
}
