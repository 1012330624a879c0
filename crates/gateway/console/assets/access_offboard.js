// The page that ends a person's access. The node does that, and reports what it has seen afterwards, as `lockstep access offboard` does.

import { callAccess, cards, sentence, warning } from './access_account.js';
import { session } from './aws.js';
import { ask, button, h, head, link, moment, state, to, wide } from './ui.js';

/** @typedef {{ Kind: string, Id: string, State: keyof typeof STATES, Acceptable: boolean, Accepted: boolean, Detail: string }} Finding */
/** @typedef {{ Remaining: number, Findings: Finding[], Errors: string[], Warnings: string[], NotChecked: string[], RecordsSince?: string }} Report */

const STATES = { valid: ['bad', 'Valid'], unknown: ['warn', 'Unknown'], ended: ['good', 'Ended'] };
const EFFECT = 'Deactivates their access keys, revokes their sessions, and detaches their grants. The user stays, with its groups and other policies.';

/** @type {(person: string) => Promise<Element[]>} */
export async function offboardingPage(person) {
  /** @type {Set<string>} */
  const accepted = new Set();
  const place = h('div', { class: 'stack', 'data-outcome': true });

  /** @param {boolean} DryRun */
  const run = async (DryRun) => {
    const Accept = [...accepted];
    const command = ['offboard', '--person', person, ...Accept.flatMap((id) => ['--accept', id]), ...(DryRun ? ['--dry-run'] : [])];
    /** @type {Report} */
    const report = await callAccess('OffboardPerson', { Person: person, Accept, DryRun }, command).catch((cause) => {
      place.querySelector('h2')?.replaceChildren('The last attempt has no report. This list is from before it.');
      throw cause;
    });

    // A finding that has ended meanwhile needs no acceptance.
    for (const id of Accept) if (!report.Findings.some(({ Id, Accepted }) => Accepted && Id === id)) accepted.delete(id);
    const next = DryRun ? button('Offboard…', confirm, { kind: 'danger' }) : button('Offboard again', () => run(false), { kind: 'primary', place });
    place.replaceChildren(h('div', { class: 'stack' }, outcome(report, DryRun, accepted), h('div', {}, next), limits(report)));
  };
  const confirm = () => {
    const dialog = ask(`Offboard ${person}?`, 'Offboard', [h('p', {}, EFFECT)], () => run(false), { kind: 'danger' });
    // A second Enter must not confirm.
    dialog.querySelector('button[type=button]').focus();
  };

  await run(true);
  const history = link('History', `${to('access', 'history')}?${new URLSearchParams({ person })}`);
  return [head(`Offboard ${person}`, { crumbs: [['Access', to('access')], ['People', to('access', 'people')]], below: EFFECT, actions: [history] }), wide(place)];
}

/** @type {(report: Report, isDryRun: boolean, accepted: Set<string>) => unknown[]} */
function outcome(report, isDryRun, accepted) {
  const { Findings, Errors, Warnings } = report;
  const rows = Findings.map((finding) => [
    [h('code', {}, finding.Id), h('div', { class: 'small muted' }, finding.Kind.replaceAll('-', ' '))],
    [state(...STATES[finding.State]), finding.Accepted && h('div', { class: 'small muted' }, 'accepted')],
    sentence(finding.Detail),
    finding.Acceptable && !isDryRun && acceptance(finding, accepted),
  ]);
  const canAccept = !isDryRun && Findings.some(({ Acceptable }) => Acceptable);
  return [
    h('div', { role: 'status' }, h('h2', {}, verdict(report, isDryRun))),
    Errors.map((text) => warning(text, 'bad')),
    Warnings.map((text) => warning(text)),
    rows.length > 0 && cards('Findings', ['What', ['State', 'tight'], 'Detail', ['', 'tight']], rows),
    canAccept && h('p', { class: 'muted' }, 'End each finding, and offboard again. Accept one that you have ended where the cluster cannot see it, or that may stay.'),
  ];
}

/** @type {(report: Report, isDryRun: boolean) => unknown} */
function verdict({ Remaining, Findings, Errors }, isDryRun) {
  if (isDryRun) return Errors.length ? 'Nothing is changed yet. A check failed, so this list is incomplete.' : `Nothing is changed yet. Valid or unknown: ${Remaining}.`;
  if (Errors.length) return 'A step failed, so access may remain. The other steps have run.';
  if (Remaining) return `Still valid or unknown: ${Remaining}.`;
  const outcome = Findings.some(({ Accepted }) => Accepted) ? 'has ended or was accepted' : 'has ended';
  return `The keys, sessions and grants were ended. Each finding in account ${session.account} and ${session.region} ${outcome}.`;
}

/** @type {(finding: Finding, accepted: Set<string>) => HTMLElement} */
function acceptance({ Id, Accepted }, accepted) {
  const box = h('input', { type: 'checkbox', checked: Accepted, 'aria-label': `Accept ${Id}` });
  box.addEventListener('change', () => (box.checked ? accepted.add(Id) : accepted.delete(Id)));
  return h('label', { class: 'check' }, box, 'Accept');
}

/** @param {Report} report */
function limits({ RecordsSince, NotChecked }) {
  return [
    RecordsSince && h('p', { class: 'muted' }, `The records of account ${session.account} in ${session.region} go back to `, moment(RecordsSince), '. Versions were compared, not passwords.'),
    h('details', {}, h('summary', {}, 'What is not checked'), h('ul', { class: 'stack near' }, NotChecked.map((text) => h('li', {}, sentence(text))))),
  ];
}
