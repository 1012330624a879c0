// The page of a secret, with its tabs.

import { refresh, refreshLater } from './app.js';
import { all, call, now } from './aws.js';
import { applicationLink, bulkLinks } from './bulk_links.js';
import { denials, whyClosed } from './may.js';
import { rotation, runsOf } from './secret_rotation.js';
import { crumbsOf, failureOf, isPending, lastRetrieved, tagsOf } from './secret_state.js';
import { currentValue, timeline } from './secret_versions.js';
import { ask, button, copyable, eventsOf, facts, field, h, head, notice, section, tabs, time, to, unknown } from './ui.js';

const ACTIONS = [
  'DeleteSecret', 'DestroySecretVersion', 'GetResourcePolicy', 'GetSecretValue', 'PutResourcePolicy', 'PutSecretValue', 'RestoreSecret', 'RotateSecret', 'TagResource',
  'UpdateSecretVersionStage',
].map((action) => `secretsmanager:${action}`);

/** @typedef {import('./secret_state.js').Secret} Secret */
/** @typedef {Record<string, string>} Denials */

/**
 * @param {string} name
 * @param {string} [part]
 */
export async function detail(name, part) {
  const secret = await call('secretsmanager', 'DescribeSecret', { SecretId: name });
  const why = await denials(ACTIONS, secret.ARN);
  const parts = [
    ['Secret', to('secrets', name)],
    ['Readers', to('secrets', name, 'readers'), whyClosed('access')],
    ['Resource permissions', to('secrets', name, 'policy'), why['secretsmanager:GetResourcePolicy']],
  ];
  const top = head(secret.Name, { crumbs: crumbsOf(secret.Name), below: copyable(secret.ARN, 'the ARN'), actions: [eventsOf('ResourceName', secret.ARN)] });
  if (failureOf(secret)) top.append(h('div', { class: 'problem' }, h('strong', {}, 'The rotation is failing'), h('p', {}, failureOf(secret))));
  const content = part === 'policy' ? policy : part === 'readers' ? readers : secret.DeletedDate ? deleted : overview;
  return [top, tabs(parts), ...(await content(secret, why))];
}

/** @type {(secret: Secret, why: Denials) => Promise<Element[]>} */
async function overview(secret, why) {
  const SecretId = secret.ARN;
  const [versions, authored, runs] = await Promise.all([
    all('secretsmanager', 'ListSecretVersionIds', { SecretId, IncludeDeprecated: true }, 'Versions', { quiet: true }).catch((cause) => cause),
    call('LockstepSecretVersions', 'ListSecretVersionAuthors', { SecretId }).catch((cause) => cause),
    secret.RotationEnabled ? runsOf(SecretId).catch((cause) => cause) : [],
  ]);
  const hasVersions = Array.isArray(versions);
  followRotation(secret, hasVersions ? versions.find((one) => isPending(one.VersionStages)) : undefined);
  const retrieved = h('span', {}, lastRetrieved(secret));
  /** @param {string} [VersionId] */
  const read = async (VersionId) => {
    const value = await call('secretsmanager', 'GetSecretValue', { SecretId, VersionId });
    retrieved.replaceChildren('Today');
    return value;
  };
  const access = { SecretId, read, why };
  const editTags = async () => (await import('./secret_tags.js')).editTags(secret);
  const links = [applicationLink('secrets', secret.Name), ...bulkLinks('secrets', secret.Name, why['secretsmanager:PutSecretValue'])];
  const history = hasVersions ? [timeline(access, versions, authored.Authors ?? []), authored instanceof Error && unknown(authored, 'The authors are unknown')] : unknown(versions);
  return [
    section('Secret value', 'Every read is recorded, and listed under Readers.', currentValue(access, links)),
    section('Versions', 'Applications get the version with the staging label AWSCURRENT.', history),
    section('Rotation', 'A function creates a new password, and sets it in the database too.', rotation(secret, runs, why['secretsmanager:RotateSecret'])),
    section('Tags', undefined, tags(secret), h('div', {}, button('Edit tags…', editTags, { why: why['secretsmanager:TagResource'] }))),
    section('Details', undefined, facts([
      ['Description', secret.Description],
      ['Created', time(secret.CreatedDate)],
      ['Last retrieved', retrieved],
      ['Encryption key', h('code', {}, secret.KmsKeyId ?? 'alias/aws/secretsmanager')],
    ]), h('div', {}, button('Delete…', () => remove(SecretId), { kind: 'danger', why: why['secretsmanager:DeleteSecret'] }))),
  ];
}

