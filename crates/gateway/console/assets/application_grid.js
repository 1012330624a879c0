// The table of an application: names in rows, environments in columns. It is one stop for Tab, and the arrow keys move in it.

import { Cell } from './application_cell.js';
import { columnHead } from './application_column.js';
import { h } from './ui.js';

/** @type {Record<string, { rows: number, columns: number }>} */
const MOVES = {
  ArrowUp: { rows: -1, columns: 0 },
  ArrowDown: { rows: 1, columns: 0 },
  ArrowLeft: { rows: 0, columns: -1 },
  ArrowRight: { rows: 0, columns: 1 },
};

export class Grid {
  /** @type {string[]} Those of the rows that are drawn. */
  names = [];
  /** @type {Map<string, { element: HTMLElement, cells: Cell[] }>} */
  #rows = new Map();
  /** @type {WeakMap<Element, Cell>} */
  #cells = new WeakMap();
  /** @type {Cell | undefined} The cell that Tab stops at. */
  #current;
  #sheet;
  #heads;
  #body = h('tbody', {
    onpointerover: (/** @type {Event} */ event) => this.#cellOf(event)?.equip(),
    onfocusin: (/** @type {Event} */ event) => this.#select(this.#cellOf(event)),
    onkeydown: (/** @type {KeyboardEvent} */ event) => this.#onKey(event),
  });

  /** @param {import('./application_values.js').Sheet} sheet */
  constructor(sheet) {
    this.#sheet = sheet;
    this.#heads = sheet.environments.map((_, column) => columnHead(sheet, column));
    // A narrow window changes the display of the table, and browsers then drop its implicit roles.
    const titles = h('tr', { role: 'row' }, h('th', { role: 'columnheader' }, 'Name'), this.#heads.map(({ element }) => element));
    const table = h('table', { role: 'grid', 'aria-label': 'Values' }, h('thead', {}, titles), this.#body);
    this.element = h('div', { class: sheet.environments.length > 4 ? 'grid many' : 'grid' }, table);
  }

  /** @param {string[]} names */
  draw(names) {
    const rows = names.map((name) => this.#rows.get(name) ?? this.#newRow(name));
    for (const cell of rows.flatMap(({ cells }) => cells)) cell.draw();

    // Rows that stay are not moved, so that they keep the focus.
    const wanted = new Set(names);
    for (const name of this.names) if (!wanted.has(name)) this.#removeRow(name);
    let next = this.#body.firstChild;
    for (const { element } of rows) {
      if (element === next) next = next.nextSibling;
      else this.#body.insertBefore(element, next);
    }

    this.names = names;
    for (const head of this.#heads) head.draw();
    if (!this.#current?.element.isConnected) this.#select(rows[0]?.cells[0]);
  }

  /** @type {(name: string, column: number) => void} */
  focus(name, column) {
    this.#rows.get(name)?.cells[column]?.element.focus();
  }

  /** @param {string} name */
  #newRow(name) {
    const cells = this.#sheet.environments.map((_, column) => new Cell(this.#sheet, column, name));
    for (const cell of cells) this.#cells.set(cell.element, cell);
    const toggle = () => this.#sheet.attempt(async () => (await import('./application_actions.js')).toggleRow(cells));
    // With a keyboard, each cell has its own button.
    const compare = h('button', { type: 'button', class: 'plain slim', tabindex: '-1', title: 'Show or hide it in all environments', onclick: toggle }, 'Compare');
    const title = h('th', { role: 'rowheader' }, h('div', {}, h('code', {}, name || '""'), cells.length > 1 && compare));
    const row = { element: h('tr', { role: 'row' }, title, cells.map(({ element }) => element)), cells };
    this.#rows.set(name, row);
    return row;
  }

  /** @param {string} name */
  #removeRow(name) {
    this.#rows.get(name)?.element.remove();
    this.#rows.delete(name);
  }

  /** @param {Event} event */
  #cellOf({ target }) {
    const element = /** @type {Element} */ (target).closest('td');
    return element ? this.#cells.get(element) : undefined;
  }

  /** @param {Cell} [cell] */
  #select(cell) {
    if (!cell) return;
    if (this.#current) this.#current.element.tabIndex = -1;
    this.#current = cell;
    cell.element.tabIndex = 0;
    cell.equip();
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const cell = this.#cellOf(event);
    if (!cell || event.target instanceof HTMLTextAreaElement || event.altKey || event.ctrlKey || event.metaKey) return;
    const move = MOVES[event.key];
    if (move) this.focus(this.names[this.names.indexOf(cell.name) + move.rows], cell.column + move.columns);
    else if (event.key === 'Enter' && event.target === cell.element) cell.run('edit');
    else return;
    event.preventDefault();
  }
}
