// One column of an application: the names below a path or in a JSON secret, and the reads of their values.

import { folderDenials, secretDenials } from './application_rights.js';
import { Refusal } from './aws.js';
import { checkResult, getValues } from './bulk_view.js';

/** @typedef {{ Version: string, LastModifiedDate?: number }} Seen The version that the page shows. The node compares it with the stored one. */
/** @typedef {{ type: string, seen: Seen }} Entry */
/** @typedef {{ value?: string, failure?: Refusal }} Reading It has neither if the name no longer exists. */

export class Environment {
  /** @type {Map<string, Entry> | undefined} Undefined while the names are not known. Only a known name can be missing. */
  entries;
  /** @type {Error | undefined} Why the names are not known. */
  failure;
  /** True if only a read of the values gives the names. A read is recorded, so it waits for a request. */
  needsRead = false;
  isReadRequested = false;
  /** @type {Seen | undefined} The version of a JSON secret. */
  seen;
  /** @type {Map<string, Reading>} What is revealed, and the reads that failed. */
  shown = new Map();
  /** @type {import('./application_rights.js').Denials} What is not known to be denied is offered. */
  why = {};
  /** @type {string | undefined} That of a JSON secret that was read. */
  #arn;

  /**
   * @param {import('./application_address.js').Kind} kind
   * @param {string} path
   */
  constructor(kind, path) {
    this.kind = kind;
    this.path = path;
    this.needsRead = kind === 'Secret';
  }

  /** @param {string} name */
  fullName = (name) => (this.kind === 'Secret' ? `${name} in ${this.path}` : `${this.path}/${name}`);

  /** @param {string} name */
  seenOf = (name) => (this.kind === 'Secret' ? this.seen : this.entries?.get(name)?.seen);

  /** @param {string} name */
  lacks = (name) => this.entries?.has(name) === false;

  /** Loads the names. An error goes to `failure`. */
  async list() {
    if (this.needsRead && !this.isReadRequested) return;
    try {
      await (this.kind === 'Secret' ? this.#listMembers() : this.#listParameters());
      this.failure = undefined;
    } catch (/** @type {any} */ cause) {
      this.entries = undefined;
      this.failure = cause;
      this.needsRead ||= isDenial(cause);
    }
    this.shown.clear();
  }

  /**
   * Reads values in one call. The entries then have the versions that were read.
   * @param {string[]} names
   * @returns {Promise<Map<string, Reading>>}
   */
  async read(names) {
    if (this.kind === 'Secret') {
      const members = await this.#readSecret();
      return new Map(names.map((name) => [name, { value: members.get(name)?.value }]));
    }
    const results = await getValues(names.map((name) => ({ GetParameter: { Name: this.fullName(name), WithDecryption: true } })));
    return new Map(names.map((name, index) => [name, this.#readingOf(name, results[index])]));
  }

  /** @type {(name: string, result: import('./bulk_view.js').Result) => Reading} */
  #readingOf(name, { GetParameter, Error: error }) {
    if (error && error.Code !== 'ParameterNotFound') return { failure: new Refusal(error.Code, error.Message) };
    this.shown.delete(name);
    if (error) this.entries?.delete(name);
    else this.entries?.set(name, entryOf(GetParameter.Parameter));
    return { value: GetParameter?.Parameter.Value };
  }

  async #listParameters() {
    const described = { DescribeParameters: { ParameterFilters: [{ Key: 'Path', Option: 'Recursive', Values: [this.path] }], MaxResults: 50 } };
    const list = this.needsRead ? { GetParametersByPath: { Path: this.path, Recursive: true } } : described;
    const [[result], why] = await Promise.all([getValues([list]), folderDenials(this.path)]);
    this.why = why;
    checkResult(result);

    /** @type {Record<string, any>[]} */
    const parameters = (result.DescribeParameters ?? result.GetParametersByPath).Parameters ?? [];
    this.entries = new Map(parameters.map((parameter) => [parameter.Name.slice(this.path.length + 1), entryOf(parameter)]));
  }

  async #listMembers() {
    await this.#readSecret();
    this.why = this.#arn ? await secretDenials(this.#arn) : {};
  }

  async #readSecret() {
    const [{ membersOf }, [result]] = await Promise.all([import('./bulk_secrets.js'), getValues([{ GetSecretValue: { SecretId: this.path } }])]);
    const members = membersOf(this.path, result);

    const seen = result.GetSecretValue && { Version: result.GetSecretValue.VersionId };
    // No value of an older version may stay on the page, because an edit would now replace the newer one without a conflict.
    if (seen?.Version !== this.seen?.Version) this.shown.clear();
    this.seen = seen;
    this.#arn = result.GetSecretValue?.ARN;
    this.entries = new Map([...members].map(([name, { type }]) => [name, { type, seen }]));
    return members;
  }
}

/** @type {(parameter: Record<string, any>) => Entry} */
const entryOf = ({ Type, Version, LastModifiedDate }) => ({ type: Type, seen: { Version: String(Version), LastModifiedDate } });

/** @param {any} cause */
export const isDenial = (cause) => cause?.code === 'AccessDeniedException';
