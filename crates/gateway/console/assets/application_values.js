// The tab "Values": the filter, the grid, and the bar of the draft.

import { draftOf } from './application_draft.js';
import { Environment, isDenial } from './application_environment.js';
import { Grid } from './application_grid.js';
import { Refusal } from './aws.js';
import { countOf } from './bulk.js';
import { button, check, h, problem } from './ui.js';

/** Rows that are drawn until "Show all". The filter searches all names. */
const FIRST_ROWS = 100;

/** @typedef {import('./application_address.js').Address} Address */

/** @param {Address} address */
export async function valuesOf(address) {
  const { usageBar } = await import('./application_usage.js');
  const sheet = new Sheet(address, usageBar);
  await sheet.reload();
  return sheet.element;
}

export class Sheet {
  #showsAll = false;
  #usage;
  #filter = h('input', { class: 'filter', type: 'search', placeholder: 'Filter names', 'aria-label': 'Filter names', 'data-filter': true, oninput: () => this.draw() });
  #onlyMissing = check('Only missing', 'missing', { onchange: () => this.draw() });
  #summary = h('p', { class: 'muted number', role: 'status' });
  #add = button('Add a name…', async () => (await import('./application_add.js')).askToAdd(this));
  #more = button('Show all', () => this.#showAll());
  #hint = h('p', { class: 'small muted' }, 'Point at a value, or select it, to show, copy, edit or promote it. Each read is recorded.');
  #none = h('p', {}, 'There are no values yet. Import a .env, JSON or YAML file, or add a name.');
  #notes = h('div', { class: 'stack near' });
  #error = h('div', { class: 'error' });
  #count = h('strong', { role: 'status' });
  #bar = h('div', { class: 'draft row' }, this.#count,
    button('Discard…', async () => (await import('./application_leave.js')).askToDiscard(() => this.draw()), { kind: 'plain' }),
    button('Review and save…', () => this.attempt(async () => (await import('./application_review.js')).review(this)), { kind: 'primary' }));

  /**
   * @param {Address} address
   * @param {typeof import('./application_usage.js').usageBar} usageBar
   */
  constructor(address, usageBar) {
    this.kind = address.kind;
    this.environments = address.paths.map((path) => new Environment(address.kind, path));
    this.draft = draftOf(address);
    this.grid = new Grid(this);
    this.#usage = usageBar(address, this.environments);
    this.element = h('div', { class: 'sheet stack' },
      this.#usage.element,
      h('div', { class: 'row far' }, this.#filter, this.#onlyMissing, this.#summary, this.#add),
      this.#notes,
      this.grid.element,
      this.#none,
      h('div', { class: 'row far' }, this.#more, this.#hint),
      h('div', { class: 'dock' }, this.#error, this.#bar));
  }

  /** Lists the names again. */
  async reload() {
    await Promise.all(this.environments.map((environment) => environment.list()));
    const unread = this.environments.filter(({ needsRead, isReadRequested }) => needsRead && !isReadRequested);
    const failed = this.environments.filter(({ failure }) => failure);
    this.#notes.replaceChildren(...(unread.length ? [this.#offerToRead(unread)] : []), ...failed.map((environment) => this.#failureNote(environment)));
    this.#usage.draw();
    this.draw();
  }

  /**
   * Lists the names again, also where that is a read of the values.
   * @param {Environment[]} environments
   */
  readNames(environments) {
    for (const environment of environments) environment.isReadRequested = true;
    return this.reload();
  }

  /** Updates the page after any change of the names, the draft or the filter. */
  draw() {
    const { edits } = this.draft;
    const edited = new Set(edits.map(({ Name }) => Name));
    const listed = this.environments.flatMap(({ entries }) => [...(entries?.keys() ?? [])]);
    const names = [...new Set([...listed, ...edited])].sort();
    const incomplete = names.filter((name) => this.environments.some((environment) => environment.lacks(name)));

    const words = this.#filter.value.toLowerCase().split(/\s+/);
    const candidates = this.#onlyMissing.querySelector('input').checked ? incomplete : names;
    const matches = candidates.filter((name) => words.every((/** @type {string} */ word) => name.toLowerCase().includes(word)));
    const drawn = matches.filter((name, index) => this.#showsAll || index < FIRST_ROWS || edited.has(name));
    this.grid.draw(drawn);

    const isKnown = this.environments.some(({ entries }) => entries);
    const total = `${matches.length < names.length ? `${matches.length} of ` : ''}${countOf(names.length, 'name')}`;
    setText(this.#summary, isKnown ? `${total}${incomplete.length ? `, ${incomplete.length} missing somewhere` : ''}` : 'The names are not known yet.');
    this.#add.hidden = !this.environments.some(({ entries, why }) => entries && !why.write);
    this.#none.hidden = names.length > 0 || this.#add.hidden || !this.environments.every(({ entries }) => entries);
    this.#hint.hidden = !drawn.length;
    this.#more.hidden = drawn.length === matches.length;
    setText(this.#more, `Show all ${matches.length}`);
    this.#bar.hidden = !edits.length;
    setText(this.#count, countOf(edits.length, 'unsaved change'));
  }

  /**
   * Does what the user has asked for, and shows its error.
   * @param {() => unknown} work
   */
  async attempt(work) {
    this.#error.replaceChildren();
    try {
      await work();
    } catch (cause) {
      this.#error.replaceChildren(problem(cause), button('Dismiss', () => this.#error.replaceChildren(), { kind: 'plain slim' }));
    }
    this.draw();
  }

  clearFilter() {
    this.#filter.value = '';
    this.#onlyMissing.querySelector('input').checked = false;
  }

  /** @param {Environment[]} unread */
  #offerToRead(unread) {
    const reason = this.kind === 'Secret' ? 'The names are inside the secrets.' : 'You may not list parameters, but a read of a path also returns its names.';
    const read = button('Read the names', () => this.readNames(unread), { kind: 'primary' });
    return h('div', { class: 'offer row' }, h('p', {}, `${reason} Reading them is recorded. The values stay hidden.`), read);
  }

  /**
   * The head of a column names a denial, and its details are folded. Any other error is shown at once.
   * @param {Environment} environment
   */
  #failureNote({ path, failure }) {
    const cause = failure instanceof Refusal ? failure : new Refusal('Invalid', failure?.message);
    const note = problem(cause, `The names of ${path} are not known`);
    if (isDenial(failure)) return h('details', {}, h('summary', {}, `Why ${path} is not shown`), note);
    note.append(h('div', {}, button('Try again', () => this.reload(), { kind: 'slim' })));
    return note;
  }

  #showAll() {
    const last = this.grid.names.at(-1);
    this.#showsAll = true;
    this.draw();
    if (last !== undefined) this.grid.focus(last, 0);
  }
}

/**
 * A screen reader would repeat a status whose text is set again.
 * @type {(element: HTMLElement, text: string) => void}
 */
function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}
