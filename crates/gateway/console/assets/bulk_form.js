// The parts of the forms that import, export and compare.

import { Refusal } from './aws.js';
import { field, h } from './ui.js';

/** @typedef {import('./bulk.js').Place} Place */

/** @type {(label: string, name: string, value: string, hint?: string) => HTMLElement} */
export const pathField = (label, name, value, hint) => field(label, name, { required: true, value, class: 'mono', hint });

const DIALECTS = [['', 'None'], ['sh', 'A shell'], ['node', "npm's dotenv"], ['python', 'python-dotenv'], ['compose', 'Docker Compose'], ['chamber', 'chamber'], ['bare', 'kubectl or docker run']];

/** @type {(hint: string) => ReturnType<typeof field>} */
export const dialectField = (hint) => field('Dialect of .env', 'dialect', { options: DIALECTS, hint });

/** @type {(note: string) => HTMLElement} One of the node's notes on a job. */
export function noteOf(note) {
  const warning = note.match(/^warning: (.*)/s)?.[1];
  return warning ? h('p', {}, h('strong', {}, 'Warning: '), warning) : h('p', {}, note);
}

/**
 * Shows `text` in `output` during the work. Fails if an edit of the form has cleared `output` meanwhile, or if the user has left,
 * maybe for another Region.
 * @type {<T>(output: HTMLElement, text: string, work: () => Promise<T>) => Promise<T>}
 */
export async function whileShowing(output, text, work) {
  const status = h('p', { class: 'muted' }, text);
  output.replaceChildren(status);
  const { pathname } = location;
  try {
    const result = await work();
    if (!status.isConnected || location.pathname !== pathname) throw new Refusal('Stopped', 'The form changed while the values were read. Start again.');
    return result;
  } finally {
    status.remove();
  }
}

/** @type {(place: Place, output: HTMLElement) => ReturnType<Place['read']>} */
export const readPlace = (place, output) => whileShowing(output, `Reading ${place.path}…`, place.read);
