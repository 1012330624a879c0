// What a grant covers: a name, and everything below it. Follows crates/cli/src/access/scope.rs.

import { arnOf } from './access_account.js';
import { InputError, session } from './aws.js';

/** The maximum length of a secret's name. */
const NAME_CHARS_MAX = 512;

/** @typedef {{ name: string, region: string, parameters: string[], secrets: string[] }} Scope The lists have patterns of ARNs. */

/** @type {(path: string) => Scope} */
export function parseScope(path) {
  const name = path.replace(/\/$/, '');
  if (name.length > NAME_CHARS_MAX) throw new InputError(`A path has at most ${NAME_CHARS_MAX} characters.`);
  if (!/^\/?[\w+=.@-]+(\/[\w+=.@-]+)*$/.test(name)) {
    throw new InputError('Enter a path such as /prod/shop, with letters, digits and _+=.@- between its slashes. It takes no wildcard or ARN.');
  }
  return {
    name,
    region: session.region,
    parameters: name.startsWith('/') ? [arnOf('ssm', `parameter${name}`), arnOf('ssm', `parameter${name}/*`)] : [],
    secrets: [arnOf('secretsmanager', `secret:${name}-??????`), arnOf('secretsmanager', `secret:${name}/*`)],
  };
}
