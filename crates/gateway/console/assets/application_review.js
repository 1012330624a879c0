// The preview of a draft, and its atomic save. The node plans both, and finds the conflicts.

import { closeEditor } from './application_editor.js';
import { environmentOf, sourceOf, storedValue } from './application_lookup.js';
import { fitToPlan, hasProblems, hiddenChange, isUncertain, planView, writesOf } from './application_plan.js';
import { Refusal } from './aws.js';
import { callNewer, countOf, typeOf } from './bulk.js';
import { ask, h, notice } from './ui.js';

/** @typedef {import('./application_draft.js').Edit} Edit */
/** @typedef {import('./application_plan.js').Plan} Plan */
/** @typedef {import('./application_values.js').Sheet} Sheet */

/**
 * `warning` says why the preview is shown again.
 * @type {(sheet: Sheet, warning?: string) => Promise<void>}
 */
export async function review(sheet, warning) {
  closeEditor();
  const { edits } = sheet.draft;
  if (!edits.length) return;
  const request = { Kind: sheet.kind, Edits: edits };
  /** @type {Plan} */
  const plan = await callNewer('LockstepImport', 'ChangeValues', { ...request, DryRun: true });

  const conflicts = edits.filter((_, index) => plan.Rows[index].IsConflict);
  // The node has just read these environments for the caller.
  if (conflicts.length) await sheet.readNames(conflicts.flatMap((edit) => [environmentOf(sheet, edit.Path), sourceOf(sheet, edit)]));
  if (!sheet.element.isConnected) return;

  /** @type {(() => Promise<void>) | undefined} The next dialog opens once this one has closed. */
  let next;
  const options = { closed: () => next && sheet.attempt(next) };
  const editsByRow = new Map(plan.Rows.map((row, index) => [row, edits[index]]));
  const rows = planView(plan, (row) => detailsOf(sheet, /** @type {Edit} */ (editsByRow.get(row)), row));
  /** @type {(title: string, about: string, submit: string, work?: () => unknown) => HTMLDialogElement} */
  const open = (title, about, submit, work) => {
    const dialog = ask(title, submit, [warning && h('p', { class: 'finding warn' }, warning), h('p', {}, about), rows], work, options);
    fitToPlan(dialog);
    return dialog;
  };

  if (conflicts.length) {
    const about = 'Your draft is kept. “Show the change” compares the stored value with yours. Keep yours, or cancel and undo it.';
    open('Values have changed since you saw them', about, 'Keep mine and review again', () => {
      for (const edit of conflicts) rebase(sheet, edit);
      next = () => review(sheet);
    });
  } else if (hasProblems(plan)) {
    open('The draft cannot be saved', 'Correct or undo the changes that have a problem.', 'Back to the draft');
  } else if (!writesOf(plan).length) {
    open('There is nothing to save', 'These values are stored already.', 'Discard the draft', () => finish(sheet, edits));
  } else {
    const total = countOf(writesOf(plan).length, 'change');
    const dialog = open('Review the draft', 'All changes are saved together, or none.', `Save ${total}`, async () => {
      try {
        await callNewer('LockstepImport', 'ChangeValues', { ...request, PreviewToken: plan.PreviewToken });
      } catch (/** @type {any} */ cause) {
        next = () => recover(sheet, cause);
        // Escape can have closed the dialog during the call.
        if (!dialog.isConnected) await sheet.attempt(next);
        if (!sheet.element.isConnected) notice(`Failed to save ${total}: ${cause.message}`, 15_000);
        return;
      }
      await finish(sheet, edits);
      notice(`Saved ${total}.`);
    });
  }
}

/** @type {(sheet: Sheet, edit: Edit, row: import('./application_plan.js').Row) => { about: string, change: unknown }} */
function detailsOf(sheet, edit, { Action, ValueType }) {
  const { Path, Name, SourcePath } = edit;
  const stored = () => storedValue(environmentOf(sheet, Path), Name);
  const drafted = () => (SourcePath ? storedValue(sourceOf(sheet, edit), Name) : edit.Value);
  const losesVersions = Action === 'delete' && sheet.kind === 'Parameter';
  const about = [ValueType && typeOf({ type: ValueType }), SourcePath && `from ${SourcePath}`, losesVersions && 'with all its versions, for good'];
  return { about: about.filter(Boolean).join(', '), change: Action !== 'unchanged' && hiddenChange(() => Promise.all([stored(), drafted()])) };
}

/**
 * Makes an edit apply to the versions that the page shows now.
 * @type {(sheet: Sheet, edit: Edit) => void}
 */
function rebase(sheet, edit) {
  const { Path, Name, SourcePath } = edit;
  const [destination, source] = [environmentOf(sheet, Path), sourceOf(sheet, edit)];
  if (!destination.entries || !source.entries) return;
  if (edit.Action === 'delete' && destination.lacks(Name)) sheet.draft.remove(Path, Name);
  else sheet.draft.set({ ...edit, Seen: destination.seenOf(Name), SourceSeen: SourcePath ? source.seenOf(Name) : undefined });
}

/**
 * Removes the saved edits from the draft. Those that were made during the save stay.
 * @type {(sheet: Sheet, edits: Edit[]) => Promise<void>}
 */
async function finish(sheet, edits) {
  for (const edit of edits) {
    if (sheet.draft.get(edit.Path, edit.Name) === edit) sheet.draft.remove(edit.Path, edit.Name);
  }
  await sheet.reload();
}

/** @type {(sheet: Sheet, cause: any) => Promise<void>} */
async function recover(sheet, cause) {
  // Only the node's message tells a colleague's change from an earlier attempt of this save.
  if (cause.code === 'PreconditionFailedException') return review(sheet, cause.message);
  if (!isUncertain(cause)) throw cause;
  await sheet.reload();
  throw new Refusal('It is not known whether the draft was saved', `${cause.message} All of it was saved, or nothing. The draft is kept: review it again, or see the history.`);
}
