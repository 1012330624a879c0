// Draws the zones of a development cluster in a ring, with an arrow for each direction of each link. zone_faults.js has the buttons.

import { h } from './ui.js';

/**
 * @typedef {object} Zone
 * @property {string} name
 * @property {string} endpoint
 * @property {'running' | 'paused' | 'down'} process
 * @property {boolean} ready
 * @property {string | null} role
 */

/** @typedef {{ from: string, to: string, cut: boolean, delay_ms: number }} Link */
/** @typedef {{ zones: Zone[], links: Link[] }} Network The response of /_lockstep/zones. */
/** @typedef {{ x: number, y: number }} Point */

// Lengths in pixels.
const RING_RADIUS = 120;
const ZONE_RADIUS = 36;
const GAP = 6;
const MARK = 4;

/**
 * Returns the class and the label of a zone's condition.
 * @param {Zone} zone
 * @returns {[string, string]}
 */
export function condition({ process, ready, role }) {
  if (process === 'down') return ['bad', 'Down'];
  if (process === 'paused') return ['bad', 'Paused'];
  if (!ready) return ['warn', 'Not ready'];
  return role === 'leader' ? ['good leads', 'Leader'] : ['good', 'Ready'];
}

/**
 * Returns the drawing. Screen readers skip it, because the text beside it says the same.
 * @param {Network} network
 */
export function zoneMap({ zones, links }) {
  const centres = Object.fromEntries(zones.map(({ name }, index) => [name, onRing(index / zones.length)]));
  const stopped = new Set(zones.filter(({ process }) => process !== 'running').map(({ name }) => name));
  const arrows = links.map((link) => linkArrow(link, centres[link.from], centres[link.to], stopped));
  const circles = zones.map((zone) => zoneCircle(zone, centres[zone.name]));

  const reach = RING_RADIUS + ZONE_RADIUS + GAP;
  const bottom = Math.max(...Object.values(centres).map(({ y }) => y)) + ZONE_RADIUS + GAP;
  return h('svg', { viewBox: `${-reach} ${-reach} ${2 * reach} ${reach + bottom}`, 'aria-hidden': 'true' }, arrows, circles);
}

/** @param {number} turn The fraction of a full turn, clockwise from the top. */
function onRing(turn) {
  const angle = 2 * Math.PI * turn;
  return { x: RING_RADIUS * Math.sin(angle), y: -RING_RADIUS * Math.cos(angle) };
}

/**
 * @param {Zone} zone
 * @param {Point} centre
 */
function zoneCircle(zone, { x, y }) {
  const [kind, label] = condition(zone);
  const shortName = zone.name.split('-').at(-1);
  return h(
    'g',
    { class: `place ${kind}`, transform: `translate(${x} ${y})` },
    h('circle', { r: ZONE_RADIUS }),
    h('text', { y: -4, class: 'name' }, shortName),
    h('text', { y: 12 }, label),
  );
}

/**
 * Draws the arrow along the x-axis, and then rotates it. It keeps to its right, which leaves room for the other direction.
 * @param {Link} link
 * @param {Point} from
 * @param {Point} to
 * @param {Set<string>} stopped The zones that are paused or down.
 */
function linkArrow(link, from, to, stopped) {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  const start = ZONE_RADIUS + GAP;
  const end = distance - start;
  const head = `M${end - MARK} ${-MARK}L${end} 0L${end - MARK} ${MARK}`;
  const cross = `M${end - 2 * MARK} ${-MARK}L${end} ${MARK}M${end - 2 * MARK} ${MARK}L${end} ${-MARK}`;

  const isIdle = stopped.has(link.from) || stopped.has(link.to);
  const kinds = ['link', link.cut && 'cut', link.delay_ms > 0 && 'slow', isIdle && 'idle'].filter(Boolean);
  return h(
    'g',
    { class: kinds.join(' '), transform: `translate(${from.x} ${from.y}) rotate(${degrees}) translate(0 ${GAP})` },
    h('line', { x1: start, x2: link.cut ? end - 3 * MARK : end }),
    h('path', { d: link.cut ? cross : head }),
  );
}
