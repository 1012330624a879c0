// Shows the node's plan of an import or a copy, and has the node store it on request.

import { Refusal } from './aws.js';
import { callNewer, countOf, HIDDEN, typeOf } from './bulk.js';
import { noteOf, whileShowing } from './bulk_form.js';
import { button, h, link, notice, problem, state, table } from './ui.js';

/** @typedef {import('./bulk.js').Place} Place */
/** @typedef {{ Name: string, Action: string, ValueType: string, Tier?: string, Excerpt?: string, Line?: number, Problem?: string }} Row */
/** @typedef {{ Rows: Row[], Notes: string[], Problems: string[], PreviewToken: string }} Plan */
/** @typedef {{ title?: string, origin?: string, onStart?: () => void }} Options `origin` names the file before each line number. */

/** @type {Record<string, string>} The actions that write. */
const WRITES = { create: 'Create', update: 'Replace' };

/**
 * Fills `output`. `source` has the members of ImportValues besides the destination.
 * @type {(output: HTMLElement, place: Place, source: object, options: Options) => Promise<void>}
 */
export async function preview(output, place, source, options) {
  const request = { Kind: place.kind, Path: place.path, ...source };
  /** @type {Plan} */
  const plan = await whileShowing(output, 'Preparing the preview…', () => callNewer('LockstepImport', 'ImportValues', { ...request, DryRun: true }));
  const store = () => callNewer('LockstepImport', 'ImportValues', { ...request, PreviewToken: plan.PreviewToken });
  const title = options.title ? [h('h2', { tabindex: '-1' }, options.title)] : [];
  output.replaceChildren(...title, ...content(place, plan, store, options));
  title[0]?.focus();
}

/** @type {(place: Place, plan: Plan, store: () => Promise<unknown>, options: Options) => HTMLElement[]} */
function content(place, { Rows, Notes, Problems }, store, { origin = '', onStart }) {
  /** @type {HTMLElement[]} The states of the values to store. */
  const marks = [];
  const rows = Rows.toSorted((one, other) => (one.Line ?? 0) - (other.Line ?? 0)).map((row) => {
    const mark = h('div', {}, stateOf(place, row, origin));
    if (WRITES[row.Action]) marks.push(mark);
    const value = row.Excerpt === undefined ? HIDDEN : h('code', {}, row.Excerpt);
    return [h('code', {}, place.prefix + row.Name), value, typeOf({ type: row.ValueType, tier: row.Tier }), WRITES[row.Action], mark];
  });
  const list = [table('Preview', ['Name', ['Value', 'wider'], ['Type', 'wider'], 'Action', 'State'], rows), ...Notes.map(noteOf)];

  const rejected = Rows.filter((row) => row.Problem).length;
  const problems = [...(rejected ? [`First correct the ${countOf(rejected, place.noun)} that cannot be stored.`] : []), ...Problems];
  if (problems.length) return [...list, problem(new Refusal('Nothing was stored', problems.join(' ')))];

  const total = countOf(marks.length, place.noun);
  const status = h('p', { role: 'status', tabindex: '-1' }, !marks.length && 'There is nothing to store.');
  const start = button(`Store ${total}`, async () => {
    onStart?.();
    await storeAll(store, marks, total, status);
    status.focus();
    start.remove();
  }, { kind: 'primary' });
  const opens = place.opens ?? (place.noun === 'member' ? 'secret' : 'folder');
  return [...list, status, h('div', { class: 'row' }, marks.length > 0 && start, link(`Open the ${opens}`, place.href))];
}

/** @type {(place: Place, row: Row, origin: string) => HTMLElement} */
function stateOf({ noun }, { Action, Line, Problem }, origin) {
  if (Problem) return h('div', {}, state('bad', 'Cannot be stored'), h('div', { class: 'small' }, Line ? `${origin}line ${Line}: ` : '', Problem));
  if (Action === 'unchanged') return state('', 'Unchanged');
  if (Action === 'skip') return state('warn', 'Left out: it exists with another value');
  if (Action === 'empty') return state('warn', `Left out: a ${noun} cannot be empty`);
  return h('span', { class: 'muted' }, 'Not stored yet');
}

/**
 * Reports the outcome in `status`, and also in a notice if the user has left the preview.
 * @type {(store: () => Promise<unknown>, marks: HTMLElement[], total: string, status: HTMLElement) => Promise<void>}
 */
async function storeAll(store, marks, total, status) {
  const { pathname } = location;
  status.textContent = `Storing ${total}…`;
  let summary = `${total} ${marks.length === 1 ? 'is' : 'are'} stored.`;
  try {
    await store();
    for (const mark of marks) mark.replaceChildren(state('good', 'Stored'));
    status.textContent = summary;
  } catch (/** @type {any} */ cause) {
    // A large job, or a call without a response, can have stored some values.
    for (const mark of marks) mark.replaceChildren(h('span', { class: 'muted' }, 'Preview again'));
    summary = `Failed to store ${total}: ${cause.message}`;
    status.textContent = 'A new preview shows what is left to store.';
    status.before(problem(cause));
  }
  if (!status.isConnected || location.pathname !== pathname) notice(summary, 15_000);
}
