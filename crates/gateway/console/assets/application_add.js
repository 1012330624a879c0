// The dialog that adds a name to the draft, with a value for each environment.

import { closeEditor } from './application_editor.js';
import { stage } from './application_stage.js';
import { ask, field, InputError } from './ui.js';

const TYPES = {
  Parameter: ['SecureString', 'String', 'StringList'],
  Secret: [['String', 'String'], ['Json', 'JSON: a number, a boolean, a list or an object']],
};

/** @param {import('./application_values.js').Sheet} sheet */
export function askToAdd(sheet) {
  closeEditor();
  const boxes = sheet.environments.map(({ path, entries, why }, column) => {
    const hint = entries ? why.write : 'Its names are not known.';
    return field(`Value in ${path}`, `value${column}`, { lines: true, rows: 1, class: 'short', disabled: Boolean(hint), hint });
  });
  const content = [
    field('Name', 'name', { required: true, class: 'mono', hint: 'It is added to each environment that gets a value here.' }),
    boxes,
    field('Type', 'type', { options: TYPES[sheet.kind] }),
  ];

  /** @type {(() => void) | undefined} */
  let focusAdded;
  /** @param {Record<string, string>} values */
  const add = (values) => {
    const Name = values.name.trim();
    if (!Name) throw new InputError('Enter a name.');
    const given = sheet.environments.map((environment, column) => ({ environment, column, Value: values[`value${column}`] }));
    const additions = given.filter(({ Value }) => Value !== undefined);
    if (!additions.length) throw new InputError('Enter a value for at least one environment.');
    const taken = additions.find(({ environment }) => !environment.lacks(Name) || sheet.draft.get(environment.path, Name));
    if (taken) throw new InputError(`${taken.environment.fullName(Name)} exists. Edit it in the table.`);

    for (const { environment, Value } of additions) {
      stage(sheet, environment, { Action: 'put', Path: environment.path, Name, Seen: environment.seenOf(Name), Value, ValueType: values.type });
    }
    sheet.clearFilter();
    sheet.draw();
    focusAdded = () => sheet.grid.focus(Name, additions[0].column);
  };
  ask('Add a name', 'Add to the draft', content, add, { closed: () => focusAdded?.() });
}
