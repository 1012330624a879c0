// Calls of Certificate Manager with key material. Their command lines name files instead.

import { call, listeners, session } from './aws.js';

/** The option and the file of each member. */
const FILES = {
  Certificate: '--certificate fileb://cert.pem',
  CertificateChain: '--certificate-chain fileb://chain.pem',
  PrivateKey: '--private-key fileb://privkey.pem',
  Passphrase: '--passphrase fileb://passphrase',
};

/**
 * @param {'Import' | 'Export'} verb
 * @param {Record<string, string | undefined>} input
 */
export function callWithFiles(verb, input) {
  const arn = input.CertificateArn ? ['--certificate-arn', input.CertificateArn] : [];
  const files = Object.entries(FILES).filter(([member]) => input[member]).map(([, option]) => option);
  const words = ['aws acm', `${verb.toLowerCase()}-certificate`, ...arn, ...files, '--region', session.region, '--endpoint-url', location.origin];
  /** @type {(line: string) => void} */ (listeners.command)(words.join(' '));
  return call('acm', `${verb}Certificate`, input, { quiet: true });
}
