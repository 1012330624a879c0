// Secrets of Secrets Manager: the list, a new secret, and the page of a secret.

import { all, call, now, Refusal } from './aws.js';
import { go, refresh, refreshLater } from './app.js';
import { denials } from './may.js';
import { binaryFields, shownValue, valueFields } from './secret_value.js';
import { ask, button, copyable, descriptionField, empty, eventsOf, facts, field, filter, form, h, head, link, notice, reveal, section, state, table, tabs, time, to, wide } from './ui.js';

export function page([name, part]) {
  if (!name) return list();
  return name === '~new' ? create() : detail(name, part);
}

async function list() {
  const secrets = await all('secretsmanager', 'ListSecrets', { MaxResults: 100, IncludePlannedDeletion: true }, 'SecretList');
  const why = await denials(['secretsmanager:CreateSecret'], '*');
  const create = link('Store a new secret', to('secrets', '~new'), 'primary', why['secretsmanager:CreateSecret']);
  const top = (actions) => head('Secrets', { crumbs: [['Secrets Manager']], actions });
  if (!secrets.length) return [top([]), wide(empty('Store your first secret', 'A secret is a password, a token or a key. Applications read it when they need it, so that you can change it without deploying them.', create))];
  const rows = secrets.sort((a, b) => a.Name.localeCompare(b.Name)).map((secret) => [
    [h('a', { class: 'whole clip', href: to('secrets', secret.Name) }, secret.Name), secret.Description && h('div', { class: 'small muted clip' }, secret.Description)],
    secret.DeletedDate ? state('bad', 'Scheduled for deletion') : failureOf(secret) ? state('bad', 'Failing') : secret.RotationEnabled ? state('good', `Every ${rhythm(secret)}`) : state('', 'Off'),
    time(secret.LastChangedDate),
    secret.LastAccessedDate ? lastRead(secret) : h('span', { class: 'muted' }, 'Never'),
  ]);
  const shown = table('Secrets', ['Name', ['Rotation', 'tight'], ['Last changed', 'tight wider'], ['Last retrieved', 'tight wider']], rows);
  return [top([create]), wide(filter('Filter secrets', shown), shown)];
}

/// Why the rotation fails, if it does.
function failureOf(secret) {
  return secret.Tags?.find(({ Key }) => Key === 'aws:secretsmanager:rotationError')?.Value;
}

/// Secrets Manager only knows the day: its midnight in UTC.
const lastRead = ({ LastAccessedDate: day }) => (!day ? 'Never' : now() / 1000 - day < 86400 ? 'Today' : time(day));

/// The schedule of a rotation, after "every".
const rhythm = ({ RotationRules: { AutomaticallyAfterDays: days, ScheduleExpression: expression } = {} }) =>
  expression?.replace(/^rate\((.*)\)$/, '$1') ?? (days === 1 ? 'day' : days ? `${days} days` : '');

function create() {
  const [fields, value] = valueFields();
  const work = async ({ name, description, key }) => {
    await call('secretsmanager', 'CreateSecret', { Name: name, Description: description, KmsKeyId: key, SecretString: value(), ClientRequestToken: crypto.randomUUID() });
    notice('The secret is stored.');
    return go(to('secrets', name));
  };
  return [
    head('Store a new secret', { crumbs: [['Secrets', to('secrets')]] }),
    form('Store', work, [
      field('Name', 'name', { required: true, pattern: '[a-zA-Z0-9\\/_+=.@\\-]+', maxlength: 512, placeholder: 'shop/database', hint: 'With slashes, a policy can name all secrets that begin with shop/.' }),
      fields,
      descriptionField(2048),
      h('details', {}, h('summary', {}, 'More options'), field('Encryption key', 'key', { placeholder: 'alias/aws/secretsmanager', class: 'mono', hint: 'An alias, ID or ARN. To share the secret with other accounts, use a customer managed key.' })),
    ], { cancel: link('Cancel', to('secrets')) }),
  ];
}

