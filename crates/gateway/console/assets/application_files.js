// The pages that import and export one environment. They are those of any folder or secret, and lead back to the application.

import { hrefOf, titleOf } from './application_address.js';
import { to } from './ui.js';

/** @type {(address: import('./application_address.js').Address, job: string, environment: string | null) => Promise<unknown[]>} */
export async function filesPage(address, job, environment) {
  const room = address.kind === 'Secret' ? 'secrets' : 'parameters';
  /** @type {[{ store: import('./bulk.js').Store }, typeof import('./bulk_import.js')]} */
  const [{ store }, { page }] = await Promise.all([import(`./bulk_${room}.js`), import(`./bulk_${job}.js`)]);

  const href = hrefOf(address);
  const crumbs = () => [['Applications', to('applications')], [titleOf(address.paths), href]];
  /** @param {string} typed The form also takes a path outside the application. */
  const place = (typed) => (address.paths.includes(typed) ? { ...store.place(typed), href, opens: 'application' } : store.place(typed));
  return page({ ...store, crumbs, place }, address.paths.find((path) => path === environment) ?? address.paths[0]);
}
