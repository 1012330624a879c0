// The fields for the schedule and the function of a rotation, and the request that applies them.

import { call, session } from './aws.js';
import { field, h } from './ui.js';

/** The function for databases in a development cluster. */
const DEFAULT_FUNCTION = 'lockstep-databases';

/** @param {import('./secret_state.js').Secret} [secret] */
export function scheduleFields({ RotationRules: rules = {}, RotationLambdaARN } = {}) {
  const options = [['days', 'Every number of days'], ['expression', 'By an expression']];
  const kind = field('Schedule', 'by', { options, value: rules.ScheduleExpression ? 'expression' : 'days' });
  const days = field('Days between rotations', 'days', { type: 'number', min: 1, max: 1000, value: rules.AutomaticallyAfterDays ?? 30, required: true });
  const expression = field('Expression', 'schedule', { required: true, class: 'mono', value: rules.ScheduleExpression, hint: 'Such as rate(6 hours) or cron(0 4 ? * SUN *), in UTC.' });
  const adapt = () => {
    days.hidden = days.querySelector('input').disabled = kind.querySelector('select').value !== 'days';
    expression.hidden = expression.querySelector('input').disabled = !days.hidden;
  };
  kind.addEventListener('change', adapt);
  adapt();
  const hint = `A name from the nodes’ configuration, or an ARN. A development cluster has ${DEFAULT_FUNCTION} for database logins.`;
  return [
    h('div', { class: 'columns' }, kind, days, expression),
    field('Rotation function', 'lambda', { lines: true, rows: 1, required: true, class: 'short', value: RotationLambdaARN ?? DEFAULT_FUNCTION, hint }),
  ];
}

/**
 * @param {string} SecretId The secret's ARN.
 * @param {Record<string, string>} values Those of `scheduleFields`.
 * @param {{ Duration?: string, RotateImmediately?: boolean }} options
 */
export function rotate(SecretId, { lambda, days, schedule }, { Duration, RotateImmediately }) {
  const [, partition, , , account] = SecretId.split(':');
  const name = lambda.trim();
  const RotationLambdaARN = name.startsWith('arn:') ? name : `arn:${partition}:lambda:${session.region}:${account}:function:${name}`;
  const RotationRules = { ...(schedule ? { ScheduleExpression: schedule } : { AutomaticallyAfterDays: Number(days) }), Duration };
  return call('secretsmanager', 'RotateSecret', { SecretId, RotationLambdaARN, RotationRules, RotateImmediately, ClientRequestToken: crypto.randomUUID() });
}
