// The page that saves the values of a path as a file. The file is flat, because `db` and `db/host` can both have a value.

import { Refusal } from './aws.js';
import { countOf, pathField, readPlace } from './bulk.js';
import { download } from './download.js';
import { field, form, h, head } from './ui.js';

const FORMATS = [['env', '.env'], ['json', 'JSON'], ['yaml', 'YAML']];

/** @typedef {import('./bulk.js').Entry & { name: string }} Setting */

/** @type {(store: import('./bulk.js').Store, path: string) => unknown[]} */
export function page(store, path) {
  const output = h('div', { class: 'stack near', role: 'status' });
  /** @param {Record<string, string>} values */
  const save = async ({ folder, format }) => {
    const place = store.place(folder);
    const { noun } = place;
    const entries = await readPlace(place, output);
    if (!entries.size) throw rejection(`${folder} has no ${noun}s.`);
    const settings = [...entries].map(([name, entry]) => ({ ...entry, name })).sort((a, b) => (a.name < b.name ? -1 : 1));
    const file = `${folder.split('/').filter(Boolean).join('-') || store.room}.${format}`;
    download(file, serialize(settings, format));

    output.append(h('p', {}, `Exported ${countOf(settings.length, noun)} as ${file}.`));
    const renamed = settings.filter(({ name }) => format === 'env' && variableOf(name) !== name).map(({ name }) => name);
    if (renamed.length) output.append(h('p', {}, `Renamed ${countOf(renamed.length, noun)}, such as ${renamed[0]} to ${variableOf(renamed[0])}. JSON and YAML keep all names.`));
  };
  const fields = form('Download', save, [
    pathField('Path', 'folder', path, store.hint),
    field('Format', 'format', { options: FORMATS }),
    h('p', {}, 'The file is not encrypted. Every value in it is recorded as read by you.'),
  ]);
  return [head(`Export ${store.room}`, { crumbs: store.crumbs(path) }), h('div', { class: 'stack' }, fields, output)];
}

/** @param {string} message */
const rejection = (message) => new Refusal('Not exported', message);

/** @type {(settings: Setting[], format: string) => string} */
function serialize(settings, format) {
  for (const { name, value, type } of settings) {
    if (type === 'Binary') throw rejection(`${name} is binary, and the file holds text.`);
    if (!value.isWellFormed()) throw rejection(`${name} has half of a surrogate pair, which UTF-8 cannot store.`);
  }
  if (format === 'env') return serializeEnv(settings);
  const pairs = settings.map(({ name, value, type }) => `${quote(name)}: ${format === 'json' && type === 'Json' ? value : quote(value)}`);
  return format === 'json' ? `{\n  ${pairs.join(',\n  ')}\n}\n` : `---\n${pairs.join('\n')}\n`;
}

/**
 * Quotes for JSON and YAML. It also escapes the characters that YAML forbids and those that control a terminal.
 * @param {string} text
 */
const quote = (text) => JSON.stringify(text).replace(/[\p{Cc}\u2028\u2029\ufeff\ufffe\uffff]/gu, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** @param {string} name */
const variableOf = (name) => name.replace(/\W/gu, '_');

/** @param {Setting[]} settings */
function serializeEnv(settings) {
  const names = new Map();
  let text = '';
  for (const { name, value } of settings) {
    const variable = variableOf(name);
    if (!name) throw rejection('A name is empty. Use JSON.');
    if (value.includes('\0')) throw rejection(`${name} has a NUL, which no variable can hold. Use JSON.`);
    // A shell would take the line for a command, and print it with its value.
    if (/^\d/.test(variable)) throw rejection(`${name} begins with a digit, which no variable of a shell can. Use JSON.`);
    if (names.has(variable)) throw rejection(`${names.get(variable)} and ${name} would both be ${variable}. Use JSON.`);
    names.set(variable, name);
    // Few dotenv libraries know the shell's escape of an apostrophe, so prefer double quotes where nothing is special in them.
    const isDouble = value.includes("'") && !/["\\$`]/.test(value);
    text += isDouble ? `${variable}="${value}"\n` : `${variable}='${value.replaceAll("'", "'\\''")}'\n`;
  }
  return text;
}
