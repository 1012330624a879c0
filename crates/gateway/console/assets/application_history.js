// The tab "History": the changes of each environment, and their rollback.

import { refresh } from './app.js';
import { fitToPlan, hasProblems, hiddenChange, isUncertain, planView, writesOf } from './application_plan.js';
import { folderDenials } from './application_rights.js';
import { all, call, Refusal } from './aws.js';
import { callNewer, countOf } from './bulk.js';
import { checkResult, getValues } from './bulk_view.js';
import { denials } from './may.js';
import { ask, button, byline, h, notice, problem, section, time } from './ui.js';

/** Changes of an environment, and parameters of a change, that are drawn before the rest is asked for. */
const FIRST_ITEMS = 5;
const SECRET_ACTIONS = ['GetSecretValue', 'PutSecretValue', 'UpdateSecretVersionStage', 'DestroySecretVersion'].map((action) => `secretsmanager:${action}`);

/** @typedef {{ Name: string, Version: number, PreviousVersion?: number }} Written */
/** @typedef {{ Id: string, Date: number, Author?: string, Parameters: Written[] }} Change */

/** @param {import('./application_address.js').Address} address */
export function historyOf({ kind, paths }) {
  const places = paths.map(() => h('div', { 'aria-busy': 'true' }, h('p', { class: 'muted' }, 'Loading…')));
  const { href } = location;

  // The node runs one such call at a time for each account.
  const fill = async () => {
    for (const [index, path] of paths.entries()) {
      if (location.href !== href) return;
      const history = await (kind === 'Secret' ? versionsOf(path) : changesOf(path)).catch((cause) => problem(cause, `The history of ${path} is not known`));
      places[index].replaceWith(h('div', { class: 'stack' }, history));
    }
  };
  const sections = paths.map((path, index) => section(path, undefined, places[index]));
  for (const element of sections) element.classList.add('history');
  fill();
  return sections;
}

/** @param {string} SecretId */
async function versionsOf(SecretId) {
  const [{ timeline }, { ARN }, versions, { Authors = [] }] = await Promise.all([
    import('./secret_versions.js'),
    call('secretsmanager', 'DescribeSecret', { SecretId }),
    all('secretsmanager', 'ListSecretVersionIds', { SecretId, IncludeDeprecated: true }, 'Versions', { max: Infinity }),
    call('LockstepSecretVersions', 'ListSecretVersionAuthors', { SecretId }),
  ]);
  /** @param {string} [VersionId] */
  const read = (VersionId) => call('secretsmanager', 'GetSecretValue', { SecretId, VersionId });
  return timeline({ SecretId, read, why: await denials(SECRET_ACTIONS, ARN) }, versions, Authors);
}

/** @param {string} path */
async function changesOf(path) {
  const why = await folderDenials(path);
  if (why.history) return h('p', {}, `You may not see this history. ${why.history}`);

  /** @type {{ Changes: Change[], Notes: string[] }} */
  const { Changes, Notes } = await callNewer('LockstepImport', 'ListValueChanges', { Path: path });
  /** @param {Change} change */
  const item = (change) => h('li', { class: change === Changes[0] && 'on' },
    h('div', { class: 'row' },
      h('strong', {}, countOf(change.Parameters.length, 'parameter')),
      time(change.Date),
      byline(change.Author),
      button('Roll back…', () => askToRollBack(path, change), { kind: 'slim', why: why.remove && why.write })),
    shortList(h('ul', { class: 'written' }), change.Parameters, (written) => writtenItem(path, written), 'more'));
  const changes = Changes.length ? shortList(h('ol', { class: 'line' }), Changes, item, 'earlier') : h('p', {}, 'This path has no parameters.');
  return [changes, Notes.map((note) => h('p', { class: 'small muted' }, note))];
}

/** @type {<T>(list: HTMLElement, items: T[], draw: (item: T) => HTMLElement, adjective: string) => unknown[]} */
function shortList(list, items, draw, adjective) {
  list.append(...items.slice(0, FIRST_ITEMS).map(draw));
  const rest = items.slice(FIRST_ITEMS);
  const showRest = () => {
    const added = rest.map(draw);
    list.append(...added);
    added[0].querySelector('button')?.focus();
    more.remove();
  };
  const more = h('div', {}, button(`Show ${rest.length} ${adjective}`, showRest, { kind: 'plain slim' }));
  return [list, rest.length > 0 && more];
}

/** @type {(path: string, written: Written) => HTMLElement} */
function writtenItem(path, { Name, Version, PreviousVersion }) {
  const about = PreviousVersion ? `version ${PreviousVersion} → ${Version}` : Version === 1 ? 'created' : `version ${Version}`;
  const change = hiddenChange(() => Promise.all([PreviousVersion ? valueAt(`${path}/${Name}:${PreviousVersion}`) : undefined, valueAt(`${path}/${Name}:${Version}`)]));
  return h('li', { class: 'row reveals' }, h('code', {}, Name), h('span', { class: 'small muted about' }, about), change);
}

/** @type {(selector: string) => Promise<string>} */
async function valueAt(selector) {
  const [result] = await getValues([{ GetParameter: { Name: selector, WithDecryption: true } }]);
  checkResult(result);
  return result.GetParameter.Parameter.Value;
}

/** @type {(path: string, change: Change) => Promise<void>} */
async function askToRollBack(path, change) {
  const request = { Path: path, ChangeId: change.Id };
  const { href } = location;
  /** @type {import('./application_plan.js').Plan} */
  const plan = await callNewer('LockstepImport', 'RollBackValues', { ...request, DryRun: true });
  if (location.href !== href) return;

  const rows = planView(plan, ({ Action, RestoredVersion }) => {
    if (Action === 'delete') return { about: 'with all its versions, for good' };
    return { about: RestoredVersion ? `with the value of version ${RestoredVersion}` : undefined };
  });
  const writes = writesOf(plan).length;
  if (hasProblems(plan) || !writes) return fitToPlan(ask('This change cannot be rolled back', 'Close', rows));

  const isPartial = plan.Rows.some(({ Obstacle }) => Obstacle);
  const total = countOf(writes, 'parameter');
  const rollBack = async () => {
    try {
      await callNewer('LockstepImport', 'RollBackValues', { ...request, Partial: isPartial, PreviewToken: plan.PreviewToken });
    } catch (/** @type {any} */ cause) {
      const failure = isUncertain(cause) ? new Refusal('It is not known whether the change was rolled back', `${cause.message} Load the history again.`) : cause;
      // Escape can have closed the dialog during the call.
      if (!rows.isConnected) notice(`${failure.code}: ${failure.message}`, 15_000);
      throw failure;
    }
    notice(`Rolled back ${total}.`);
    await refresh();
  };
  const about = h('p', {}, 'This undoes the change that was made ', time(change.Date), ', in one atomic write.');
  fitToPlan(ask('Roll back this change?', `Roll back ${isPartial ? 'only ' : ''}${total}`, [about, rows], rollBack));
}
