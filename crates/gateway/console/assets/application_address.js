// The URL of an application. It has the paths of the environments, in the order of promotion, and never a value.

import { InputError, to } from './ui.js';

/** @typedef {'Parameter' | 'Secret'} Kind Each path is a folder of parameters, or one JSON secret. */
/** @typedef {{ kind: Kind, paths: string[] }} Address */

/** More columns than these cannot be read side by side. */
export const PATHS_MAX = 8;

/** @type {(query: URLSearchParams) => Address} */
export const addressOf = (query) => checkedAddress(query.get('kind') === 'secret' ? 'Secret' : 'Parameter', query.getAll('path'));

/**
 * Throws an InputError for an invalid path.
 * @type {(kind: Kind, typed: string[]) => Address}
 */
export function checkedAddress(kind, typed) {
  const given = typed.map((path) => path.trim()).filter(Boolean);
  const paths = [...new Set(given.map(kind === 'Secret' ? secretName : folderPath))];
  if (paths.length > PATHS_MAX) throw new InputError(`Choose at most ${PATHS_MAX} environments.`);
  return { kind, paths };
}

/** @param {string} path */
function folderPath(path) {
  if (!/^(\/[\w.-]+)+\/?$/.test(path)) throw new InputError(`${path} is not a folder such as /prod/shop. A path begins with / and has letters, digits and . _ -`);
  return path.replace(/\/$/, '');
}

/** @param {string} name */
function secretName(name) {
  if (!/^[\w/+=.@-]{1,512}$/.test(name) || name.endsWith('/')) throw new InputError(`${name} is not the name of one secret, such as prod/shop.`);
  return name;
}

/** @type {(address: Address, tab?: string) => string} */
export function hrefOf({ kind, paths }, tab) {
  const query = new URLSearchParams(paths.map((path) => ['path', path]));
  if (kind === 'Secret') query.set('kind', 'secret');
  return `${tab ? to('applications', tab) : to('applications')}?${String(query).replaceAll('%2F', '/')}`;
}

/**
 * Returns the parts that all paths have in common: `shop` for /dev/shop and /prod/shop.
 * @param {string[]} paths
 */
export function titleOf(paths) {
  if (paths.length === 1) return paths[0];
  const [first, ...others] = paths.map((path) => path.split('/').filter(Boolean));
  return first.filter((part) => others.every((parts) => parts.includes(part))).join('/') || 'Application';
}
