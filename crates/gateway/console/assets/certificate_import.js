// Imports a certificate of another CA, or replaces an imported one. The parts are pasted or read from files.

import { toBase64 } from './aws.js';
import { go } from './app.js';
import { callWithFiles } from './certificate_command.js';
import { field, form, h, head, InputError, link, notice, to } from './ui.js';

/** A section of PEM (RFC 7468). The headers of an encrypted key have single dashes. */
const SECTION = /-----BEGIN ([A-Z\d ]+)-----(?:[^-]|-(?!-))*-----END \1-----/g;
/** ACM's limit for the largest part, the chain. */
const FILE_BYTES_MAX = 2 * 1024 * 1024;

/**
 * The page. With `replaced`, the new certificate takes over that ARN.
 * @param {{ CertificateArn: string, DomainName?: string }} [replaced]
 */
export function importPage(replaced) {
  const id = replaced?.CertificateArn.split('/').pop();
  const back = id ? to('certificates', id) : to('certificates');
  const title = replaced ? 'Reimport certificate' : 'Import certificate';
  const work = async (/** @type {Record<string, any>} */ values) => {
    const [certificate, key, chain] = await Promise.all([read(values, 'certificate'), read(values, 'key'), read(values, 'chain')]);
    const request = { CertificateArn: replaced?.CertificateArn, ...members(certificate, key, chain) };
    const { CertificateArn } = await callWithFiles('Import', request).catch((error) => {
      throw error.code === 'ValidationException' ? new InputError(rejection(error.message, certificate, key, chain)) : error;
    });
    notice('The certificate is imported.');
    await go(to('certificates', CertificateArn.split('/').pop()));
  };
  /** @type {any} */
  const crumbs = [['Certificates', to('certificates')], ...(replaced ? [[replaced.DomainName ?? id, back]] : [])];
  return [
    head(title, { crumbs }),
    form(title, work, [
      part('Certificate', 'certificate', 'PEM. Its chain and its private key may be in the same file.'),
      part('Private key', 'key', 'PEM, without a passphrase.'),
      part('Chain', 'chain', 'Optional. The issuer first, then its issuer.'),
    ], { cancel: link('Cancel', back) }),
  ];
}

/**
 * A file chooser and a box. Using one clears the other. The content of a chosen file never appears on the page.
 * @param {string} label
 * @param {string} name
 * @param {string} hint
 */
function part(label, name, hint) {
  const chooser = field(label, `${name}_file`, { type: 'file', hint, onchange: () => (box.value = '') });
  const clearFile = () => (chooser.querySelector('input').value = '');
  const box = /** @type {HTMLTextAreaElement} */ (h('textarea', { name, rows: 3, 'aria-label': `${label} as text`, placeholder: 'Or paste it here', spellcheck: 'false', autocomplete: 'off', oninput: clearFile }));
  return h('div', { class: 'stack near' }, chooser, box);
}

/** @typedef {{ source: string, isGiven: boolean, sections: { label: string, text: string }[] }} Part */

/**
 * The sections of a part, without carriage returns, indentation, and what is around them.
 * @param {Record<string, any>} values
 * @param {string} name
 * @returns {Promise<Part>}
 */
async function read(values, name) {
  /** @type {File} */
  const file = values[`${name}_file`];
  const source = file.name || `The pasted ${name}`;
  if (file.size > FILE_BYTES_MAX) throw new InputError(`${source} is larger than ${FILE_BYTES_MAX / 1024 / 1024} MiB.`);
  /** @type {string} */
  const content = file.name ? decode(new Uint8Array(await file.arrayBuffer())) : (values[name] ?? '');
  const clean = content.split(/[\r\n]+/).map((line) => line.trim()).filter(Boolean).join('\n');
  const sections = [...clean.matchAll(SECTION)].map(([text, label]) => ({ label, text: `${text}\n` }));
  const isGiven = Boolean(file.name || clean);
  if (sections.length < clean.split('-----BEGIN ').length - 1) throw new InputError(`${source} has a BEGIN line without its END line.`);
  if (isGiven && !sections.length) throw new InputError(`${source} is not PEM: it has no BEGIN line. Convert DER and PKCS#12 files with openssl first.`);
  return { source, isGiven, sections };
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark, which Windows PowerShell writes.
 * @param {Uint8Array} bytes
 */
function decode(bytes) {
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.slice(0, 2).join()];
  return new TextDecoder(encoding ?? 'utf-8').decode(bytes);
}

/**
 * The members of the request. A key or chain that is not given comes from the certificate's file.
 * @param {Part} certificate
 * @param {Part} key
 * @param {Part} chain
 */
function members(certificate, key, chain) {
  if (!certificate.isGiven) throw new InputError('Choose or paste the certificate.');
  const [own, ...issuers] = required(certificate, 'CERTIFICATE');
  if (!key.isGiven && !textsOf(certificate, 'PRIVATE KEY').length) throw new InputError('Choose or paste the private key.');
  const keyPart = key.isGiven ? key : certificate;
  const [privateKey] = required(keyPart, 'PRIVATE KEY');
  if (/BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(privateKey)) throw new InputError(`${keyPart.source} is encrypted. Decrypt it first: openssl pkey -in FILE`);
  const others = (chain.isGiven ? required(chain, 'CERTIFICATE') : issuers).filter((text) => text !== own);
  return { Certificate: toBase64(own), PrivateKey: toBase64(privateKey), CertificateChain: others.length ? toBase64(others.join('')) : undefined };
}

/**
 * Adds the file to ACM's message, which names only a member of the request.
 * @type {(message: string, certificate: Part, key: Part, chain: Part) => string}
 */
function rejection(message, certificate, key, chain) {
  const [keySource, chainSource] = [key, chain].map((one) => (one.isGiven ? one : certificate).source);
  if (message.includes('does not match the public key')) {
    const [ofKey, ofCertificate] = [keySource, certificate.source].map((source) => source.replace(/^The pasted/, 'the pasted'));
    const start = `The private key in ${ofKey} does not belong to`;
    if (textsOf(certificate, 'CERTIFICATE').length < 2) return `${start} the certificate in ${ofCertificate}.`;
    return `${start} the first certificate in ${ofCertificate}. Put your own certificate first, then its issuers.`;
  }
  const source = /chain/i.test(message) ? chainSource : /private ?key/i.test(message) ? keySource : certificate.source;
  return `${source} was rejected. ${message}`;
}

/** @type {(part: Part, label: string) => string[]} */
const textsOf = ({ sections }, label) => sections.filter((one) => one.label.endsWith(label)).map(({ text }) => text);

/**
 * @param {Part} part
 * @param {string} label
 */
function required(part, label) {
  const texts = textsOf(part, label);
  if (!texts.length) throw new InputError(`${part.source} has no ${label.toLowerCase()}, but a section ${part.sections[0].label}.`);
  return texts;
}
