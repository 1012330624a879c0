// The frame of the console: the caller, navigation, and the command line of the last call. gate.js has the sign-in page.

import { call, listeners, nodeTime, readClock, rootKey, session } from './aws.js';
import { keepFocus } from './focus.js';
import { chooseRole, discard, end, renewIfDue, roleName, usualRole } from './sso.js';
import { loadSignIn } from './storage.js';
import { button, copyButton, empty, h, icon, link, notice, problem, to } from './ui.js';

export const cluster = JSON.parse(document.querySelector('meta[name=lockstep]').content);
const MARK = 'M3 12.5 5 3.5M7 12.5 9 3.5M11 12.5 13 3.5';
/// The pages: path, title, and icon. Each is a module with the name of its path, unless another name follows.
const ROOMS = [
  ['applications', 'Applications', 'M2.5 3h11v10h-11ZM2.5 6.5h11M6.5 3v10M10 3v10', 'application'],
  ['keys', 'Keys', 'M10 9.5a4 4 0 1 0-3.4-1.9L2 12.2V14h2.5v-1.8h1.8v-1.8L8.4 9.4A4 4 0 0 0 10 9.5ZM11 5.5v0'],
  ['secrets', 'Secrets', 'M3.5 7h9v6.5h-9ZM5.5 7V4.8a2.5 2.5 0 0 1 5 0V7M8 9.5v1.5'],
  ['parameters', 'Parameters', 'M2.5 4.5h6M11.5 4.5h2M2.5 11.5h2M7.5 11.5h6M10 3v3M6 10v3'],
  ['certificates', 'Certificates', 'M3 2.5h10v8H3ZM5.5 5.5h5M6 10.5v3.5l2-1.2 2 1.2v-3.5'],
  ['iam', 'Users and roles', 'M6 7.5a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5ZM1.5 13.5c0-2.5 2-4 4.5-4s4.5 1.5 4.5 4M11 2.8a2.5 2.5 0 0 1 0 4.5M12.5 10c1.2.6 2 1.8 2 3.5'],
  ['access', 'Access', 'M8 2 3 4v4c0 3 2 5 5 6 3-1 5-3 5-6V4ZM6 8l1.5 1.5L10 6.5', 'access_page'],
  ['trail', 'Event history', 'M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2ZM8 5v3.2l2.2 1.3'],
  ['cluster', 'Cluster', 'M8 5.5a1.8 1.8 0 1 0 0-3.5 1.8 1.8 0 0 0 0 3.5ZM3.5 13.5a1.8 1.8 0 1 0 0-3.5 1.8 1.8 0 0 0 0 3.5ZM12.5 13.5a1.8 1.8 0 1 0 0-3.5 1.8 1.8 0 0 0 0 3.5ZM7 5.3l-2.5 4.8M9 5.3l2.5 4.8M5.5 11.8h5'],
];
/// A page that nobody touches forgets its access key after this time. Single sign-on has its own end.
const IDLE_MS = 30 * 60 * 1000;

const app = document.getElementById('app');
/// Other tabs of this origin. A new tab gets the caller from them, in memory and without the secret.
const tabs = new BroadcastChannel('lockstep');
let shown = 0;
/// The command line shows what a person did, until the next page. A page that nobody acted on shows how it was read.
let isLoading = false;
let hasActed = false;
let lastUse = Date.now();
/// True until another tab has passed on its caller.
let isAsking = false;

/// Another tab keeps the caller of this one.
export const documentation = () => h('a', { href: '/console/docs/', target: '_blank' }, 'Documentation');
export const brand = () => h('a', { class: 'brand', href: '/console/' }, icon(MARK, 20), 'Lockstep');

function path() {
  const [region, room, ...rest] = location.pathname.replace(/^\/console\/?/, '').split('/').map(decodeURIComponent);
  return { region: cluster.regions.includes(region) ? region : undefined, room, rest };
}

/// Goes to a page of the console.
export function go(href) {
  history.pushState(null, '', href);
  return render();
}

