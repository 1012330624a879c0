// Saves a certificate as files, with the names that `lockstep certificate follow` uses. The private key is only exported encrypted.

import { toBase64 } from './aws.js';
import { refresh } from './app.js';
import { callWithFiles } from './certificate_command.js';
import { download } from './download.js';
import { ask, button, field, h, InputError } from './ui.js';

/** @typedef {{ Certificate: string, CertificateChain?: string, PrivateKey?: string }} Texts */

/** ACM's limits of a passphrase, in characters. */
const [PASSPHRASE_MIN, PASSPHRASE_MAX] = [4, 128];

/**
 * The certificate and its issuers. The chain of an imported certificate can start with the certificate itself.
 * @param {Texts} texts
 */
export function pemFiles({ Certificate, CertificateChain = '' }) {
  const certificate = `${Certificate.trim()}\n`;
  const issuers = CertificateChain.replace(Certificate.trim(), '').trim();
  const chain = issuers ? `${issuers}\n` : '';
  return { certificate, chain, fullChain: certificate + chain };
}

/**
 * A button for each file.
 * @param {Texts} texts
 */
export function downloadButtons(texts) {
  const { certificate, chain, fullChain } = pemFiles(texts);
  const files = [['privkey.pem', texts.PrivateKey ?? ''], ['cert.pem', certificate], ['chain.pem', chain], ['fullchain.pem', chain && fullChain]];
  return files.filter(([, text]) => text).map(([name, text]) => button(`Download ${name}`, () => download(name, text), { kind: 'slim' }));
}

/**
 * Asks for a passphrase, and then offers the files.
 * @param {string} CertificateArn
 */
export function askToExport(CertificateArn) {
  const secret = { type: 'password', required: true, autocomplete: 'off' };
  const content = [
    h('p', {}, 'The private key is encrypted with this passphrase. The event history records the export.'),
    field('Passphrase', 'passphrase', { ...secret, hint: `${PASSPHRASE_MIN} to ${PASSPHRASE_MAX} ASCII characters, without #, $ and %.` }),
    field('Passphrase again', 'again', secret),
  ];
  /** @type {Texts | undefined} */
  let exported;
  const work = async (/** @type {Record<string, string>} */ { passphrase, again }) => {
    if (passphrase !== again) throw new InputError('The two passphrases differ.');
    if (passphrase.length < PASSPHRASE_MIN || passphrase.length > PASSPHRASE_MAX) throw new InputError(`The passphrase must have ${PASSPHRASE_MIN} to ${PASSPHRASE_MAX} characters.`);
    exported = await callWithFiles('Export', { CertificateArn, Passphrase: toBase64(passphrase) });
  };
  ask('Export with the private key', 'Export', content, work, { closed: () => exported && offerFiles(exported) });
}

/** @param {Texts} texts */
function offerFiles(texts) {
  ask('Exported certificate', 'Close', [
    h('div', { class: 'row' }, downloadButtons(texts)),
    h('p', {}, 'For a server that needs the key without a passphrase:'),
    h('code', { class: 'secret', tabindex: '0' }, 'openssl pkey -in privkey.pem -out plain.pem'),
  ], undefined, { closed: refresh });
}
