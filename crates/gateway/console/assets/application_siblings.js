// Suggests the environments that an application's page does not show yet.

import { hrefOf, PATHS_MAX } from './application_address.js';
import { recentSearch, siblingsOf, stageOf } from './application_search.js';
import { h } from './ui.js';

const SUGGESTIONS_MAX = 4;

/** @type {(place: HTMLElement, address: import('./application_address.js').Address, tab: string) => Promise<void>} */
export async function suggestSiblings(place, { kind, paths }, tab) {
  if (paths.length >= PATHS_MAX) return;
  // No suggestion makes no claim. "Choose environments" shows the error of a search.
  const found = await recentSearch(kind).catch(() => undefined);
  for (const sibling of siblingsOf(paths, found?.paths ?? []).slice(0, SUGGESTIONS_MAX)) {
    const href = hrefOf({ kind, paths: withSibling(paths, sibling) }, tab);
    place.append(h('a', { class: 'tag sibling', href, 'aria-label': `Add ${sibling}` }, `+ ${sibling}`));
  }
}

/**
 * Inserts a path before the first later environment. The others keep their order.
 * @type {(paths: string[], sibling: string) => string[]}
 */
export function withSibling(paths, sibling) {
  const later = paths.findIndex((path) => stageOf(path) > stageOf(sibling));
  return paths.toSpliced(later < 0 ? paths.length : later, 0, sibling);
}
