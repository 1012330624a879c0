// The validation of a public certificate's domains, by DNS or by e-mail.

import { call } from './aws.js';
import { cluster, refresh, refreshLater } from './app.js';
import { ask, button, copyable, field, h, InputError, notice, section, state, table } from './ui.js';

/**
 * @typedef {object} Validation
 * @property {string} DomainName
 * @property {string} ValidationDomain
 * @property {string} ValidationStatus
 * @property {string[]} [ValidationEmails]
 * @property {{ Name: string, Type: string, Value: string }} [ResourceRecord]
 */

/** @type {Record<string, [string, string]>} */
const STATES = { SUCCESS: ['good', 'Approved'], PENDING_VALIDATION: ['warn', 'Waiting for approval'], FAILED: ['bad', 'Failed'] };

const POLL_MS = 2000;
/** The issuer of a development cluster that has no other one configured. It validates no domains. */
const DEVELOPMENT_ISSUER = 'Lockstep Development';

/** @param {string} name */
const withoutWildcard = (name) => name.toLowerCase().replace(/^\*\./, '');

/**
 * The DomainValidationOptions that send the e-mails for all names at or below `domain` to its mailboxes.
 * @param {string[]} names
 * @param {string} domain
 */
export function mailOptions(names, domain) {
  const ValidationDomain = domain.trim().toLowerCase();
  const covered = [...new Set(names)].filter((name) => `.${withoutWildcard(name)}`.endsWith(`.${ValidationDomain}`));
  if (!covered.length) throw new InputError(`${domain} is neither one of the domain names nor a parent of one.`);
  return covered.map((DomainName) => ({ DomainName, ValidationDomain }));
}

/**
 * Loads the page again when the certificate has changed, while `element` is on it. A screen reader announces the focus again after each load.
 * @param {Record<string, any>} certificate
 * @param {Element} element
 */
export async function refreshOnChange({ CertificateArn, Status, DomainValidationOptions }, element) {
  const shown = JSON.stringify([Status, DomainValidationOptions]);
  for (;;) {
    await new Promise((done) => setTimeout(done, POLL_MS));
    if (!element.isConnected && !document.querySelector('.busy')) return;
    if (document.hidden) continue;
    const { Certificate: current } = await call('acm', 'DescribeCertificate', { CertificateArn }, { quiet: true, patient: false }).catch(() => ({}));
    if (element.isConnected && current && JSON.stringify([current.Status, current.DomainValidationOptions]) !== shown) return refreshLater(0);
  }
}

/**
 * What a request or a renewal waits for, if it waits.
 * @param {Record<string, any>} certificate
 * @param {string} [why] Why the caller cannot resend e-mails.
 */
export function validationSection({ CertificateArn, Status, Issuer, DomainValidationOptions, RenewalSummary }, why) {
  const ofRenewal = RenewalSummary?.RenewalStatus === 'PENDING_VALIDATION' ? RenewalSummary.DomainValidationOptions : [];
  /** @type {Validation[]} */
  const validations = (Status === 'PENDING_VALIDATION' ? DomainValidationOptions : ofRenewal) ?? [];
  if (cluster.development && Issuer === DEVELOPMENT_ISSUER) {
    const about = 'This development cluster issues the certificate within seconds. It sends no e-mail and needs no DNS record.';
    return validations.length > 0 && section('Validation', undefined, h('p', {}, about));
  }
  const records = validations.flatMap(({ ResourceRecord: record }) => (record ? [[copyable(record.Name, 'the name'), record.Type, copyable(record.Value, 'the value')]] : []));
  if (records.length) return section('DNS validation', 'Create these records in DNS. The certificate is issued when they are found.', table('DNS records', ['Name', ['Type', 'tight'], 'Value'], records));
  const mailed = validations.filter((one) => one.ValidationEmails?.length).map((one) => mailedDomain(CertificateArn, one, why));
  return mailed.length > 0 && section('E-mail validation', 'One recipient for each name must open the link in the e-mail and approve.', mailed);
}

/**
 * @param {string} CertificateArn
 * @param {Validation} validation
 * @param {string} [why]
 */
function mailedDomain(CertificateArn, { DomainName, ValidationDomain, ValidationStatus, ValidationEmails = [] }, why) {
  const resend = async (/** @type {{ domain: string }} */ { domain }) => {
    await call('acm', 'ResendValidationEmail', { CertificateArn, Domain: DomainName, ValidationDomain: domain });
    notice('The e-mails are being sent.');
    await refresh();
  };
  const labels = withoutWildcard(DomainName).split('.');
  const options = labels.slice(0, -1).map((_, index) => labels.slice(index).join('.'));
  const open = () => ask(`Resend the e-mail for ${DomainName}`, 'Resend', [field('To the mailboxes of', 'domain', { options, value: withoutWildcard(ValidationDomain) })], resend);
  const isWaiting = ValidationStatus === 'PENDING_VALIDATION';
  return h('div', { class: 'stack near' },
    h('div', { class: 'row far' }, h('code', {}, DomainName), state(...(STATES[ValidationStatus] ?? ['', ValidationStatus])), isWaiting && button('Resend…', open, { kind: 'slim', why })),
    isWaiting && h('ul', { class: 'muted', 'aria-label': `Recipients for ${DomainName}` }, ValidationEmails.map((address) => h('li', {}, h('code', {}, address)))));
}
