// The list of parameters: folders and search.

import { arnOf, call } from './aws.js';
import { applicationLink, bulkLink, bulkLinks } from './bulk_links.js';
import { denials } from './may.js';
import { containsAll, nameList } from './name_list.js';
import { above, folder } from './parameter_path.js';
import { empty, h, head, link, time, to, wide } from './ui.js';

/** The characters of names, in the order of the listing. */
const ALPHABET = [...'-./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz'];
/** AWS's limit for the values of a filter. */
const VALUES_MAX = 50;
/** Words of a search that are looked up in tags. Each has its own requests. */
const TAG_WORDS_MAX = 5;
/** AWS's limit for the value of a tag. */
const TAG_CHARS_MAX = 256;

/** @typedef {import('./name_list.js').Entry} Entry */
/** @typedef {import('./name_list.js').Reader} Reader */

/** @type {import('./name_tree.js').Layout} */
const LAYOUT = {
  title: 'Parameters',
  noun: 'parameter',
  columns: [['Type', 'tight'], ['Version', 'tight wider number'], ['Last modified', 'tight wider']],
  href: ({ Name }) => to('parameters', Name),
  folderHref: folder,
  below: ({ Description }) => Description && h('div', { class: 'small muted clip' }, Description),
  cells: ({ Type, Version, LastModifiedDate }) => [Type, Version, time(LastModifiedDate)],
};

/** @param {string} path A folder, with its last slash. */
export async function list(path) {
  const isTop = path === '/';
  const [first, why] = await Promise.all([listing(path)(), denials(['ssm:PutParameter'], arnOf('ssm', `parameter${path}*`))]);
  /** @param {string} page */
  const at = (page) => `${to('parameters', page)}?path=${encodeURIComponent(path)}`;
  const create = link('Create parameter', at('~new'), 'primary', why['ssm:PutParameter']);
  const bulk = bulkLink('parameters', path, 'Import', why['ssm:PutParameter']);
  /** @param {unknown[]} actions */
  const top = (actions) => head(isTop ? 'Parameters' : path.split('/').at(-2), { crumbs: isTop ? [['Systems Manager Parameter Store']] : above(path).slice(0, -1), actions });
  if (!first.entries.length && !first.next) {
    const about = 'A parameter is a setting that applications read by its name. Slashes in names make folders: /shop/web/url. You can also import a .env, JSON or YAML file.';
    return [top([]), wide(empty(isTop ? 'Create your first parameter' : 'This folder is empty', about, h('div', { class: 'row' }, create, bulk)))];
  }
  const hint = `Names, descriptions and tags${isTop ? '' : ' in this folder'}`;
  return [top([!isTop && applicationLink('parameters', path), bulkLinks('parameters', path, why['ssm:PutParameter']), create]), wide(nameList(LAYOUT, { path, first, hint, matches, search: (terms) => search(path, terms) }))];
}

/** @type {(filters: object[], NextToken?: string, quiet?: boolean) => Promise<{ entries: Entry[], token?: string }>} */
async function request(filters, NextToken, quiet) {
  const page = await call('ssm', 'DescribeParameters', { MaxResults: 50, ParameterFilters: filters.length ? filters : undefined, NextToken }, { quiet });
  return { entries: (page.Parameters ?? []).map((/** @type {Entry} */ one) => ({ ...one, path: one.Name.replace(/^\/?/, '/') })), token: page.NextToken };
}

/** @param {string} path */
const byPath = (path) => (path === '/' ? [] : [{ Key: 'Path', Option: 'Recursive', Values: [path.slice(0, -1)] }]);

/**
 * Lists a folder, or with `prefixes` the names that begin with one of them.
 * @type {(path: string, prefixes?: string[], from?: string) => Reader}
 */
