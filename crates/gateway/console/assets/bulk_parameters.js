// Reads the parameters below a path.

import { InputError } from './aws.js';
import { checkCount, checkResult, getValues, readListed } from './bulk_view.js';
import { above, folder } from './parameter_path.js';

/** AWS's limit of GetParameters. */
const FETCHED_MAX = 10;

/** @typedef {import('./bulk_view.js').Result} Result */
/** @typedef {Record<string, any>} Parameter */

/** @type {import('./bulk.js').Store} */
export const store = {
  room: 'parameters',
  hint: 'A folder such as /prod/shop, with all folders below it.',
  crumbs: above,
  place(typed) {
    const path = typed.replace(/\/?$/, '/');
    if (!/^\/([\w.-]+\/)*$/.test(path)) throw new InputError(`${typed} is not a path. A path begins with / and has letters, digits and . _ -`);
    return { kind: 'Parameter', path, prefix: path, noun: 'parameter', href: folder(path), read: () => read(path) };
  },
};

/** @param {string} path */
async function read(path) {
  const bare = path.slice(0, -1) || '/';
  const parameters = (await readDescribed(bare)) ?? (await readByPath(bare));
  return new Map(parameters.map(({ Name, Value, Type, Tier }) => [Name.replace(/^\/?/, '/').slice(path.length), { value: Value, type: Type, tier: Tier }]));
}

/**
 * Returns nothing for a caller who lacks the permission for one of the two operations.
 * @type {(Path: string) => Promise<Parameter[] | undefined>}
 */
async function readDescribed(Path) {
  const list = { DescribeParameters: { ParameterFilters: [{ Key: 'Path', Option: 'Recursive', Values: [Path] }], MaxResults: 50 } };
  const [listed, ...results] = await readListed(list, readsOf);
  if (isDenied(listed)) return undefined;
  checkResult(listed);

  // As in AWS, the permission on a path would also return a parameter that is explicitly denied. Respect the Deny.
  const failures = results.filter((result) => result.Error);
  for (const failure of failures) if (!isDenied(failure) || failure.Error.Message.includes('explicit deny')) checkResult(failure);
  if (failures.length) return undefined;

  const tiers = new Map(describedIn(listed).map(({ Name, Tier }) => [Name, Tier]));
  return results.flatMap((result) => result.GetParameters.Parameters ?? []).map((parameter) => ({ ...parameter, Tier: tiers.get(parameter.Name) }));
}

/**
 * It returns no tiers.
 * @type {(Path: string) => Promise<Parameter[]>}
 */
async function readByPath(Path) {
  const [result] = await getValues([{ GetParametersByPath: { Path, Recursive: true, WithDecryption: true } }]);
  checkResult(result);
  const parameters = result.GetParametersByPath.Parameters ?? [];
  checkCount(parameters.length);
  return parameters;
}

/** @param {Result} listed */
function readsOf(listed) {
  const names = describedIn(listed).map(({ Name }) => Name);
  checkCount(names.length);
  const reads = [];
  while (names.length) reads.push({ GetParameters: { Names: names.splice(0, FETCHED_MAX), WithDecryption: true } });
  return reads;
}

/** @type {(listed: Result) => Parameter[]} */
const describedIn = (listed) => listed.DescribeParameters.Parameters ?? [];

/** @param {Result} result */
const isDenied = (result) => result.Error?.Code === 'AccessDeniedException';
