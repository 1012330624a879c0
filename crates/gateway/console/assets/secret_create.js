// Stores a new secret: any value, or the login of a database together with its rotation.

import { go } from './app.js';
import { call } from './aws.js';
import { crumbsOf } from './secret_state.js';
import { valueFields } from './secret_value.js';
import { descriptionField, field, form, h, head, link, notice, problem, to } from './ui.js';

const TYPES = [['other', 'Any secret', 'An API key, a token, a password or JSON.'], ['database', 'Database login', 'Its password can be rotated automatically.']];

/** @param {string} path The folder in which the name begins. */
export function create(path) {
  const [fields, value] = valueFields();
  /** @type {ReturnType<typeof import('./secret_database.js').databaseFields>} Loaded when it is first chosen. */
  let database;
  let chosen = 'other';
  const place = h('div', {}, fields);
  /** @param {string} type */
  const choose = async (type) => {
    chosen = type;
    const { databaseFields } = await import('./secret_database.js');
    database ??= databaseFields();
    place.replaceChildren(chosen === 'database' ? database.element : fields);
  };
  const choices = TYPES.map(([type, name, about], index) =>
    h('label', {}, h('input', { type: 'radio', name: 'type', value: type, checked: !index, onchange: () => choose(type) }), h('span', {}, name, h('small', { class: 'hint' }, about))));
  /** @param {Record<string, string>} values */
  const store = async (values) => {
    const { name, description, key, type } = values;
    const SecretString = type === 'database' ? await database.value(values) : value();
    const { ARN } = await call('secretsmanager', 'CreateSecret', { Name: name, Description: description, KmsKeyId: key, SecretString, ClientRequestToken: crypto.randomUUID() });
    const failure = type === 'database' && (await database.rotate(ARN, values).then(() => undefined, (cause) => cause));
    if (!failure) notice('The secret is stored.');
    await go(to('secrets', name));
    if (failure) document.querySelector('.head')?.append(problem(failure, 'The secret is stored, but without rotation'));
  };
  const crumbs = crumbsOf(path);
  return [
    head('Store a new secret', { crumbs }),
    form('Store', store, [
      field('Name', 'name', { required: true, value: path, pattern: '[a-zA-Z0-9\\/_+=.@\\-]+', maxlength: 512, placeholder: 'shop/database', hint: 'Slashes make folders. A policy can name all secrets that begin with shop/.' }),
      h('fieldset', {}, h('legend', {}, 'Type'), h('div', { class: 'choices' }, choices)),
      place,
      descriptionField(2048),
      h('details', {}, h('summary', {}, 'More options'), field('Encryption key', 'key', { placeholder: 'alias/aws/secretsmanager', class: 'mono', hint: 'An alias, ID or ARN. To share the secret with other accounts, use a customer managed key.' })),
    ], { cancel: link('Cancel', crumbs[crumbs.length - 1][1]) }),
  ];
}