export const listing = (path, prefixes, from) => async () => {
  const filters = prefixes ? [{ Key: 'Name', Option: 'BeginsWith', Values: prefixes.slice(0, VALUES_MAX) }] : byPath(path);
  const { entries, token } = await request(filters, from, Boolean(from || prefixes));
  const rest = prefixes?.slice(VALUES_MAX);
  return {
    entries,
    next: token ? listing(path, prefixes, token) : rest?.length ? listing(path, rest) : undefined,
    skip: (child) => listing(path, prefixesAfter(path, child)),
  };
};

/**
 * Returns the prefixes of all names in `path` that follow the folder `child`, in order. DescribeParameters has no "start after".
 * @type {(path: string, child: string) => string[]}
 */
function prefixesAfter(path, child) {
  const prefixes = [];
  for (let at = child.length - 1; at >= path.length; at--) prefixes.push(...ALPHABET.filter((next) => next > child[at]).map((next) => child.slice(0, at) + next));
  return prefixes;
}

/** @param {string} term */
const isTag = (term) => term.indexOf('=') > 0;

/**
 * A listing has no tags, so only the server can match them.
 * @type {(parameter: Entry, terms: string[]) => boolean}
 */
const matches = ({ path, Description }, terms) => !terms.some(isTag) && containsAll([path, Description], terms);

/**
 * The server filters by name and tag, 1,000 parameters at a time, but not by description. So the matches of the longest word by
 * name come first, and then all parameters are read. Meanwhile each word is looked up in the tags.
 * @type {(path: string, terms: string[]) => Reader}
 */
function search(path, terms) {
  const words = [...new Set(terms.filter((term) => !isTag(term)))].sort((a, b) => b.length - a.length);
  const tags = terms.filter(isTag).map((term) => {
    const [key, value] = term.split(/=(.*)/);
    return { Key: `tag:${key}`, ...(value && { Option: 'BeginsWith', Values: [value] }) };
  });
  const filters = [...byPath(path), ...tags];
  /** @type {Map<string, Set<string>>} The parameters that are known to have each word in a tag. */
  const tagged = new Map(words.map((word) => [word, new Set()]));
  /** @param {Entry} one */
  const isMatch = (one) => matches(one, words.filter((word) => !tagged.get(word)?.has(one.path)));
  /** @type {(filters: object[], options?: { after?: Reader, found?: Set<string> }, from?: string) => Reader} */
  const scan = (filters, { after, found } = {}, from) => async () => {
    const { entries, token } = await request(filters, from, Boolean(from || found));
    for (const one of entries) found?.add(one.path);
    return { entries: entries.filter(isMatch), next: token ? scan(filters, { after, found }, token) : after };
  };
  const longest = words.find((word) => /^[\w./-]{1,1024}$/.test(word));
  const all = scan(filters);
  const byText = longest ? scan([...filters, { Key: 'Name', Option: 'Contains', Values: [longest] }], { after: all }) : all;
  const tagWords = words.filter((word) => word.length <= TAG_CHARS_MAX).slice(0, TAG_WORDS_MAX);
  return together([byText, ...tagWords.map((word) => scan([...filters, byAnyTag(word)], { found: tagged.get(word) }))]);
}

/**
 * The filter is case-sensitive, so it gets the usual spellings.
 * @param {string} word
 */
function byAnyTag(word) {
  const lower = word.toLowerCase();
  const spellings = [word, lower, word.toUpperCase(), lower.replace(/^./u, (first) => first.toUpperCase())];
  return { Key: 'tag:*', Option: 'BeginsWith', Values: [...new Set(spellings)] };
}

/**
 * Reads a page of each reader at once, so that a long scan does not delay the matches of the others.
 * @type {(readers: Reader[]) => Reader}
 */
const together = (readers) => async () => {
  const pages = await Promise.all(readers.map((read) => read()));
  const rest = pages.flatMap(({ next }) => next ?? []);
  return { entries: pages.flatMap(({ entries }) => entries), next: rest.length ? together(rest) : undefined };
};
