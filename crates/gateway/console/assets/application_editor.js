// The text box in a cell. Each keystroke goes to the draft, so that no typed text is outside it.

import { textOf } from './text_box.js';
import { h } from './ui.js';

/** @type {(() => void) | undefined} Closes the editor that is open. */
let closeOpen;

export const closeEditor = () => closeOpen?.();

/**
 * `onText` gets each new text, and the first one again after Escape.
 * @type {(cell: import('./application_cell.js').Cell, text: string, onText: (text: string) => void) => void}
 */
export function openEditor(cell, text, onText) {
  closeEditor();
  const close = () => {
    closeOpen = undefined;
    cell.editor = undefined;
    cell.sheet.draw();
  };
  /** @param {Event} event */
  const finish = (event) => {
    event.preventDefault();
    cell.element.focus();
    close();
  };
  /** @param {Event} event */
  const cancel = (event) => {
    onText(text);
    finish(event);
  };
  const oninput = () => {
    onText(textOf(box));
    cell.sheet.draw();
  };

  const label = `Value of ${cell.environment.fullName(cell.name)}`;
  const box = h('textarea', { class: 'short', rows: 1, value: text, 'aria-label': label, autocomplete: 'off', spellcheck: 'false', autocapitalize: 'off', oninput });
  const buttons = h('div', { class: 'row' }, h('button', { class: 'slim' }, 'Done'), h('button', { type: 'button', class: 'plain slim', onclick: cancel }, 'Cancel'));
  const onkeydown = (/** @type {KeyboardEvent} */ event) => event.key === 'Escape' && !event.isComposing && cancel(event);
  cell.editor = h('form', { method: 'post', onsubmit: finish, onkeydown }, box, buttons);
  closeOpen = close;

  cell.draw();
  box.focus();
  box.select();
}
