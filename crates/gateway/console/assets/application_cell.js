// One value in the grid: what is stored, what the draft does to it, and its buttons.

import { isDenial } from './application_environment.js';
import { HIDDEN } from './bulk.js';
import { h, state } from './ui.js';

/** What is shown of a longer value until it is unfolded. */
const FOLDED_LINES = 3;
const FOLDED_CHARACTERS = 100;

/**
 * Everything that a cell shows. It is drawn again only if this changes.
 * @typedef {object} Look
 * @property {'stored' | 'missing' | 'unknown' | 'put' | 'delete' | 'copy'} status
 * @property {string} [mark] What the draft does.
 * @property {boolean} isConflict
 * @property {string} [type]
 * @property {string} [value] Only while it is revealed.
 * @property {boolean} isUnfolded
 * @property {string} [failure]
 * @property {object[]} rights Those in its own environment and the next, on which its buttons depend.
 */

export class Cell {
  /** @type {HTMLElement | undefined} */
  editor;
  /** @type {((cell: Cell, look: Look) => HTMLElement) | undefined} Set once the cell is pointed at or selected. Most cells never are. */
  #toolsOf;
  #drawn = '';
  /** @type {object | undefined} The reading that is unfolded. The next one starts folded again. */
  #unfolded;

  /**
   * @param {import('./application_values.js').Sheet} sheet
   * @param {number} column
   * @param {string} name
   */
  constructor(sheet, column, name) {
    this.sheet = sheet;
    this.column = column;
    this.name = name;
    this.environment = sheet.environments[column];
    /** @type {HTMLElement} */
    this.element = h('td', { role: 'gridcell', tabindex: '-1', 'data-path': this.environment.path });
  }

  get edit() {
    return this.sheet.draft.get(this.environment.path, this.name);
  }

  get isRevealed() {
    return this.environment.shown.get(this.name)?.value !== undefined;
  }

  async equip() {
    this.#toolsOf ??= (await import('./application_tools.js')).toolsOf;
    this.draw();
  }

  /** @param {import('./application_tools.js').Action} action */
  async run(action) {
    if (this.element.ariaBusy) return;
    this.element.ariaBusy = 'true';
    await this.sheet.attempt(async () => (await import('./application_actions.js'))[action](this));
    this.element.ariaBusy = null;
  }

  draw() {
    const look = this.#look();
    const drawn = this.editor ? 'editor' : JSON.stringify([look, Boolean(this.#toolsOf)]);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;

    // The buttons are visible only while the cell has the focus, so it holds the focus while they are replaced.
    const { element } = this;
    const focused = element.contains(document.activeElement) ? document.activeElement : undefined;
    if (focused) element.focus({ preventScroll: true });
    element.className = this.editor ? 'editing' : `${look.status}${look.value === undefined ? '' : ' revealed'}`;
    element.replaceChildren(...(this.editor ? [this.editor] : [contentOf(look, () => this.#toggleFold()), this.#toolsOf?.(this, look) ?? '']));
    const action = focused?.getAttribute('data-action');
    if (action) /** @type {HTMLElement | null} */ (element.querySelector(`[data-action=${action}]`))?.focus();
  }

  #toggleFold() {
    this.#unfolded = this.#look().isUnfolded ? undefined : this.environment.shown.get(this.name);
    this.draw();
  }

  /** @returns {Look} */
  #look() {
    const { environment, edit, name } = this;
    const entry = environment.entries?.get(name);
    const reading = environment.shown.get(name);
    const { value, failure } = reading ?? {};
    const stored = entry ? 'stored' : environment.entries ? 'missing' : 'unknown';
    const marks = { put: environment.lacks(name) ? 'New' : 'Changed', delete: 'To delete', copy: `From ${edit?.SourcePath}` };
    return {
      status: edit?.Action ?? stored,
      mark: edit && marks[edit.Action],
      isConflict: Boolean(edit && environment.entries) && JSON.stringify(edit?.Seen) !== JSON.stringify(environment.seenOf(name)),
      type: entry?.type,
      value,
      isUnfolded: reading !== undefined && reading === this.#unfolded,
      failure: failure && (isDenial(failure) ? 'You may not read it' : 'Failed to read it'),
      rights: this.sheet.environments.slice(this.column, this.column + 2).map(({ why, entries }) => ({ ...why, isListed: Boolean(entries) })),
    };
  }
}

/** @type {(look: Look, toggleFold: () => void) => HTMLElement} */
function contentOf({ status, mark, isConflict, value, isUnfolded, failure }, toggleFold) {
  if (status === 'missing') return state('warn', 'Missing');
  if (status === 'unknown') return h('span', { class: 'muted' }, 'Unknown');

  const hidden = () => (failure ? state('bad', failure) : h('span', { class: 'dots', role: 'img', 'aria-label': 'Hidden value' }, HIDDEN));
  const text = value === undefined ? hidden() : foldable(value.replaceAll('\r', '␍'), isUnfolded, toggleFold);
  return h('div', { class: 'content' }, text, mark && h('span', { class: 'tag on' }, mark), isConflict && state('bad', 'Conflict'));
}

/** @type {(value: string, isUnfolded: boolean, toggleFold: () => void) => HTMLElement[]} */
function foldable(value, isUnfolded, toggleFold) {
  const firstLines = value.split('\n', FOLDED_LINES).join('\n');
  const beginning = [...firstLines].slice(0, FOLDED_CHARACTERS).join('');
  if (beginning === value) return [h('code', { class: 'value' }, value || h('span', { class: 'muted' }, '(empty)'))];

  const attributes = { type: 'button', class: 'plain slim fold', 'data-action': 'fold', 'aria-expanded': String(isUnfolded), onclick: toggleFold };
  return [h('code', { class: 'value' }, isUnfolded ? value : `${beginning}…`), h('button', attributes, isUnfolded ? 'Fold' : 'Unfold')];
}
