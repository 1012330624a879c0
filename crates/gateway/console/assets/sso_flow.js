// The way to the identity provider and back. The node does PKCE, state, nonce and the code exchange. This tab only keeps the
// sealed flow, which binds the provider's response to the browser that asked for it.

import { call, Refusal } from './aws.js';
import { getForTab, saveSignIn, setForTab } from './storage.js';

/** The account of `/console/?account=ID`. Without it, the node takes the cluster's first account. */
const account = () => new URLSearchParams(location.search).get('account') || undefined;

/** @returns {Promise<{ Url: string, Name: string }[]>} */
export const listProviders = async () => (await call('signin', 'ListSignInProviders', { Account: account() })).Providers ?? [];

/**
 * Leaves the console for the page of a provider.
 * @param {string} issuer
 */
export async function start(issuer) {
  const started = await call('signin', 'StartSignIn', { Account: account(), Url: issuer, RedirectUri: `${location.origin}/console/callback` });
  if (!setForTab('flow', { flow: started.Flow, page: location.href })) {
    throw new Refusal('Site data is blocked', 'Single sign-on needs the storage of this tab. Allow site data for this address.');
  }
  location.assign(started.AuthorizationUrl);
}

/**
 * Exchanges the provider's response for a sign-in, and restores the address at which the flow started.
 * @param {string} callback The query string of the redirect.
 * @returns {Promise<import('./sso.js').SignIn>}
 */
export async function finish(callback) {
  const started = getForTab('flow');
  setForTab('flow');
  if (!started) {
    // The node rejects this call, and writes an audit record.
    await call('signin', 'FinishSignIn', { Flow: '', Callback: callback }, { patient: false }).catch(() => {});
    throw new Refusal('No sign-in', 'This tab did not start this sign-in, or has already used it. Sign in again.');
  }
  history.replaceState(null, '', started.page);
  const { SignInToken, Person, RoleArns, Expiration } = await call('signin', 'FinishSignIn', { Flow: started.flow, Callback: callback });
  const signIn = { id: crypto.randomUUID(), token: SignInToken, person: Person, roles: RoleArns, ends: Expiration, account: account() };
  setForTab('role');
  await saveSignIn(signIn);
  return signIn;
}
