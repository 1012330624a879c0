// Why a request was denied. STS decodes the message of the denial.

import { call } from './aws.js';

/** @type {Record<string, string>} */
const MISMATCHES = { Resource: 'is about other resources', Principal: 'is about other principals' };

/**
 * @typedef {object} Statement
 * @property {string} policy
 * @property {number} statement
 * @property {string} [statementId]
 * @property {string} [mismatch] The element that the request does not match.
 * @property {{ operator: string, key: string, absent?: boolean }} [condition]
 */

/**
 * Returns the deciding statements behind an encoded message, as sentences.
 * @type {(message: string) => Promise<string[]>}
 */
export async function explain(message) {
  const { DecodedMessage } = await call('sts', 'DecodeAuthorizationMessage', { EncodedMessage: message });
  const { explicitDeny, deniedBy, matchedStatements, failures } = JSON.parse(DecodedMessage);
  const { items = [], omitted } = explicitDeny ? matchedStatements : failures;
  const intro = explicitDeny
    ? `A statement of the ${deniedBy} denies it:`
    : `No ${deniedBy} allows it. ${items.length ? 'These statements are about the action:' : 'No statement is about this action.'}`;
  return [intro, ...items.map(describe), ...(omitted ? [`and ${omitted} more`] : [])];
}

/** @param {Statement} statement */
function describe({ policy, statement, statementId, mismatch, condition }) {
  const name = `${policy}, statement ${statement}${statementId ? ` (${statementId})` : ''}`;
  if (!mismatch) return name;
  const absence = condition?.absent ? ', the request has no such key' : '';
  return `${name}: ${MISMATCHES[mismatch] ?? `${condition?.operator} of ${condition?.key} is false${absence}`}`;
}
