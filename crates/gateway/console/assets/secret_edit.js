// The dialog that edits the current value of a secret.

import { refresh } from './app.js';
import { binaryFields, valueFields } from './secret_value.js';
import { h, notice } from './ui.js';
import { editValue } from './value_dialog.js';
import { changeSecret, currentVersion } from './value_write.js';

/** @typedef {import('./secret_versions.js').Access} Access */

/** @param {Access} access */
export async function edit(access) {
  let base = await readBase(access);
  const { isBinary } = base;
  const [fields, read] = (isBinary ? binaryFields : valueFields)(base.text ?? '');
  /** @param {string} text */
  const store = async (text) => {
    const input = { SecretId: access.SecretId, [isBinary ? 'SecretBinary' : 'SecretString']: text, ClientRequestToken: crypto.randomUUID() };
    await changeSecret('PutSecretValue', input, base.version);
    notice('Applications get the new value from now on.');
    await refresh();
  };
  const rebase = async () => {
    base = await readBase(access);
    return base.text;
  };
  const warning = base.isUnread && h('p', {}, 'You cannot read the current value. What you store replaces all of it.');
  editValue({ title: 'Edit secret value', submit: 'Store', fields: [warning, fields], read, before: base.text, store, rebase });
}

/** @type {(access: Access) => Promise<{ version?: string, text?: string, isBinary?: boolean, isUnread?: boolean }>} */
async function readBase({ SecretId, read }) {
  try {
    const { VersionId, SecretString, SecretBinary } = await read();
    return { version: VersionId, text: SecretString ?? SecretBinary, isBinary: SecretBinary !== undefined };
  } catch (/** @type {any} */ cause) {
    if (cause.code === 'ResourceNotFoundException') return {};
    if (!/^(AccessDenied|DecryptionFailure)/.test(cause.code)) throw cause;
    return { version: await currentVersion(SecretId), isUnread: true };
  }
}
