// The parts that pages are made of. Texts become text nodes, so that no value can become markup.

import { InputError, now, Refusal } from './aws.js';
import { split, whyClosed } from './may.js';
import { guardTransfers, setText, submitOnEnter, textOf } from './text_box.js';

export { InputError };

guardTransfers((input, reason) => (input.form ? show(input.form, new InputError(reason)) : notice(reason, 8000)));
document.addEventListener('keydown', submitOnEnter);

const SVG = 'http://www.w3.org/2000/svg';
const SVG_TAGS = new Set(['svg', 'path', 'circle', 'rect', 'line', 'g', 'text']);

/// An element with attributes, listeners (`onclick`) and children.
export function h(tag, attributes, ...children) {
  const element = SVG_TAGS.has(tag) ? document.createElementNS(SVG, tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (typeof value === 'function') element.addEventListener(name.slice(2), value);
    else if (name === 'value' && tag === 'textarea') setText(element, value);
    else if (name === 'value' || name === 'checked') element[name] = value;
    else element.setAttribute(name, value === true ? '' : value);
  }
  element.append(...children.flat(9).filter((child) => child || child === 0));
  return element;
}

export const icon = (path, size = 16) => h('svg', { viewBox: '0 0 16 16', width: size, height: size, 'aria-hidden': 'true' }, h('path', { d: path }));

/// The address of a page, such as `to('keys', id)`. Each part is escaped. A part such as `~new` is no resource: no name has a `~`.
export const to = (...parts) => `/console/${[to.region, ...parts].map(encodeURIComponent).join('/')}`;

let noticeTimer;
/// A short message that goes away by itself. Screen readers say it.
export function notice(message, lasts = 4000) {
  const place = document.querySelector('.notice');
  place.textContent = message;
  clearTimeout(noticeTimer);
  if (lasts) noticeTimer = setTimeout(() => (place.textContent = ''), lasts);
}

const COPY = 'M5.5 5.5v-3h8v8h-3M2.5 5.5h8v8h-8Z';
/// A button that copies a text, or what a function returns. Without a text of its own it is a small icon.
export function copyButton(value, label = '', text = '') {
  const copy = async () => {
    await navigator.clipboard.writeText(typeof value === 'function' ? await value() : value);
    notice('Copied.', 1500);
  };
  const name = label ? `Copy ${label}` : undefined;
  return h('button', { type: 'button', class: text ? 'slim' : 'plain copy', onclick: copy, 'aria-label': name, title: name }, text || icon(COPY, 14));
}

/// An id or ARN that people copy.
export const copyable = (value, label) => h('span', {}, h('code', {}, value), copyButton(value, label));

/// What helps, for errors whose text does not say it.
const HELP = [
  [/AccessDenied|not authorized/, 'Somebody who manages policies can allow it.'],
  [/LimitExceeded|Throttling/, 'Wait a moment, or ask an operator for a higher quota.'],
  [/No answer/, 'The page works again when a node answers. Nothing was lost: a change is either complete or not made.'],
  [/Disabled/, 'Enable the key first.'],
  [/InvalidCiphertext/, 'The text is not a ciphertext of this key, or the encryption context differs.'],
];

/// An error in AWS's words, with what helps. Its title is the error's code, or says what failed.
export function problem(cause, title) {
  if (cause instanceof InputError) return h('div', { class: 'problem', role: 'alert' }, h('strong', {}, 'Please correct the text'), h('p', {}, cause.message));
  if (!(cause instanceof Refusal)) {
    console.error(cause);
    return h('div', { class: 'problem', role: 'alert' }, h('strong', {}, 'The page failed'), h('p', {}, String(cause?.message ?? cause)));
  }
  const help = HELP.find(([pattern]) => pattern.test(`${cause.code} ${cause.message}`))?.[1];
  const [message, encoded] = split(cause.message);
  const shown = h('div', { class: 'problem', role: 'alert' }, h('strong', {}, title ?? cause.code), message !== cause.code && h('p', {}, message), cause.remedy);
  const why = async () => {
    const lines = await (await import('./denial_reasons.js')).explain(encoded);
    shown.querySelector('button').replaceWith(h('ul', { class: 'small' }, lines.map((line) => h('li', {}, line))));
  };
  shown.append(h('p', { class: 'small muted' }, help, help && cause.id && ' ', cause.id && ['Request ', h('code', {}, cause.id)]));
  if (encoded) shown.append(h('div', {}, button('Which policy decides?', why, { kind: 'slim', place: shown })));
  return shown;
}

