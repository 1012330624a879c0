// Shows the lines in which two values differ.

import { indented, isContainer } from './json_text.js';
import { h } from './ui.js';

/** Unchanged lines that are shown before and after a change. */
const CONTEXT_LINES = 3;
/** Cells of the comparison table, 2 bytes each. A larger change is shown as one removed and one added block. */
const CELLS_MAX = 4_000_000;

/** @typedef {['same' | 'del' | 'ins', string]} Line */

/**
 * Two JSON documents are compared member by member, even if each is stored on one line.
 * @param {string} before
 * @param {string} after
 */
export function difference(before, after) {
  if (before === after) return h('p', { class: 'muted' }, 'The value did not change.');
  const unfolded = isContainer(before) && isContainer(after) ? [before, after].map(unfold) : [before, after];
  const isLayout = unfolded[0] === unfolded[1];
  const [a, b] = (isLayout ? [before, after] : unfolded).map((text) => text.replaceAll('\r', '␍').split('\n'));
  const lines = h('code', { class: 'secret difference', tabindex: '0' }, shortened(compare(a, b)));
  return isLayout ? h('div', { class: 'stack near' }, h('p', {}, 'Only white space changed.'), lines) : lines;
}

/**
 * Puts each member on its own line, and each line of a string.
 * @param {string} json
 */
const unfold = (json) => indented(json).replace(/\\./g, (escape) => (escape === '\\n' ? '\\n\n' : escape));

/**
 * @param {string[]} a
 * @param {string[]} b
 * @returns {Line[]}
 */
function compare(a, b) {
  const shared = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (head < shared && a[head] === b[head]) head++;
  while (head + tail < shared && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  const [removed, added] = [a, b].map((lines) => lines.slice(head, lines.length - tail));
  const changed = removed.length * added.length > CELLS_MAX ? [...marked('del', removed), ...marked('ins', added)] : align(removed, added);
  return [...marked('same', a.slice(0, head)), ...changed, ...marked('same', a.slice(a.length - tail))];
}

/** @type {(kind: Line[0], lines: string[]) => Line[]} */
const marked = (kind, lines) => lines.map((line) => [kind, line]);

/**
 * Aligns the lines by their longest common subsequence.
 * @param {string[]} a
 * @param {string[]} b
 */
function align(a, b) {
  const common = Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
  }
  /** @type {Line[]} */
  const lines = [];
  for (let i = 0, j = 0; i < a.length || j < b.length; ) {
    if (a[i] === b[j]) {
      lines.push(['same', a[i++]]);
      j++;
    } else if (i < a.length && (j >= b.length || common[i + 1][j] >= common[i][j + 1])) lines.push(['del', a[i++]]);
    else lines.push(['ins', b[j++]]);
  }
  return lines;
}

/**
 * Returns the elements of the lines. Unchanged lines far from a change are only counted.
 * @param {Line[]} lines
 */
function shortened(lines) {
  const shown = document.createDocumentFragment();
  const isFar = lines.map((_, at) => lines.slice(Math.max(at - CONTEXT_LINES, 0), at + CONTEXT_LINES + 1).every(([kind]) => kind === 'same'));
  let omitted = 0;
  lines.forEach(([kind, text], at) => {
    if (isFar[at] && isFar[at + 1]) omitted++;
    else if (omitted) {
      shown.append(h('span', { class: 'same muted' }, `… ${omitted + 1} unchanged lines`));
      omitted = 0;
    } else shown.append(kind === 'same' ? h('span', { class: 'same' }, text || ' ') : h(kind, {}, text));
  });
  return shown;
}