async function detail(name, part) {
  const secret = await call('secretsmanager', 'DescribeSecret', { SecretId: name });
  const SecretId = secret.ARN;
  const parts = [['Secret', to('secrets', name)], ['Resource permissions', to('secrets', name, 'policy')]];
  const top = [head(secret.Name, { crumbs: [['Secrets', to('secrets')]], below: copyable(secret.ARN, 'the ARN'), actions: [eventsOf('ResourceName', secret.ARN)] }), tabs(parts)];
  const resourcePolicy = () => call('secretsmanager', 'GetResourcePolicy', { SecretId }, { quiet: part !== 'policy' });
  if (part === 'policy') return [...top, await policy(secret, (await resourcePolicy()).ResourcePolicy)];
  const actions = ['GetSecretValue', 'PutSecretValue', 'RotateSecret', 'DeleteSecret', 'UpdateSecretVersionStage'].map((action) => `secretsmanager:${action}`);
  const [versions, runs, why] = await Promise.all([
    all('secretsmanager', 'ListSecretVersionIds', { SecretId, IncludeDeprecated: true }, 'Versions', { quiet: true }).catch(() => []),
    secret.RotationEnabled ? runsOf(SecretId) : [],
    resourcePolicy().then(({ ResourcePolicy }) => denials(actions, secret.ARN, ResourcePolicy), () => ({})),
  ]);
  const pending = versions.find((one) => one.VersionStages?.includes('AWSPENDING') && !one.VersionStages.includes('AWSCURRENT'));
  // Other nodes know the last event within a second.
  const latest = Math.max(pending?.CreatedDate ?? 0, secret.LastRotatedDate ?? 0);
  if (now() / 1000 - latest < 5) refreshLater(1500);
  else if (pending) refreshLater(now() / 1000 - latest < 60 ? 1500 : 20_000);
  const restore = async () => {
    await call('secretsmanager', 'RestoreSecret', { SecretId });
    await refresh();
  };
  if (secret.DeletedDate) {
    const about = h('p', {}, 'Applications cannot read this secret. It was scheduled for deletion ', time(secret.DeletedDate), '. Until the recovery window ends, you can restore it.');
    return [...top, section('Scheduled for deletion', undefined, about, h('div', {}, button('Restore', restore, { kind: 'primary' })))];
  }
  const retrieved = h('span', {}, lastRead(secret));
  const read = (VersionId) => async () => {
    const answer = await call('secretsmanager', 'GetSecretValue', { SecretId, VersionId });
    retrieved.replaceChildren('Today');
    return answer;
  };
  return [
    ...top,
    section('Secret value', 'The event history shows who reads it.', currentValue(SecretId, read, why)),
    section('Versions', 'Applications get the version with the staging label AWSCURRENT.', timeline(SecretId, versions, read, why)),
    section('Rotation', 'A function creates a new password, and sets it in the database too.', rotation(secret, runs, why)),
    section('Details', undefined, facts([
      ['Description', secret.Description],
      ['Created', time(secret.CreatedDate)],
      ['Last retrieved', retrieved],
      ['Encryption key', h('code', {}, secret.KmsKeyId ?? 'alias/aws/secretsmanager')],
      ['Tags', (secret.Tags ?? []).map(({ Key, Value }) => h('span', { class: 'tag' }, `${Key}: ${Value}`))],
    ]), h('div', {}, button('Delete…', () => remove(SecretId), { kind: 'danger', why: why['secretsmanager:DeleteSecret'] }))),
  ];
}

/// The hidden value of the version that `read` fetches. Bytes are shown and copied in base64.
function revealed(read, label) {
  let isBinary;
  const value = async () => {
    const { SecretString, SecretBinary } = await read();
    isBinary = SecretString === undefined;
    return SecretString ?? SecretBinary;
  };
  return reveal(value, { label, shown: (text) => (isBinary ? h('div', {}, shownValue(text), h('small', { class: 'hint' }, 'Binary, in base64')) : shownValue(text)) });
}