/// Stands for the result of a look-up that failed, which must not look like an empty one.
export const unknown = (cause, what = 'Unknown') =>
  h('span', { class: 'muted', title: split(cause.message)[0], 'data-unknown': true }, `${what}: ${/^AccessDenied/.test(cause.code) ? `you may not call ${cause.operation}` : (cause.code ?? cause.message)}.`);

/// The head of a page. `crumbs` are pairs of a text and an address. On the first page of a service it is the name of the service.
/** @type {(title: unknown, options?: { crumbs?: unknown[][], below?: unknown, actions?: unknown[] }) => HTMLElement} */
export function head(title, { crumbs = [], below, actions = [] } = {}) {
  return h(
    'div',
    { class: 'head' },
    h(
      'div',
      {},
      crumbs.length > 0 && h('nav', { class: 'crumbs', 'aria-label': 'Path' }, crumbs.map(([text, href], index) => [index > 0 && ' / ', href ? h('a', { href }, text) : text])),
      h('h1', { tabindex: '-1' }, title),
      below && h('div', { class: 'muted' }, below),
    ),
    actions.length > 0 && h('div', { class: 'row' }, actions),
  );
}

export const section = (title, about, ...content) =>
  h('section', {}, h('header', {}, h('h2', { tabindex: '-1' }, title), about && h('p', {}, about)), h('div', { class: 'stack' }, content));

export const facts = (rows) =>
  h('dl', { class: 'facts' }, rows.filter(([, value]) => (Array.isArray(value) ? value.length : value)).map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]));

export const state = (kind, text) => h('span', { class: `state ${kind}` }, text);

export const tabs = (list) =>
  h('nav', { class: 'tabs', 'aria-label': 'Parts' }, list.map(([text, href, why]) => h('a', { href, 'aria-current': decodeURI(href) === decodeURI(location.pathname) && 'page', 'aria-disabled': why && 'true', title: why }, text)));

/// A bar for a part between 0 and 1. Its meaning is in the text beside it.
export const bar = (part, kind = '') =>
  h('svg', { class: `bar ${kind}`, viewBox: '0 0 100 4', preserveAspectRatio: 'none', 'aria-hidden': 'true' }, h('rect', { width: 100 * Math.min(Math.max(part, 0), 1), height: 4 }));

/// A box of a drawing, with a name and a line below it.
export const box = (name, below, isHere) => h('li', { class: 'at', 'aria-current': isHere && 'step' }, h('strong', {}, name), below && h('span', { class: 'small number' }, below));
/// An arrow between two boxes, with a text or a button on it.
export const arrow = (content, isForward = true) => h('div', { class: `move ${isForward ? 'to' : 'from'}` }, icon(isForward ? 'M6 4l4 4-4 4' : 'M10 4 6 8l4 4', 14), content);

/// A table. `columns` are headings, or pairs of a heading and a class; `rows` are lists of cells.
export function table(name, columns, rows) {
  const kinds = columns.map((column) => (Array.isArray(column) ? column[1] : undefined));
  const heading = (text, index) => (text ? h('th', { scope: 'col', class: kinds[index] }, text) : h('td', { class: kinds[index] }));
  const headings = columns.map((column) => (Array.isArray(column) ? column[0] : column)).map(heading);
  const line = (cells) => h('tr', {}, cells.map((cell, index) => h('td', { class: kinds[index], 'data-label': headings[index]?.textContent }, cell)));
  return h('div', { class: 'scroll', tabindex: '0', role: 'region', 'aria-label': name }, h('table', {}, h('thead', {}, h('tr', {}, headings)), h('tbody', {}, rows.map(line))));
}

/// A field that hides the rows of `list` that do not contain its text.
export function filter(label, list) {
  const apply = (event) => {
    const wanted = event.target.value.trim().toLowerCase();
    for (const row of list.querySelectorAll('tbody tr')) row.hidden = !row.textContent.toLowerCase().includes(wanted);
  };
  return h('input', { class: 'filter', type: 'search', placeholder: label, 'aria-label': label, 'data-filter': true, oninput: apply });
}

/// A page without content says what belongs there, with the icon of the service.
export const empty = (title, text, action) =>
  h('div', { class: 'empty' }, h('span', { class: 'badge' }, document.querySelector('.rooms [aria-current] svg')?.cloneNode(true)), h('h2', {}, title), h('p', {}, text), action);

/// A section over the whole width.
export const wide = (...content) => h('section', { class: 'wide' }, h('div', { class: 'stack' }, content));

