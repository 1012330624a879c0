// Replaces the value of a parameter or secret, if its version is still the one that was read.

import { call, Refusal } from './aws.js';
import { ABSENT, callIf, Conflict } from './conditional.js';

/** The longest value of a standard parameter. */
export const STANDARD_BYTES_MAX = 4096;

/** @param {string} text */
export const byteLength = (text) => new TextEncoder().encode(text).length;

/**
 * What `input` does not have stays: type, tier, key, description, pattern and policies.
 * @param {{ Name: string, Value: string, Type?: string, Tier?: string }} input
 * @param {string} token The version that was read.
 * @param {number} [modified] Its time. A parameter that is created again counts from 1, so only the time tells them apart.
 * @param {number} [restored] The earlier SecureString that the value is from. The node then selects a key that still guards it.
 */
export async function replaceParameter(input, token, modified, restored) {
  const message = 'The parameter got another value, or was deleted, after this page read it.';
  const currentToken = async () => {
    const { Parameter } = await call('ssm', 'GetParameter', { Name: input.Name }, { quiet: true }).catch((cause) => {
      throw cause.code === 'ParameterNotFound' ? new Conflict(message) : cause;
    });
    if (modified && modified !== Parameter.LastModifiedDate) throw new Conflict(message);
    return String(Parameter.Version);
  };
  if (modified) await currentToken();
  // Without a tier, the account's default applies, and could make the parameter advanced for good.
  const request = { ...input, Tier: input.Tier ?? 'Intelligent-Tiering', Overwrite: true };
  if (!restored) return void (await callIf('ssm', 'PutParameter', request, { token, currentToken, message }));

  await call('LockstepValues', 'WriteValues', { Writes: [{ RollBackParameter: request, RestoredVersion: restored, IfMatch: token }] }).catch((cause) => {
    if (cause.code === 'PreconditionFailedException') throw new Conflict(message);
    if (cause.code === 'KeyConflictException') throw new Refusal('Not stored', `Version ${restored} has another customer managed key than the current version. Either key may deny a reader whom the other admits.`);
    const isOlderNode = cause.code === 'UnknownOperationException' || cause.message.includes('exactly one operation');
    throw isOlderNode ? new Refusal('The node must be upgraded', 'It cannot compare the keys of two versions. Until then, use the lockstep command.') : cause;
  });
}

/**
 * Needs no permission to read the value.
 * @param {string} SecretId
 */
export async function currentVersion(SecretId) {
  const { VersionIdsToStages: stages = {} } = await call('secretsmanager', 'DescribeSecret', { SecretId }, { quiet: true });
  return Object.keys(stages).find((id) => stages[id].includes('AWSCURRENT')) ?? ABSENT;
}

/**
 * @param {'PutSecretValue' | 'UpdateSecretVersionStage'} operation
 * @param {{ SecretId: string } & Record<string, unknown>} input
 * @param {string} [token] The version that was current, if there was one.
 */
export function changeSecret(operation, input, token = ABSENT) {
  const message = 'The secret got another value after this page read it.';
  return callIf('secretsmanager', operation, input, { token, currentToken: () => currentVersion(input.SecretId), message });
}