/**
 * Loads the page again while a rotation runs.
 * @param {Secret} secret
 * @param {{ CreatedDate: number }} [pending]
 */
function followRotation(secret, pending) {
  const age = now() / 1000 - Math.max(pending?.CreatedDate ?? 0, secret.LastRotatedDate ?? 0, secret.RotationEnabled ? secret.LastChangedDate : 0);
  // Other nodes know the last event within a second.
  if (age < 5) refreshLater(1500);
  else if (pending) refreshLater(age < 60 && !failureOf(secret) ? 1500 : 20_000);
}

/** @param {Secret} secret */
function tags(secret) {
  const links = tagsOf(secret).map(({ Key, Value }) => {
    const text = Value ? `${Key}: ${Value}` : Key;
    return h('a', { class: 'tag', href: `${to('secrets')}?${new URLSearchParams({ search: text })}` }, text);
  });
  return links.length ? h('div', { class: 'row tags' }, links) : h('p', {}, 'This secret has no tags.');
}

/** @type {(secret: Secret, why: Denials) => Element[]} */
function deleted(secret, why) {
  const restore = () => call('secretsmanager', 'RestoreSecret', { SecretId: secret.ARN }).then(refresh);
  const about = h('p', {}, 'Applications cannot read this secret. It was scheduled for deletion ', time(secret.DeletedDate), '. Until the recovery window ends, you can restore it.');
  return [section('Scheduled for deletion', undefined, about, h('div', {}, button('Restore', restore, { kind: 'primary', why: why['secretsmanager:RestoreSecret'] })))];
}

/** @param {string} SecretId */
function remove(SecretId) {
  ask('Delete this secret?', 'Delete', [
    h('p', {}, 'Applications cannot read it from now on. You can restore it until the recovery window ends.'),
    field('Recovery window in days', 'days', { type: 'number', min: 7, max: 30, value: 30, required: true }),
  ], async ({ days }) => {
    await call('secretsmanager', 'DeleteSecret', { SecretId, RecoveryWindowInDays: Number(days) });
    await refresh();
  }, { kind: 'danger' });
}

/** @param {Secret} secret */
async function readers(secret) {
  const { readersOf } = await import('./readers.js');
  return [await readersOf(secret.ARN, (record) => record.eventName === 'GetSecretValue')];
}

/** @type {(secret: Secret, why: Denials) => Promise<Element[]>} */
async function policy({ ARN: SecretId }, why) {
  const read = async () => (await call('secretsmanager', 'GetResourcePolicy', { SecretId })).ResourcePolicy ?? '';
  const [stored, { editor }, { PolicyBase }] = await Promise.all([read(), import('./policy.js'), import('./policy_base.js')]);
  const base = new PolicyBase('secretsmanager', stored, read);
  /** @param {string} ResourcePolicy */
  const save = async (ResourcePolicy) => {
    if (ResourcePolicy.trim()) await base.write('PutResourcePolicy', { SecretId, ResourcePolicy, BlockPublicPolicy: true });
    else await base.write('DeleteResourcePolicy', { SecretId });
    notice('The policy is saved.');
    await refresh();
  };
  const reader = { Effect: 'Allow', Principal: { AWS: 'arn:aws:iam::111122223333:role/app' }, Action: 'secretsmanager:GetSecretValue', Resource: '*' };
  const example = { Version: '2012-10-17', Statement: [reader] };
  const about = 'Other accounts need this policy. It also adds to the IAM policies of this account.';
  const denied = why['secretsmanager:PutResourcePolicy'];
  return [section('Resource permissions', denied ?? about, editor(stored, { service: 'secretsmanager', arn: SecretId, save: !denied && save, example: !denied && example }))];
}
