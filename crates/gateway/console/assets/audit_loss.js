// The warning that a search of the event history may lack records.

import { h } from './ui.js';

/** @param {string} loss The member `AuditLoss` of a page of LookupEvents. */
export const lossWarning = (loss) => h('p', { class: 'finding warn', role: 'alert' }, `Events may be missing: ${loss}.`);
