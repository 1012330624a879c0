// Users, groups, roles and policies of IAM, and the question who may do what.

import { all, arnOf, call, session } from './aws.js';
import { go, refresh } from './app.js';
import { denials } from './may.js';
import { indented, isJson } from './json_text.js';
import { ask, button, check, copyable, copyButton, empty, eventsOf, facts, field, filter, form, h, head, link, notice, section, state, table, tabs, time, to, unknown, wide } from './ui.js';

const KINDS = { users: 'User', groups: 'Group', roles: 'Role' };
const SERVICE = [['Identity and Access Management (IAM)']];
const parts = () => tabs([['Users', to('iam')], ['Groups', to('iam', 'groups')], ['Roles', to('iam', 'roles')], ['Policies', to('iam', 'policies')], ['Policy simulator', to('iam', 'simulator')]]);
const top = (...actions) => [head('Users and roles', { crumbs: SERVICE, actions }), parts()];
const quiet = { quiet: true };

const PAGES = { simulator, policies: (name) => (name ? policy(name) : policies()) };

export function page([part = 'users', name], query) {
  if (name === '~new') return part === 'policies' ? newPolicy() : create(part);
  if (PAGES[part]) return PAGES[part](name, query);
  return name ? detail(part, name) : list(part);
}

const EMPTY = {
  users: ['Create your first user', 'A user is a person or an application with access keys of its own. Until then, there is only the account root, which may do everything.'],
  groups: ['No groups yet', 'The users of a group have its policies.'],
  roles: ['No roles yet', 'Applications and users assume a role for some hours, and then have its policies.'],
};

async function list(part) {
  const kind = KINDS[part];
  const [found, why] = await Promise.all([all('iam', `List${kind}s`, {}, `${kind}s`), denials([`iam:Create${kind}`], '*')]);
  const create = link(`Create ${kind.toLowerCase()}`, to('iam', part, '~new'), 'primary', why[`iam:Create${kind}`]);
  if (!found.length) return [...top(), wide(empty(...EMPTY[part], create))];
  const rows = found.map((one) => [
    [h('a', { class: 'whole', href: to('iam', part, one[`${kind}Name`]) }, one[`${kind}Name`]), one.Description && h('div', { class: 'small muted clip' }, one.Description)],
    h('code', { class: 'muted' }, one.Path),
    time(one.CreateDate),
  ]);
  const shown = table(`${kind}s`, ['Name', ['Path', 'tight wider'], ['Created', 'tight']], rows);
  return [...top(create), wide(filter(`Filter ${part}`, shown), shown)];
}

const managedPolicies = () => all('iam', 'ListPolicies', { Scope: 'All', MaxItems: 1000 }, 'Policies', quiet);
const NAME = { required: true, pattern: '[\\w+=,.@\\-]+' };

async function create(part) {
  const kind = KINDS[part];
  const found = await managedPolicies().catch((cause) => cause);
  const isUnknown = found instanceof Error;
  const work = async ({ name, policy, key, trusted }) => {
    const trust = { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Principal: { AWS: trusted }, Action: 'sts:AssumeRole' }] };
    await call('iam', `Create${kind}`, { [`${kind}Name`]: name, AssumeRolePolicyDocument: part === 'roles' ? JSON.stringify(trust) : undefined });
    if (policy) await call('iam', `Attach${kind}Policy`, { [`${kind}Name`]: name, PolicyArn: policy }, quiet);
    await go(to('iam', part, name));
    if (key) await newKey(name);
  };
  return [
    head(`Create ${kind.toLowerCase()}`, { crumbs: [['Users and roles', to('iam')], ...(part === 'users' ? [] : [[`${kind}s`, to('iam', part)]])] }),
    form(`Create ${kind.toLowerCase()}`, work, [
      field('Name', 'name', { ...NAME, maxlength: 64 }),
      part === 'roles' && field('Who can assume it', 'trusted', { required: true, class: 'mono', value: `arn:aws:iam::${session.account}:root`, hint: 'The ARN of an account, user or role. An account stands for all its users with the permission sts:AssumeRole.' }),
      field('Permissions', 'policy', { options: [['', 'None yet'], ...(isUnknown ? [] : found).map((one) => [one.Arn, one.PolicyName])], hint: isUnknown ? unknown(found, 'The policies are unknown') : 'A managed policy. You can attach more later.' }),
      part === 'users' && check('Create an access key', 'key', { checked: true, hint: 'You see its secret once, after this step.' }),
    ], { cancel: link('Cancel', to('iam', part)) }),
  ];
}

