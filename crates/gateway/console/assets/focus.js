// Moves the focus when its element is removed, hidden or disabled. A browser would leave it on the body, where a user of the keyboard or of a
// screen reader starts again at the top. Code that knows a better place focuses it before this runs.

const CONTROLS = 'a[href], button, input, select, textarea, summary, [tabindex="0"]';
const AREAS = 'dialog, section, main';
const UNUSABLE = '[hidden], :disabled';

/**
 * @typedef {object} Place
 * @property {HTMLElement} element
 * @property {Range} position Stays in the document when the element is removed.
 * @property {Element} area The dialog, section or page around the element.
 * @property {Element | null} heading That of the area. A page that is loaded again has a new one.
 * @property {Element[]} namesakes The controls of the area with the element's name, itself included.
 * @property {string} path The address of the page.
 */

/** @type {WeakMap<Element, Place>} The last focus in the body and in each dialog. */
const places = new WeakMap();

export function keepFocus() {
  document.addEventListener('focusin', ({ target }) => remember(/** @type {HTMLElement} */ (target)));
  new MutationObserver(restore).observe(document.body, { subtree: true, childList: true, attributeFilter: ['hidden', 'disabled', 'open'] });
}

/** @param {HTMLElement} element */
function remember(element) {
  const layer = element.closest('dialog') ?? document.body;
  const [area, position] = [element.closest(AREAS) ?? layer, new Range()];
  position.setStartBefore(element);
  position.collapse(true);
  places.set(layer, { element, position, area, heading: headingOf(area), namesakes: namesakesOf(element, area), path: location.pathname });
}

function restore() {
  const layer = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body;
  const [place, active] = [places.get(layer), document.activeElement];
  if (!place || (place.element.isConnected && !place.element.closest(UNUSABLE))) return;
  if (active !== document.body && active !== place.element && !active?.closest('dialog:not([open])')) return;
  const next = ((place.heading ?? place.area).isConnected ? neighbour(place) : counterpart(place)) ?? headingOf(layer);
  next?.focus({ preventScroll: true });
}

/**
 * Returns the next control of an area that is still there, or its last one.
 * @param {Place} place
 */
function neighbour({ area, position }) {
  const controls = controlsOf(area).filter(isUsable);
  return controls.find((one) => position.comparePoint(one, 0) > 0) ?? controls.at(-1);
}

/**
 * Returns the same control on a page that was loaded again, or the heading of its section.
 * @param {Place} place
 */
function counterpart({ element, area, heading, namesakes, path }) {
  const title = heading?.textContent;
  const found = path === location.pathname && [...document.querySelectorAll(area.localName)].find((one) => headingOf(one)?.textContent === title);
  if (!found) return undefined;
  const current = namesakesOf(element, found);
  // After a row is deleted, a second Enter must not delete the next one.
  const same = current.length === namesakes.length && current[namesakes.indexOf(element)];
  return same && isUsable(same) ? same : headingOf(found);
}

/** @type {(area: Element) => HTMLElement | null} */
const headingOf = (area) => area.querySelector(':is(h1, h2)[tabindex]');
/** @type {(area: Element) => HTMLElement[]} */
const controlsOf = (area) => Array.from(area.querySelectorAll(CONTROLS));
/** @type {(control: Element) => boolean} */
const isUsable = (control) => !control.closest(UNUSABLE) && control.checkVisibility();
/** @type {(control: Element) => string | null} */
const nameOf = (control) => control.ariaLabel ?? control.getAttribute('name') ?? control.textContent;
/** @type {(element: Element, area: Element) => HTMLElement[]} */
const namesakesOf = (element, area) => controlsOf(area).filter((one) => one.localName === element.localName && nameOf(one) === nameOf(element));
