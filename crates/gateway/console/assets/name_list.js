// Browses and searches secrets or parameters. One request draws the list, and further pages are read while it is shown.

import { childOf, counted, NameTree } from './name_tree.js';
import { button, h, show } from './ui.js';

/** Folders of a longer list are closed at first. */
const OPEN_ENTRIES_MAX = 40;
/** Rows that a list has at first, and that "Show more" adds. */
const STEP_ROWS = 50;
/** Requests for one such step. A request examines up to 1,000 names. */
const STEP_REQUESTS_MAX = 120;
const TYPING_PAUSE_MS = 250;

/** @typedef {import('./name_tree.js').Entry} Entry */

/**
 * @typedef {object} Page
 * @property {Entry[]} entries
 * @property {Reader} [next] Missing on the last page.
 * @property {(folder: string) => Reader | undefined} [skip] Continues after a folder, without reading the rest of it.
 */

/** @typedef {() => Promise<Page>} Reader */

/**
 * @typedef {object} Source
 * @property {string} path The folder.
 * @property {Page} first The first page of its entries, by name.
 * @property {string} hint What the search finds.
 * @property {(terms: string[]) => Reader} search
 * @property {(entry: Entry, terms: string[]) => boolean} matches Searches the entries that are loaded already.
 */

/** The pages of a listing or search that have been read. */
class Results {
  /** @type {Map<string, Entry>} */
  entries = new Map();
  /** @type {Set<string>} */
  skipped = new Set();
  /** @type {Reader | undefined} */
  next;
  /** The folder or entry with which the last page ended. */
  last = '';
  isReading = false;

  /** @param {string} path */
  constructor(path) {
    this.path = path;
  }

  /** @param {Page} page */
  add({ entries, next, skip }) {
    const known = this.entries.size;
    for (const entry of entries) this.entries.set(entry.path, entry);
    this.next = next;
    if (this.entries.size === known) return;
    const [previous, children] = [this.last, entries.map(({ path }) => childOf(this.path, path))];
    this.last = children[children.length - 1];
    // A folder that fills a page, and began before it, would hold up all that follow.
    const after = next && children[0] === this.last && previous === this.last && skip?.(this.last);
    if (!after) return;
    this.skipped.add(this.last);
    this.next = after;
  }
}

/**
 * @param {import('./name_tree.js').Layout} layout
 * @param {Source} source
 */
export function nameList(layout, { path, first, hint, search, matches }) {
  const listing = new Results(path);
  listing.add(first);
  let shown = listing;
  let timer = 0;
  const tree = new NameTree(layout, path, !first.next && first.entries.length <= OPEN_ENTRIES_MAX);
  const label = `Search ${layout.noun}s`;
  const input = h('input', { class: 'filter', type: 'search', placeholder: label, 'aria-label': label, 'aria-describedby': 'searched', 'data-filter': true });
  const status = h('p', { class: 'muted', role: 'status', tabindex: '-1' });
  const more = button('Show more', () => read(shown, rowCount(shown) + STEP_ROWS));
  const searchRow = h('div', { class: 'row far' }, input, h('small', { id: 'searched', class: 'hint' }, hint));
  const place = h('div', { class: 'stack names' }, searchRow, tree.element, h('div', { class: 'row far' }, status, more));

  /** @param {Results} results */
  const rowCount = (results) => (results === listing ? new Set([...listing.entries.keys()].map((one) => childOf(path, one))) : results.entries).size;
  const draw = () => {
    const entries = [...shown.entries.values()];
    if (shown === listing) tree.showTree(entries, new Set([...listing.skipped, listing.next ? listing.last : '']));
    else tree.showMatches(entries);
    const count = counted(entries.length, layout.noun, shown.skipped.size ? '+' : '') + (shown === listing ? '' : ' found');
    status.textContent = shown.isReading ? (shown === listing ? 'Loading…' : 'Searching…') : `${count}${shown.next ? ' so far' : ''}.`;
    if (!shown.next && document.activeElement === more) status.focus();
    more.hidden = !shown.next || (shown.isReading && !more.ariaBusy);
  };
  /** @type {(results: Results, rows: number) => Promise<void>} */
  const read = async (results, rows) => {
    results.isReading = true;
    try {
      for (let requests = 0; results.next && requests < STEP_REQUESTS_MAX && rowCount(results) < rows; requests++) {
        if (results !== shown || !place.isConnected) break;
        draw();
        const reader = results.next;
        const page = await reader();
        if (results.next === reader) results.add(page);
      }
    } catch (cause) {
      if (results === shown) show(place, cause);
    }
    results.isReading = false;
    if (results === shown) draw();
  };
  /** @param {number} pause */
  const start = (pause) => {
    const terms = input.value.split(/\s+/).filter(Boolean);
    shown = terms.length ? new Results(path) : listing;
    if (terms.length) shown.add({ entries: [...listing.entries.values()].filter((entry) => matches(entry, terms)), next: search(terms) });
    shown.isReading = Boolean(shown.next);
    show(place);
    draw();
    clearTimeout(timer);
    timer = window.setTimeout(() => {
      if (place.isConnected) keepInAddress(input.value);
      read(shown, (shown === listing ? 0 : shown.entries.size) + STEP_ROWS);
    }, pause);
  };
  input.addEventListener('input', () => start(TYPING_PAUSE_MS));
  input.value = new URLSearchParams(location.search).get('search') ?? '';
  start(0);
  return place;
}

/**
 * The browser's Back button then returns to the matches.
 * @param {string} search
 */
function keepInAddress(search) {
  const address = new URL(location.href);
  if (search) address.searchParams.set('search', search);
  else address.searchParams.delete('search');
  if (!document.querySelector('.busy')) history.replaceState(null, '', address);
}

/**
 * True if each term is in one of the strings, in any case.
 * @param {(string | undefined)[]} strings
 * @param {string[]} terms
 */
export function containsAll(strings, terms) {
  const text = strings.join('\n').toLowerCase();
  return terms.every((term) => text.includes(term.toLowerCase()));
}