async function newKey(UserName) {
  const { AccessKey } = await call('iam', 'CreateAccessKey', { UserName });
  const lines = `export AWS_ACCESS_KEY_ID=${AccessKey.AccessKeyId}\nexport AWS_SECRET_ACCESS_KEY=${AccessKey.SecretAccessKey}`;
  ask('New access key', 'I have saved it', [h('p', {}, 'Save it now. The secret access key is not shown again.'), h('code', { class: 'secret', tabindex: '0' }, lines), h('div', {}, copyButton(lines, 'both lines', 'Copy'))], undefined, { closed: refresh });
}

const shownDocument = (text) => h('pre', { class: 'secret', tabindex: '0' }, indented(decoded(text)));
const decoded = (text) => (text.startsWith('%') ? decodeURIComponent(text) : text);

/// The access keys of a user, with their last use.
async function accessKeysOf(user) {
  const keys = await all('iam', 'ListAccessKeys', user, 'AccessKeyMetadata', quiet);
  const shown = ({ AccessKeyLastUsed: last }) => time(last.LastUsedDate) ?? h('span', { class: 'muted' }, 'Never');
  const lastUse = ({ AccessKeyId }) => call('iam', 'GetAccessKeyLastUsed', { AccessKeyId }, quiet).then(shown, unknown);
  return Promise.all(keys.map(async (one) => ({ ...one, LastUsed: await lastUse(one) })));
}

const CHANGES = { users: ['CreateAccessKey', 'UpdateAccessKey', 'DeleteAccessKey', 'DeleteUser'], groups: ['RemoveUserFromGroup'], roles: ['UpdateAssumeRolePolicy', 'DeleteRole'] };