function currentValue(SecretId, read, why) {
  const change = async () => {
    const before = await read()().catch((cause) => {
      if (!/^(AccessDenied|ResourceNotFound|DecryptionFailure)/.test(cause.code)) throw cause;
      return { isUnread: !cause.code.startsWith('ResourceNotFound') };
    });
    const isBinary = before.SecretBinary !== undefined;
    const [fields, value] = isBinary ? binaryFields(before.SecretBinary) : valueFields(before.SecretString ?? '');
    ask('Edit secret value', 'Store', [before.isUnread && h('p', {}, 'You cannot read the current value. What you store replaces all of it.'), fields], async () => {
      const input = { SecretId, [isBinary ? 'SecretBinary' : 'SecretString']: value(), ClientRequestToken: crypto.randomUUID() };
      const { VersionIdsToStages = {} } = await call('secretsmanager', 'DescribeSecret', { SecretId }, { quiet: true });
      if (before.VersionId && !VersionIdsToStages[before.VersionId]?.includes('AWSCURRENT')) {
        throw new Refusal('Not stored', 'The secret got another value while you edited it. Cancel, and edit the new value.');
      }
      await call('secretsmanager', 'PutSecretValue', input);
      notice('Applications get the new value from now on.');
      await refresh();
    });
  };
  const denied = why['secretsmanager:GetSecretValue'];
  return [denied ? h('p', { class: 'muted' }, denied) : revealed(read()), h('div', {}, button('Edit…', change, { why: why['secretsmanager:PutSecretValue'] }))];
}

function timeline(SecretId, versions, read, why) {
  const current = versions.find((version) => version.VersionStages?.includes('AWSCURRENT'));
  const promote = (VersionId) => async () => {
    await call('secretsmanager', 'UpdateSecretVersionStage', { SecretId, VersionStage: 'AWSCURRENT', MoveToVersionId: VersionId, RemoveFromVersionId: current?.VersionId });
    notice('Applications get this version from now on.');
    await refresh();
  };
  const item = ({ VersionId, VersionStages = [], CreatedDate }) => {
    const isCurrent = VersionId === current?.VersionId;
    const stages = VersionStages.map((stage) => h('span', { class: `tag ${isCurrent ? 'on' : ''}` }, stage));
    return h('li', { class: isCurrent && 'on' },
      h('div', { class: 'row' }, stages, time(CreatedDate), h('code', { class: 'muted wider' }, VersionId)),
      !isCurrent && h('div', { class: 'row' }, !why['secretsmanager:GetSecretValue'] && revealed(read(VersionId), 'Retrieve'), button('Make current', promote(VersionId), { kind: 'slim', why: why['secretsmanager:UpdateSecretVersionStage'] })));
  };
  const [staged, others] = [true, false].map((isStaged) => versions.filter((one) => (one.VersionStages?.length > 0) === isStaged).sort((a, b) => b.CreatedDate - a.CreatedDate));
  const line = (list) => h('ol', { class: 'line' }, list.map(item));
  return [line(staged), others.length > 0 && h('details', {}, h('summary', {}, `Older versions (${others.length})`), line(others))];
}

/// The last runs of a rotation, from the event history.
async function runsOf(SecretId) {
  const found = ['RotationSucceeded', 'RotationFailed'].map(async (AttributeValue) => {
    const input = { LookupAttributes: [{ AttributeKey: 'EventName', AttributeValue }], MaxResults: 50 };
    const { Events = [] } = await call('cloudtrail', 'LookupEvents', input, { quiet: true }).catch(() => ({}));
    return Events.filter((event) => event.Resources?.some((one) => one.ResourceName === SecretId));
  });
  return (await Promise.all(found)).flat().sort((a, b) => b.EventTime - a.EventTime).slice(0, 5);
}

function run(event) {
  const { errorMessage } = JSON.parse(event.CloudTrailEvent);
  const text = errorMessage ?? 'Succeeded';
  return h('li', { class: errorMessage ? 'bad' : 'on' }, h('div', { class: 'row' }, text, h('span', { class: 'muted' }, time(event.EventTime, Date.now()))));
}

