// The changes that are not saved yet. They are only in memory, and outlast a change of the tab or of the columns.

import { session } from './aws.js';

/** @typedef {import('./application_environment.js').Seen} Seen */

/**
 * An edit of ChangeValues.
 * @typedef {object} Edit
 * @property {'put' | 'delete' | 'copy'} Action
 * @property {string} Path
 * @property {string} Name
 * @property {Seen} [Seen]
 * @property {string} [Value]
 * @property {string} [ValueType]
 * @property {string} [SourcePath]
 * @property {Seen} [SourceSeen]
 */

export class Draft {
  /** @type {Map<string, Edit>} By path and name. No path has a space. */
  #edits = new Map();

  /** @param {string} kind */
  constructor(kind) {
    this.kind = kind;
    this.caller = session.arn;
    this.region = session.region;
  }

  get edits() {
    return [...this.#edits.values()];
  }

  /** @type {(path: string, name: string) => Edit | undefined} */
  get = (path, name) => this.#edits.get(`${path} ${name}`);

  /** @param {Edit} edit */
  set = (edit) => this.#edits.set(`${edit.Path} ${edit.Name}`, edit);

  /** @type {(path: string, name: string) => void} */
  remove = (path, name) => this.#edits.delete(`${path} ${name}`);

  clear = () => this.#edits.clear();

  /**
   * True if the page of this address has a column for every edit.
   * @type {(region: string, address: import('./application_address.js').Address) => boolean}
   */
  fits(region, { kind, paths }) {
    const isShown = this.edits.every(({ Path, SourcePath = Path }) => paths.includes(Path) && paths.includes(SourcePath));
    return isShown && kind === this.kind && region === this.region;
  }
}

/** @type {Draft | undefined} */
let latest;

export const latestDraft = () => latest;

/** @param {import('./application_address.js').Address} address */
export function draftOf(address) {
  if (!latest || latest.caller !== session.arn || !latest.fits(session.region, address)) latest = new Draft(address.kind);
  return latest;
}