/// Loads the page again after some time, while it is open and nobody uses it.
export function refreshLater(millis) {
  const turn = shown;
  setTimeout(() => {
    if (turn !== shown) return;
    if (document.hidden || isInUse()) refreshLater(millis);
    else render({ keepsPlace: true, againIfUsed: millis });
  }, millis);
}

/// True if the page shows a secret or a dialog, or if a button's action is not finished.
const isInUse = () => document.querySelector('main .secret, main [aria-busy], dialog');

/// Follows a link.
function follow(href) {
  forgetCommand();
  return go(href);
}

function forgetCommand() {
  hasActed = false;
  const place = app.querySelector('.command');
  if (place) place.hidden = true;
}

/// Loads the page again, after a change.
export const refresh = () => render({ keepsPlace: true });

/// With `againIfUsed`, a page that came into use during the load stays, and is loaded again after that many milliseconds.
async function render({ keepsPlace = false, againIfUsed } = {}) {
  isLoading = true;
  if (!session.root) return showGate((gate) => (session.signIn ? gate.showRoles() : gate.showSignIn()));
  if (cluster.development) readClock();
  const { region, room, rest } = path();
  session.region = to.region = region ?? session.region ?? cluster.regions[0];
  const main = frame(room);
  const turn = ++shown;
  app.firstChild.classList.add('busy');
  let content;
  try {
    const isMarked = session.arn.endsWith(':root') || (region && room && main.dataset.region === region);
    const first = isMarked ? 'keys' : await (await import('./rooms.js')).markRooms(main);
    if (turn !== shown) return;
    if (!region || !room) {
      const hasApplications = await (await import('./application_search.js')).hasApplications();
      if (turn !== shown) return;
      history.replaceState(null, '', to(hasApplications ? 'applications' : first));
      return render();
    }
    const known = [...ROOMS, ['start']].find(([name]) => name === room);
    content = known ? await (await import(`./${known[3] ?? room}.js`)).page(rest, new URLSearchParams(location.search)) : missing();
  } catch (cause) {
    content = h('div', { class: 'stack' }, h('h1', { tabindex: '-1' }, 'This page cannot be shown'), problem(cause), h('div', {}, button('Try again', refresh)));
  }
  if (turn !== shown) return;
  isLoading = false;
  app.firstChild.classList.remove('busy');
  if (againIfUsed && isInUse()) return refreshLater(againIfUsed);
  hasActed = false;
  main.replaceChildren(...[content].flat());
  const heading = main.querySelector('h1');
  app.querySelectorAll('nav').forEach(showCurrent);
  document.title = `${heading?.textContent ?? room} · Lockstep`;
  if (!keepsPlace) {
    scrollTo(0, 0);
    heading?.focus({ preventScroll: true });
  }
}

/// Scrolls a navigation that is wider than the window to its current link.
function showCurrent(nav) {
  const current = nav.querySelector('[aria-current]');
  if (current) nav.scrollLeft = current.offsetLeft - nav.offsetLeft - 48;
}

const missing = () => [h('h1', { tabindex: '-1' }, 'There is no such page'), empty('The address may be incomplete', 'Choose a page from the menu.', link('Start', to()))];

