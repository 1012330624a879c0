// The page of an application: its environments side by side, with tabs for their history and for who has access.

import { addressOf, hrefOf, titleOf } from './application_address.js';
import { h, head, link, to, wide } from './ui.js';

/** @typedef {import('./application_address.js').Address} Address */

/** @type {Record<string, { title: string, content: (address: Address) => Promise<unknown> }>} By the last part of the URL's path. */
const TABS = {
  '': { title: 'Values', content: async (address) => (await import('./application_values.js')).valuesOf(address) },
  history: { title: 'History', content: async (address) => (await import('./application_history.js')).historyOf(address) },
  access: { title: 'Access', content: async ({ kind, paths }) => (await import('./access_overview.js')).accessOf(kind, paths) },
};

const styleSheet = h('link', { rel: 'stylesheet', href: new URL('application.css', import.meta.url) });
const styled = new Promise((done) => (styleSheet.onload = styleSheet.onerror = done));
document.head.append(styleSheet);

/** @type {(rest: string[], query: URLSearchParams) => Promise<unknown[]>} */
export async function page([tab = ''], query) {
  const address = addressOf(query);
  if (address.paths.length && ['import', 'export'].includes(tab)) {
    return (await import('./application_files.js')).filesPage(address, tab, query.get('environment'));
  }

  const isChosen = address.paths.length > 0 && Object.hasOwn(TABS, tab);
  const [content] = await Promise.all([isChosen ? application(address, tab) : choice(address), styled]);
  return content;
}

/** @param {Address} address */
const choice = async (address) => (await import('./application_choice.js')).choiceOf(address);

/** @type {(address: Address, tab: string) => Promise<unknown[]>} */
async function application(address, tab) {
  const content = await TABS[tab].content(address);

  const about = h('div', { class: 'row' }, address.kind === 'Secret' ? 'Members of JSON secrets' : 'Parameters');
  import('./application_siblings.js').then(({ suggestSiblings }) => suggestSiblings(about, address, tab));
  const actions = [link('Choose environments…', hrefOf(address, 'choose'))];
  const top = head(titleOf(address.paths), { crumbs: [['Applications', to('applications')]], below: about, actions });
  top.classList.add('application');

  const links = Object.entries(TABS).map(([name, { title }]) => h('a', { href: hrefOf(address, name), 'aria-current': name === tab && 'page' }, title));
  return [top, h('nav', { class: 'tabs', 'aria-label': 'Parts' }, links), ...(tab === '' ? [wide(content)] : [content].flat(2).filter(Boolean))];
}
