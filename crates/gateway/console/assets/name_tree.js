// The rows of a list whose names have slashes: a tree of folders, or the matches of a search.

import { h, icon, table } from './ui.js';

const FOLDER = 'M1.5 4.5v8h13v-7H8L6.5 3.5h-5Z';
const CHEVRON = 'M6 4l4 4-4 4';

/** @typedef {{ path: string } & Record<string, any>} Entry An item of AWS's list. `path` is its name with all folders. */

/**
 * How a service shows its entries.
 * @typedef {object} Layout
 * @property {string} title
 * @property {string} noun
 * @property {[string, string][]} columns The heading and class of each column after the name.
 * @property {(entry: Entry) => string} href
 * @property {(path: string) => string} folderHref
 * @property {(entry: Entry) => unknown} below What is shown below the name.
 * @property {(entry: Entry) => unknown[]} cells
 * @property {(entries: Entry[]) => unknown} [summary] What a folder shows in the second column.
 */

/** @type {(count: number, noun: string, suffix?: string) => string} */
export const counted = (count, noun, suffix = '') => `${count.toLocaleString('en')}${suffix} ${noun}${count === 1 && !suffix ? '' : 's'}`;

/**
 * Returns the folder directly below `parent` that contains `path`, or `path` itself.
 * @type {(parent: string, path: string) => string}
 */
export const childOf = (parent, path) => path.slice(0, path.indexOf('/', parent.length) + 1 || undefined);

export class NameTree {
  #layout;
  #root;
  #isOpenAtFirst;
  /** @type {Set<string>} The folders that the user has opened or closed. */
  #toggled = new Set();
  /** @type {Map<string, HTMLTableRowElement>} Rows are reused, so that they keep the focus while the list grows. */
  #rows = new Map();
  #redraw = () => {};

  /**
   * @param {Layout} layout
   * @param {string} root
   * @param {boolean} isOpenAtFirst
   */
  constructor(layout, root, isOpenAtFirst) {
    this.#layout = layout;
    this.#root = root;
    this.#isOpenAtFirst = isOpenAtFirst;
    this.element = table(layout.title, ['Name', ...layout.columns], []);
  }

  /**
   * @param {Entry[]} entries
   * @param {Set<string>} partial Folders that have more entries than these.
   */
  showTree(entries, partial) {
    this.#redraw = () => this.#replace(this.#level(entries, this.#root, 0, partial));
    this.#redraw();
  }

  /** @param {Entry[]} entries */
  showMatches(entries) {
    this.#replace(entries.toSorted((a, b) => (a.path < b.path ? -1 : 1)).map((entry) => this.#leaf(entry, 0, true)));
  }

  /** @param {HTMLTableRowElement[]} rows */
  #replace(rows) {
    const [body, wanted] = [this.element.querySelector('tbody'), new Set(rows)];
    for (const row of Array.from(body.rows)) if (!wanted.has(row)) row.remove();
    let next = body.firstChild;
    for (const row of rows) {
      if (row === next) next = row.nextSibling;
      else body.insertBefore(row, next);
    }
    this.element.hidden = !rows.length;
  }

  /** @type {(entries: Entry[], parent: string, depth: number, partial: Set<string>) => HTMLTableRowElement[]} */
  #level(entries, parent, depth, partial) {
    return [...Map.groupBy(entries, ({ path }) => childOf(parent, path))].flatMap(([path, inside]) => {
      if (path === parent || !path.endsWith('/')) return [this.#leaf(inside[0], depth, false)];
      const isOpen = !partial.has(path) && this.#isOpenAtFirst !== this.#toggled.has(path);
      const row = this.#row(`folder ${path}`, depth, () => this.#folder(path, path.slice(parent.length, -1) || '/'));
      const toggle = /** @type {HTMLButtonElement} */ (row.querySelector('button'));
      toggle.ariaExpanded = String(isOpen);
      toggle.disabled = partial.has(path);
      row.querySelector('.count')?.replaceChildren(counted(inside.length, this.#layout.noun, partial.has(path) ? '+' : ''));
      row.cells[1].replaceChildren(h('span', {}, !isOpen && this.#layout.summary?.(inside)));
      return [row, ...(isOpen ? this.#level(inside, path, depth + 1, partial) : [])];
    });
  }

  /** @type {(path: string, name: string) => unknown[]} */
  #folder(path, name) {
    const onclick = () => {
      if (!this.#toggled.delete(path)) this.#toggled.add(path);
      this.#redraw();
    };
    const toggle = h('button', { type: 'button', 'aria-label': `Folder ${name}`, onclick }, icon(CHEVRON, 14));
    const label = h('span', {}, h('a', { href: this.#layout.folderHref(path) }, name), ' ', h('span', { class: 'count small muted' }));
    return [h('div', { class: 'leaf' }, toggle, icon(FOLDER), label)];
  }

  /** @type {(entry: Entry, depth: number, hasFolder: boolean) => HTMLTableRowElement} */
  #leaf(entry, depth, hasFolder) {
    return this.#row(`${hasFolder ? 'match' : 'leaf'} ${entry.path}`, depth, () => {
      const folder = entry.path.replace(/[^/]*$/, '');
      const name = entry.path.slice(folder.length);
      const link = h('a', { class: 'whole', href: this.#layout.href(entry), 'data-path': hasFolder && name && folder }, name || folder);
      return [h('div', { class: 'leaf end' }, h('div', {}, link, this.#layout.below(entry))), ...this.#layout.cells(entry)];
    });
  }

  /** @type {(key: string, depth: number, content: () => unknown[]) => HTMLTableRowElement} */
  #row(key, depth, content) {
    const known = this.#rows.get(key);
    if (known) return known;
    const [name, ...cells] = content();
    const row = h('tr', {}, h('td', {}, name), this.#layout.columns.map(([, kind], index) => h('td', { class: kind }, cells[index])));
    row.style.setProperty('--depth', depth);
    this.#rows.set(key, row);
    return row;
  }
}
