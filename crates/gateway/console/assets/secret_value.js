// The editor for the value of a secret or parameter: pairs of a key and a value, which are stored as a JSON object, a text, or bytes.

import { call } from './aws.js';
import { JsonBox } from './json_box.js';
import { isObject } from './json_text.js';
import { Pairs, withPassword } from './secret_pairs.js';
import { insertText } from './text_box.js';
import { button, h, InputError, show } from './ui.js';

/// Anything else may have several parts, such as `user:password` or a connection string.
const PASSWORD = /^[\p{L}\p{N}]*$/u;

/// A field for a binary value, in base64. Returns it with a function that reads the value.
export function binaryFields(current) {
  const area = h('textarea', { name: 'value', 'aria-label': 'Base64', spellcheck: 'false', required: true, value: current });
  const read = () => {
    const text = area.value.replace(/[ \n]/g, '');
    const isBase64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text) && btoa(atob(text)) === text;
    if (!isBase64) throw new InputError('This secret is binary, and the text is not base64.');
    return text;
  };
  return [h('fieldset', {}, h('legend', {}, 'Binary secret value, in base64'), area), read];
}

/// Fields for a value. Returns them with a function that reads the value.
export function valueFields(stored, { isSecret = true } = {}) {
  const current = stored ?? '{"username":"","password":""}';
  const pairs = new Pairs();
  const box = new JsonBox(stored ?? '');
  const { area } = box;
  area.required = !isSecret;
  const more = button('Add row', () => pairs.addAndFocus(), { kind: 'slim' });
  const place = h('div', {});
  let isText = !isObject(current);
  const read = () => (isText ? box.text() : pairs.text());
  const display = (text, asText) => {
    if (!asText && text && !isObject(text)) throw new InputError('The text is not a JSON object, so it has no pairs. Clear it to start with pairs.');
    if (asText) box.set(text);
    else pairs.set(text || '{}');
    more.hidden = isText = asText;
    place.replaceChildren(asText ? box.element : pairs.element);
  };
  const change = (asText) => {
    try {
      display(read(), asText);
      show(fields);
    } catch (cause) {
      fields.querySelectorAll('[name=kind]')[Number(isText)].checked = true;
      show(fields, cause);
    }
  };
  const generate = async () => {
    const { RandomPassword } = await call('secretsmanager', 'GetRandomPassword', { PasswordLength: 32, ExcludePunctuation: true });
    const text = read();
    show(fields);
    if (isText && area.selectionStart < area.selectionEnd) insertText(area, RandomPassword);
    else if (isObject(text)) display(withPassword(text, RandomPassword), isText);
    else if (PASSWORD.test(text)) box.set(RandomPassword);
    else throw new InputError('The text may hold more than a password. Select the part to replace.');
  };
  const choice = (name, asText) => h('label', { class: 'check' }, h('input', { type: 'radio', name: 'kind', checked: asText === isText, onchange: () => change(asText) }), name);
  const fields = h('fieldset', {}, h('legend', {}, isSecret ? 'Secret value' : 'Value'), h('div', { class: 'row far' }, choice('Key/value pairs', false), choice('Plaintext', true)), place);
  fields.append(h('div', { class: 'row' }, more, isSecret && button('Generate a password', generate, { kind: 'slim', place: fields })));
  display(current, isText);
  return [fields, () => (isText ? box.validText() : pairs.text())];
}
