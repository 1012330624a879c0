// Certificates of Certificate Manager, and the authorities of Private CA.

import { all, call, now } from './aws.js';
import { go, refresh } from './app.js';
import { askToExport, downloadButtons, pemFiles } from './certificate_download.js';
import { download } from './download.js';
import { mailOptions, refreshOnChange, validationSection } from './certificate_validation.js';
import { denials } from './may.js';
import { arrow, ask, bar, box, button, check, copyable, copyButton, day, empty, eventsOf, facts, field, filter, form, h, head, link, notice, section, state, table, tabs, time, to, unknown, wide } from './ui.js';

const STATES = { ISSUED: ['good', 'Issued'], ACTIVE: ['good', 'Active'], PENDING_VALIDATION: ['warn', 'Pending validation'], PENDING_CERTIFICATE: ['warn', 'Pending certificate'], EXPIRED: ['bad', 'Expired'], REVOKED: ['bad', 'Revoked'], FAILED: ['bad', 'Failed'], VALIDATION_TIMED_OUT: ['bad', 'Validation timed out'], DISABLED: ['', 'Disabled'], DELETED: ['bad', 'Deleted'] };
const TYPES = { AMAZON_ISSUED: 'Public', PRIVATE: 'Private', IMPORTED: 'Imported' };
/// ListCertificates leaves out certificates with other keys than RSA 1024 and 2048, unless they are asked for.
const EVERY_KEY = { keyTypes: ['RSA_1024', 'RSA_2048', 'RSA_3072', 'RSA_4096', 'EC_prime256v1', 'EC_secp384r1', 'EC_secp521r1'] };
const shownState = (name) => state(...(STATES[name] ?? ['', name]));
const idOf = (arn) => arn.split('/').pop();
/// A narrow column breaks a domain name after a dot.
const breakable = (name) => name.split(/(?<=\.)/).map((label) => [label, h('wbr')]);
const kinds = () => tabs([['Certificates', to('certificates')], ['Private certificate authorities', to('certificates', 'authorities')]]);
const top = (...actions) => [head('Certificates', { crumbs: [['Certificate Manager (ACM) and Private CA']], actions }), kinds()];

export function page([id, part]) {
  if (!id) return list();
  if (id === '~new') return create();
  if (id === '~import') return importPage();
  if (id === 'authorities') return part === '~new' ? createAuthority() : authorities();
  return part === '~import' ? describe(id).then(importPage) : detail(id);
}

const importPage = async (replaced) => (await import('./certificate_import.js')).importPage(replaced);

/// Days that are left, and a bar for the part of the lifetime that is left.
function daysLeft(begins, ends) {
  if (!ends) return undefined;
  const left = ends - now() / 1000;
  const [days, part] = [Math.floor(left / 86400), left / (ends - begins)];
  const kind = days < 0 ? 'bad' : days < 30 && part < 1 / 3 ? 'warn' : '';
  return h('div', {}, h('span', { class: 'number' }, days < 0 ? 'Expired' : days === 1 ? '1 day' : `${days.toLocaleString('en')} days`), bar(part, kind));
}

async function list() {
  const found = await all('acm', 'ListCertificates', { MaxItems: 100, Includes: EVERY_KEY }, 'CertificateSummaryList');
  const why = await denials(['acm:RequestCertificate', 'acm:ImportCertificate'], '*');
  const importLink = link('Import', to('certificates', '~import'), '', why['acm:ImportCertificate']);
  const request = link('Request certificate', to('certificates', '~new'), 'primary', why['acm:RequestCertificate']);
  if (!found.length) return [...top(), wide(empty('Request your first certificate', 'A certificate proves to clients that a server is the one they mean. It is renewed before it expires.', h('div', { class: 'row' }, request, importLink)))];
  const rows = found.sort((a, b) => (a.NotAfter ?? 0) - (b.NotAfter ?? 0)).map((one) => [
    [h('a', { class: 'whole', href: to('certificates', idOf(one.CertificateArn)) }, breakable(one.DomainName ?? idOf(one.CertificateArn))), one.SubjectAlternativeNameSummaries?.length > 1 && h('div', { class: 'small muted' }, one.SubjectAlternativeNameSummaries.filter((name) => name !== one.DomainName).join(', '))],
    shownState(one.Status),
    TYPES[one.Type],
    daysLeft(one.NotBefore, one.NotAfter),
  ]);
  const shown = table('Certificates', ['Domain name', ['Status', 'tight'], ['Type', 'tight wider'], ['Expires in', 'tight']], rows);
  return [...top(importLink, request), wide(filter('Filter certificates', shown), shown)];
}

