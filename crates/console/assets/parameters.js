// Parameters of Parameter Store: folders, a new parameter, the page of a parameter, and import of files.

import { all, call, Refusal } from './aws.js';
import { go, refresh } from './app.js';
import { denials } from './may.js';
import { setText } from './text_box.js';
import { ask, button, check, copyable, descriptionField, difference, empty, eventsOf, facts, field, filter, form, h, head, icon, link, notice, reveal, section, show, state, table, time, to, wide } from './ui.js';

const FOLDER = 'M1.5 4.5v8h13v-7H8L6.5 3.5h-5Z';
const CHEVRON = 'M6 4l4 4-4 4';
/// Folders of a longer list are closed at first.
const OPEN_ROWS_MAX = 40;
const SERVICE = [['Systems Manager Parameter Store']];
const folder = (path) => `${to('parameters')}?path=${encodeURIComponent(path)}`;

export function page([name], query) {
  const path = query.get('path') ?? '/';
  if (!name) return list(path);
  if (name === '~new') return create(path);
  return name === '~import' ? importPage(path) : detail(name);
}

/// The folders above a path, as crumbs.
function above(path) {
  const parts = path.split('/').filter(Boolean);
  return [['Parameters', to('parameters')], ...parts.map((part, index) => [part, folder(`/${parts.slice(0, index + 1).join('/')}/`)])];
}

async function list(path) {
  const isTop = path === '/';
  const ParameterFilters = isTop ? undefined : [{ Key: 'Path', Option: 'Recursive', Values: [path.replace(/\/$/, '')] }];
  const found = await all('ssm', 'DescribeParameters', { MaxResults: 50, ParameterFilters }, 'Parameters');
  const why = await denials(['ssm:PutParameter'], '*');
  const at = (page) => `${to('parameters', page)}?path=${encodeURIComponent(path)}`;
  const create = link('Create parameter', at('~new'), 'primary', why['ssm:PutParameter']);
  const bulk = link('Import…', at('~import'), '', why['ssm:PutParameter']);
  const top = (actions) => head(isTop ? 'Parameters' : path.split('/').at(-2), { crumbs: isTop ? SERVICE : above(path).slice(0, -1), actions });
  if (!found.length) return [top([]), wide(empty(isTop ? 'Create your first parameter' : 'This folder is empty', 'A parameter is a setting that applications read by its name. Slashes in names make folders: /shop/web/url. You can also import a .env, JSON or YAML file.', h('div', { class: 'row' }, create, bulk)))];
  const shown = table('Parameters', ['Name', ['Type', 'tight'], ['Version', 'tight wider'], ['Last modified', 'tight wider']], []);
  shown.querySelector('tbody').append(...tree(found, path));
  return [top([bulk, create]), wide(filter('Filter parameters', shown), shown, found.length >= 1000 && h('p', { class: 'muted' }, 'The first 1,000 parameters are shown. Open a folder to see the rest of it.'))];
}

/// The rows of a tree of folders. A folder opens and closes the rows below it, and its name leads to its page.
function tree(parameters, path) {
  const root = { folders: new Map(), leaves: [] };
  for (const parameter of parameters) {
    const names = (parameter.Name.startsWith(path) ? parameter.Name.slice(path.length) : parameter.Name).split('/');
    let at = root;
    for (const name of names.slice(0, -1)) {
      if (!at.folders.has(name)) at.folders.set(name, { folders: new Map(), leaves: [] });
      at = at.folders.get(name);
    }
    at.leaves.push([names.at(-1), parameter]);
  }
  const isOpen = parameters.length <= OPEN_ROWS_MAX;
  const byName = ([a], [b]) => a.localeCompare(b);
  const size = ({ folders, leaves }) => leaves.length + [...folders.values()].reduce((sum, one) => sum + size(one), 0);
  const row = (under, depth, name, ...cells) => {
    const element = h('tr', { 'data-path': under, 'data-shut': depth > 0 && !isOpen }, h('td', {}, name), cells.map((cell, index) => h('td', { class: index ? 'tight wider' : 'tight' }, cell)));
    element.style.setProperty('--depth', depth);
    return element;
  };
  const rowsOf = (node, under, depth) => [
    ...[...node.folders].sort(byName).flatMap(([name, inner]) => {
      const inside = `${under}${name}/`;
      const count = size(inner);
      const toggle = h('button', { type: 'button', 'aria-expanded': String(isOpen), 'aria-label': `Folder ${name}` }, icon(CHEVRON, 14));
      const label = h('span', { class: 'leaf' }, toggle, icon(FOLDER), h('a', { href: folder(inside) }, name));
      const own = row(undefined, depth, label, h('span', { class: 'muted' }, count === 1 ? '1 parameter' : `${count} parameters`), '', '');
      const below = rowsOf(inner, inside, depth + 1);
      toggle.addEventListener('click', () => {
        const opens = toggle.getAttribute('aria-expanded') !== 'true';
        toggle.setAttribute('aria-expanded', String(opens));
        for (const one of below) one.toggleAttribute('data-shut', !opens);
        if (opens) for (const one of own.parentNode.querySelectorAll('[aria-expanded=false]')) if (below.includes(one.closest('tr'))) one.setAttribute('aria-expanded', 'true');
      });
      return [own, ...below];
    }),
    ...node.leaves.sort(byName).map(([name, parameter]) =>
      row(under, depth, h('span', { class: 'leaf end' }, h('span', {}, h('a', { class: 'whole', 'data-path': under, href: to('parameters', parameter.Name) }, name), parameter.Description && h('div', { class: 'small muted clip' }, parameter.Description))), parameter.Type, h('span', { class: 'number' }, parameter.Version), time(parameter.LastModifiedDate))),
  ];
  return rowsOf(root, path, 0);
}