/// The frame, made once for each caller. Returns the element for the page.
function frame(room) {
  if (!app.querySelector('.frame')) app.replaceChildren(newFrame());
  for (const link of app.querySelectorAll('.rooms a')) {
    link.href = to(link.dataset.room);
    if (link.dataset.room === room) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  const regions = app.querySelector('.region select');
  if (regions) regions.value = session.region;
  return app.querySelector('main');
}

function newFrame() {
  const rooms = ROOMS.map(([name, title, drawing]) => h('a', { 'data-room': name, href: to(name) }, icon(drawing), title));
  const regions = cluster.regions.map((region) => h('option', { selected: region === session.region }, region));
  const change = (event) => go(`/console/${event.target.value}/${path().room}`);
  return h(
    'div',
    { class: 'frame' },
    h('a', { class: 'skip', href: '#main', onclick: skipToPage }, 'Skip to the page'),
    h(
      'header',
      { class: 'side' },
      brand(),
      regions.length > 1 ? h('label', { class: 'region' }, h('span', { class: 'unseen' }, 'Region'), h('select', { onchange: change }, regions)) : h('p', { class: 'region' }, session.region),
      h('nav', { class: 'rooms', 'aria-label': 'Services' }, rooms),
      h(
        'div',
        { class: 'self' },
        caller(),
        documentation(),
        h('div', { class: 'row' }, button('Sign out', signOut, { kind: 'plain slim' }), h('button', { type: 'button', class: 'plain slim', onclick: nextTheme, title: themeName(), 'aria-label': themeName() }, icon(HALF))),
      ),
    ),
    h('main', { id: 'main' }),
    h('footer', { class: 'command', hidden: true, 'aria-label': 'Command line' }, h('code', {}), copyButton(() => app.querySelector('.command code').textContent, 'the command line', 'Copy')),
  );
}

/// Following the link would load the page again, and discard what is typed into it.
function skipToPage(event) {
  event.preventDefault();
  app.querySelector('h1')?.focus();
}

/// Who is signed in. A person also sees the role and the end of the sign-in.
function caller() {
  const { arn, account, signIn, role } = session;
  const who = arn.split(':').pop();
  const name = signIn?.person ?? (who === 'root' ? 'Account root' : who.replace(/^.*?\//, ''));
  const lines = [h('strong', { title: arn }, name), h('span', { class: 'muted number' }, role && `${roleName(role)} · `, account)];
  if (!signIn) return h('div', { class: 'caller' }, lines);
  const ends = new Date(signIn.ends * 1000);
  const until = h('time', { datetime: ends.toISOString() }, ends.toLocaleString('en-GB', { weekday: 'short', hour: '2-digit', minute: '2-digit' }));
  const switchRole = signIn.roles.length > 1 && button('Switch role', () => showGate((gate) => gate.showRoles()), { kind: 'slim' });
  return h('div', { class: 'caller' }, lines, h('span', { class: 'muted number' }, 'Signed in until ', until), switchRole);
}

/// Replaces the frame with a page of gate.js, which only those load who need it.
async function showGate(show) {
  const turn = ++shown;
  app.replaceChildren();
  for (const dialog of document.querySelectorAll('dialog')) dialog.remove();
  const gate = await import('./gate.js');
  if (turn === shown) show(gate);
}

export async function enterWithKey({ id, secret, token = '' }) {
  Object.assign(session, { id, token, root: await rootKey(secret), region: path().region ?? cluster.regions[0] });
  try {
    const { Account, Arn } = await call('sts', 'GetCallerIdentity', {}, { quiet: true });
    Object.assign(session, { account: Account, arn: Arn });
  } catch (cause) {
    forget();
    throw cause;
  }
  await enter();
}

export async function enterWithRole(role) {
  await chooseRole(role);
  if (session.root) await enter();
}

async function enter() {
  if (cluster.development) await readClock();
  lastUse = Date.now();
  await render();
}

/// Continues a sign-in: a new one, or that of an earlier page.
async function resume(signIn) {
  session.signIn = signIn;
  const role = usualRole(signIn);
  try {
    await (role ? enterWithRole(role) : render());
  } catch (cause) {
    if (session.signIn) await showGate((gate) => gate.showRoles(cause));
  }
}

function forget() {
  for (const name of Object.keys(session)) delete session[name];
}

/// Ends the session of this tab. With a reason the address stays, so that the next sign-in returns to it.
async function leave(reason) {
  const { signIn } = session;
  forget();
  const address = new URL(reason ? location.href : '/console/', location.href);
  if (signIn?.account) address.searchParams.set('account', signIn.account);
  history.replaceState(null, '', address);
  await Promise.all([signIn && discard(signIn), showGate((gate) => gate.showSignIn(reason))]);
}

/// Signs out all tabs, and ends on the cluster what this browser has stored.
export async function signOut() {
  const own = session.signIn;
  const left = leave();
  const stored = await loadSignIn();
  const signIns = [own, stored?.id !== own?.id && stored].filter(Boolean);
  tabs.postMessage({ signOut: signIns.map(({ id }) => id) });
  await Promise.all([left, ...signIns.map(discard), ...signIns.map(endOrWarn)]);
}

async function endOrWarn(signIn) {
  try {
    await end(signIn);
    notice('You are signed out.');
  } catch (cause) {
    notice(`You are signed out in this browser, but the cluster did not end the sign-in. ${cause.message}`, 0);
  }
}

function leaveIfDue() {
  if (session.signIn) {
    if (nodeTime() > session.signIn.ends * 1000) leave('Your sign-in has expired. Sign in again.');
  } else if (session.arn && Date.now() - lastUse > IDLE_MS) leave('Nobody used this page for half an hour. Sign in again.');
}

/// Finds the caller of a new page: in the provider's redirect, in the browser's storage, or in another tab.
async function begin() {
  if (location.pathname === '/console/callback') {
    const callback = location.search.slice(1);
    history.replaceState(null, '', '/console/'); // removes the authorization code from the address bar and the history
    app.replaceChildren(h('main', { class: 'gate' }, brand(), h('p', { role: 'status' }, 'Signing in…')));
    const { finish } = await import('./sso_flow.js');
    return finish(callback).then(resume, (cause) => showGate((gate) => gate.showSignIn(undefined, cause)));
  }
  const stored = await loadSignIn();
  if (stored) return resume(stored);
  isAsking = true;
  tabs.postMessage({ asks: true });
  return render();
}

const HALF = 'M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2ZM8 2v12M8 5h5M8 8h6M8 11h5';
const THEMES = { '': 'Theme: system', light: 'Theme: light', dark: 'Theme: dark' };
const themeName = () => THEMES[document.documentElement.dataset.theme ?? ''];

function nextTheme({ currentTarget }) {
  const names = Object.keys(THEMES);
  const theme = names[(names.indexOf(document.documentElement.dataset.theme ?? '') + 1) % 3];
  localStorage.setItem('theme', theme);
  useTheme(theme);
  currentTarget.title = currentTarget.ariaLabel = themeName();
  notice(themeName(), 1500);
}

function useTheme(theme) {
  if (theme) document.documentElement.dataset.theme = theme;
  else delete document.documentElement.dataset.theme;
}

listeners.command = (line) => {
  const place = app.querySelector('.command');
  if (!place || (isLoading && hasActed)) return;
  hasActed ||= !isLoading;
  place.hidden = false;
  place.firstChild.textContent = line;
  place.firstChild.title = line;
};
listeners.waiting = (waits) => {
  if (waits) notice('No node answers yet. Trying again.', 0);
  else if (document.querySelector('.notice').textContent.startsWith('No node')) notice('');
};
listeners.signing = renewIfDue;
listeners.expired = () => {
  if (session.signIn) leave('Your sign-in has expired or was revoked. Sign in again.');
  else if (session.arn) leave('Your access key is not valid any more. Sign in again.');
};

tabs.onmessage = ({ data }) => {
  if (data.signOut && (session.root || session.signIn)) {
    if (session.signIn && !data.signOut.includes?.(session.signIn.id)) endOrWarn(session.signIn);
    leave();
  } else if (data.asks && session.arn) tabs.postMessage({ session: { ...session } });
  else if (data.session && isAsking && !session.root) {
    isAsking = false;
    Object.assign(session, data.session);
    render();
  }
};

document.addEventListener('click', (event) => {
  const link = event.target.closest?.('a[href^="/console/"]');
  if (!link || link.target || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  if (!link.ariaDisabled) follow(link.getAttribute('href'));
  else import('./rooms.js').then(({ followIfOpened }) => followIfOpened(link, follow));
});
document.addEventListener('keydown', (event) => {
  lastUse = Date.now();
  const isTyping = event.target.closest?.('input, textarea, select');
  const search = document.querySelector('[data-filter]');
  if (event.key === '/' && !isTyping && search) {
    event.preventDefault();
    search.focus();
  }
});
document.addEventListener('pointerdown', () => (lastUse = Date.now()));
addEventListener('popstate', () => {
  forgetCommand();
  render();
});
setInterval(leaveIfDue, 10_000);
keepFocus();

try {
  useTheme(localStorage.getItem('theme'));
} catch {
  // The browser denies storage.
}
begin();
