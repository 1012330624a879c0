// What the caller may not do in an environment.

import { arnOf } from './aws.js';
import { denials } from './may.js';

/** @typedef {{ read?: string, write?: string, remove?: string, history?: string }} Denials The reasons. Each applies to every name of the environment. */

const FOLDER_ACTIONS = { read: 'ssm:GetParameter', write: 'ssm:PutParameter', remove: 'ssm:DeleteParameter', history: 'ssm:GetParameterHistory' };

/** @type {(path: string) => Promise<Denials>} */
export async function folderDenials(path) {
  const why = await denials(Object.values(FOLDER_ACTIONS), arnOf('ssm', `parameter${path}/*`));
  return Object.fromEntries(Object.entries(FOLDER_ACTIONS).map(([right, action]) => [right, why[action]]));
}

/**
 * Only a caller who has read the secret knows its ARN.
 * @type {(arn: string) => Promise<Denials>}
 */
export async function secretDenials(arn) {
  const why = await denials(['secretsmanager:PutSecretValue'], arn);
  return { write: why['secretsmanager:PutSecretValue'], remove: why['secretsmanager:PutSecretValue'] };
}