const activeAuthorities = async () => (await all('acm-pca', 'ListCertificateAuthorities', {}, 'CertificateAuthorities', { quiet: true })).filter((one) => one.Status === 'ACTIVE');
const nameOf = (authority) => authority.CertificateAuthorityConfiguration.Subject.CommonName ?? idOf(authority.Arn);

async function create() {
  const private_ = await activeAuthorities().catch((cause) => cause);
  const isUnknown = private_ instanceof Error;
  const work = async ({ name, more, authority, method, mailDomain, exportable }) => {
    const SubjectAlternativeNames = more?.split(/[\s,]+/).filter(Boolean);
    const ofPublic = () => ({
      ValidationMethod: method,
      DomainValidationOptions: method === 'EMAIL' && mailDomain ? mailOptions([name, ...(SubjectAlternativeNames ?? [])], mailDomain) : undefined,
      Options: exportable ? { Export: 'ENABLED' } : undefined,
    });
    const input = { DomainName: name, SubjectAlternativeNames, ...(authority ? { CertificateAuthorityArn: authority } : ofPublic()) };
    const { CertificateArn } = await call('acm', 'RequestCertificate', input);
    return go(to('certificates', idOf(CertificateArn)));
  };
  const mail = field('Domain of the mailboxes', 'mailDomain', { placeholder: 'example.com', hint: 'Its admin, administrator, hostmaster, postmaster and webmaster get the e-mail. If empty, those of each name do.' });
  mail.hidden = true;
  const publicOptions = h('div', { class: 'stack' },
    field('Validation', 'method', { options: [['DNS', 'By a DNS record'], ['EMAIL', 'By e-mail']], onchange: ({ target }) => (mail.hidden = target.value !== 'EMAIL') }),
    mail,
    check('Allow export of the private key', 'exportable', { hint: 'For servers that read it from a file. This cannot be changed later.' }));
  return [
    head('Request certificate', { crumbs: [['Certificates', to('certificates')]] }),
    form('Request certificate', work, [
      field('Domain name', 'name', { required: true, placeholder: 'www.example.com', hint: '*.example.com stands for every name directly below example.com.' }),
      field('More names', 'more', { lines: true, rows: 3, hint: 'One name on each line.' }),
      field('Issuer', 'authority', { onchange: ({ target }) => (publicOptions.hidden = Boolean(target.value)), options: [['', 'A public authority'], ...(isUnknown ? [] : private_).map((one) => [one.Arn, `${nameOf(one)}, private`])], hint: isUnknown && unknown(private_, 'The private authorities are unknown') }),
      publicOptions,
    ], { cancel: link('Cancel', to('certificates')) }),
  ];
}

/// A certificate, with `Exported`, which only the list has.
async function describe(id) {
  const summaries = await all('acm', 'ListCertificates', { MaxItems: 100, Includes: EVERY_KEY }, 'CertificateSummaryList', { quiet: true });
  const summary = summaries.find((one) => idOf(one.CertificateArn) === id);
  const { Certificate } = await call('acm', 'DescribeCertificate', { CertificateArn: summary?.CertificateArn ?? id });
  return { ...Certificate, Exported: summary?.Exported };
}

const ACTIONS = ['RenewCertificate', 'DeleteCertificate', 'ExportCertificate', 'ImportCertificate', 'RevokeCertificate', 'ResendValidationEmail'].map((name) => `acm:${name}`);

