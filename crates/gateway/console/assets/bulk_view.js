// Reads many values from one view of the cluster, by GetValues.

import { Refusal } from './aws.js';
import { callNewer } from './bulk.js';

/** Values of one path. All are in the page's memory. */
const VALUES_MAX = 10_000;
/** Calls for one path. The first only lists the names, and each later one is wasted if these have changed. */
const ROUNDS_MAX = 6;

/** @typedef {Record<string, object>} Read One operation, with its request. */
/** @typedef {Record<string, any>} Result The response by the name of its operation, or `Error`. */

const tooMany = () => new Refusal('Too many values', `The console reads up to ${VALUES_MAX.toLocaleString('en')} values and 16 MiB at once. Choose fewer, or use the lockstep command.`);

/** @param {number} count */
export function checkCount(count) {
  if (count > VALUES_MAX) throw tooMany();
}

/** @type {(reads: Read[]) => Promise<Result[]>} */
export async function getValues(reads) {
  // The list of a folder's secrets is a read, too.
  checkCount(reads.length);
  try {
    const { Results } = await callNewer('LockstepValues', 'GetValues', { Reads: reads });
    return Results;
  } catch (/** @type {any} */ cause) {
    throw cause.code === 'LimitExceededException' ? tooMany() : cause;
  }
}

/**
 * Returns the result of `list`, and those of the reads that `readsOf` derives from that very result.
 * @type {(list: Read, readsOf: (listed: Result) => Read[]) => Promise<Result[]>}
 */
export async function readListed(list, readsOf) {
  /** @type {Read[]} */
  let reads = [];
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const results = await getValues([list, ...reads]);
    const needed = results[0].Error ? [] : readsOf(results[0]);
    if (JSON.stringify(needed) === JSON.stringify(reads)) return results;
    reads = needed;
  }
  throw new Refusal('Not read', 'Values keep being created or deleted here. Try again.');
}

/** @type {(result: Result, prefix?: string) => void} */
export function checkResult({ Error: error }, prefix = '') {
  if (error) throw new Refusal(error.Code, prefix + error.Message);
}
