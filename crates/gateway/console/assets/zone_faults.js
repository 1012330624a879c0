// The part of the Cluster page that breaks and heals the zones of a development cluster, as `lockstep zone` does.
// `lockstep dev` itself responds to these requests, so they also work while no node does.

import { InputError, listeners, Refusal, session } from './aws.js';
import { button, field, h, section, show, state } from './ui.js';
import { condition, zoneMap } from './zone_map.js';

/** @typedef {import('./zone_map.js').Network} Network */
/** @typedef {import('./zone_map.js').Link} Link */
/** @typedef {{ action: string, zone?: string, direction?: string, peer?: string, delay_ms?: number }} Change */

const PATH = '/_lockstep/zones';
const INTERVAL_MS = 500;
const FAULTS = { partition: 'Partition', delay: 'Delay', pause: 'Pause', kill: 'Kill' };
const DIRECTIONS = [['both', 'Both'], ['in', 'Into the zone'], ['out', 'Out of the zone']];
const ABOUT = 'Break a zone of this development cluster under your application. Faults add up until you heal them.';

document.head.append(h('link', { rel: 'stylesheet', href: new URL('zone_faults.css', import.meta.url) }));

/** Returns the panel, or nothing at an address that takes no faults, such as a zone's own endpoint. */
export async function faultPanel() {
  const network = await request().catch(() => undefined);
  return network && new FaultPanel(network);
}

/** The controls are created once, so that they keep their focus and their values while the state changes. */
class FaultPanel {
  /** @param {Network} network */
  constructor(network) {
    const names = network.zones.map(({ name }) => name);
    this.network = network;
    this.map = h('div', { class: 'zone-map' });
    this.conditions = Object.fromEntries(names.map((name) => [name, h('span', {})]));
    this.links = h('ul', { class: 'small muted', 'aria-live': 'polite', 'aria-label': 'Links' });
    this.options = linkOptions(names);

    const rows = h('ul', {}, names.map((name) => this.zoneRow(name)));
    const heal = button('Heal all', () => this.send({ action: 'heal' }), { kind: 'primary' });
    const controls = h('div', { class: 'stack' }, rows, names.length > 1 && this.options, h('div', {}, heal));
    this.content = h('div', { class: 'faults' }, h('div', { class: 'stack near' }, this.map, this.links), controls);
    this.element = section('Faults', ABOUT, this.content);
    this.draw();
  }

  /** True if some node is ready. */
  get serves() {
    return this.network.zones.some(({ ready }) => ready);
  }

  /**
   * Reads the state again while the panel is on the page.
   * @param {() => void} [onChange]
   */
  follow(onChange) {
    const poll = async () => {
      if (!this.element.isConnected) return;
      if (!document.hidden && (await this.update())) onChange?.();
      this.follow(onChange);
    };
    setTimeout(poll, INTERVAL_MS);
  }

  /** Returns true if the state has changed. */
  async update() {
    const network = await request().catch(() => undefined);
    const wasStale = this.content.classList.contains('stale');
    this.content.classList.toggle('stale', !network);
    if (!network) {
      if (!wasStale) this.links.replaceChildren(h('li', {}, 'lockstep dev does not respond. This is the last known state.'));
      return false;
    }
    if (!wasStale && JSON.stringify(network) === JSON.stringify(this.network)) return false;
    this.network = network;
    this.draw();
    return true;
  }

  draw() {
    this.map.replaceChildren(zoneMap(this.network));
    for (const zone of this.network.zones) this.conditions[zone.name].replaceChildren(state(...condition(zone)));

    // Screen readers announce each replacement.
    const lines = describeLinks(this.network.links);
    if (lines.join('') !== this.links.textContent) this.links.replaceChildren(...lines.map((line) => h('li', {}, line)));
  }

  /** @param {string} zone */
  zoneRow(zone) {
    const faults = Object.entries(FAULTS).filter(([action]) => this.network.links.length > 0 || !isLinkFault(action));
    const buttons = faults.map(([action, label]) => {
      const control = button(label, () => this.send(this.fault(action, zone)), { kind: 'slim' });
      control.ariaLabel = `${label} ${zone}`;
      return control;
    });
    return h('li', { class: 'row', 'data-zone': zone }, h('strong', {}, zone), this.conditions[zone], h('div', { class: 'row' }, buttons));
  }

  /**
   * @param {string} action
   * @param {string} zone
   * @returns {Change}
   */
  fault(action, zone) {
    if (!isLinkFault(action)) return { action, zone };
    const { direction, peer, delay } = this.options.elements;
    const change = { action, zone, direction: direction.value, peer: peer.value || undefined };
    if (action === 'partition') return change;
    if (!delay.validity.valid) throw new InputError(`Delay: ${delay.validationMessage}`);
    return { ...change, delay_ms: delay.valueAsNumber };
  }

  /**
   * Only `follow` draws. The response to a slow change could replace a newer state.
   * @param {Change} change
   */
  async send(change) {
    show(this.content.parentElement);
    listeners.command(commandLine(change));
    await request({ method: 'POST', headers: { 'x-lockstep-zones': '1' }, body: JSON.stringify(change) });
  }
}

/** @param {string} action */
const isLinkFault = (action) => action === 'partition' || action === 'delay';

/** @param {string[]} names */
const linkOptions = (names) =>
  h(
    'fieldset',
    { 'aria-label': 'Options of Partition and Delay' },
    field('Links with', 'peer', { options: [['', 'All zones'], ...names] }),
    field('Direction', 'direction', { options: DIRECTIONS }),
    field('Delay in ms', 'delay', { type: 'number', value: 150, min: 0, max: 10_000, required: true }),
  );

/**
 * Returns a line for each link with a fault. Two directions with the same fault share a line.
 * @param {Link[]} links
 */
function describeLinks(links) {
  const lines = links.filter(faultOf).flatMap((link) => {
    const isMutual = links.some((back) => back.from === link.to && back.to === link.from && faultOf(back) === faultOf(link));
    if (!isMutual) return [`From ${link.from} to ${link.to}: ${faultOf(link)}`];
    return link.from < link.to ? [`Between ${link.from} and ${link.to}: ${faultOf(link)}`] : [];
  });
  return lines.length > 0 ? lines : ['No link is cut or delayed.'];
}

/** @param {Link} link */
function faultOf({ cut, delay_ms }) {
  if (cut) return 'cut';
  return delay_ms > 0 ? `${delay_ms} ms` : undefined;
}

/** @param {Change} change */
function commandLine({ action, zone, direction = 'both', peer, delay_ms }) {
  const options = [delay_ms !== undefined && `${delay_ms}ms`, direction !== 'both' && `--direction ${direction}`, peer && `--peer ${peer}`];
  return ['lockstep zone', action, zone, ...options].filter(Boolean).join(' ');
}

/**
 * @param {RequestInit} [options]
 * @returns {Promise<Network>}
 */
async function request(options) {
  const response = await fetch(`${PATH}?region=${session.region}`, { ...options, credentials: 'omit', cache: 'no-store' }).catch(() => {
    throw new Refusal('No response', 'lockstep dev does not respond.');
  });
  const body = await response.json();
  if (!response.ok) throw new Refusal(body.__type, body.message);
  return body;
}
