// The list of secrets: folders, search, and the state of each rotation.

import { arnOf, call } from './aws.js';
import { bulkLink, bulkLinks, vaultHint } from './bulk_links.js';
import { denials } from './may.js';
import { containsAll, nameList } from './name_list.js';
import { crumbsOf, failureOf, folderHref, lastRetrieved, rotationState, tagsOf } from './secret_state.js';
import { empty, h, head, link, state, time, to, wide } from './ui.js';

/** AWS's limit for the filters of a request, and for the values of a filter. */
const FILTERS_MAX = 10;
/** Entries of a list's first request. The page is drawn sooner with fewer rows. */
const FIRST_PAGE = 50;
const WRITES = ['secretsmanager:CreateSecret', 'secretsmanager:PutSecretValue'];

/** @typedef {import('./name_list.js').Entry} Entry */
/** @typedef {import('./name_list.js').Reader} Reader */

/** @type {import('./name_tree.js').Layout} */
const LAYOUT = {
  title: 'Secrets',
  noun: 'secret',
  columns: [['Rotation', 'tight'], ['Last changed', 'tight wider'], ['Last retrieved', 'tight wider']],
  href: ({ Name }) => to('secrets', Name),
  folderHref,
  below(secret) {
    const about = [secret.Description, ...tagsOf(secret).map(({ Key, Value }) => (Value ? `${Key}: ${Value}` : Key))].filter(Boolean).join(' · ');
    const warning = secret.DeletedDate ? 'Scheduled for deletion' : failureOf(secret);
    return [about && h('div', { class: 'small muted clip' }, about), warning && h('div', { class: 'small danger warning' }, warning)];
  },
  cells: (secret) => [rotationState(secret), time(secret.LastChangedDate), lastRetrieved(secret)],
  summary(secrets) {
    const failing = secrets.filter((secret) => !secret.DeletedDate && failureOf(secret)).length;
    return failing > 0 && state('bad', `${failing} failing`);
  },
};

/** @param {string} path Empty, or a folder with its last slash. */
export async function list(path) {
  const [first, why] = await Promise.all([listing(path, [])(), denials(WRITES, arnOf('secretsmanager', `secret:${path}*`))]);
  const whyNoImport = why['secretsmanager:PutSecretValue'] && why['secretsmanager:CreateSecret'];
  const create = link('Store a new secret', `${to('secrets', '~new')}${path && `?path=${encodeURIComponent(path)}`}`, 'primary', why['secretsmanager:CreateSecret']);
  const crumbs = crumbsOf(path);
  /** @param {unknown[]} actions */
  const top = (actions) => head(crumbs[crumbs.length - 1][0], { crumbs: path ? crumbs.slice(0, -1) : [['Secrets Manager']], actions });
  if (!first.entries.length && !first.next) {
    const about = 'A secret is a password, a token or a key. Applications read it when they need it, so that you can change it without deploying them.';
    return [top([]), wide(empty(path ? 'This folder is empty' : 'Store your first secret', about, h('div', { class: 'row' }, create, bulkLink('secrets', path, 'Import', whyNoImport))), vaultHint())];
  }
  const hint = `Names, descriptions and tags${path && ' in this folder'}`;
  return [top([bulkLinks('secrets', path, whyNoImport), create]), wide(nameList(LAYOUT, { path, first, hint, matches, search: (terms) => search(path, terms) }))];
}

/** @type {(Filters: object[], NextToken?: string, quiet?: boolean) => Promise<{ entries: Entry[], token?: string }>} */
async function request(Filters, NextToken, quiet) {
  const input = { Filters: Filters.length ? Filters : undefined, SortBy: 'name', MaxResults: NextToken ? 100 : FIRST_PAGE, IncludePlannedDeletion: true, NextToken };
  const page = await call('secretsmanager', 'ListSecrets', input, { quiet });
  return { entries: (page.SecretList ?? []).map((/** @type {Entry} */ secret) => ({ ...secret, path: secret.Name })), token: page.NextToken };
}

/** @param {string[]} Values */
const byName = (Values) => (Values.length ? [{ Key: 'name', Values }] : []);

/** @type {(path: string, skipped: string[], from?: string, hasBegun?: boolean) => Reader} */
const listing = (path, skipped, from, hasBegun) => async () => {
  const filters = [...byName(path ? [path] : []), ...byName(skipped.map((folder) => `!${folder}`))];
  const { entries, token } = await request(filters, from, Boolean(from || skipped.length));
  // The names of a folder are adjacent, so an empty page after them is past its end.
  const isPast = hasBegun && !entries.length && !skipped.length;
  return {
    entries,
    next: token && !isPast ? listing(path, skipped, token, hasBegun || entries.length > 0) : undefined,
    skip: (folder) => (skipped.length < FILTERS_MAX ? listing(path, [...skipped, folder]) : undefined),
  };
};

/**
 * `team=shop` and `team: shop` are two words, because the key and the value of a tag are searched separately.
 * @param {string[]} terms
 */
const wordsOf = (terms) => terms.flatMap((term) => term.split(/[=:]/)).filter(Boolean);

/** @type {(secret: Entry, terms: string[]) => boolean} */
const matches = (secret, terms) => containsAll([secret.Name, secret.Description, ...tagsOf(secret).flatMap(({ Key, Value }) => [Key, Value])], wordsOf(terms));

/**
 * Each word has its own filter, so that one can match the name and another a tag. A filter takes only some ASCII characters:
 * it gets the start of a word up to the first other one, and the rest is checked here.
 * @type {(path: string, terms: string[], from?: string) => Reader}
 */
const search = (path, terms, from) => async () => {
  const words = wordsOf(terms);
  const starts = words.flatMap((word) => word.match(/^[_@/+.-]{0,9}[a-z\d][\w@/+.-]{0,500}/i) ?? []).slice(0, FILTERS_MAX - 1);
  const filters = [...byName(path ? [path] : []), ...starts.map((start) => ({ Key: 'all', Values: [start] }))];
  const { entries, token } = await request(filters, from, Boolean(from));
  const unchecked = words.filter((word) => !starts.includes(word));
  return { entries: entries.filter((secret) => matches(secret, unchecked)), next: token ? search(path, terms, token) : undefined };
};
