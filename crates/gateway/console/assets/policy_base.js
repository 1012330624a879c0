// The stored policy on which an edit is based. A write fails if another one is stored by then.

import { sha256 } from './aws.js';
import { ABSENT, callIf, Conflict } from './conditional.js';
import { button, h } from './ui.js';

const CONFLICT = 'The policy was changed while you edited it. Your text is still in the editor.';

/** @param {string} document */
const tokenOf = async (document) => (document ? `sha256:${await sha256(document)}` : ABSENT);

export class PolicyBase {
  /**
   * @param {string} service
   * @param {string} document As it was read. Empty if there is none.
   * @param {() => Promise<string>} read Reads it again.
   */
  constructor(service, document, read) {
    this.service = service;
    this.document = document;
    this.read = read;
  }

  /**
   * @param {string} operation
   * @param {object} input
   */
  async write(operation, input) {
    const currentToken = async () => tokenOf(await this.read());
    try {
      await callIf(this.service, operation, input, { token: await tokenOf(this.document), currentToken, message: CONFLICT });
    } catch (cause) {
      // The other change may have taken away the permission to read.
      if (cause instanceof Conflict) cause.remedy = await this.otherChange().catch(() => undefined);
      throw cause;
    }
  }

  /** Shows what somebody else has changed. Only the user's confirmation makes that the new base. */
  async otherChange() {
    const [{ difference }, current] = await Promise.all([import('./difference.js'), this.read()]);
    const accept = button('I have merged this change', () => {
      this.document = current;
      accept.replaceWith(h('p', {}, 'Save again to replace the stored policy with your text.'));
    });
    return h('div', { class: 'stack near' }, h('p', {}, 'This is the other change. Make it in your text too, or saving will undo it.'), difference(this.document, current), h('div', {}, accept));
  }
}
