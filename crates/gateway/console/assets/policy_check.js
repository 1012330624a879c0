// Asks the cluster which statements of a policy can never apply.

import { call } from './aws.js';

/** The pause in typing after which the text is sent. Each call has an audit record. */
const PAUSE_MS = 500;
/** @type {Record<string, string>} */
const KINDS = { kms: 'key', sts: 'trust' };

export class PolicyCheck {
  #latest = new AbortController();

  /**
   * @param {string | undefined} service That of the resource with the policy. An identity's policy has none.
   * @param {string | undefined} arn The resource.
   */
  constructor(service, arn) {
    const kind = (service && KINDS[service]) ?? 'resource';
    this.subject = { Kind: service ? kind : 'identity', Arn: arn };
  }

  /** Drops the check that is waiting or running. */
  cancel() {
    this.#latest.abort();
  }

  /**
   * Checks a text, in place of the previous one. A failure is a warning too, because no warnings would mean that all is well.
   * @param {string} text
   * @param {(warnings: string[]) => void} show
   */
  start(text, show) {
    this.cancel();
    this.#latest = new AbortController();
    const { signal } = this.#latest;
    setTimeout(async () => {
      if (signal.aborted) return;
      const warnings = await call('LockstepAccessReview', 'CheckPolicy', { Policy: text, ...this.subject }, { quiet: true, patient: false, signal }).then(
        (response) => response.Warnings ?? [],
        (cause) => [`The policy was not checked for statements that can never apply. ${cause.message}`],
      );
      if (!signal.aborted) show(warnings);
    }, PAUSE_MS);
  }
}
