// Edits a JSON object as pairs of a key and a value. Whatever the user leaves alone stays as it was written.

import { decoded, isJson, isObject, isString, join, split, withContent } from './json_text.js';
import { syntaxError } from './json_syntax.js';
import { setText, textOf } from './text_box.js';
import { h, icon, InputError } from './ui.js';

const REMOVE = 'M4.5 4.5l7 7M11.5 4.5l-7 7';
const BOX = { rows: 1, autocomplete: 'off', spellcheck: 'false', autocapitalize: 'off', class: 'short' };
/** Keys of passwords, the most certain first. */
const PASSWORD_KEYS = [/^password$/i, /(password|passwd|passphrase|pwd|(^|[^a-z])pass)$/i];

/** @typedef {import('./json_text.js').Entry} Entry */
/** @typedef {{ entry: Entry, isNew: boolean, key: HTMLTextAreaElement, value: HTMLTextAreaElement, nested?: Pairs }} Row */

/**
 * Returns a JSON object in which only the password differs. An object without one gets the key `password`.
 * @param {string} text
 * @param {string} password
 */
export function withPassword(text, password) {
  const object = split(text);
  const candidates = PASSWORD_KEYS.map((pattern) => object.entries.filter(({ name, value }) => pattern.test(decoded(name)) && !/^[{[]/.test(value)));
  const found = candidates.find((entries) => entries.length) ?? [];
  if (found.length > 1) throw new InputError(`The keys ${found.map(({ name }) => name).join(' and ')} both hold a password. Under Plaintext, select the one to replace.`);
  if (found.length) found[0].value = JSON.stringify(password);
  else object.entries.push({ ...newEntry(object.entries), name: '"password"', value: JSON.stringify(password) });
  return join(object);
}

/**
 * @param {Entry[]} neighbours
 * @returns {Entry}
 */
const newEntry = (neighbours) => ({ lead: '', name: '""', colon: neighbours.at(-1)?.colon ?? ':', value: '""' });

export class Pairs {
  element = h('div', { class: 'stack near' });
  #object = split('{}');
  /** @type {Set<Row>} */
  #rows = new Set();

  /** @param {string} text A JSON object. */
  set(text) {
    this.#object = split(text);
    this.#rows.clear();
    this.element.replaceChildren();
    for (const entry of this.#object.entries) this.add(entry);
    if (!this.#rows.size) this.add();
  }

  /** @param {Entry} [stored] */
  add(stored) {
    const entry = stored ?? newEntry(this.#object.entries);
    const [key, value] = [h('textarea', { ...BOX, 'data-key': true, 'aria-label': 'Key', placeholder: 'Key' }), h('textarea', { ...BOX, 'data-value': true, 'aria-label': 'Value', placeholder: 'Value' })];
    setText(key, decoded(entry.name));
    setText(value, decoded(entry.value));
    /** @type {Row} */
    const row = { entry, isNew: !stored, key, value };
    const remove = () => {
      this.#rows.delete(row);
      shown.remove();
    };
    const button = h('button', { type: 'button', class: 'plain', 'aria-label': 'Remove this pair', title: 'Remove', onclick: remove }, icon(REMOVE));
    const shown = h('div', { class: 'pair' }, key, h('div', {}, value, !isString(entry.value) && this.#hint(row)), button);
    this.#rows.add(row);
    this.element.append(shown);
    return key;
  }

  addAndFocus() {
    this.add().focus();
  }

  /**
   * Marks a value that is not a string, and validates it. An object can be opened as pairs of its own.
   * @param {Row} row
   */
  #hint(row) {
    const finding = h('small', {});
    const open = h('button', { type: 'button', class: 'slim', onclick: () => this.#open(row) }, 'Open as pairs');
    const update = () => {
      const error = syntaxError(textOf(row.value));
      finding.textContent = error?.message ?? 'JSON, not a string';
      finding.className = error ? 'small danger' : 'hint';
      open.hidden = !isObject(textOf(row.value));
    };
    row.value.addEventListener('input', update);
    update();
    return h('div', { class: 'row' }, finding, open);
  }

  /** @param {Row} row */
  #open(row) {
    const nested = new Pairs();
    nested.set(textOf(row.value));
    row.nested = nested;
    const add = h('button', { type: 'button', class: 'slim', onclick: () => nested.addAndFocus() }, 'Add nested row');
    const group = h('div', { class: 'nested stack near', role: 'group', 'aria-label': `Members of ${row.key.value}` }, nested.element, h('div', {}, add));
    row.value.closest('.pair')?.append(group);
    row.value.parentElement?.replaceChildren();
    group.querySelector('textarea').focus();
  }

  /**
   * Returns the object. Throws if a pair cannot be stored as it is shown.
   * @returns {string}
   */
  text() {
    const rows = [...this.#rows].filter(({ isNew, key, value }) => !isNew || key.value || value.value);
    const keys = rows.map(({ key }) => textOf(key));
    const entries = rows.map(({ entry, isNew, value, nested }, index) => {
      const [key, content] = [keys[index], nested?.text() ?? textOf(value)];
      const isNewKey = isNew || key !== decoded(entry.name);
      if (isNewKey && !key) throw new InputError('A value has no key. Enter one, or remove the pair.');
      if (isNewKey && keys.indexOf(key) !== keys.lastIndexOf(key)) throw new InputError(`The key ${key} is there twice.`);
      if (!isString(entry.value) && !isJson(content)) throw new InputError(`The value of ${key} is not JSON. To make it a string, put it in double quotes.`);
      return { ...entry, name: withContent(entry.name, key), value: isString(entry.value) ? withContent(entry.value, content) : content };
    });
    return join({ ...this.#object, entries });
  }
}
