// The values of a secret: the current one, its editor, and the versions with their differences.

import { refresh } from './app.js';
import { call, Refusal } from './aws.js';
import { decoded, isObject, split } from './json_text.js';
import { isPending } from './secret_state.js';
import { ask, button, facts, h, notice, reveal, time } from './ui.js';

/** @typedef {{ VersionId?: string, SecretString?: string, SecretBinary?: string }} Value */
/** @typedef {{ VersionId: string, VersionStages?: string[], CreatedDate: number }} Version */

/**
 * @typedef {object} Access
 * @property {string} SecretId
 * @property {(version?: string) => Promise<Value>} read
 * @property {Record<string, string>} why Why actions are denied.
 */

/**
 * Bytes are shown and copied in base64.
 * @param {Value} value
 */
const textOf = ({ SecretString, SecretBinary }) => SecretString ?? SecretBinary ?? '';

/** @param {Access} access */
export function currentValue(access) {
  const denied = access.why['secretsmanager:GetSecretValue'];
  return [denied ? h('p', { class: 'muted' }, denied) : hiddenValue(access), h('div', {}, button('Edit…', () => edit(access), { why: access.why['secretsmanager:PutSecretValue'] }))];
}

/** @type {(access: Access, version?: string, label?: string) => HTMLElement} */
function hiddenValue({ read }, version, label) {
  let isBinary = false;
  const text = async () => {
    const value = await read(version);
    isBinary = value.SecretString === undefined;
    return textOf(value);
  };
  return reveal(text, { label, shown: (value) => (isBinary ? h('div', {}, shownValue(value), h('small', { class: 'hint' }, 'Binary, in base64')) : shownValue(value)) });
}

/** @param {string} value */
function shownValue(value) {
  const entries = isObject(value) ? split(value).entries : [];
  if (!entries.length || entries.some((one) => /^[{[]/.test(one.value))) return h('code', { class: 'secret', tabindex: '0' }, value);
  return h('div', { class: 'secret', tabindex: '0' }, facts(entries.map((one) => [decoded(one.name), h('code', {}, decoded(one.value) || ' ')])));
}

/** @param {Access} access */
async function edit({ SecretId, read }) {
  let isUnread = false;
  const reading = read().catch((cause) => {
    if (!/^(AccessDenied|ResourceNotFound|DecryptionFailure)/.test(cause.code)) throw cause;
    isUnread = !cause.code.startsWith('ResourceNotFound');
    return /** @type {Value} */ ({});
  });
  const [before, { binaryFields, valueFields }, { editValue }] = await Promise.all([reading, import('./secret_value.js'), import('./value_dialog.js')]);
  const isBinary = before.SecretBinary !== undefined;
  const [fields, value] = (isBinary ? binaryFields : valueFields)(textOf(before));
  /** @param {string} text */
  const store = async (text) => {
    const { VersionIdsToStages = {} } = await call('secretsmanager', 'DescribeSecret', { SecretId }, { quiet: true });
    if (before.VersionId && !VersionIdsToStages[before.VersionId]?.includes('AWSCURRENT')) {
      throw new Refusal('Not stored', 'The secret got another value while you edited it. Cancel, and edit the new value.');
    }
    await call('secretsmanager', 'PutSecretValue', { SecretId, [isBinary ? 'SecretBinary' : 'SecretString']: text, ClientRequestToken: crypto.randomUUID() });
    notice('Applications get the new value from now on.');
    await refresh();
  };
  const warning = isUnread && h('p', {}, 'You cannot read the current value. What you store replaces all of it.');
  editValue({ title: 'Edit secret value', submit: 'Store', fields: [warning, fields], read: value, before: before.VersionId && textOf(before), store });
}

/**
 * @param {Access} access
 * @param {Version[]} versions
 */
export function timeline(access, versions) {
  if (!versions.length) return h('p', {}, 'There are no versions to show.');
  const sorted = versions.toSorted((a, b) => b.CreatedDate - a.CreatedDate);
  const current = sorted.find((version) => version.VersionStages?.includes('AWSCURRENT'));
  const mayRead = !access.why['secretsmanager:GetSecretValue'];
  /** @param {Version} version */
  const item = (version) => {
    const isCurrent = version === current;
    const previous = sorted.slice(sorted.indexOf(version) + 1).find((one) => !isPending(one.VersionStages));
    const stages = (version.VersionStages ?? []).map((stage) => h('span', { class: `tag ${isCurrent ? 'on' : ''}` }, stage));
    const action = current && version.CreatedDate <= current.CreatedDate ? 'Roll back' : 'Make current';
    const why = access.why['secretsmanager:UpdateSecretVersionStage'];
    return h('li', { class: isCurrent && 'on' },
      h('div', { class: 'row' }, stages, time(version.CreatedDate), h('code', { class: 'muted wider' }, version.VersionId)),
      h('div', { class: 'row reveals' },
        mayRead && previous && hiddenChange(access, previous, version),
        mayRead && !isCurrent && hiddenValue(access, version.VersionId, 'Retrieve'),
        !isCurrent && button(`${action}…`, () => promote(access, action, current, version), { kind: 'slim', why })));
  };
  const [staged, others] = [true, false].map((isStaged) => sorted.filter((one) => Boolean(one.VersionStages?.length) === isStaged));
  /** @param {Version[]} list */
  const line = (list) => h('ol', { class: 'line' }, list.map(item));
  return [line(staged), others.length > 0 && h('details', {}, h('summary', {}, `Older versions (${others.length})`), line(others))];
}

/** @type {(access: Access, from: Version, to: Version) => HTMLElement} */
function hiddenChange({ read }, from, to) {
  const compare = async () => {
    const [{ difference }, before, after] = await Promise.all([import('./difference.js'), read(from.VersionId), read(to.VersionId)]);
    return difference(textOf(before), textOf(after));
  };
  return reveal(compare, { label: 'Show the change', shown: (element) => element });
}

/** @type {(access: Access, action: string, current: Version | undefined, version: Version) => void} */
function promote(access, action, current, version) {
  const about = h('p', {}, 'Applications get the version stored ', time(version.CreatedDate), ' from now on. This does not change a password in a database.');
  const change = current && !access.why['secretsmanager:GetSecretValue'] && hiddenChange(access, current, version);
  ask('Make this version current?', action, [about, change], async () => {
    // The request fails if another version has become current meanwhile.
    const move = { VersionStage: 'AWSCURRENT', MoveToVersionId: version.VersionId, RemoveFromVersionId: current?.VersionId };
    await call('secretsmanager', 'UpdateSecretVersionStage', { SecretId: access.SecretId, ...move });
    notice('Applications get this version from now on.');
    await refresh();
  });
}
