// Revokes a certificate at its issuer.

import { call } from './aws.js';
import { refresh } from './app.js';
import { ask, button, field, h, notice } from './ui.js';

/** @type {Record<string, string>} The reasons of RFC 5280 that apply to a server's certificate. */
const REASONS = {
  UNSPECIFIED: 'Unspecified',
  KEY_COMPROMISE: 'Key compromise',
  SUPERSEDED: 'Superseded',
  CESSATION_OF_OPERATION: 'Cessation of operation',
  AFFILIATION_CHANGED: 'Affiliation changed',
  PRIVILEGE_WITHDRAWN: 'Privilege withdrawn',
};

/** @param {string} reason */
export const reasonText = (reason) => REASONS[reason] ?? reason;

/**
 * @param {{ CertificateArn: string, DomainName: string }} certificate
 * @param {string} [why] Why it is not possible.
 */
export function revokeButton({ CertificateArn, DomainName }, why) {
  const revoke = async (/** @type {{ reason: string }} */ { reason }) => {
    await call('acm', 'RevokeCertificate', { CertificateArn, RevocationReason: reason });
    notice('The certificate is revoked.');
    await refresh();
  };
  const content = () => [
    h('p', {}, `Clients that check revocation will reject the certificate of ${DomainName}. It is not renewed any more. This cannot be undone.`),
    field('Reason', 'reason', { options: Object.entries(REASONS) }),
  ];
  return button('Revoke…', () => ask('Revoke this certificate?', 'Revoke', content(), revoke, { kind: 'danger' }), { kind: 'danger', why });
}
