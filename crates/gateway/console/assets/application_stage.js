// Adds an edit to the draft.

import { guardDraft } from './application_leave.js';

/** @typedef {import('./application_draft.js').Edit} Edit */
/** @typedef {import('./application_environment.js').Environment} Environment */
/** @typedef {import('./application_values.js').Sheet} Sheet */

/** @type {(sheet: Sheet, environment: Environment, edit: Edit) => void} */
export function stage(sheet, environment, edit) {
  guardDraft();
  sheet.draft.set(edit);
  environment.shown.delete(edit.Name);
}