async function detail(part, name) {
  const kind = KINDS[part];
  const key = { [`${kind}Name`]: name };
  const entity = (await call('iam', `Get${kind}`, key))[kind];
  const isUser = part === 'users';
  const actions = [`iam:Attach${kind}Policy`, `iam:Detach${kind}Policy`, ...CHANGES[part].map((action) => `iam:${action}`)];
  const [attached, inline, keys, groups, members, why, whyInGroups, { membershipList }] = await Promise.all([
    all('iam', `ListAttached${kind}Policies`, key, 'AttachedPolicies', quiet),
    all('iam', `List${kind}Policies`, key, 'PolicyNames', quiet),
    isUser ? accessKeysOf(key) : [],
    isUser ? all('iam', 'ListGroupsForUser', key, 'Groups', quiet) : [],
    part === 'groups' ? all('iam', 'GetGroup', key, 'Users', quiet) : [],
    denials(actions, entity.Arn),
    isUser ? denials(['iam:AddUserToGroup', 'iam:RemoveUserFromGroup'], arnOf('iam', 'group/*')) : {},
    import('./iam_members.js'),
  ]);
  const change = (operation, input) => async () => {
    await call('iam', operation, { ...key, ...input });
    await refresh();
  };
  const attach = async () => {
    const found = await managedPolicies();
    ask('Attach a policy', 'Attach', [field('Policy', 'arn', { options: found.map((one) => [one.Arn, one.PolicyName]) })], ({ arn }) => change(`Attach${kind}Policy`, { PolicyArn: arn })());
  };
  const open = (PolicyName) => async () => {
    const { PolicyDocument } = await call('iam', `Get${kind}Policy`, { ...key, PolicyName });
    ask(PolicyName, 'Close', [shownDocument(PolicyDocument)]);
  };
  const policyRows = [
    ...attached.map((one) => [h('a', { href: to('iam', 'policies', one.PolicyArn) }, one.PolicyName), 'Managed', button('Detach', change(`Detach${kind}Policy`, { PolicyArn: one.PolicyArn }), { kind: 'slim', why: why[`iam:Detach${kind}Policy`] })]),
    ...inline.map((one) => [one, 'Inline', button('Show', open(one), { kind: 'slim' })]),
  ];
  const join = async () => {
    const others = (await all('iam', 'ListGroups', {}, 'Groups')).map((one) => one.GroupName).filter((one) => !groups.some(({ GroupName }) => GroupName === one));
    if (!others.length) return notice('There is no other group.');
    ask('Add to a group', 'Add', [field('Group', 'GroupName', { options: others })], (input) => change('AddUserToGroup', input)());
  };
  const accessKeys = keys.map((one) => {
    const isActive = one.Status === 'Active';
    const AccessKeyId = one.AccessKeyId;
    return [h('code', {}, AccessKeyId), state(isActive ? 'good' : '', one.Status), time(one.CreateDate), one.LastUsed, h('div', { class: 'row' }, button(isActive ? 'Deactivate' : 'Activate', change('UpdateAccessKey', { AccessKeyId, Status: isActive ? 'Inactive' : 'Active' }), { kind: 'slim', why: why['iam:UpdateAccessKey'] }), !isActive && button('Delete', change('DeleteAccessKey', { AccessKeyId }), { kind: 'slim danger', why: why['iam:DeleteAccessKey'] }))];
  });
  const remove = async () => (await import('./iam_deletion.js')).askToDelete(kind, entity[`${kind}Name`]);
  // The deletion would end with the caller's own credentials.
  const isCaller = isUser ? entity.Arn === session.arn : session.arn.includes(`:assumed-role/${entity.RoleName}/`);
  const whyKept = why[`iam:Delete${kind}`] ?? (isCaller && `You are signed in as this ${kind.toLowerCase()}. Sign in as another one to delete it.`);
  const simulate = link('Simulate', `${to('iam', 'simulator')}?who=${encodeURIComponent(entity.Arn)}`);
  return [
    head(name, { crumbs: [['Users and roles', to('iam')], ...(isUser ? [] : [[`${kind}s`, to('iam', part)]])], below: copyable(entity.Arn, 'the ARN'), actions: [part !== 'groups' && simulate, isUser ? eventsOf('Username', name) : eventsOf('ResourceName', entity.Arn)] }),
    section('Permissions', 'The policies decide what is allowed.', policyRows.length ? table('Policies', ['Policy', ['Type', 'tight'], ['', 'tight']], policyRows) : h('p', { class: 'muted' }, 'No policies. Without one, nothing is allowed.'), h('div', {}, button('Attach policy…', attach, { why: why[`iam:Attach${kind}Policy`] }))),
    isUser && section('Access keys', 'Two at most, so that a new one can replace the old one.', accessKeys.length ? table('Access keys', [['Access key ID', 'tight'], ['Status', 'tight'], ['Created', 'tight wider'], ['Last used', 'wider'], ['', 'tight']], accessKeys) : h('p', { class: 'muted' }, 'No access keys.'), h('div', {}, button('Create access key', () => newKey(name), { why: why['iam:CreateAccessKey'] ?? (keys.length > 1 && 'Delete one of the two keys first.') }))),
    isUser && section('Groups', undefined, membershipList('groups', groups.map(({ GroupName }) => ({ ...key, GroupName })), whyInGroups['iam:RemoveUserFromGroup']), h('div', {}, button('Add to group…', join, { why: whyInGroups['iam:AddUserToGroup'] }))),
    part === 'groups' && section('Users', 'They have the policies of the group.', membershipList('users', members.map(({ UserName }) => ({ ...key, UserName })), why['iam:RemoveUserFromGroup'])),
    part === 'roles' && (await import('./iam_trust.js')).trustSection(entity, why['iam:UpdateAssumeRolePolicy']),
    section('Details', undefined, facts([['Description', entity.Description], ['Created', time(entity.CreateDate)], ['ID', h('code', {}, entity[`${kind}Id`])]]), part !== 'groups' && h('div', {}, button(`Delete ${kind.toLowerCase()}…`, remove, { kind: 'danger', why: whyKept }))),
  ].filter(Boolean);
}

async function policies() {
  // AWS has more than a thousand policies.
  const asked = [{ Scope: 'Local' }, { Scope: 'AWS', OnlyAttached: true }].map((which) => all('iam', 'ListPolicies', { ...which, MaxItems: 1000 }, 'Policies'));
  const [own, ofAws, why] = await Promise.all([...asked, denials(['iam:CreatePolicy'], '*')]);
  const found = [...own, ...ofAws];
  const isOwn = (one) => one.Arn.split(':')[4] !== 'aws';
  const rows = found.sort((a, b) => isOwn(b) - isOwn(a) || a.PolicyName.localeCompare(b.PolicyName)).map((one) => [
    h('a', { class: 'whole', href: to('iam', 'policies', one.Arn) }, one.PolicyName),
    isOwn(one) ? 'Customer managed' : h('span', { class: 'muted' }, 'AWS managed'),
    h('span', { class: 'number' }, one.AttachmentCount),
  ]);
  const shown = table('Policies', ['Name', ['Type', 'tight wider'], ['Attached to', 'tight']], rows);
  return [...top(link('Create policy', to('iam', 'policies', '~new'), 'primary', why['iam:CreatePolicy'])), wide(filter('Filter policies', shown), shown, h('p', { class: 'muted' }, 'AWS managed policies are listed here once a user, group or role has them.'))];
}

