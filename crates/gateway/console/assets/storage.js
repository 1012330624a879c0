// What single sign-on keeps in the browser. No other module uses IndexedDB or the storage of a tab. Browsers can deny both.

const STORE = 'sign-in';
const RECORD = 'current';

/**
 * Stores the sign-in for all tabs, encrypted under a key that cannot be exported. Without storage, it exists only in memory.
 * @param {import('./sso.js').SignIn} signIn
 */
export async function saveSignIn(signIn) {
  const key = await crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt', 'decrypt']);
  const iv = crypto.getRandomValues(new Uint8Array(12));
  const sealed = await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, key, new TextEncoder().encode(JSON.stringify(signIn)));
  await transact('readwrite', (store) => store.put({ id: signIn.id, key, iv, sealed }, RECORD)).catch(() => {});
}

/** @returns {Promise<import('./sso.js').SignIn | undefined>} */
export async function loadSignIn() {
  try {
    const { key, iv, sealed } = await transact('readonly', (store) => store.get(RECORD));
    return JSON.parse(new TextDecoder().decode(await crypto.subtle.decrypt({ name: 'AES-GCM', iv }, key, sealed)));
  } catch {
    return undefined;
  }
}

/**
 * Deletes a sign-in, unless another tab has replaced it with a newer one.
 * @param {string} id
 */
export async function deleteSignIn(id) {
  await transact('readwrite', (store) => {
    const request = store.get(RECORD);
    request.onsuccess = () => request.result?.id === id && store.delete(RECORD);
    return request;
  }).catch(() => {});
}

/**
 * Returns the result of a request after its transaction has committed.
 * @param {IDBTransactionMode} mode
 * @param {(store: IDBObjectStore) => IDBRequest} send
 * @returns {Promise<any>}
 */
async function transact(mode, send) {
  /** @type {IDBDatabase} */
  const database = await new Promise((resolve, reject) => {
    const opening = indexedDB.open('lockstep');
    opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = reject;
  });
  return new Promise((resolve, reject) => {
    const transaction = database.transaction(STORE, mode);
    const request = send(transaction.objectStore(STORE));
    transaction.oncomplete = () => resolve(request.result);
    transaction.onabort = reject;
  }).finally(() => database.close());
}

/**
 * Stores a value for this tab, or removes it. Returns false if the browser denies it.
 * @param {string} name
 * @param {unknown} [value]
 */
export function setForTab(name, value) {
  try {
    if (value === undefined) sessionStorage.removeItem(name);
    else sessionStorage.setItem(name, JSON.stringify(value));
    return true;
  } catch {
    return false;
  }
}

/** @param {string} name */
export function getForTab(name) {
  try {
    return JSON.parse(sessionStorage.getItem(name) ?? 'null');
  } catch {
    return null;
  }
}
