// Reads and edits JSON as text. JSON.parse rounds numbers, reorders names and drops duplicates, so here it only validates
// and decodes single strings.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g;
/** Without a limit, the indentation of deeply nested text grows quadratically. */
const INDENT_LEVELS_MAX = 32;

/**
 * A member of an object or an item of an array. Each part is as written, and together they are the entry's whole text.
 * @typedef {object} Entry
 * @property {string} lead The comma and white space before it. Empty for the first entry.
 * @property {string} name With its quotes. Empty for an item.
 * @property {string} colon With the white space around it. Empty for an item.
 * @property {string} value
 */

/** @typedef {{ open: string, entries: Entry[], close: string }} Container */

/**
 * Splits a valid JSON object or array into its entries, and the text before and after them.
 * @param {string} text
 * @returns {Container}
 */
export function split(text) {
  /** @type {Entry[]} */
  const entries = [];
  /** @type {RegExpExecArray[]} */
  let tokens = [];
  let [depth, open, end] = [0, '', 0];
  for (const token of text.matchAll(TOKEN)) {
    if ('}]'.includes(token[0])) depth--;
    if (depth > 1 || (depth === 1 && token[0] !== ',')) tokens.push(token);
    else if (tokens.length) {
      const [first, last] = [tokens[0], tokens[tokens.length - 1]];
      const [name, start] = tokens[1]?.[0] === ':' ? [first[0], tokens[2].index] : ['', first.index];
      const lead = text.slice(end, first.index);
      if (!entries.length) open = lead;
      end = last.index + last[0].length;
      entries.push({ lead: entries.length ? lead : '', name, colon: text.slice(first.index + name.length, start), value: text.slice(start, end) });
      tokens = [];
    }
    if ('{['.includes(token[0])) depth++;
  }
  if (!entries.length) [open, end] = [text.slice(0, text.search(/[}\]]/)), text.search(/[}\]]/)];
  return { open, entries, close: text.slice(end) };
}

/**
 * The inverse of `split`. An entry without a lead gets that of its neighbours.
 * @param {Container} container
 */
export function join({ open, entries, close }) {
  const usual = entries.findLast(({ lead }) => lead)?.lead ?? `,${open.trimStart().slice(1)}`;
  return open + entries.map(({ lead, name, colon, value }, index) => (index ? lead || usual : '') + name + colon + value).join('') + close;
}

/** @param {string} text */
export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @param {string} text */
export const isObject = (text) => text.trimStart().startsWith('{') && isJson(text);

/** @param {string} text */
export const isContainer = (text) => /^\s*[{[]/.test(text) && isJson(text);

/** @param {string} value A JSON value. */
export const isString = (value) => value.startsWith('"');

/**
 * Returns the content of a string, and any other value as written.
 * @param {string} value
 * @returns {string}
 */
export const decoded = (value) => (isString(value) ? JSON.parse(value) : value);

/**
 * Returns a JSON string with another content. The characters before and after the change keep their escapes.
 * @param {string} string
 * @param {string} content
 */
export function withContent(string, content) {
  const previous = decoded(string);
  if (previous === content) return string;
  const written = string.slice(1, -1).match(/\\u.{4}|\\.|./gs) ?? []; // one for each UTF-16 code unit
  const shared = Math.min(previous.length, content.length);
  let [head, tail] = [0, 0];
  while (head < shared && previous[head] === content[head]) head++;
  if (/[\ud800-\udbff]/.test(content.charAt(head - 1))) head--;
  while (head + tail < shared && previous.at(-1 - tail) === content.at(-1 - tail)) tail++;
  if (/[\udc00-\udfff]/.test(content.charAt(content.length - tail))) tail--;
  const changed = JSON.stringify(content.slice(head, content.length - tail)).slice(1, -1);
  return `"${written.slice(0, head).join('')}${changed}${written.slice(written.length - tail).join('')}"`;
}

/**
 * Indents valid JSON. Only the white space between its tokens changes.
 * @param {string} text
 */
export function indented(text) {
  let [result, depth, previous] = ['', 0, ':'];
  for (const [token] of text.matchAll(TOKEN)) {
    const [opened, closes] = ['{['.includes(previous), '}]'.includes(token)];
    depth += Number(opened) - Number(closes);
    if (opened !== closes || previous === ',') result += `\n${'  '.repeat(Math.min(depth, INDENT_LEVELS_MAX))}`;
    result += token === ':' ? ': ' : token;
    previous = token;
  }
  return result;
}