/// A link to the events of a resource or user.
export const eventsOf = (kind, value) => link('Event history', `${to('trail')}?${new URLSearchParams({ kind, value })}`, '', whyClosed('trail'));

/// The user, role session or `root` in an ARN.
export const nameOf = (arn) => arn.split(':').pop().replace(/^(user|assumed-role)\//, '');

/// The author of a version, if it is known.
export const byline = (author) => author && h('span', { class: 'muted', title: author }, `by ${nameOf(author)}`);

/// The caller in an event: a user, a role, a person in a role, or `root`; with the service that called for them.
export function callerOf(event) {
  const { userIdentity = {} } = JSON.parse(event.CloudTrailEvent ?? '{}');
  const service = userIdentity.invokedBy?.split('.')[0];
  const name = userIdentity.arn ? nameOf(userIdentity.arn) : (userIdentity.userName ?? event.Username);
  const person = userIdentity.sessionContext?.sourceIdentity;
  const who = person && name ? `${person} as ${name.split('/')[0]}` : name;
  return who ? `${who}${service ? ` through ${service}` : ''}` : (service ?? 'an unknown caller');
}

/// A link to a page that does something. With the reason `why` it is not offered.
export const link = (text, href, kind = '', why) => (why ? button(text, undefined, { kind: kind === 'slim' && kind, why }) : h('a', { class: `button ${kind}`, href }, text));

/// A button. While it works it cannot be pressed again. An error is shown below it, or in `place`.
/** @type {(text: string, work?: () => unknown, options?: { kind?: string, place?: Element, why?: string }) => HTMLButtonElement} */
export function button(text, work, { kind = '', place, why } = {}) {
  const press = async (event) => {
    const pressed = event.currentTarget;
    if (why) return notice(why, 8000);
    if (pressed.getAttribute('aria-busy')) return;
    pressed.setAttribute('aria-busy', 'true');
    try {
      await work();
    } catch (cause) {
      show(place ?? pressed.closest('section > div, form, dialog, main'), cause);
    } finally {
      pressed.removeAttribute('aria-busy');
    }
  };
  return h('button', { type: 'button', class: kind, onclick: press, 'aria-disabled': why && 'true', title: why }, text);
}

/// Shows an error at the end of `place`, in place of an earlier one.
export function show(place, cause) {
  place.querySelector(':scope > .problem')?.remove();
  if (!cause) return;
  const shown = problem(cause);
  place.append(shown);
  shown.scrollIntoView({ block: 'nearest' });
}

/// A labelled field; `attributes` are those of its input, or `options` makes it a choice.
/** @type {(label: string, name: string, options?: Record<string, any>) => any} */
export function field(label, name, { hint, options, lines, maxlength, ...attributes } = {}) {
  const tag = options ? 'select' : lines ? 'textarea' : 'input';
  const plain = { autocomplete: 'off', spellcheck: 'false', autocapitalize: 'off' };
  const choices = options?.map((option) => (Array.isArray(option) ? option : [option, option])).map(([value, text]) => h('option', { value, selected: value === attributes.value }, text));
  const input = h(tag, { name, ...(options ? {} : plain), ...attributes }, choices ?? []);
  // The attribute `maxlength` would cut a pasted text.
  if (maxlength) input.addEventListener('input', () => input.setCustomValidity([...input.value].length > maxlength ? `Use at most ${maxlength} characters.` : ''));
  return h('label', {}, h('span', {}, label), input, hint && h('small', {}, hint));
}

/// A field for a description, which can have several lines.
export const descriptionField = (maxlength) => field('Description', 'description', { lines: true, rows: 1, class: 'short', maxlength });

/** @type {(label: string, name: string, options?: Record<string, any>) => any} */
export const check = (label, name, { hint, ...attributes } = {}) =>
  h('label', { class: 'check' }, h('input', { type: 'checkbox', name, ...attributes }), h('span', {}, label, hint && h('small', { class: 'hint' }, hint)));

/// A form. `work` gets its values; empty texts are `undefined`. Without the text `submit`, `content` has the button.
/** @type {(submit: string | undefined, work: (values: any, form: HTMLFormElement) => unknown, content: unknown, options?: { kind?: string, cancel?: unknown }) => any} */
export function form(submit, work, content, { kind = 'primary', cancel } = {}) {
  const send = async (event) => {
    event.preventDefault();
    const target = event.currentTarget;
    if (target.getAttribute('aria-busy')) return;
    const typed = [...target.querySelectorAll('textarea[name], input[name]:not([type])')].map((box) => [box.name, textOf(box)]);
    const values = Object.fromEntries([...new FormData(target), ...typed].map(([name, value]) => [name, value === '' ? undefined : value]));
    target.setAttribute('aria-busy', 'true');
    show(target);
    try {
      await work(values, target);
    } catch (cause) {
      show(target, cause);
    } finally {
      target.removeAttribute('aria-busy');
    }
  };
  // `post`, so that no value enters the address even if the listener is missing.
  return h('form', { class: 'stack', method: 'post', onsubmit: send }, content, submit && h('div', { class: 'row' }, h('button', { class: kind }, submit), cancel));
}

/// The work of a dialog returns this if another step follows.
export const STAY_OPEN = Symbol();

/// Asks in a dialog. `content` is a list of elements, `work` gets the values, and the dialog closes when it is done. Without
/// `work` the dialog only tells something.
/** @type {(title: string, submit: string, content: unknown, work?: (values: any) => unknown, options?: { kind?: string, closed?: () => unknown }) => any} */
export function ask(title, submit, content, work, { kind, closed } = {}) {
  const close = () => dialog.close();
  const finish = async (values) => {
    if ((await work?.(values)) !== STAY_OPEN) close();
  };
  const heading = h('h2', { id: 'asked' }, title);
  const dialog = h('dialog', { 'aria-labelledby': 'asked', onclose: () => (dialog.remove(), closed?.()) }, heading, form(submit, finish, content, { kind, cancel: work && h('button', { type: 'button', onclick: close }, 'Cancel') }));
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

const RELATIVE = new Intl.RelativeTimeFormat('en');
const UNITS = [['year', 31536000], ['month', 2592000], ['day', 86400], ['hour', 3600], ['minute', 60], ['second', 1]];

const dateOf = (value) => new Date(typeof value === 'number' ? value * 1000 : value);
const exact = (date) => date.toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
export const day = (value) => dateOf(value).toLocaleDateString('en-GB', { dateStyle: 'medium' });

/// A time as AWS JSON (seconds) or AWS Query (ISO 8601) has it, relative to now. Events and nodes have the real time.
export function time(value, since = now()) {
  if (!value) return undefined;
  const date = dateOf(value);
  const seconds = (date - since) / 1000;
  const [unit, size] = UNITS.find(([, size]) => Math.abs(seconds) >= size) ?? ['second', 1];
  const text = Math.abs(seconds) < 5 ? 'just now' : RELATIVE.format(Math.trunc(seconds / size), unit);
  return h('time', { datetime: date.toISOString(), title: exact(date), class: 'number' }, text);
}

/// The time of an event: the time of today, or the day as well.
export function moment(value) {
  const date = dateOf(value);
  const clock = date.toLocaleTimeString('en-GB');
  const isToday = date.toDateString() === new Date().toDateString();
  return h('time', { datetime: date.toISOString(), title: exact(date), class: 'number' }, isToday ? clock : `${date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${clock}`);
}

/// How long a revealed value stays on the page.
export const REVEALED_SECONDS = 30;

/// A hidden value that `read` fetches. It disappears after some seconds.
/** @type {(read: () => Promise<unknown>, options?: { label?: string, shown?: (value: any) => unknown }) => HTMLElement} */
export function reveal(read, { label = 'Retrieve secret value', shown = (value) => h('code', { class: 'secret', tabindex: '0' }, value) } = {}) {
  const place = h('div', { class: 'stack' });
  let timer;
  const replace = (...content) => {
    const hadFocus = place.contains(document.activeElement);
    place.replaceChildren(...content);
    if (hadFocus) place.querySelector('button').focus();
  };
  const hide = () => {
    clearInterval(timer);
    replace(h('div', { class: 'row' }, h('span', { class: 'mono muted', 'aria-hidden': 'true' }, '••••••••••••'), button(label, open, { kind: 'slim', place })));
  };
  const open = async () => {
    const value = await read();
    let left = REVEALED_SECONDS;
    const rest = h('span', { class: 'small muted number' }, `hidden in ${left} s`);
    timer = setInterval(() => {
      left -= 1;
      rest.textContent = `hidden in ${left} s`;
      if (left <= 0 || !place.isConnected) hide();
    }, 1000);
    replace(shown(value), h('div', { class: 'row' }, button('Hide', hide, { kind: 'slim' }), typeof value === 'string' && copyButton(value, 'value'), rest));
  };
  hide();
  return place;
}