async function detail(id) {
  const one = await describe(id);
  const { CertificateArn } = one;
  const [isIssued, isImported] = [one.Status === 'ISSUED', one.Type === 'IMPORTED'];
  const texts = isIssued ? await call('acm', 'GetCertificate', { CertificateArn }, { quiet: true }) : {};
  const chain = isIssued && pemFiles(texts).fullChain;
  const renew = async () => {
    await call('acm', 'RenewCertificate', { CertificateArn });
    notice('The certificate is being renewed.');
    await refresh();
  };
  const remove = () =>
    ask('Delete this certificate?', 'Delete', [h('p', {}, 'Servers that already have it can use it until it expires.')], async () => {
      await call('acm', 'DeleteCertificate', { CertificateArn });
      await go(to('certificates'));
    }, { kind: 'danger' });
  const why = await denials(ACTIONS, CertificateArn);
  const whyNoExport = why['acm:ExportCertificate'] ?? (one.Options?.Export !== 'ENABLED' && 'This certificate was requested without the export option.');
  const { reasonText, revokeButton } = await import('./certificate_revocation.js');
  const whyNoRevocation = why['acm:RevokeCertificate'] ?? (one.Type === 'AMAZON_ISSUED' && one.Exported === false && 'Only a public certificate that was exported can be revoked.');
  const heading = head(one.DomainName ?? idOf(CertificateArn), { crumbs: [['Certificates', to('certificates')]], below: copyable(CertificateArn, 'the ARN'), actions: [eventsOf('ResourceName', CertificateArn)] });
  if (one.Status === 'PENDING_VALIDATION') refreshOnChange(one, heading);
  const canRenew = one.RenewalEligibility === 'ELIGIBLE';
  const isIssuing = one.Status === 'PENDING_VALIDATION' && one.Type === 'PRIVATE';
  return [
    heading,
    section('Status', undefined, h('div', { class: 'row' }, isIssuing ? state('warn', 'Being issued') : shownState(one.Status), one.FailureReason), one.RevokedAt ? facts([['Revoked', time(one.RevokedAt)], ['Reason', reasonText(one.RevocationReason)]]) : one.NotAfter && lifetime(one)),
    validationSection(one, why['acm:ResendValidationEmail']),
    chain && section('Chain', 'Each certificate is signed by the next one. Clients trust the last one.', drawnChain(chain), h('div', { class: 'row' }, downloadButtons(texts), copyButton(chain, '', 'Copy as PEM'))),
    isIssued && !isImported && section('Private key', 'An export has the certificate, its chain and the encrypted key.', h('div', {}, button('Export…', () => askToExport(CertificateArn), { why: whyNoExport }))),
    section('Details', undefined, facts([
      ['Domain names', (one.SubjectAlternativeNames ?? []).join(', ')],
      ['Type', TYPES[one.Type]],
      ['Key algorithm', one.KeyAlgorithm],
      ['Serial number', one.Serial && h('code', {}, one.Serial)],
      ['In use by', (one.InUseBy ?? []).map((user) => h('div', {}, h('code', {}, user)))],
    ]), h('div', { class: 'row' }, canRenew && button('Renew now', renew, { why: why['acm:RenewCertificate'] }),
      isImported && link('Reimport', to('certificates', id, '~import'), '', why['acm:ImportCertificate']),
      isIssued && !isImported && revokeButton(one, whyNoRevocation),
      button('Delete…', remove, { kind: 'danger', why: why['acm:DeleteCertificate'] }))),
  ].filter(Boolean);
}

/// The days that are left, between the dates of issue and expiry, and what is known of the renewal.
function lifetime({ NotBefore, NotAfter, IssuedAt, Type, RenewalSummary }) {
  const renewal = { PENDING_AUTO_RENEWAL: 'The renewal has begun', PENDING_VALIDATION: 'The renewal waits for validation', SUCCESS: 'Last renewed', FAILED: 'The last renewal failed' }[RenewalSummary?.RenewalStatus];
  return facts([
    ['Expires in', daysLeft(NotBefore, NotAfter)],
    ['Valid', `${day(NotBefore)} to ${day(NotAfter)}`],
    ['Renewal', renewal ? h('span', {}, renewal, ' ', time(RenewalSummary.UpdatedAt)) : Type === 'IMPORTED' ? 'Import a new certificate before it expires' : 'Automatic, before it expires'],
    ['Issued', time(IssuedAt)],
  ]);
}

/// The certificates as boxes, from that of the domain to the root.
function drawnChain(chain) {
  const certificates = chain.match(/-----BEGIN[^-]+-----[^-]+-----END[^-]+-----/g).map(read);
  const boxes = certificates.flatMap(({ subject, ends }, index) => [index > 0 && h('li', { class: 'moves' }, arrow(h('span', {}, 'signed by'))), box(subject, `until ${day(ends)}`, index === 0)]);
  return h('ol', { class: 'chain' }, boxes);
}

/// Subject, issuer and end of a certificate (RFC 5280, 4.1).
function read(pem) {
  const bytes = Uint8Array.from(atob(pem.replace(/-----[^-]+-----|\s/g, '')), (letter) => letter.charCodeAt(0));
  const item = (at) => {
    let [length, begin] = [bytes[at + 1], at + 2];
    if (length > 127) {
      const size = length & 127;
      length = bytes.slice(begin, begin + size).reduce((sum, byte) => sum * 256 + byte, 0);
      begin += size;
    }
    return { tag: bytes[at], begin, end: begin + length };
  };
  const parts = ({ begin, end }) => {
    const found = [];
    for (let at = begin; at < end; at = found.at(-1).end) found.push(item(at));
    return found;
  };
  const text = ({ begin, end }) => new TextDecoder().decode(bytes.slice(begin, end));
  const name = (sequence) => {
    const pairs = parts(sequence).flatMap(parts).map(parts);
    const common = pairs.find(([id]) => bytes[id.begin + 2] === 3) ?? pairs[0];
    return common ? text(common[1]) : 'Without a name';
  };
  const fields = parts(parts(item(0))[0]).filter(({ tag }) => tag !== 0xa0);
  const [, , issuer, validity, subject] = fields;
  const ends = text(parts(validity)[1]).replace(/^(\d\d)(\d{10}Z)$/, (_, year, rest) => `${year < 50 ? 20 : 19}${year}${rest}`);
  return { issuer: name(issuer), subject: name(subject), ends: ends.replace(/^(....)(..)(..)(..)(..)(..)Z/, '$1-$2-$3T$4:$5:$6Z') };
}

