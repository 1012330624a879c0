// The addresses of the folders of parameters.

import { to } from './ui.js';

/** @param {string} path */
export const folder = (path) => `${to('parameters')}?path=${encodeURIComponent(path)}`;

/**
 * Returns the name and address of each folder of a path, from the top.
 * @param {string} path
 */
export function above(path) {
  const parts = path.split('/').filter(Boolean);
  return [['Parameters', to('parameters')], ...parts.map((part, index) => [part, folder(`/${parts.slice(0, index + 1).join('/')}/`)])];
}
