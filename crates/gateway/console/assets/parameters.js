// Parameters of Parameter Store: a new parameter, and the page of a parameter.

import { all, call, Refusal } from './aws.js';
import { go, refresh } from './app.js';
import { denials, whyClosed } from './may.js';
import { above, folder } from './parameter_path.js';
import { ask, button, byline, copyable, descriptionField, eventsOf, facts, field, form, h, head, link, notice, reveal, section, tabs, time, to, unknown } from './ui.js';

export async function page([name, part], query) {
  const path = (query.get('path') || '/').replace(/[^/]$/, '$&/');
  if (!name) return (await import('./parameter_list.js')).list(path);
  if (name === '~new') return create(path);
  if (/^~(import|export|compare)$/.test(name)) return (await import('./bulk.js')).bulkPage('parameters', name.slice(1), query);
  return part === 'readers' ? readers(name) : detail(name);
}

const TYPES = [['String', 'String', 'A text.'], ['StringList', 'StringList', 'Texts, separated by commas.'], ['SecureString', 'SecureString', 'A text that is stored encrypted.']];
const typeChoice = () => h('fieldset', {}, h('legend', {}, 'Type'), h('div', { class: 'choices' }, TYPES.map(([value, name, about]) => h('label', {}, h('input', { type: 'radio', name: 'type', value, checked: value === 'SecureString' }), h('span', {}, name, h('small', { class: 'hint' }, about))))));

async function create(path) {
  const [fields, value] = (await import('./secret_value.js')).valueFields('', { isSecret: false });
  const work = async ({ name, type, description }) => {
    await call('ssm', 'PutParameter', { Name: name, Type: type, Value: value(), Description: description });
    notice('The parameter is stored.');
    return go(to('parameters', name));
  };
  return [
    head('Create parameter', { crumbs: above(path) }),
    form('Create parameter', work, [
      field('Name', 'name', { required: true, value: path, class: 'mono', pattern: '[a-zA-Z0-9_.\\-\\/]*[a-zA-Z0-9_.\\-]', hint: 'Slashes make folders, such as /shop/web/url.' }),
      typeChoice(),
      fields,
      descriptionField(1024),
    ], { cancel: link('Cancel', folder(path)) }),
  ];
}

const folderOf = (name) => (name.startsWith('/') ? name.replace(/[^/]*$/, '') : '/');

const top = (name, arn) => [
  head(name.split('/').at(-1), { crumbs: above(folderOf(name)), below: copyable(name, 'the name'), actions: [eventsOf('ResourceName', arn)] }),
  tabs([['Parameter', to('parameters', name)], ['Readers', to('parameters', name, 'readers'), whyClosed('access')]]),
];

async function readers(name) {
  // GetParameter would count as a read, so it is only for callers who may not describe parameters.
  const described = await call('ssm', 'DescribeParameters', { ParameterFilters: [{ Key: 'Name', Values: [name] }] }, { quiet: true }).catch(() => ({}));
  const { ARN, Type } = described.Parameters?.[0] ?? (await call('ssm', 'GetParameter', { Name: name }, { quiet: true })).Parameter;
  const isRead = ({ eventName, requestParameters }) => eventName.startsWith('GetParameter') && (Type !== 'SecureString' || requestParameters?.withDecryption);
  return [...top(name, ARN), await (await import('./readers.js')).readersOf(ARN, isRead)];
}

/// Opens the editor with the current value, or with that of `version`.
async function edit(name, Tier, version) {
  const read = async (Name) => (await call('ssm', 'GetParameter', { Name, WithDecryption: true })).Parameter;
  const [before, older, { valueFields }, { editValue }] = await Promise.all([read(name), version && read(`${name}:${version}`), import('./secret_value.js'), import('./value_dialog.js')]);
  const [fields, value] = valueFields((older ?? before).Value, { isSecret: false });
  const { byteLength, replaceParameter, STANDARD_BYTES_MAX } = await import('./value_write.js');
  let base = before;
  const rebase = async () => (base = await read(name)).Value;
  const store = async (Value) => {
    if ((older ?? before).Type === 'SecureString' && base.Type !== 'SecureString') {
      throw new Refusal('Not stored', `This value is from a SecureString. The parameter is now a ${base.Type}, and would store it unencrypted.`);
    }
    // A long value must not make a standard parameter advanced.
    await replaceParameter({ Name: name, Value, Tier: byteLength(Value) > STANDARD_BYTES_MAX ? Tier : undefined }, String(base.Version), base.LastModifiedDate, older?.Type === 'SecureString' ? version : undefined);
    await refresh();
  };
  editValue({ title: version ? `Roll back to version ${version}` : 'Edit value', submit: 'Save as a new version', fields, read: value, before: before.Value, store, rebase });
}

