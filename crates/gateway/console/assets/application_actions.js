// What the buttons of cells and columns do. They read values and change the draft. Only application_review.js saves.

import { closeEditor, openEditor } from './application_editor.js';
import { isDenial } from './application_environment.js';
import { isRevealed, missingIn, sourceOf, storedValue } from './application_lookup.js';
import { stage } from './application_stage.js';
import { Refusal } from './aws.js';
import { isContainer, isJson } from './json_text.js';
import { notice, REVEALED_SECONDS } from './ui.js';

/** @typedef {import('./application_cell.js').Cell} Cell */
/** @typedef {import('./application_environment.js').Environment} Environment */
/** @typedef {import('./application_environment.js').Reading} Reading */
/** @typedef {import('./application_values.js').Sheet} Sheet */

/** @param {Cell} cell */
export async function toggle(cell) {
  const { sheet, environment, name } = cell;
  if (cell.isRevealed) environment.shown.delete(name);
  else reveal(sheet, environment, new Map([[name, { value: await valueOf(cell) }]]));
}

/**
 * Reveals a name in each environment where the caller may read it, or hides it in all.
 * @param {Cell[]} cells
 */
export async function toggleRow(cells) {
  const revealed = cells.filter((cell) => cell.isRevealed);
  const readable = cells.filter(({ environment, name, edit: drafted }) => !environment.why.read && (drafted || environment.entries?.has(name)));
  const results = await Promise.allSettled((revealed.length ? revealed : readable).map(toggle));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** @param {Cell} cell */
export async function copy(cell) {
  await navigator.clipboard.writeText(await valueOf(cell));
  notice('Copied.', 1500);
}

/** @param {Cell} cell */
export async function edit(cell) {
  const { environment, name } = cell;
  if (cell.editor || !environment.entries || cell.edit?.Action === 'delete') return;
  if (environment.why.write) return notice(environment.why.write, 8000);

  const text = !cell.edit && environment.lacks(name) ? '' : await valueOf(cell);
  const before = cell.edit;
  // The version is fixed now. A later read of the column must not hide a colleague's change.
  const Seen = before ? before.Seen : environment.seenOf(name);
  const drafted = before?.Action === 'copy' ? promotedType(sourceOf(cell.sheet, before), environment, name, text) : before?.ValueType;
  // Without a type, the node would store an object with a typo or a final line feed as a string.
  const isStructure = environment.entries.get(name)?.type === 'Json' && isContainer(text);
  const ValueType = drafted ?? (isStructure ? 'Json' : undefined);

  openEditor(cell, text, (typed) => {
    const Value = ValueType === 'Json' ? typed.trim() : typed;
    if (Value !== text) stage(cell.sheet, environment, { Action: 'put', Path: environment.path, Name: name, Seen, Value, ValueType });
    else if (before) stage(cell.sheet, environment, before);
    else undo(cell);
  });
}

/** @param {Cell} cell */
export function remove({ sheet, environment, name }) {
  stage(sheet, environment, { Action: 'delete', Path: environment.path, Name: name, Seen: environment.seenOf(name) });
}

/** @param {Cell} cell */
export function undo({ sheet, environment, name }) {
  sheet.draft.remove(environment.path, name);
  environment.shown.delete(name);
}

/** @param {Cell} cell */
export function promote({ sheet, column, name, edit: drafted }) {
  // An open editor could be that of the destination.
  closeEditor();
  const [source, next] = sheet.environments.slice(column);
  if (!drafted) return stageCopy(sheet, source, next, name);
  if (drafted.Value === undefined) throw new Refusal('Save first', `${source.fullName(name)} is a copy that is not saved yet.`);

  const { Value } = drafted;
  const ValueType = promotedType(source, next, name, Value, drafted.ValueType);
  stage(sheet, next, { Action: 'put', Path: next.path, Name: name, Seen: next.seenOf(name), Value, ValueType });
}

/** @type {(sheet: Sheet, column: number) => void} */
export function promoteMissing(sheet, column) {
  closeEditor();
  const [source, next] = sheet.environments.slice(column);
  for (const name of missingIn(sheet, column)) stageCopy(sheet, source, next, name);
}

/**
 * Reveals the rows that are drawn, and reads no others.
 * @type {(sheet: Sheet, column: number) => Promise<void>}
 */
export async function toggleColumn(sheet, column) {
  const environment = sheet.environments[column];
  if (isRevealed(environment)) return environment.shown.clear();

  /** @param {string} name */
  const editOf = (name) => sheet.draft.get(environment.path, name);
  const stored = sheet.grid.names.filter((name) => environment.entries?.has(name) && !editOf(name));
  const readings = stored.length ? await environment.read(stored) : new Map();
  for (const name of sheet.grid.names) {
    if (editOf(name)) readings.set(name, { value: editOf(name)?.Value });
  }
  reveal(sheet, environment, readings);

  const failures = [...readings.values()].flatMap(({ failure }) => failure ?? []);
  if (failures.length) throw failures.find((failure) => !isDenial(failure)) ?? failures[0];
}

/** @type {(sheet: Sheet, source: Environment, destination: Environment, name: string) => void} */
function stageCopy(sheet, source, destination, name) {
  const from = { SourcePath: source.path, SourceSeen: source.seenOf(name) };
  stage(sheet, destination, { Action: 'copy', Path: destination.path, Name: name, Seen: destination.seenOf(name), ...from });
}

/**
 * The node copies only stored values, so a typed one goes to the next column as a put. Its type must not make a SecureString plain.
 * @type {(source: Environment, destination: Environment, name: string, value: string, drafted?: string) => string | undefined}
 */
function promotedType(source, destination, name, value, drafted) {
  const type = drafted ?? source.entries?.get(name)?.type;
  if (source.kind === 'Secret') return drafted ?? (type === 'Json' && !isJson(value) ? 'String' : type);
  return destination.entries?.get(name)?.type === 'SecureString' ? 'SecureString' : (type ?? 'SecureString');
}

/**
 * Returns what a cell would have after the draft is saved.
 * @param {Cell} cell
 */
async function valueOf({ sheet, environment, name, edit: drafted }) {
  if (drafted?.Value !== undefined) return drafted.Value;
  const source = drafted ? sourceOf(sheet, drafted) : environment;
  const value = await storedValue(source, name);
  if (value === undefined) throw new Refusal('Not found', `Somebody has deleted ${source.fullName(name)}.`);
  return value;
}

/** @type {(sheet: Sheet, environment: Environment, readings: Map<string, Reading>) => void} */
function reveal(sheet, { shown }, readings) {
  for (const [name, reading] of readings) shown.set(name, reading);
  const hide = () => {
    for (const [name, reading] of readings) {
      if (shown.get(name) === reading && !reading.failure) shown.delete(name);
    }
    sheet.draw();
  };
  setTimeout(hide, REVEALED_SECONDS * 1000);
}
