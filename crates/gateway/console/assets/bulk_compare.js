// The page with two paths side by side, which copies selected values from the left one to the right one.

import { InputError } from './aws.js';
import { HIDDEN, typeOf } from './bulk.js';
import { pathField, readPlace } from './bulk_form.js';
import { preview } from './bulk_preview.js';
import { button, form, h, head, REVEALED_SECONDS, state, table } from './ui.js';

/** @typedef {import('./bulk.js').Entry} Entry */
/** @typedef {import('./bulk.js').Place & { entries: Map<string, Entry> }} Side */
/** @typedef {{ name: string, left?: Entry, right?: Entry }} Pair */

/** @type {(store: import('./bulk.js').Store, path: string) => unknown[]} */
export function page(store, path) {
  const output = h('div', { class: 'stack' });
  /** @param {Record<string, string>} values */
  const compare = async ({ from, to }) => {
    if (store.room === 'secrets' && from.endsWith('/') !== to.endsWith('/')) throw new InputError('Give two secrets, or two folders that end with /');
    /** @param {import('./bulk.js').Place} place */
    const side = async (place) => ({ ...place, entries: await readPlace(place, output) });
    const source = await side(store.place(from));
    if (!source.entries.size) throw new InputError(`${from} has no ${source.noun}s.`);
    output.replaceChildren(...comparison(source, await side(store.place(to))));
  };
  const fields = form(undefined, compare, [
    h('div', { class: 'asked' }, pathField('Source', 'from', path), pathField('Destination', 'to', ''), h('button', { class: 'primary' }, 'Compare')),
    h('p', { class: 'small muted' }, `${store.hint} Comparing reads the values of both sides.`),
  ]);
  fields.addEventListener('input', () => output.replaceChildren());
  return [head(`Compare ${store.room}`, { crumbs: store.crumbs(path) }), h('div', { class: 'stack' }, fields, output)];
}

/** @param {Pair} pair */
function differenceOf({ left, right }) {
  if (!left) return 'Only in destination';
  if (!right) return 'Only in source';
  const aspects = [left.value !== right.value && 'value', left.type !== right.type && 'type', left.tier && right.tier && left.tier !== right.tier && 'tier'].filter(Boolean);
  return aspects.length ? `Other ${aspects.join(', ')}` : undefined;
}

/** @type {(source: Side, destination: Side) => HTMLElement[]} */
function comparison(source, destination) {
  const names = [...new Set([...source.entries.keys(), ...destination.entries.keys()])].sort();
  const pairs = names.map((name) => ({ name, left: source.entries.get(name), right: destination.entries.get(name) })).filter(differenceOf);
  const summary = h('p', { role: 'status' }, `${pairs.length} different, ${names.length - pairs.length} equal.`);
  if (!pairs.length) return [summary];

  const values = hiddenValues();
  // A value that differs often does so on purpose, so only the missing ones are selected at first.
  const boxes = new Map(pairs.filter(({ left }) => left).map(({ name, right }) => [name, h('input', { type: 'checkbox', checked: !right, 'aria-label': `Copy ${name}` })]));
  const rows = pairs.map((pair) => [
    h('label', { class: 'check' }, boxes.get(pair.name) ?? h('input', { type: 'checkbox', disabled: true }), h('code', {}, pair.name)),
    values.cell(pair.left),
    values.cell(pair.right),
    state(pair.left ? 'warn' : '', differenceOf(pair)),
  ]);
  const list = table('Differences', ['Name', source.path, destination.path, ['Difference', 'tight']], rows);
  list.classList.add('cards');

  const plan = h('div', { class: 'stack' });
  list.addEventListener('input', () => plan.replaceChildren());
  /** @param {boolean} isChecked */
  const select = (isChecked) => {
    for (const box of boxes.values()) box.checked = isChecked;
    plan.replaceChildren();
  };
  const showPlan = async () => {
    const Names = [...boxes].filter(([, box]) => box.checked).map(([name]) => name);
    // Without names, the node would copy all.
    if (!Names.length) return plan.replaceChildren(h('p', { role: 'status' }, 'Select the values to copy.'));
    // The first write makes the comparison stale.
    const options = { title: `Copy to ${destination.path}`, onStart: () => sides.remove() };
    return preview(plan, destination, { SourcePath: source.path, Names, Overwrite: true }, options);
  };
  const actions = boxes.size > 0 && [button('Preview the copy', showPlan), button('Select all', () => select(true), { kind: 'plain' }), button('Select none', () => select(false), { kind: 'plain' })];
  const sides = h('div', { class: 'stack' }, h('div', { class: 'row far' }, summary, values.toggle), list, h('div', { class: 'row' }, actions));
  return [sides, plan];
}

/** Cells whose values enter the document only on request, and leave it again after some seconds. */
function hiddenValues() {
  /** @type {Map<HTMLElement, string>} */
  const slots = new Map();
  let timer = 0;
  /** @param {boolean} isShown */
  const display = (isShown) => {
    clearTimeout(timer);
    timer = isShown ? window.setTimeout(() => display(false), REVEALED_SECONDS * 1000) : 0;
    toggle.textContent = isShown ? 'Hide values' : 'Show values';
    for (const [slot, value] of slots) slot.replaceChildren(isShown ? h('code', { class: 'secret', tabindex: '0' }, value.replaceAll('\r', '␍')) : HIDDEN);
  };
  const toggle = button('Show values', () => display(!timer), { kind: 'slim' });
  /** @param {Entry} [entry] */
  const cell = (entry) => {
    if (!entry) return h('span', { class: 'muted' }, 'None');
    const slot = h('div', {}, HIDDEN);
    slots.set(slot, entry.value);
    return [slot, h('div', { class: 'small muted' }, typeOf(entry))];
  };
  return { toggle, cell };
}
