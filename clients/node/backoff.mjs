// The retry policy of the service config, for streams. grpc-js cannot retry one after its first message.

import { TLS_FAILURE } from "./balancer.mjs";
// @ts-ignore: the file is generated when the package is built.
import serviceConfig from "./service_config.mjs";

/** @import * as grpc from "@grpc/grpc-js" */
/** @import { LockstepError } from "./errors.mjs" */

const { retryPolicy, timeout } = serviceConfig.methodConfig[0];

/** The pauses after consecutive failures. They are random, because all streams of a node fail at the same moment. */
export class Backoff {
  #ceiling = millis(retryPolicy.initialBackoff);
  #givesUpAt;

  /**
   * Begins at the first failure.
   * @param {number} deadline That of the whole stream.
   */
  constructor(deadline) {
    this.#givesUpAt = Math.min(deadline, Date.now() + millis(timeout));
  }

  /**
   * Waits for the next attempt. Throws the error if there is to be none.
   * @param {LockstepError} error
   */
  async waitOrThrow(error) {
    const isUntrusted = !error.code && TLS_FAILURE.test(error.message);
    if (isUntrusted || !retryPolicy.retryableStatusCodes.includes(error.status)) throw error;

    // A negative pushback marks an exceeded quota or size.
    const { metadata } = /** @type {grpc.ServiceError} */ (error.cause);
    const pushback = Number(metadata.get("grpc-retry-pushback-ms")[0] ?? 0);
    const pause = pushback + Math.random() * this.#ceiling;
    const mayRetry = pushback >= 0 && Date.now() + pause < this.#givesUpAt;
    if (!mayRetry) throw error;

    this.#ceiling = Math.min(this.#ceiling * retryPolicy.backoffMultiplier, millis(retryPolicy.maxBackoff));
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
}

/** @param {string} duration Such as `0.2s`. */
function millis(duration) {
  return 1000 * Number.parseFloat(duration);
}
