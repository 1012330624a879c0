// Reads the secrets with a prefix, or the members of one JSON secret.

import { InputError } from './aws.js';
import { checkResult, getValues, readListed } from './bulk_view.js';
import { decoded, isObject, isString, split } from './json_text.js';
import { crumbsOf, folderHref } from './secret_state.js';
import { to } from './ui.js';

/** AWS's rule. */
const NAME = /^[\w/+=.@-]{1,512}$/;

/** @typedef {import('./bulk.js').Entry} Entry */
/** @typedef {import('./bulk_view.js').Result} Result */

/** @type {import('./bulk.js').Store} */
export const store = {
  room: 'secrets',
  hint: 'prod/shop stands for the members of this JSON secret, and prod/shop/ for the secrets in this folder.',
  crumbs: crumbsOf,
  place(path) {
    if (!NAME.test(path)) throw new InputError(`${path} is not a valid name. A name has up to 512 letters, digits and / _ + = . @ -`);
    if (path.endsWith('/')) return { kind: 'Secret', path, prefix: path, noun: 'secret', href: folderHref(path), read: () => readPrefix(path) };
    return { kind: 'Secret', path, prefix: '', noun: 'member', href: to('secrets', path), read: () => readMembers(path) };
  },
};

/** @param {string} path */
async function readPrefix(path) {
  /**
   * The server's filter ignores some characters, so check the prefix again.
   * @type {(listed: Result) => string[]}
   */
  const namesIn = (listed) => (listed.ListSecrets.SecretList ?? []).map((/** @type {{ Name: string }} */ { Name }) => Name).filter((/** @type {string} */ name) => name.startsWith(path));
  const list = { ListSecrets: { Filters: [{ Key: 'name', Values: [path] }], MaxResults: 100 } };
  const [listed, ...results] = await readListed(list, (result) => namesIn(result).map(readOf));
  checkResult(listed);

  /** @type {Map<string, Entry>} */
  const entries = new Map();
  namesIn(listed).forEach((name, index) => {
    const entry = entryOf(name, results[index]);
    if (entry) entries.set(name.slice(path.length), entry);
  });
  return entries;
}

/** @param {string} path */
async function readMembers(path) {
  const [result] = await getValues([readOf(path)]);
  return membersOf(path, result);
}

/**
 * Returns the members in the result of a GetSecretValue. A secret that does not exist has none.
 * @type {(path: string, result: Result) => Map<string, Entry>}
 */
export function membersOf(path, result) {
  const text = entryOf(path, result)?.value ?? '{}';
  if (!isObject(text.replace(/^\ufeff/, ''))) throw new InputError(`${path} is not a JSON object. For whole secrets, give a folder that ends with /`);

  /** @type {Map<string, Entry>} */
  const entries = new Map();
  for (const { name, value } of split(text).entries) {
    if (entries.has(decoded(name))) throw new InputError(`${path} has the member ${name} twice.`);
    entries.set(decoded(name), { value: decoded(value), type: isString(value) ? 'String' : 'Json' });
  }
  return entries;
}

/** @param {string} SecretId */
const readOf = (SecretId) => ({ GetSecretValue: { SecretId } });

/**
 * Returns nothing if the secret does not exist, or has no value.
 * @type {(name: string, result: Result) => Entry | undefined}
 */
function entryOf(name, result) {
  if (result.Error?.Code === 'ResourceNotFoundException') return undefined;
  checkResult(result, `${name}: `);
  const { SecretString, SecretBinary } = result.GetSecretValue;
  return { value: SecretString ?? SecretBinary, type: SecretString === undefined ? 'Binary' : 'String' };
}