async function detail(name) {
  // A grant for programs has no history.
  const history = await all('ssm', 'GetParameterHistory', { Name: name, WithDecryption: false, MaxResults: 50 }, 'Parameters').catch((cause) => cause);
  const { Parameter } = await call('ssm', 'GetParameter', { Name: name }, { quiet: true });
  const versions = history instanceof Error ? undefined : history.sort((a, b) => b.Version - a.Version);
  const current = versions?.[0] ?? Parameter;
  const why = await denials(['ssm:GetParameter', 'ssm:PutParameter', 'ssm:DeleteParameter', 'ssm:LabelParameterVersion'], Parameter.ARN);
  const isSecret = current.Type === 'SecureString';
  const value = async () => (await call('ssm', 'GetParameter', { Name: name, WithDecryption: true })).Parameter.Value;
  const change = () => edit(name, current.Tier);
  const remove = () =>
    ask('Delete this parameter?', 'Delete', [h('p', {}, 'All its versions are deleted at once. This cannot be undone.')], async () => {
      await call('ssm', 'DeleteParameter', { Name: name });
      await go(folder(name.includes('/') ? name.replace(/[^/]*$/, '') : '/'));
    }, { kind: 'danger' });
  return [
    ...top(name, Parameter.ARN),
    section('Value', isSecret ? 'Stored encrypted with a KMS key.' : undefined, isSecret ? reveal(value, { label: 'Show decrypted value' }) : h('code', { class: 'secret', tabindex: '0' }, current.Value), h('div', {}, button('Edit…', change, { why: why['ssm:PutParameter'] }))),
    section('History', 'The versions, and what changed in each.', versions ? await timeline(name, versions, isSecret, why) : unknown(history)),
    section('Details', undefined, facts([
      ['Type', current.Type],
      ['Description', current.Description],
      ['Tier', current.Tier],
      ['KMS key', isSecret && current.KeyId && h('code', {}, current.KeyId)],
      ['Last modified by', current.LastModifiedUser && h('code', {}, current.LastModifiedUser)],
    ]), h('div', {}, button('Delete…', remove, { kind: 'danger', why: why['ssm:DeleteParameter'] }))),
  ];
}

async function timeline(Name, versions, isSecret, why) {
  const { difference } = await import('./difference.js');
  const label = (ParameterVersion) => () =>
    ask(`Label version ${ParameterVersion}`, 'Add', [field('Label', 'label', { required: true, hint: 'Applications can ask for NAME:LABEL. A label that another version has moves to this one.' })], async ({ label }) => {
      const { InvalidLabels = [] } = await call('ssm', 'LabelParameterVersion', { Name, ParameterVersion, Labels: [label] });
      notice(InvalidLabels.length ? 'A label has letters, digits and ._- and does not begin with a digit, aws or ssm.' : 'The version has the label.', 6000);
      await refresh();
    });
  const decrypted = async (version) => (await call('ssm', 'GetParameter', { Name: `${Name}:${version.Version}`, WithDecryption: true })).Parameter.Value;
  const item = (version, index) => {
    const before = versions[index + 1];
    const compare = async () => {
      return difference(...(await Promise.all([decrypted(before), decrypted(version)])));
    };
    return h('li', { class: index === 0 && 'on' },
      h('div', { class: 'row' }, h('strong', {}, `Version ${version.Version}`), (version.Labels ?? []).map((one) => h('span', { class: 'tag on' }, one)), time(version.LastModifiedDate), byline(version.LastModifiedUser), button('Add label', label(version.Version), { kind: 'plain slim', why: why['ssm:LabelParameterVersion'] }),
        index > 0 && button('Roll back…', () => edit(Name, versions[0].Tier, version.Version), { kind: 'plain slim', why: why['ssm:PutParameter'] })),
      isSecret ? before && reveal(compare, { label: 'Show the change', shown: (element) => element }) : before ? difference(before.Value, version.Value) : h('code', { class: 'secret', tabindex: '0' }, version.Value));
  };
  return h('ol', { class: 'line' }, versions.map(item));
}