async function authorities() {
  const certificate = (CertificateAuthorityArn) => async () => (await call('acm-pca', 'GetCertificateAuthorityCertificate', { CertificateAuthorityArn })).Certificate;
  const found = await all('acm-pca', 'ListCertificateAuthorities', {}, 'CertificateAuthorities');
  const why = await denials(['acm-pca:CreateCertificateAuthority'], '*');
  const create = link('Create private CA', to('certificates', 'authorities', '~new'), 'primary', why['acm-pca:CreateCertificateAuthority']);
  if (!found.length) return [...top(), wide(empty('Create your first private CA', 'A private certificate authority (CA) issues certificates for internal names. Install its root certificate on the clients, so that they trust it.', create))];
  const actions = ({ Arn }) => h('div', { class: 'row' }, button('Download', async () => download('ca.pem', `${(await certificate(Arn)()).trim()}\n`), { kind: 'slim' }), copyButton(certificate(Arn), '', 'Copy certificate'));
  const named = (one) => h('div', { class: 'stack near' }, h('div', {}, h('div', {}, nameOf(one)), h('code', { class: 'muted' }, idOf(one.Arn))), one.NotAfter && actions(one));
  const rows = found.map((one) => [named(one), shownState(one.Status), one.Type === 'ROOT' ? 'Root' : 'Subordinate', daysLeft(one.NotBefore, one.NotAfter)]);
  return [...top(create), wide(table('Private certificate authorities', ['Common name', ['Status', 'tight'], ['Type', 'tight wider'], ['Expires in', 'tight']], rows))];
}

const sleep = (millis) => new Promise((done) => setTimeout(done, millis));

/// A root authority: its key, its request, and its certificate, which it signs itself.
function createAuthority() {
  const work = async ({ name, years }) => {
    const quiet = { quiet: true };
    const Subject = { CommonName: name };
    const CertificateAuthorityConfiguration = { KeyAlgorithm: 'EC_prime256v1', SigningAlgorithm: 'SHA256WITHECDSA', Subject };
    const { CertificateAuthorityArn } = await call('acm-pca', 'CreateCertificateAuthority', { CertificateAuthorityConfiguration, CertificateAuthorityType: 'ROOT' });
    const key = { CertificateAuthorityArn };
    const until = async (operation, input) => {
      for (let tries = 0; ; tries++) {
        try {
          return await call('acm-pca', operation, input, quiet);
        } catch (cause) {
          if (cause.code !== 'RequestInProgressException' || tries > 20) throw cause;
          await sleep(250);
        }
      }
    };
    const { Csr } = await until('GetCertificateAuthorityCsr', key);
    const partition = CertificateAuthorityArn.split(':')[1];
    const { CertificateArn } = await call('acm-pca', 'IssueCertificate', { ...key, Csr: btoa(Csr), SigningAlgorithm: 'SHA256WITHECDSA', TemplateArn: `arn:${partition}:acm-pca:::template/RootCACertificate/V1`, Validity: { Type: 'YEARS', Value: Number(years) } }, quiet);
    const { Certificate } = await until('GetCertificate', { ...key, CertificateArn });
    await call('acm-pca', 'ImportCertificateAuthorityCertificate', { ...key, Certificate: btoa(Certificate) }, quiet);
    // Certificate Manager requests and renews certificates.
    await call('acm-pca', 'CreatePermission', { ...key, Principal: 'acm.amazonaws.com', Actions: ['IssueCertificate', 'GetCertificate', 'ListPermissions'] }, quiet);
    notice('The private CA is active.');
    return go(to('certificates', 'authorities'));
  };
  return [
    head('Create private CA', { crumbs: [['Certificates', to('certificates')], ['Private certificate authorities', to('certificates', 'authorities')]] }),
    form('Create private CA', work, [
      field('Common name', 'name', { required: true, maxlength: 64, placeholder: 'Example internal root', hint: 'People see it when they look at a certificate.' }),
      field('Validity in years', 'years', { type: 'number', min: 1, max: 30, value: 10, required: true }),
    ], { cancel: link('Cancel', to('certificates', 'authorities')) }),
  ];
}
