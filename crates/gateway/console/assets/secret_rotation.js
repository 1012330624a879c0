// The rotation on the page of a secret: its state, its last runs, and its buttons.

import { refresh } from './app.js';
import { call } from './aws.js';
import { failureOf, rotationState, scheduleOf } from './secret_state.js';
import { ask, button, facts, h, notice, time, unknown } from './ui.js';

const RUNS_MAX = 5;

/** @typedef {Record<string, any>} TrailEvent */

/**
 * Returns the last runs of a rotation, from the event history.
 * @param {string} arn
 * @returns {Promise<TrailEvent[]>}
 */
export async function runsOf(arn) {
  const found = ['RotationSucceeded', 'RotationFailed'].map(async (AttributeValue) => {
    const input = { LookupAttributes: [{ AttributeKey: 'EventName', AttributeValue }], MaxResults: 50 };
    const { Events = [] } = await call('cloudtrail', 'LookupEvents', input, { quiet: true });
    return Events.filter((/** @type {TrailEvent} */ event) => event.Resources?.some((/** @type {TrailEvent} */ one) => one.ResourceName === arn));
  });
  return (await Promise.all(found)).flat().sort((a, b) => b.EventTime - a.EventTime).slice(0, RUNS_MAX);
}

/**
 * @param {import('./secret_state.js').Secret} secret
 * @param {TrailEvent[] | Error} runs
 * @param {string} [why] Why the caller may not rotate.
 */
export function rotation(secret, runs, why) {
  const SecretId = secret.ARN;
  const begun = async () => {
    notice('The rotation has begun.');
    await refresh();
  };
  const rotateNow = () => call('secretsmanager', 'RotateSecret', { SecretId, ClientRequestToken: crypto.randomUUID() }).then(begun);
  const stop = () => call('secretsmanager', 'CancelRotateSecret', { SecretId }).then(refresh);
  const edit = async () => {
    const { rotate, scheduleFields } = await import('./secret_schedule.js');
    /** @param {Record<string, string>} values */
    const save = (values) => rotate(SecretId, values, { Duration: secret.RotationRules?.Duration }).then(begun);
    ask(secret.RotationEnabled ? 'Edit rotation' : 'Set up rotation', 'Save and rotate', scheduleFields(secret), save);
  };
  if (!secret.RotationEnabled) return [h('p', {}, 'Automatic rotation is off.'), h('div', {}, button('Set up rotation…', edit, { why }))];
  const failure = failureOf(secret);
  const help = 'A failed step is retried for half an hour, and then in the next rotation window. Storing a value ends the attempt.';
  return [
    facts([
      ['State', rotationState(secret, 'On')],
      ['Reason', failure && [h('p', { class: 'danger' }, failure), h('p', { class: 'small muted' }, help)]],
      ['Schedule', scheduleOf(secret)],
      ['Last rotated', time(secret.LastRotatedDate) ?? 'Never'],
      ['Next rotation', time(secret.NextRotationDate)],
      ['Function', h('code', {}, secret.RotationLambdaARN)],
    ]),
    h('div', { class: 'row' }, button('Rotate now', rotateNow, { why }), button('Edit…', edit, { why }), button('Turn off', stop, { why })),
    runs instanceof Error ? unknown(runs, 'The last runs are unknown') : runs.length > 0 && h('div', { class: 'stack near' }, h('h3', { class: 'muted' }, 'Last runs'), h('ol', { class: 'line' }, runs.map(run))),
  ];
}

/** @param {TrailEvent} event */
function run(event) {
  const { errorMessage } = JSON.parse(event.CloudTrailEvent);
  return h('li', { class: errorMessage ? 'bad' : 'on' }, h('div', { class: 'row' }, errorMessage ?? 'Succeeded', h('span', { class: 'muted' }, time(event.EventTime, Date.now()))));
}