const EXAMPLE = { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action: ['secretsmanager:GetSecretValue'], Resource: 'arn:aws:secretsmanager:*:*:secret:shop/*' }] };

async function newPolicy() {
  const { editor } = await import('./policy.js');
  const name = field('Name', 'name', { ...NAME, maxlength: 128 });
  const save = async (PolicyDocument) => {
    if (!name.querySelector('input').reportValidity()) return;
    const { Policy } = await call('iam', 'CreatePolicy', { PolicyName: name.querySelector('input').value, PolicyDocument });
    await go(to('iam', 'policies', Policy.Arn));
  };
  const crumbs = [['Users and roles', to('iam')], ['Policies', to('iam', 'policies')]];
  return [head('Create policy', { crumbs }), h('div', { class: 'stack narrow' }, name, h('div', { class: 'label' }, 'Policy document'), editor(JSON.stringify(EXAMPLE, null, 2), { save, text: 'Create policy' }))];
}

async function policy(PolicyArn) {
  const { Policy } = await call('iam', 'GetPolicy', { PolicyArn });
  const [{ PolicyVersion }, users, why, { editor }, { askToDeletePolicy, baseOf, saveVersion }] = await Promise.all([
    call('iam', 'GetPolicyVersion', { PolicyArn, VersionId: Policy.DefaultVersionId }, quiet),
    call('iam', 'ListEntitiesForPolicy', { PolicyArn, MaxItems: 1000 }, quiet).catch((cause) => cause),
    denials(['iam:CreatePolicyVersion', 'iam:DeletePolicy'], PolicyArn),
    import('./policy.js'),
    import('./iam_policy_versions.js'),
  ]);
  const isOwn = PolicyArn.split(':')[4] !== 'aws';
  const base = baseOf(PolicyArn, decoded(PolicyVersion.Document));
  const save = (document) => saveVersion(base, PolicyArn, document);
  const remove = () => askToDeletePolicy(PolicyArn);
  const attached = Object.entries(KINDS).flatMap(([part, kind]) => (users[`Policy${kind}s`] ?? []).map((one) => h('a', { class: 'tag', href: to('iam', part, one[`${kind}Name`]) }, one[`${kind}Name`])));
  return [
    head(Policy.PolicyName, { crumbs: [['Users and roles', to('iam')], ['Policies', to('iam', 'policies')]], below: copyable(PolicyArn, 'the ARN') }),
    section('Policy', isOwn ? (why['iam:CreatePolicyVersion'] ?? 'Saving creates a new version.') : 'AWS managed policies cannot be changed.', editor(decoded(PolicyVersion.Document), { save: isOwn && !why['iam:CreatePolicyVersion'] && save })),
    section('Attached to', undefined, h('div', { class: 'row' }, users instanceof Error ? unknown(users) : attached.length ? [attached, users.IsTruncated && 'and more'] : h('span', { class: 'muted' }, 'No user, group or role.'))),
    section('Details', undefined, facts([['Type', isOwn ? 'Customer managed' : 'AWS managed'], ['Description', Policy.Description], ['Version', Policy.DefaultVersionId], ['Last changed', time(Policy.UpdateDate)]]), isOwn && h('div', {}, button('Delete…', remove, { kind: 'danger', why: why['iam:DeletePolicy'] }))),
  ];
}

const ACTIONS = ['kms:Decrypt', 'kms:Encrypt', 'kms:CreateKey', 'secretsmanager:GetSecretValue', 'secretsmanager:PutSecretValue', 'ssm:GetParameter', 'ssm:PutParameter', 'acm:RequestCertificate', 'iam:CreateUser'];

