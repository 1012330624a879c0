// Asks before an unsaved draft is left.

import { go } from './app.js';
import { addressOf } from './application_address.js';
import { latestDraft } from './application_draft.js';
import { closeEditor } from './application_editor.js';
import { session } from './aws.js';
import { countOf } from './bulk.js';
import { ask, h, notice } from './ui.js';

/** Links of the console, "Sign out" and "Switch role". */
const EXITS = 'a[href^="/console/"]:not([target]), .self button:not([aria-label])';

/** @type {any} The Navigation API, which reports the Back button and a change of the Region. Older browsers lack it. */
const navigation = Reflect.get(window, 'navigation');

export function guardDraft() {
  document.addEventListener('click', onClick, { capture: true });
  addEventListener('beforeunload', onUnload);
  navigation?.addEventListener('navigate', onNavigate);
}

const unsavedCount = () => latestDraft()?.edits.length ?? 0;

/** @param {string} href */
function keepsDraft(href) {
  const { pathname, searchParams } = new URL(href, location.href);
  const [region, room] = pathname.split('/').slice(2);
  try {
    return room === 'applications' && latestDraft()?.fits(region, addressOf(searchParams));
  } catch {
    return false; // the URL has an invalid path
  }
}

/** @param {MouseEvent} event */
function onClick(event) {
  const exit = /** @type {Element} */ (event.target).closest(EXITS);
  const opensTab = exit instanceof HTMLAnchorElement && (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey);
  if (!unsavedCount() || !(exit instanceof HTMLElement) || opensTab) return;
  if (exit instanceof HTMLAnchorElement && keepsDraft(exit.href)) return;

  event.preventDefault();
  event.stopPropagation();
  askToDiscard(() => (exit instanceof HTMLAnchorElement ? go(exit.href) : exit.click()));
}

/** @param {BeforeUnloadEvent} event */
function onUnload(event) {
  if (unsavedCount()) event.preventDefault();
}

/** @param {any} event */
function onNavigate(event) {
  const { url, key, sameDocument } = event.destination;
  if (!unsavedCount() || !sameDocument || keepsDraft(url)) return;

  // Another tab has signed out. An expired sign-in keeps its URL, and with it the draft.
  if (!session.arn) return latestDraft()?.clear();
  if (!keepsDraft(location.href)) return;
  if (!event.cancelable) return notice('Your draft is not saved. Go back to continue it.', 8000);

  event.preventDefault();
  askToDiscard(() => (event.navigationType === 'traverse' ? navigation.traverseTo(key) : go(url)));
}

/** @param {() => unknown} [proceed] */
export function askToDiscard(proceed) {
  const about = h('p', {}, `The draft has ${countOf(unsavedCount(), 'unsaved change')}.`);
  const discard = () => {
    latestDraft()?.clear();
    closeEditor();
    proceed?.();
  };
  const dialog = ask('Discard the draft?', 'Discard', about, discard, { kind: 'danger' });
  dialog.querySelector('button[type=button]').focus();
}
