// A text box that validates JSON while somebody types. Text that is not meant to be JSON is left alone.

import { syntaxError } from './json_syntax.js';
import { indented, isContainer } from './json_text.js';
import { setText, textOf } from './text_box.js';
import { button, check, h, InputError } from './ui.js';

/** The start of a JSON document, or of a failed attempt. `[section]`, `{SHA}…` and `{{name}}` do not match. */
const JSON_START = /^\s*(\{\s*(["']|\w+\s*:)|\[\s*(["[{]|-?[\d.]+\s*,))/;

export class JsonBox {
  /** @type {HTMLTextAreaElement} */
  area = h('textarea', { name: 'value', class: 'editor', 'aria-label': 'Plaintext', 'aria-describedby': 'syntax', spellcheck: 'false', autocapitalize: 'off' });
  #finding = h('p', { id: 'syntax', role: 'status' });
  #format = button('Format', () => this.set(indented(this.text())), { kind: 'slim' });
  #locate = button('Go to the error', () => this.#select(), { kind: 'slim' });
  #override = check('Store it although it is not valid JSON', 'invalid');
  element = h('div', { class: 'stack near' }, this.area, h('div', { class: 'row' }, this.#finding, this.#format, this.#locate), this.#override);
  #wasJson;

  /** @param {string} stored If this is JSON, whatever replaces it is expected to be JSON too. */
  constructor(stored) {
    this.#wasJson = isContainer(stored);
    this.area.addEventListener('input', () => this.#update());
  }

  /** @param {string} text */
  set(text) {
    setText(this.area, text);
    this.#update();
  }

  text() {
    return textOf(this.area);
  }

  /** Returns the text. Throws if it is broken JSON, unless the user has confirmed that. */
  validText() {
    const error = this.#update();
    if (error && !this.#override.querySelector('input').checked) {
      this.#select();
      throw new InputError(`This is not valid JSON. ${error.message}`);
    }
    return this.text();
  }

  #update() {
    const text = this.text();
    const isValid = isContainer(text);
    const error = text && !isValid && (this.#wasJson || JSON_START.test(text)) ? syntaxError(text) : undefined;
    const finding = error?.message ?? (isValid ? 'Valid JSON' : '');
    // Screen readers repeat a status whenever it is set.
    if (this.#finding.textContent !== finding) this.#finding.textContent = finding;
    this.#finding.className = finding && `finding ${error ? 'bad' : 'good'}`;
    this.area.ariaInvalid = String(Boolean(error));
    this.#format.hidden = !isValid;
    this.#locate.hidden = this.#override.hidden = !error;
    if (!error) this.#override.querySelector('input').checked = false;
    return error;
  }

  #select() {
    const offset = syntaxError(this.text())?.offset ?? 0;
    // A browser scrolls to the caret when the box gets the focus.
    this.area.blur();
    this.area.setSelectionRange(offset, offset);
    this.area.focus();
    this.area.setSelectionRange(offset, offset + 1);
  }
}
