// Shows the node's plan of a draft or a rollback.

import { split } from './may.js';
import { h, reveal, state } from './ui.js';

/**
 * @typedef {object} Row
 * @property {string} Path
 * @property {string} Name
 * @property {'create' | 'update' | 'delete' | 'unchanged' | 'keep'} Action
 * @property {string} [ValueType]
 * @property {string} [Problem]
 * @property {boolean} [IsConflict]
 * @property {number} [RestoredVersion]
 * @property {string} [Obstacle] Why a rollback leaves it as it is.
 */

/** @typedef {{ Rows: Row[], Notes: string[], Problems: string[], PreviewToken: string }} Plan */

const ACTIONS = { create: 'Create', update: 'Replace', delete: 'Delete', unchanged: 'Unchanged', keep: 'Cannot be rolled back' };

/** @param {Plan} plan */
export const writesOf = ({ Rows }) => Rows.filter(({ Action }) => Action !== 'unchanged' && Action !== 'keep');

/** @param {Plan} plan */
export const hasProblems = ({ Rows, Problems }) => Problems.length > 0 || Rows.some(({ Problem }) => Problem);

/**
 * Rows with a problem come first in each environment.
 * @type {(plan: Plan, detailsOf: (row: Row) => { about?: string, change?: unknown }) => HTMLElement}
 */
export function planView({ Rows, Notes, Problems }, detailsOf) {
  /** @param {Row} row */
  const item = (row) => {
    const { about, change } = detailsOf(row);
    const obstacle = row.Problem ?? row.Obstacle;
    return h('li', {},
      h('div', { class: 'row reveals' },
        h('span', { class: `tag ${row.Action}` }, ACTIONS[row.Action]),
        h('code', {}, row.Name),
        h('span', { class: 'small muted about' }, about),
        row.Problem && state('bad', row.IsConflict ? 'Conflict' : 'Cannot be saved'),
        change),
      obstacle && h('p', { class: 'small' }, split(obstacle)[0]));
  };
  const sorted = [...Rows.filter(({ Problem }) => Problem), ...Rows.filter(({ Problem }) => !Problem)];
  const groups = [...Map.groupBy(sorted, ({ Path }) => Path)].map(([path, rows]) => h('div', {}, h('h3', { class: 'mono' }, path), h('ul', {}, rows.map(item))));
  return h('div', { class: 'plan stack' },
    Problems.map((text) => h('p', { class: 'problem' }, split(text)[0])),
    groups,
    Notes.map((note) => h('p', { class: 'small muted' }, note)));
}

/**
 * A button that reads two values, and shows their difference. A value that does not exist is undefined.
 * @type {(read: () => Promise<(string | undefined)[]>) => HTMLElement}
 */
export function hiddenChange(read) {
  const compare = async () => {
    const [{ difference }, [before, after]] = await Promise.all([import('./difference.js'), read()]);
    if (before !== undefined && after !== undefined) return difference(before, after);
    const text = (before ?? after ?? '').replaceAll('\r', '␍');
    return h('code', { class: 'secret difference', tabindex: '0' }, h(after === undefined ? 'del' : 'ins', {}, text));
  };
  return reveal(compare, { label: 'Show the change', shown: (element) => element });
}

/**
 * True if a write may have taken effect, although its call has failed.
 * @param {any} cause
 */
export const isUncertain = (cause) => cause.code === 'No answer' || cause.status >= 500;

/**
 * Makes a dialog of `ask` fit a plan, which is read from the top.
 * @param {HTMLDialogElement} dialog
 */
export function fitToPlan(dialog) {
  dialog.classList.add('large', 'planned');
  const heading = /** @type {HTMLElement} */ (dialog.querySelector('h2'));
  heading.tabIndex = -1;
  heading.focus();
}