const TYPES = [['String', 'String', 'A text.'], ['StringList', 'StringList', 'Texts, separated by commas.'], ['SecureString', 'SecureString', 'A text that is stored encrypted.']];
const typeChoice = () => h('fieldset', {}, h('legend', {}, 'Type'), h('div', { class: 'choices' }, TYPES.map(([value, name, about], index) => h('label', {}, h('input', { type: 'radio', name: 'type', value, checked: index === 0 }), h('span', {}, name, h('small', { class: 'hint' }, about))))));

function create(path) {
  const work = async ({ name, type, value, description }) => {
    await call('ssm', 'PutParameter', { Name: name, Type: type, Value: value, Description: description });
    notice('The parameter is stored.');
    return go(to('parameters', name));
  };
  return [
    head('Create parameter', { crumbs: above(path) }),
    form('Create parameter', work, [
      field('Name', 'name', { required: true, value: path, class: 'mono', pattern: '[a-zA-Z0-9_.\\-\\/]*[a-zA-Z0-9_.\\-]', hint: 'Slashes make folders, such as /shop/web/url.' }),
      typeChoice(),
      field('Value', 'value', { lines: true, required: true }),
      descriptionField(1024),
    ], { cancel: link('Cancel', folder(path)) }),
  ];
}

async function detail(name) {
  const history = await all('ssm', 'GetParameterHistory', { Name: name, WithDecryption: false, MaxResults: 50 }, 'Parameters');
  const versions = history.sort((a, b) => b.Version - a.Version);
  const current = versions[0];
  const { Parameter } = await call('ssm', 'GetParameter', { Name: name }, { quiet: true });
  const why = await denials(['ssm:GetParameter', 'ssm:PutParameter', 'ssm:DeleteParameter', 'ssm:LabelParameterVersion'], Parameter.ARN);
  const isSecret = current.Type === 'SecureString';
  const value = async () => (await call('ssm', 'GetParameter', { Name: name, WithDecryption: true })).Parameter.Value;
  const change = async () => {
    const { Parameter: before } = await call('ssm', 'GetParameter', { Name: name, WithDecryption: true });
    ask('Edit value', 'Save as a new version', [field('Value', 'value', { lines: true, required: true, value: before.Value })], async ({ value }) => {
      const { Parameter: latest } = await call('ssm', 'GetParameter', { Name: name }, { quiet: true });
      if (latest.Version !== before.Version || latest.LastModifiedDate !== before.LastModifiedDate) {
        throw new Refusal('Not stored', 'The parameter got another value while you edited it. Cancel, and edit the new value.');
      }
      // The account's default tier would apply without one. Type, key, description, pattern and policies stay.
      await call('ssm', 'PutParameter', { Name: name, Value: value, Tier: current.Tier, Overwrite: true });
      await refresh();
    });
  };
  const remove = () =>
    ask('Delete this parameter?', 'Delete', [h('p', {}, 'All its versions are deleted at once. This cannot be undone.')], async () => {
      await call('ssm', 'DeleteParameter', { Name: name });
      await go(folder(name.includes('/') ? name.replace(/[^/]*$/, '') : '/'));
    }, { kind: 'danger' });
  const folderOf = name.startsWith('/') ? name.replace(/[^/]*$/, '') : '/';
  return [
    head(name.split('/').at(-1), { crumbs: above(folderOf), below: copyable(name, 'the name'), actions: [eventsOf('ResourceName', Parameter.ARN)] }),
    section('Value', isSecret ? 'Stored encrypted with a KMS key.' : undefined, isSecret ? reveal(value, { label: 'Show decrypted value' }) : h('code', { class: 'secret' }, current.Value), h('div', {}, button('Edit…', change, { why: why['ssm:PutParameter'] }))),
    section('History', 'The versions, and what changed in each.', timeline(name, versions, isSecret, why)),
    section('Details', undefined, facts([
      ['Type', current.Type],
      ['Description', current.Description],
      ['Tier', current.Tier],
      ['KMS key', isSecret && h('code', {}, current.KeyId)],
      ['Last modified by', h('code', {}, current.LastModifiedUser)],
    ]), h('div', {}, button('Delete…', remove, { kind: 'danger', why: why['ssm:DeleteParameter'] }))),
  ];
}

