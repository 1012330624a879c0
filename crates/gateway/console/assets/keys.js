// Keys of KMS: the list, a new key, and the page of a key.

import { all, call, fromBase64, Refusal, session, toBase64 } from './aws.js';
import { go, refresh } from './app.js';
import { denials, whyClosed } from './may.js';
import { setText, textOf } from './text_box.js';
import { arrow, ask, box, button, callerOf, check, copyable, descriptionField, empty, eventsOf, facts, field, filter, form, h, head, InputError, link, nameOf, notice, problem, section, show, state, table, tabs, time, to, wide, unknown } from './ui.js';

const USES = { ENCRYPT_DECRYPT: 'Encrypt and decrypt', SIGN_VERIFY: 'Sign and verify', GENERATE_VERIFY_MAC: 'Generate and verify MAC', KEY_AGREEMENT: 'Key agreement' };
const STATES = {
  Enabled: ['good', 'Enabled'],
  Disabled: ['', 'Disabled'],
  PendingDeletion: ['bad', 'Pending deletion'],
  PendingReplicaDeletion: ['bad', 'Pending replica deletion'],
  PendingImport: ['warn', 'Pending import'],
  Unavailable: ['bad', 'Unavailable'],
  Creating: ['warn', 'Creating'],
  Updating: ['warn', 'Updating'],
};
const ORIGINS = { AWS_KMS: 'Made by the cluster', EXTERNAL: 'Imported', AWS_CLOUDHSM: 'In a custom key store', EXTERNAL_KEY_STORE: 'In an external key store' };
const SERVICE = [['Key Management Service (KMS)']];
const quiet = { quiet: true };
const spec = (name) => (name === 'SYMMETRIC_DEFAULT' ? 'Symmetric' : name);
const shownState = (name) => state(...(STATES[name] ?? ['', name]));
const shortAlias = (name) => name.replace(/^alias\//, '');
/// The form of an alias. The title is in the browser's message. Browsers ignore a pattern with an unescaped slash in brackets.
const ALIAS = { pattern: '(?!(alias\\/)?aws\\/)[a-zA-Z0-9\\/_\\-]+', maxlength: 250, title: 'Letters, digits and / _ - only. It cannot begin with aws/.' };

export function page([id, part]) {
  if (!id || id === '~aws') return list(id === '~aws');
  return id === '~new' ? create() : detail(id, part);
}

async function list(ofServices) {
  const [keys, aliases] = await Promise.all([all('kms', 'ListKeys', { Limit: 100 }, 'Keys', { max: 300 }), all('kms', 'ListAliases', { Limit: 100 }, 'Aliases', quiet)]);
  const why = await denials(['kms:CreateKey'], '*');
  const create = link('Create key', to('keys', '~new'), 'primary', why['kms:CreateKey']);
  const kinds = tabs([['Customer managed keys', to('keys')], ['AWS managed keys', to('keys', '~aws')]]);
  const top = (...actions) => [head('Keys', { crumbs: SERVICE, actions }), kinds];
  const names = Map.groupBy(aliases.filter((alias) => alias.TargetKeyId), (alias) => alias.TargetKeyId);
  const described = await Promise.all(keys.map(({ KeyId }) => call('kms', 'DescribeKey', { KeyId }, quiet).then((answer) => answer.KeyMetadata, (cause) => ({ KeyId, KeyState: /^AccessDenied/.test(cause.code) ? 'Not visible to you' : `Unknown: ${cause.code}` }))));
  const rows = described
    .filter((key) => (key.KeyManager === 'AWS') === ofServices)
    .sort((a, b) => (b.CreationDate ?? 0) - (a.CreationDate ?? 0))
    .map((key) => {
      const own = (names.get(key.KeyId) ?? []).map((alias) => shortAlias(alias.AliasName));
      return [
        [h('a', { class: 'whole clip', href: to('keys', key.KeyId) }, own[0] ?? (key.Description || 'No alias')), own.length > 0 && key.Description && h('div', { class: 'small muted clip' }, key.Description)],
        h('code', { class: 'muted' }, key.KeyId),
        shownState(key.KeyState),
        key.KeySpec && spec(key.KeySpec),
        time(key.CreationDate),
      ];
    });
  if (!rows.length) {
    const about = ofServices
      ? empty('No AWS managed keys yet', 'Secrets Manager, Parameter Store and other services create their keys when they first need one.')
      : empty('Create your first key', 'A key encrypts data or signs it. It never leaves the cluster: applications send what they want to encrypt, and get it back encrypted.', create);
    return [...top(), wide(about)];
  }
  const shown = table('Keys', ['Name', ['Key ID', 'tight widest'], ['Status', 'tight'], ['Key spec', 'tight wider'], ['Created', 'tight wider']], rows);
  return [...top(create), wide(filter('Filter keys', shown), shown, keys.length >= 300 && h('p', { class: 'muted' }, 'The first 300 keys are shown.'))];
}

const KINDS = [
  ['SYMMETRIC_DEFAULT', 'ENCRYPT_DECRYPT', 'Encrypt and decrypt', 'AES-256. For most data.'],
  ['ECC_NIST_P256', 'SIGN_VERIFY', 'Sign and verify', 'ECC or RSA. For tokens and documents.'],
  ['HMAC_256', 'GENERATE_VERIFY_MAC', 'Generate and verify MAC', 'HMAC. For messages between services.'],
];
const SPECS = {
  ENCRYPT_DECRYPT: ['SYMMETRIC_DEFAULT', 'RSA_2048', 'RSA_3072', 'RSA_4096'],
  SIGN_VERIFY: ['ECC_NIST_P256', 'ECC_NIST_P384', 'ECC_NIST_P521', 'ECC_NIST_EDWARDS25519', 'ECC_SECG_P256K1', 'RSA_2048', 'RSA_3072', 'RSA_4096', 'ML_DSA_44', 'ML_DSA_65', 'ML_DSA_87'],
  GENERATE_VERIFY_MAC: ['HMAC_224', 'HMAC_256', 'HMAC_384', 'HMAC_512'],
};

function create() {
  const specs = h('select', { name: 'spec' });
  const choose = (use, chosen) => specs.replaceChildren(...SPECS[use].map((name) => h('option', { value: name, selected: name === chosen }, spec(name))));
  const rotation = check('Rotate the key every year', 'rotation', { checked: true, hint: 'New data is encrypted with new key material. Older data stays readable.' });
  const pick = ([chosen, use]) => () => {
    choose(use, chosen);
    rotation.hidden = use !== 'ENCRYPT_DECRYPT';
  };
  choose('ENCRYPT_DECRYPT');
  specs.addEventListener('change', () => (rotation.hidden = specs.value !== 'SYMMETRIC_DEFAULT'));
  const choices = KINDS.map((kind, index) =>
    h('label', {}, h('input', { type: 'radio', name: 'use', value: kind[1], checked: index === 0, onchange: pick(kind) }), h('span', {}, kind[2], h('small', { class: 'hint' }, kind[3]))));
  const work = async (values) => {
    const input = { KeySpec: values.spec, KeyUsage: values.use, Description: values.description, MultiRegion: values.everywhere ? true : undefined };
    const { KeyMetadata } = await call('kms', 'CreateKey', input);
    const { KeyId } = KeyMetadata;
    const failures = [];
    const attempt = (operation, input, failed) => call('kms', operation, input, quiet).catch((cause) => failures.push(problem(cause, failed)));
    if (values.rotation && values.spec === 'SYMMETRIC_DEFAULT') await attempt('EnableKeyRotation', { KeyId }, 'The key was created, but does not rotate');
    if (values.alias) await attempt('CreateAlias', { AliasName: `alias/${shortAlias(values.alias)}`, TargetKeyId: KeyId }, 'The key was created, but without its alias');
    if (!failures.length) notice('The key is ready.');
    await go(to('keys', KeyId));
    document.querySelector('main > :first-child').append(...failures);
  };
  return [
    head('Create key', { crumbs: [['Keys', to('keys')]] }),
    form('Create key', work, [
      h('fieldset', {}, h('legend', {}, 'Key usage'), h('div', { class: 'choices' }, choices)),
      field('Alias', 'alias', { ...ALIAS, hint: 'A name for applications, such as orders. You can point it to another key later.' }),
      descriptionField(8192),
      rotation,
      h('details', {}, h('summary', {}, 'More options'), h('div', { class: 'stack' }, h('label', {}, 'Key spec', specs), check('Multi-Region key', 'everywhere', { hint: 'You can replicate it to other Regions. This cannot be changed later.' }))),
    ], { cancel: link('Cancel', to('keys')) }),
  ];
}

async function detail(id, part) {
  const { KeyMetadata: key } = await call('kms', 'DescribeKey', { KeyId: id });
  const KeyId = key.KeyId;
  const asked = all('kms', 'ListAliases', { KeyId }, 'Aliases', quiet).catch((cause) => cause);
  const [aliases, content] = await Promise.all([asked, { policy, grants, readers }[part]?.(key) ?? overview(key, asked)]);
  const title = aliases.length ? shortAlias(aliases[0].AliasName) : (key.Description ?? '').length > TITLE_LENGTH_MAX ? KeyId : key.Description || KeyId;
  const parts = [['Key', to('keys', KeyId)], ['Readers', to('keys', KeyId, 'readers'), whyClosed('access')], ['Key policy', to('keys', KeyId, 'policy')], ['Grants', to('keys', KeyId, 'grants')]];
  return [head(title, { crumbs: [['Keys', to('keys')]], below: copyable(key.Arn, 'the ARN'), actions: [eventsOf('ResourceName', key.Arn)] }), tabs(parts), content].flat();
}

const readers = async ({ Arn }) => (await import('./access_who.js')).whoCanRead(Arn);

/// A longer description is no title.
const TITLE_LENGTH_MAX = 60;
const ACTIONS = ['EnableKey', 'DisableKey', 'ScheduleKeyDeletion', 'CancelKeyDeletion', 'EnableKeyRotation', 'DisableKeyRotation', 'RotateKeyOnDemand', 'CreateAlias', 'Encrypt', 'Decrypt', 'Sign', 'GenerateMac'].map((name) => `kms:${name}`);

async function overview(key, asked) {
  const { KeyId, KeyUsage } = key;
  const isSymmetric = key.KeySpec === 'SYMMETRIC_DEFAULT';
  const isOwn = key.KeyManager === 'CUSTOMER';
  // Imported material only rotates on demand. KMS has no status for it.
  const status = async () => (key.Origin === 'EXTERNAL' ? {} : call('kms', 'GetKeyRotationStatus', { KeyId }, quiet).catch((cause) => cause));
  const [aliases, rotation, rotations, why] = await Promise.all([
    asked,
    isSymmetric && key.KeyState !== 'PendingImport' ? status() : undefined,
    isSymmetric ? all('kms', 'ListKeyRotations', { KeyId, IncludeKeyMaterial: 'ALL_KEY_MATERIAL' }, 'Rotations', quiet).catch((cause) => cause) : [],
    denials(ACTIONS, key.Arn),
  ]);
  const last = lastUse(KeyId);
  const used = (operation) => last.replaceChildren(`just now by ${nameOf(session.arn)} · ${operation}`);
  return [
    isOwn
      ? section('Status', key.KeyState === 'PendingImport' ? 'Import key material with the AWS CLI to use the key.' : 'Use the buttons to change it.', states(key, why))
      : section('Status', 'A service manages this key.', h('p', {}, shownState(key.KeyState))),
    isOwn && key.KeyState === 'Enabled' && KeyUsage !== 'KEY_AGREEMENT' && section(USES[KeyUsage], 'Use the key on a short text.', tryOut(key, why, used)),
    section('Details', undefined, facts([
      ['Description', key.Description],
      ['Aliases', aliases instanceof Error ? unknown(aliases) : aliasList(key, aliases, isOwn, why)],
      ['Last used', last],
      ['Created', time(key.CreationDate)],
      ['Key spec', h('code', {}, key.KeySpec)],
      ['Key material', ORIGINS[key.Origin]],
      ['Regions', key.MultiRegion ? `Multi-Region, ${key.MultiRegionConfiguration.MultiRegionKeyType.toLowerCase()}` : undefined],
    ])),
    rotation && isOwn && section('Rotation', 'New data is encrypted with new key material. Older data stays readable.', rotation instanceof Error ? unknown(rotation) : rotationPart(key, rotation, rotations, why)),
  ].filter(Boolean);
}

/// The last use of a key, and who used it. The page does not wait for it.
function lastUse(KeyId) {
  const place = h('span', {}, '…');
  const look = async () => {
    const { KeyLastUsage: last = {} } = await call('kms', 'GetKeyLastUsage', { KeyId }, quiet);
    if (!last.Timestamp) return ['Never'];
    const LookupAttributes = [{ AttributeKey: 'EventId', AttributeValue: last.CloudTrailEventId }];
    const { Events: [event] = [] } = await call('cloudtrail', 'LookupEvents', { LookupAttributes }, quiet).catch(() => ({}));
    return [time(last.Timestamp), ` by ${event ? callerOf(event) : 'an unknown caller'}`, ` · ${last.Operation}`];
  };
  look().then((found) => place.replaceChildren(...found), (cause) => place.replaceChildren(unknown(cause)));
  return place;
}

/// The states of a key in a row. The moves between them are buttons.
function states(key, why) {
  const KeyId = key.KeyId;
  const at = key.KeyState;
  const isGoing = at.startsWith('Pending') && at !== 'PendingImport';
  const change = (operation) => async () => {
    await call('kms', operation, { KeyId });
    await refresh();
  };
  const schedule = () =>
    ask('Schedule deletion', 'Schedule deletion', [
      h('p', {}, 'After this time, nobody can read what this key has encrypted, not even from backups. Until then you can cancel the deletion.'),
      field('Days until deletion', 'days', { type: 'number', min: 7, max: 30, value: 30, required: true }),
    ], async ({ days }) => {
      await call('kms', 'ScheduleKeyDeletion', { KeyId, PendingWindowInDays: Number(days) });
      await refresh();
    }, { kind: 'danger' });
  const isOther = !isGoing && !['Enabled', 'Disabled'].includes(at);
  const move = (isForward, text, action, isOpen, work) => arrow(isOpen ? button(text, work, { kind: 'slim', why: why[`kms:${action}`] }) : h('span', {}, text), isForward);
  return h('ol', { class: 'chain' }, [
    isOther ? box(STATES[at]?.[1] ?? at, undefined, true) : box('Enabled', undefined, at === 'Enabled'),
    h('li', { class: 'moves' }, move(true, 'Disable', 'DisableKey', at === 'Enabled', change('DisableKey')), move(false, 'Enable', 'EnableKey', at === 'Disabled', change('EnableKey'))),
    box('Disabled', undefined, at === 'Disabled'),
    h('li', { class: 'moves' }, move(true, 'Delete…', 'ScheduleKeyDeletion', !isGoing, schedule), move(false, 'Cancel deletion', 'CancelKeyDeletion', isGoing, change('CancelKeyDeletion'))),
    box('Pending deletion', isGoing && key.DeletionDate && ['Deleted ', time(key.DeletionDate)], isGoing),
  ]);
}

/// Two panes: a text, and what the key makes of it. `used` is called after each use.
function tryOut(key, why, used) {
  const KeyId = key.KeyId;
  const isSecret = key.KeyUsage === 'ENCRYPT_DECRYPT';
  const left = h('textarea', { 'aria-label': 'Text', placeholder: 'Text', spellcheck: 'false' });
  const right = h('textarea', { 'aria-label': isSecret ? 'Ciphertext' : 'Signature', placeholder: isSecret ? 'Ciphertext, base64' : 'Signature, base64', spellcheck: 'false' });
  const context = h('input', { 'aria-label': 'Encryption context', placeholder: 'team=orders, table=cards', spellcheck: 'false' });
  const algorithm = (key.EncryptionAlgorithms ?? key.SigningAlgorithms ?? key.MacAlgorithms)[0];
  const pairs = () => {
    const list = context.value.split(',').map((pair) => pair.trim()).filter(Boolean);
    const entries = list.map((pair) => [pair.split('=')[0].trim(), pair.split('=').slice(1).join('=').trim()]);
    if (list.some((pair) => !pair.includes('='))) throw new InputError('Each pair of the encryption context is of the form key=value. A value cannot have a comma here.');
    if (new Map(entries).size < entries.length) throw new InputError('A key of the encryption context is there twice.');
    return list.length ? { EncryptionContext: Object.fromEntries(entries) } : {};
  };
  const chosen = algorithm === 'SYMMETRIC_DEFAULT' ? pairs : () => ({ EncryptionAlgorithm: algorithm });
  const message = () => toBase64(textOf(left));
  const decrypt = async () => {
    const text = fromBase64((await call('kms', 'Decrypt', { KeyId, CiphertextBlob: right.value.trim(), ...chosen() })).Plaintext);
    setText(left, text ?? '');
    if (text === undefined) throw new Refusal('Not shown', 'The plaintext is not text in UTF-8. The command below returns it in base64.');
  };
  const verify = async (operation, input) => {
    await call('kms', operation, { KeyId, Message: message(), ...input });
    notice('The signature is valid.');
  };
  const runs = {
    ENCRYPT_DECRYPT: [
      ['Encrypt', 'Encrypt', async () => (right.value = (await call('kms', 'Encrypt', { KeyId, Plaintext: message(), ...chosen() })).CiphertextBlob)],
      ['Decrypt', 'Decrypt', decrypt],
    ],
    SIGN_VERIFY: [
      ['Sign', 'Sign', async () => (right.value = (await call('kms', 'Sign', { KeyId, Message: message(), SigningAlgorithm: algorithm })).Signature)],
      ['Verify', 'Verify', () => verify('Verify', { Signature: right.value.trim(), SigningAlgorithm: algorithm })],
    ],
    GENERATE_VERIFY_MAC: [
      ['Generate MAC', 'GenerateMac', async () => (right.value = (await call('kms', 'GenerateMac', { KeyId, Message: message(), MacAlgorithm: algorithm })).Mac)],
      ['Verify', 'VerifyMac', () => verify('VerifyMac', { Mac: right.value.trim(), MacAlgorithm: algorithm })],
    ],
  }[key.KeyUsage];
  const place = h('div', { class: 'stack' });
  const press = (action, work) => async () => {
    show(place);
    await work();
    used(action);
  };
  const [there, back] = runs.map(([text, action, work], index) => button(index ? `← ${text}` : `${text} →`, press(action, work), { place, why: why[`kms:${action}`] }));
  place.append(h('div', { class: 'panes' }, left, h('div', {}, there, back), right));
  if (algorithm === 'SYMMETRIC_DEFAULT') {
    place.append(h('details', {}, h('summary', {}, 'Encryption context'), h('label', {}, context, h('small', {}, 'Pairs that are not secret. Decryption needs the same pairs.'))));
  }
  return place;
}

function aliasList(key, aliases, isOwn, why) {
  const remove = (AliasName) => async () => {
    await call('kms', 'DeleteAlias', { AliasName });
    await refresh();
  };
  const add = () =>
    ask('Add an alias', 'Add', [field('Alias', 'name', { ...ALIAS, required: true, hint: 'Letters, digits and / _ -' })], async ({ name }) => {
      await call('kms', 'CreateAlias', { AliasName: `alias/${shortAlias(name)}`, TargetKeyId: key.KeyId });
      await refresh();
    });
  const shown = aliases.map(({ AliasName }) => h('span', { class: 'row' }, h('code', {}, AliasName), isOwn && button('Remove', remove(AliasName), { kind: 'plain slim' })));
  return h('div', { class: 'row' }, shown, isOwn && button('Add alias', add, { kind: 'slim', why: why['kms:CreateAlias'] }));
}

function rotationPart(key, rotation, rotations, why) {
  const KeyId = key.KeyId;
  const run = (operation, input) => async () => {
    await call('kms', operation, { KeyId, ...input });
    await refresh();
  };
  const isOn = rotation.KeyRotationEnabled;
  const about = isOn ? h('p', {}, `Every ${rotation.RotationPeriodInDays} days. Next rotation `, time(rotation.NextRotationDate), '.') : h('p', {}, 'Automatic rotation is off.');
  const isUsable = key.KeyState === 'Enabled';
  const TYPES = { ON_DEMAND: 'Rotated on demand', AUTOMATIC: 'Rotated on schedule' };
  const item = (one) => h('li', { class: one.KeyMaterialState === 'CURRENT' && 'on' }, h('div', { class: 'row' }, TYPES[one.RotationType] ?? 'Created with the key', h('span', { class: 'muted' }, time(one.RotationDate ?? key.CreationDate)), one.KeyMaterialState === 'CURRENT' && h('span', { class: 'tag on' }, 'Current')));
  return [
    about,
    h('div', { class: 'row' }, isUsable && [
      button('Rotate now', run('RotateKeyOnDemand'), { why: why['kms:RotateKeyOnDemand'] }),
      key.Origin === 'AWS_KMS' && (isOn ? button('Turn off', run('DisableKeyRotation'), { why: why['kms:DisableKeyRotation'] }) : button('Rotate every year', run('EnableKeyRotation', { RotationPeriodInDays: 365 }), { why: why['kms:EnableKeyRotation'] })),
    ]),
    rotations instanceof Error ? unknown(rotations, 'Past rotations are unknown') : rotations.length > 0 && h('ol', { class: 'line' }, rotations.sort((a, b) => (b.RotationDate ?? 0) - (a.RotationDate ?? 0)).map(item)),
  ];
}

async function policy(key) {
  const read = async () => (await call('kms', 'GetKeyPolicy', { KeyId: key.KeyId })).Policy;
  const [Policy, { editor }, { PolicyBase }] = await Promise.all([read(), import('./policy.js'), import('./policy_base.js')]);
  const base = new PolicyBase('kms', Policy, read);
  const save = async (Policy) => {
    await base.write('PutKeyPolicy', { KeyId: key.KeyId, Policy });
    notice('The key policy is saved.');
    await refresh();
  };
  return [section('Key policy', 'Decides who can use and manage this key. IAM policies only count if it allows the account.', editor(Policy, { service: 'kms', arn: key.Arn, save: key.KeyManager === 'CUSTOMER' && save }))];
}

async function grants(key) {
  const found = await all('kms', 'ListGrants', { KeyId: key.KeyId }, 'Grants');
  const revoke = (GrantId) => async () => {
    await call('kms', 'RevokeGrant', { KeyId: key.KeyId, GrantId });
    await refresh();
  };
  const rows = found.map((grant) => [
    [h('div', {}, grant.Name || 'No name'), h('code', { class: 'muted' }, grant.GranteePrincipal ?? grant.GranteeServicePrincipal)],
    grant.Operations.join(', '),
    time(grant.CreationDate),
    button('Revoke', revoke(grant.GrantId), { kind: 'slim danger' }),
  ]);
  const add = () =>
    ask('Create a grant', 'Create', [
      field('Grantee principal', 'who', { required: true, placeholder: `arn:aws:iam::${session.account}:role/app`, class: 'mono', hint: 'The ARN of a user or role.' }),
      field('Operations', 'operations', { required: true, value: 'Encrypt, Decrypt, GenerateDataKey', hint: 'Separated by commas.' }),
      field('Name', 'name'),
    ], async ({ who, operations, name }) => {
      await call('kms', 'CreateGrant', { KeyId: key.KeyId, GranteePrincipal: who, Operations: operations.split(',').map((one) => one.trim()), Name: name });
      await refresh();
    });
  const about = 'A grant lets a user or role use this key, without a change of policies.';
  return section('Grants', about, rows.length ? table('Grants', ['Grantee', 'Operations', ['Created', 'tight wider'], ['', 'tight']], rows) : h('p', { class: 'muted' }, 'This key has no grants.'), h('div', {}, button('Create grant', add)));
}