function rotation(secret, runs, why) {
  const SecretId = secret.ARN;
  const denied = why['secretsmanager:RotateSecret'];
  const now = async () => {
    await call('secretsmanager', 'RotateSecret', { SecretId, ClientRequestToken: crypto.randomUUID() });
    notice('The rotation has begun.');
    await refresh();
  };
  const stop = async () => {
    await call('secretsmanager', 'CancelRotateSecret', { SecretId });
    await refresh();
  };
  const [, partition, , , region, account] = secret.ARN.match(/^arn:([^:]+):(([^:]+)):([^:]+):(\d+)/) ?? [];
  const { ScheduleExpression, Duration } = secret.RotationRules ?? {};
  const start = () =>
    ask(secret.RotationEnabled ? 'Edit rotation' : 'Set up rotation', 'Save and rotate', [
      field('Rotation function', 'lambda', { lines: true, rows: 2, required: true, class: 'short', value: secret.RotationLambdaARN ?? `arn:${partition}:lambda:${region}:${account}:function:lockstep-databases`, hint: 'lockstep-databases changes the passwords of databases. The secret then needs the keys engine, host, username and password.' }),
      ScheduleExpression ? field('Schedule', 'schedule', { required: true, class: 'mono', value: ScheduleExpression, hint: 'A rate() or cron() expression.' }) : field('Days between rotations', 'days', { type: 'number', min: 1, max: 1000, value: secret.RotationRules?.AutomaticallyAfterDays ?? 30, required: true }),
    ], async ({ lambda, days, schedule }) => {
      const RotationRules = { ...(schedule ? { ScheduleExpression: schedule } : { AutomaticallyAfterDays: Number(days) }), Duration };
      await call('secretsmanager', 'RotateSecret', { SecretId, RotationLambdaARN: lambda.trim(), RotationRules, ClientRequestToken: crypto.randomUUID() });
      notice('The rotation has begun.');
      await refresh();
    });
  if (!secret.RotationEnabled) return [h('p', {}, 'Automatic rotation is off.'), h('div', {}, button('Set up rotation…', start, { why: denied }))];
  return [
    facts([
      ['Schedule', `Every ${rhythm(secret)}`],
      ['Last rotated', time(secret.LastRotatedDate) ?? 'Never'],
      ['Next rotation', time(secret.NextRotationDate)],
      ['Function', h('code', {}, secret.RotationLambdaARN)],
    ]),
    h('div', { class: 'row' }, button('Rotate now', now, { why: denied }), button('Edit…', start, { why: denied }), button('Turn off', stop, { why: denied })),
    runs.length > 0 && h('div', { class: 'stack near' }, h('h3', { class: 'muted' }, 'Last runs'), h('ol', { class: 'line' }, runs.map(run))),
  ];
}

function remove(SecretId) {
  ask('Delete this secret?', 'Delete', [
    h('p', {}, 'Applications cannot read it from now on. You can restore it until the recovery window ends.'),
    field('Recovery window in days', 'days', { type: 'number', min: 7, max: 30, value: 30, required: true }),
  ], async ({ days }) => {
    await call('secretsmanager', 'DeleteSecret', { SecretId, RecoveryWindowInDays: Number(days) });
    await refresh();
  }, { kind: 'danger' });
}

async function policy(secret, document) {
  const { editor } = await import('./policy.js');
  const save = async (ResourcePolicy) => {
    if (ResourcePolicy.trim()) await call('secretsmanager', 'PutResourcePolicy', { SecretId: secret.ARN, ResourcePolicy, BlockPublicPolicy: true });
    else await call('secretsmanager', 'DeleteResourcePolicy', { SecretId: secret.ARN });
    notice('The policy is saved.');
  };
  const reader = { Effect: 'Allow', Principal: { AWS: 'arn:aws:iam::111122223333:role/app' }, Action: 'secretsmanager:GetSecretValue', Resource: '*' };
  const example = { Version: '2012-10-17', Statement: [reader] };
  return section('Resource permissions', 'Other accounts need this policy. It also adds to the IAM policies of this account.', editor(document ?? '', { service: 'secretsmanager', save, example }));
}
