// The pages before a caller exists: the sign-in, and the choice of a role. They keep the address, so that a link leads to its page.

import { brand, cluster, documentation, enterWithKey, enterWithRole, refresh, signOut } from './app.js';
import { session } from './aws.js';
import { roleName } from './sso.js';
import { listProviders, start } from './sso_flow.js';
import { button, field, form, h, problem } from './ui.js';

/**
 * @param {string} [reason] Why the previous session ended.
 * @param {unknown} [failure] Why the last sign-in failed.
 */
export function showSignIn(reason, failure) {
  const { development } = cluster;
  const providers = h('div', { class: 'stack providers', hidden: true, 'aria-busy': 'true' });
  const oneClick = [
    h('p', { class: 'muted' }, 'This is a development cluster. It is open to everyone on this machine.'),
    button('Continue as account root', () => enterWithKey({ id: 'test', secret: 'test' }), { kind: 'primary' }),
    h('div', { class: 'or' }, 'or as somebody else'),
  ];
  const gate = show('Sign in', [
    reason && h('p', { role: 'status' }, reason),
    failure && problem(failure, 'The sign-in failed'),
    providers,
    development && oneClick,
    isSecureContext ? keyForm(development ? '' : 'primary') : insecure(),
    h('p', { class: 'small muted' }, 'The secret access key stays in this page: it signs requests here and is never sent or stored.'),
    h('p', { class: 'small' }, documentation()),
  ]);
  const first = gate.querySelector(development ? 'button' : 'input');
  first?.focus({ preventScroll: true });
  if (isSecureContext) addProviders(providers, gate, first);
}

/**
 * Adds a button for each provider. Access keys work without waiting for the list.
 * @param {HTMLElement} place
 * @param {HTMLElement} gate
 * @param {HTMLInputElement} first The control that had the focus at first.
 */
async function addProviders(place, gate, first) {
  try {
    const providers = await listProviders();
    if (!providers.length) return;
    const buttons = h('div', { class: 'stack near' });
    buttons.append(...providers.map(({ Url, Name }) => button(`Continue with ${Name}`, () => start(Url), { kind: 'primary', place: buttons })));
    for (const other of gate.querySelectorAll('.primary')) other.classList.remove('primary');
    place.append(buttons, h('div', { class: 'or' }, 'or without single sign-on'));
    place.hidden = false;
    if (document.activeElement === first && !first.value) buttons.firstChild.focus({ preventScroll: true });
  } catch (cause) {
    place.append(problem(cause, 'Single sign-on is not available'));
    place.hidden = false;
  } finally {
    place.removeAttribute('aria-busy');
  }
}

/** @param {string} kind */
function keyForm(kind) {
  const fields = [
    field('Access key ID', 'id', { autocomplete: 'username', required: true, class: 'mono' }),
    field('Secret access key', 'secret', { type: 'password', autocomplete: 'current-password', required: true }),
    h('details', {}, h('summary', {}, 'Temporary credentials'), field('Session token', 'token', { hint: 'From STS, such as AssumeRole.' })),
  ];
  /** @type {(values: { id: string, secret: string, token?: string }, target: HTMLFormElement) => Promise<void>} */
  const enter = async ({ id, secret, token }, target) => {
    await enterWithKey({ id: id.trim(), secret: secret.trim(), token: token?.trim() });
    target.reset();
  };
  return form('Sign in', enter, fields, { kind });
}

const insecure = () =>
  h('div', { class: 'problem' }, h('strong', {}, 'This address is not secure'), h('p', {}, 'Browsers sign requests only over HTTPS or on this machine. Open the console at the https address of the cluster.'));

/** @param {unknown} [failure] Why the usual role was not assumed. */
export function showRoles(failure) {
  /** @type {import('./sso.js').SignIn} */
  const { person, roles } = session.signIn;
  const list = h('div', { class: 'stack near roles' });
  for (const arn of roles) {
    const choice = button(roleName(arn), () => enterWithRole(arn), { kind: arn === session.role ? 'primary' : '', place: list });
    choice.title = arn;
    list.append(choice);
  }
  if (failure) list.append(problem(failure));
  const leave = h('div', { class: 'row' }, session.root && button('Cancel', refresh, { kind: 'slim' }), button('Sign out', signOut, { kind: 'slim' }));
  show('Choose a role', [h('p', { class: 'muted' }, 'You are signed in as ', h('strong', {}, person), '.'), list, leave]);
  list.firstChild.focus();
}

/**
 * @param {string} title
 * @param {unknown[]} content
 */
function show(title, content) {
  const gate = h('main', { class: 'gate' }, brand(), h('h1', { tabindex: '-1' }, title), content);
  document.getElementById('app')?.replaceChildren(gate);
  document.title = `${title} · Lockstep`;
  return gate;
}
