// Saves a string as a file.

import { h } from './ui.js';

/** The browser must have read a file by then. */
const URL_LIFETIME_MS = 10_000;

/**
 * @param {string} name
 * @param {string} text
 */
export function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), URL_LIFETIME_MS);
}
