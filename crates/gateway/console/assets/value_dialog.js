// Edits a stored value in two steps: the editor, then the difference to confirm.

import { Conflict } from './conditional.js';
import { difference } from './difference.js';
import { ask, button, h, show, STAY_OPEN } from './ui.js';

/**
 * @param {object} edit
 * @param {string} edit.title
 * @param {string} edit.submit The text of the button that stores.
 * @param {unknown} edit.fields
 * @param {() => string} edit.read Returns the edited value, or throws if it cannot be stored.
 * @param {string} [edit.before] Missing if the secret has no value, or if the caller may not read it.
 * @param {(value: string) => Promise<void>} edit.store
 * @param {() => Promise<string | undefined>} edit.rebase Reads the stored value again. `store` replaces that version from then on.
 */
export function editValue({ title, submit, fields, read, before, store, rebase }) {
  const editor = h('div', { class: 'stack' }, fields);
  const review = h('div', { class: 'stack near', hidden: true });
  const back = h('button', { type: 'button', hidden: true, onclick: () => turnTo() }, 'Back');
  /** @type {string | undefined} */
  let reviewed;
  /** @param {string} [value] The value to review. Without one, the editor is shown. */
  const turnTo = (value) => {
    reviewed = value;
    editor.hidden = value !== undefined;
    review.hidden = back.hidden = !editor.hidden;
    next.textContent = editor.hidden ? submit : 'Review changes';
    show(next.form);
    if (value === undefined) return editor.querySelector('textarea')?.focus();
    const change = before === undefined ? h('code', { class: 'secret', tabindex: '0' }, value) : difference(before, value);
    review.replaceChildren(h('h3', { tabindex: '-1' }, before === undefined ? 'New value' : 'Changes'), change);
    return review.firstChild.focus();
  };
  const compareAgain = async () => {
    before = await rebase();
    turnTo(reviewed);
  };
  /** @param {unknown} cause */
  const offerRemedy = (cause) => {
    if (cause instanceof Conflict) cause.remedy = h('div', { class: 'row' }, 'Your text is kept.', button('Compare it with the new value', compareAgain, { kind: 'slim' }));
    throw cause;
  };
  const dialog = ask(title, 'Review changes', [editor, review], () => {
    if (reviewed !== undefined) return store(reviewed).catch(offerRemedy);
    turnTo(read());
    return STAY_OPEN;
  });
  const next = dialog.querySelector('button.primary');
  // The second click of a double click would store the value unseen.
  next.addEventListener('click', (/** @type {MouseEvent} */ event) => event.detail > 1 && event.preventDefault());
  next.after(back);
  dialog.classList.add('large');
}