function timeline(Name, versions, isSecret, why) {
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
      const [old, now] = await Promise.all([decrypted(before), decrypted(version)]);
      return old === now ? 'The value did not change.' : `− ${old}\n+ ${now}`;
    };
    return h('li', { class: index === 0 && 'on' },
      h('div', { class: 'row' }, h('strong', {}, `Version ${version.Version}`), (version.Labels ?? []).map((one) => h('span', { class: 'tag on' }, one)), time(version.LastModifiedDate), button('Add label', label(version.Version), { kind: 'plain slim', why: why['ssm:LabelParameterVersion'] })),
      isSecret ? before && reveal(compare, { label: 'Show the change' }) : before ? difference(before.Value, version.Value) : h('code', { class: 'secret' }, version.Value));
  };
  return h('ol', { class: 'line' }, versions.map(item));
}

async function importPage(path) {
  const { decode, parse } = await import('./settings_file.js');
  const place = h('div', { class: 'stack' });
  const text = field('Settings', 'text', { lines: true, required: true, rows: 10, hint: 'The content of a .env, JSON or YAML file. Nested names become folders.' });
  const open = async ({ target: { files: [file], form } }) => {
    if (!file) return;
    const area = text.querySelector('textarea');
    place.replaceChildren();
    setText(area, '');
    try {
      setText(area, decode(new Uint8Array(await file.arrayBuffer())));
      show(form);
    } catch (cause) {
      show(form, cause);
    }
  };
  const preview = async ({ text, folder: below, secret, overwrite }) => {
    place.replaceChildren();
    const settings = parse(text).map(([name, value]) => [`${below.replace(/\/?$/, '/')}${name}`, value]);
    const pairs = settings.filter(([, value]) => value);
    const marks = pairs.map(() => h('span', { class: 'muted' }, 'Not stored yet'));
    const store = async () => {
      let failed = 0;
      for (const [index, [Name, Value]] of pairs.entries()) {
        const input = { Name, Value, Type: secret ? 'SecureString' : 'String', Overwrite: Boolean(overwrite) };
        const mark = await call('ssm', 'PutParameter', input).then(() => state('good', 'Stored'), (cause) => h('span', {}, state('bad', cause.code), h('div', { class: 'small' }, cause.message)));
        failed += mark.classList.contains('state') ? 0 : 1;
        marks[index].replaceWith(mark);
      }
      notice(failed ? `${failed} of ${pairs.length} were refused.` : `${pairs.length} parameters are stored.`);
    };
    const rows = pairs.map(([name, value], index) => [h('code', {}, name), secret ? '••••••' : h('code', {}, value.length > 80 ? `${value.slice(0, 80)}…` : value), marks[index]]);
    for (const [name] of settings.filter(([, value]) => !value)) rows.push([h('code', {}, name), '', state('warn', 'Left out: a parameter cannot be empty')]);
    place.replaceChildren(table('Settings to import', ['Name', 'Value', 'State'], rows), h('div', { class: 'row' }, button(`Store ${pairs.length} parameters`, store, { kind: 'primary', place }), link('Open the folder', folder(below.replace(/\/?$/, '/')))));
  };
  return [
    head('Import parameters', { crumbs: above(path) }),
    h('div', { class: 'stack' }, form('Preview', preview, [
      h('label', {}, 'File', h('input', { type: 'file', onchange: open }), h('small', {}, 'Or paste its content below. You see the list before anything is stored.')),
      text,
      field('Folder', 'folder', { required: true, value: path, class: 'mono', pattern: '/.*' }),
      check('Store the values encrypted, as SecureString', 'secret', { checked: true }),
      check('Replace parameters that exist', 'overwrite'),
    ]), place),
  ];
}