/// "May X do Y on Z?", answered with the deciding statement.
async function simulator(_, query) {
  const [users, roles] = await Promise.all([all('iam', 'ListUsers', {}, 'Users'), all('iam', 'ListRoles', {}, 'Roles', quiet)]);
  const people = [...users.map((one) => [one.Arn, one.UserName]), ...roles.map((one) => [one.Arn, `${one.RoleName} (role)`])];
  if (!people.length) return [...top(), wide(empty('Create a user or role first', 'The simulator shows what their policies allow.', link('Create user', to('iam', 'users', '~new'), 'primary')))];
  const place = h('div', { 'aria-live': 'polite' });
  const work = async ({ who, action, resource = '*' }) => {
    const { EvaluationResults } = await call('iam', 'SimulatePrincipalPolicy', { PolicySourceArn: who, ActionNames: [action], ResourceArns: [resource] });
    const { EvalDecision, MatchedStatements = [], MissingContextValues = [] } = EvaluationResults[0];
    const isAllowed = EvalDecision === 'allowed';
    const corrected = !isAllowed && (await (await import('./access_who.js')).correctDenial(who, action, resource));
    if (corrected) return place.replaceChildren(corrected);
    const isOpen = EvalDecision === 'implicitDeny' && MissingContextValues.length > 0;
    const texts = MatchedStatements.length ? await documents().catch((cause) => cause) : new Map();
    const reasons = MatchedStatements.map((one) => [h('p', {}, 'This statement of the policy ', h('strong', {}, one.SourcePolicyId.split('_').at(-1)), ' decides:'), texts instanceof Error ? unknown(texts) : statement(texts.get(one.SourcePolicyId), one)]);
    place.replaceChildren(h('div', { class: 'stack' }, h('h2', {}, isOpen ? state('warn', 'This depends on conditions') : state(isAllowed ? 'good' : 'bad', isAllowed ? 'Yes, this is allowed' : 'No, this is denied')), reasons.length ? reasons : !isOpen && h('p', {}, 'No policy allows it.'), MissingContextValues.length > 0 && h('p', { class: 'muted' }, `The answer may depend on ${MissingContextValues.join(', ')}.`), h('p', { class: 'small muted' }, 'Tags and policies of the resource itself, such as a key policy, are not part of this answer. Its tab “Readers” includes them.')));
  };
  const fields = [
    h('div', { class: 'asked' },
      field('User or role', 'who', { options: people, value: query.get('who') }),
      field('Action', 'action', { required: true, value: 'kms:Decrypt', list: 'actions', class: 'mono' }),
      field('Resource', 'resource', { placeholder: 'Any', class: 'mono' }),
      h('button', { class: 'primary' }, 'Simulate')),
    h('datalist', { id: 'actions' }, ACTIONS.map((value) => h('option', { value }))),
    h('p', { class: 'small muted' }, `The resource is an ARN, such as arn:aws:secretsmanager:${session.region}:${session.account}:secret:shop/*. The answer comes from the policies that decide real calls.`),
  ];
  const asked = form(undefined, work, fields);
  return [...top(), wide(asked, place)];
}

/// The texts of all policies by the ids that IAM gives them in an answer.
async function documents() {
  const texts = new Map();
  const details = await call('iam', 'GetAccountAuthorizationDetails', { MaxItems: 1000 }, quiet);
  for (const kind of Object.values(KINDS)) {
    for (const entity of details[`${kind}DetailList`] ?? []) {
      for (const one of entity[`${kind}PolicyList`] ?? []) texts.set(`${kind.toLowerCase()}_${entity[`${kind}Name`]}_${one.PolicyName}`, decoded(one.PolicyDocument));
    }
  }
  for (const one of details.Policies ?? []) texts.set(one.PolicyName, decoded(one.PolicyVersionList.find((version) => version.IsDefaultVersion).Document));
  return texts;
}

/// The statement between two positions of a policy. The start can be after the statement's own brace.
function statement(text, { StartPosition, EndPosition }) {
  if (!text) return undefined;
  const lines = text.split('\n');
  const at = ({ Line, Column }) => lines.slice(0, Line - 1).reduce((sum, line) => sum + line.length + 1, 0) + Column - 1;
  const found = text.slice(at(StartPosition), at(EndPosition)).trim();
  const part = found.startsWith('{') ? found : `{${found}`;
  return h('pre', { class: 'secret', tabindex: '0' }, isJson(part) ? indented(part) : part);
}
