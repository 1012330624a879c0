// An editor for policies, with findings while somebody types.

import { indented, isJson } from './json_text.js';
import { PolicyCheck } from './policy_check.js';
import { actionFinding, conditionKeyFinding } from './policy_spelling.js';
import { syntaxError } from './policy_syntax.js';
import { setText, textOf } from './text_box.js';
import { button, h, InputError, show } from './ui.js';

const ACTION = /^(\*|[a-z0-9-]+:[a-z0-9*?_-]+)$/i;
const ELEMENTS = new Set(['Sid', 'Effect', 'Principal', 'NotPrincipal', 'Action', 'NotAction', 'Resource', 'NotResource', 'Condition']);
const list = (value) => (value === undefined ? [] : [value].flat());
const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/// What is wrong or risky in a policy: pairs of `bad` or `warn`, and a sentence. A syntax error also has its offset.
/// `service` is that of the resource with the policy; identities have policies without it, and trust policies have `sts`. The cluster checks the policy again when it is saved.
export function findings(text, service) {
  const error = syntaxError(text);
  if (error) return [['bad', error.message, error.offset]];
  const policy = JSON.parse(text);
  if (!isObject(policy)) return [['bad', 'A policy is a JSON object.']];
  const found = [];
  if (!['2012-10-17', '2008-10-17'].includes(policy.Version)) found.push(['warn', 'Without "Version": "2012-10-17", variables such as ${aws:username} do not work.']);
  const statements = list(policy.Statement);
  if (!statements.length) found.push(['bad', 'The policy has no statement.']);
  statements.forEach((statement, index) => {
    const say = (kind, what) => found.push([kind, `${typeof statement?.Sid === 'string' && statement.Sid ? `“${statement.Sid}”` : `Statement ${index + 1}`}: ${what}`]);
    if (!isObject(statement)) return say('bad', 'a statement is a JSON object.');
    for (const name of Object.keys(statement)) if (!ELEMENTS.has(name)) say('bad', `there is no element ${name}.`);
    if (!['Allow', 'Deny'].includes(statement.Effect)) say('bad', 'Effect is Allow or Deny.');
    const actions = list(statement.Action ?? statement.NotAction);
    if (!actions.length) say('bad', 'it names no Action.');
    for (const action of actions) {
      const isAction = typeof action === 'string' && ACTION.test(action);
      const unknown = isAction && actionFinding(action);
      if (!isAction) say('bad', `${typeof action === 'string' ? action : JSON.stringify(action)} is not an action such as ${service ?? 'kms'}:Get*.`);
      else if (unknown) say('warn', unknown);
      else if (service && action !== '*' && !action.toLowerCase().startsWith(`${service}:`)) say('warn', `${action} has no effect in a policy of ${service}.`);
    }
    const keys = Object.values(statement.Condition ?? {}).filter(isObject).flatMap(Object.keys);
    for (const unknown of keys.map(conditionKeyFinding).filter(Boolean)) say('warn', unknown);
    const principals = statement.Principal === '*' ? ['*'] : Object.values(statement.Principal ?? {}).flat();
    const hasPrincipal = principals.length > 0 || statement.NotPrincipal;
    if (service && !hasPrincipal) say('bad', 'it names no Principal.');
    if (!service && hasPrincipal) say('bad', 'Principal is only for policies of resources.');
    if (!service && statement.Effect === 'Allow' && actions.includes('*') && list(statement.Resource).includes('*')) say('warn', 'everything is allowed.');
    if (statement.Effect === 'Allow' && principals.includes('*') && !statement.Condition) say('warn', 'every caller of every account may do this.');
    if (statement.Effect === 'Allow' && statement.NotPrincipal) say('warn', 'NotPrincipal with Allow includes everybody else.');
    if (service !== 'sts' && !list(statement.Resource ?? statement.NotResource).length) say('bad', `it names no Resource. "*" stands for ${service ? 'this resource' : 'every resource'}.`);
  });
  if (service === 'kms') {
    const manages = (one) => one?.Effect === 'Allow' && list(one.Action).some((action) => ['*', 'kms:*', 'kms:Put*', 'kms:PutKeyPolicy'].includes(action));
    if (!statements.some(manages)) found.push(['warn', 'Nobody may change this policy afterwards.']);
  }
  return [...new Map(found.map((one) => [one[1], one])).values()];
}

/// The editor. `save` gets the text; without it the policy is only shown.
/// `arn` is the resource with the policy. An empty editor offers `example`. The editor has the policy as it is stored, until the user formats it.
export function editor(document, { service, arn, save, text: action = 'Save policy', example }) {
  const text = save ? document : indented(document);
  const area = h('textarea', { 'aria-label': 'Policy', spellcheck: 'false', value: text, readonly: !save, 'aria-describedby': 'findings' });
  const shown = h('ul', { id: 'findings', 'aria-live': 'polite', class: 'stack near' });
  const insert = h('button', { type: 'button', class: 'slim', onclick: () => fill(JSON.stringify(example)) }, 'Insert an example');
  const format = h('button', { type: 'button', class: 'slim', onclick: () => fill(textOf(area)) }, 'Format');
  const cluster = new PolicyCheck(service, arn);
  const check = () => {
    area.rows = Math.min(Math.max(area.value.split('\n').length + 1, 8), 32);
    if (!actions.querySelector('.difference')) show(actions); // another's change stays while the user merges it
    insert.hidden = !example || Boolean(area.value.trim());
    format.hidden = !save || !isJson(textOf(area));
    const isChecked = Boolean(area.value.trim() && save);
    const found = isChecked ? findings(textOf(area), service) : [];
    // The cluster cannot read a text with errors, unless it has stored it.
    const asks = isChecked && (textOf(area) === document || !found.some(([kind]) => kind === 'bad'));
    draw(found, asks, asks && h('li', { class: 'muted' }, 'Checking…'));
    if (asks) cluster.start(textOf(area), (warnings) => draw([...found, ...warnings.map((what) => ['warn', what])], false, h('li', { class: 'finding good' }, 'No findings')));
    else cluster.cancel();
  };
  const draw = (found, isBusy, otherwise) => {
    const items = found.map(([kind, what, offset]) => h('li', { class: `finding ${kind}` }, h('span', {}, what, offset !== undefined && [' ', button('Go to the error', () => select(offset), { kind: 'slim' })])));
    shown.ariaBusy = isBusy ? 'true' : null;
    shown.replaceChildren(...(items.length || !otherwise ? items : [otherwise]));
  };
  const select = (offset) => {
    // A browser scrolls to the caret when the box gets the focus.
    area.blur();
    area.setSelectionRange(offset, offset);
    area.focus();
    area.setSelectionRange(offset, offset + 1);
  };
  const submit = () => {
    show(actions);
    const error = area.value.trim() && syntaxError(textOf(area));
    if (!error) return save(textOf(area));
    select(error.offset);
    throw new InputError(error.message);
  };
  const actions = h('div', { class: 'stack' });
  if (save) actions.append(h('div', {}, button(action, submit, { kind: 'primary', place: actions })));
  const fill = (policy) => {
    setText(area, indented(policy));
    check();
  };
  area.addEventListener('input', check);
  check();
  return [area, h('div', {}, insert, format), shown, save && actions];
}
