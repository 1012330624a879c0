// The session of a person who signed in by an identity provider. All tabs share the sign-in token. Each tab exchanges it for
// credentials of a role, which stay in its memory. sso_flow.js gets the token.

import { call, nodeTime, rootKey, session } from './aws.js';
import { deleteSignIn, getForTab, loadSignIn, saveSignIn, setForTab } from './storage.js';

/**
 * @typedef {object} SignIn
 * @property {string} id Tells sign-ins of this browser apart. Not secret.
 * @property {string} token
 * @property {string} person
 * @property {string[]} roles ARNs.
 * @property {number} ends Seconds since 1970.
 * @property {string} [account] From the address of the sign-in page.
 * @property {string} [role] The ARN that was chosen last.
 */

/** Credentials are renewed this long before they expire. It exceeds the clock skew that signatures tolerate unnoticed. */
const RENEWAL_SECONDS = 20 * 60;

/** @type {Promise<void> | undefined} */
let renewal;

/** @param {string} arn */
export const roleName = (arn) => arn.slice(arn.lastIndexOf('/') + 1);

/**
 * Returns the role that needs no choice: this tab's, the last one chosen, or the only one.
 * @param {SignIn} signIn
 */
export const usualRole = ({ roles, role }) => [getForTab('role'), role, roles.length === 1 && roles[0]].find((arn) => roles.includes(arn));

/**
 * Makes a role the caller of this tab, and of tabs that open later.
 * @param {string} role
 */
export async function chooseRole(role) {
  const { signIn } = session;
  await assume(role);
  setForTab('role', role);
  if (session.signIn !== signIn || signIn.role === role) return;
  signIn.role = role;
  if ((await loadSignIn())?.id === signIn.id) await saveSignIn(signIn);
}

/** Runs before each signed call. A timer would not run while the machine sleeps. */
export async function renewIfDue() {
  const { signIn, role, expires } = session;
  if (!role || expires >= signIn.ends || expires - nodeTime() / 1000 > RENEWAL_SECONDS) return;
  renewal ??= assume(role).finally(() => (renewal = undefined));
  await renewal;
}

/** @param {string} role */
async function assume(role) {
  const { signIn, role: previous } = session;
  const issued = await call('signin', 'AssumeRoleWithSignIn', { SignInToken: signIn.token, RoleArn: role });
  const root = await rootKey(issued.SecretAccessKey);
  // The person may have signed out or switched roles meanwhile.
  if (session.signIn !== signIn || (role === previous && session.role !== role)) return;
  const [, partition, , , account] = role.split(':');
  const arn = `arn:${partition}:sts::${account}:assumed-role/${roleName(role)}/${signIn.person}`;
  Object.assign(session, { id: issued.AccessKeyId, token: issued.SessionToken, root, expires: issued.Expiration, role, account, arn });
}

/**
 * Removes a sign-in from this browser.
 * @param {SignIn} signIn
 */
export function discard({ id }) {
  setForTab('role');
  return deleteSignIn(id);
}

/**
 * Ends a sign-in and all of its credentials on the cluster.
 * @param {SignIn} signIn
 */
export async function end({ token }) {
  try {
    await call('signin', 'EndSignIn', { SignInToken: token });
  } catch (cause) {
    if (/** @type {{ code?: string }} */ (cause).code !== 'ExpiredTokenException') throw cause;
  }
}
