// The caller's own grants, and the ways to their values. It is the first page of those who manage nothing, and find no applications.

import { quoted, session } from './aws.js';
import { ownGrants, ownGrantsTable } from './access_own.js';
import { whyClosed } from './may.js';
import { copyable, empty, h, head, link, problem, to, wide } from './ui.js';

/** The pages that list values. */
const LISTS = { applications: 'Applications', parameters: 'Parameters', secrets: 'Secrets' };
/** The page of an application shows no more. */
const COLUMNS_MAX = 8;
/** Environments by the beginning of their names, in the order of promotion. */
const STAGES = [/\/dev/, /\/(test|qa)/, /\/stag/, /\/prod/];

export async function page() {
  const top = head('Your access', { crumbs: [[session.region]] });
  const grants = await ownGrants().catch((cause) => problem(cause, 'Failed to list your grants'));
  if (!Array.isArray(grants)) return [top, wide(grants, listLinks())];
  if (!grants.length) return [top, wide(whyClosed('applications') ? nothingYet() : [h('p', {}, 'You have no grant, but other policies let you read values.'), listLinks()])];

  const paths = grants.filter(({ Region }) => Region === session.region).map(({ Path = '' }) => Path);
  return [top, wide(h('div', { class: 'row' }, applicationLinks(paths)), ownGrantsTable(grants), h('p', { class: 'muted' }, 'Other policies can allow you more, or deny you some of this.'))];
}

const listLinks = () => h('div', { class: 'row' }, Object.entries(LISTS).map(([room, title]) => link(title, to(room), '', whyClosed(room))));

function nothingYet() {
  const [kind, ...names] = session.arn.split(':')[5].split('/');
  const subject = kind === 'user' ? `--user ${quoted(names.at(-1))}` : `--role ${quoted(names[0])}`;
  const command = copyable(`lockstep access grant --read /prod/shop ${subject}`, 'the command');
  return empty('You have no grant yet', 'An administrator can let you read or write values on the page “Access”, or with a command such as this one.', command);
}

/**
 * Folders with the same last name are the environments of one application.
 * @param {string[]} paths
 */
function applicationLinks(paths) {
  /** @param {string} path */
  const stage = (path) => STAGES.findIndex((pattern) => pattern.test(path));
  const folders = [...new Set(paths)].filter((path) => /^(\/[\w.-]+){2,}$/.test(path)).sort((a, b) => stage(a) - stage(b));
  const applications = Map.groupBy(folders, (path) => path.split('/').at(-1));
  return [...applications].map(([name, environments], index) => {
    const query = new URLSearchParams(environments.slice(0, COLUMNS_MAX).map((path) => ['path', path]));
    return link(`Open ${name}`, `${to('applications')}?${query}`, index === 0 ? 'primary' : '');
  });
}
