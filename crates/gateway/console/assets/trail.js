// The event history: who did what, and when. It is searched like CloudTrail's.

import { lossWarning } from './audit_loss.js';
import { call } from './aws.js';
import { button, callerOf, check, empty, field, form, h, head, link, moment, show, to } from './ui.js';

/// The attributes of LookupEvents. The first two need no value.
const KINDS = [['ReadOnly', 'Changes'], ['', 'Changes and reads'], ['Username', 'User name'], ['EventName', 'Event name'], ['ResourceName', 'Resource name'], ['EventSource', 'Event source'], ['AccessKeyId', 'Access key ID']];
const EXAMPLES = { Username: 'ada', EventName: 'Decrypt', ResourceName: 'arn:aws:kms:…', EventSource: 'kms.amazonaws.com', AccessKeyId: 'AKIA…' };
const INTERVAL_MS = 2000;
/// Calls with which the console draws its pages. None of them returns a value or uses a key.
const METADATA = /^(Describe|List|LookupEvents$|SimulatePrincipalPolicy$|PlanAccess$|CheckPolicy$|Get(AccessHistory|AccountAuthorizationDetails|OwnAccess|CallerIdentity|\w*Policy(Version)?|KeyRotationStatus|KeyLastUsage|User|Group|Role|OpenIDConnectProvider)$)/;
/// Pages that are read in a row to find events that are not hidden, and how many such events are enough.
const PAGES_MAX = 10;
const SHOWN_MIN = 20;

/// A record does not name the console, but no other page may call the API from a browser.
const isOfConsole = ({ eventName, userAgent, errorCode }) => !errorCode && METADATA.test(eventName) && Boolean(userAgent?.startsWith('Mozilla/'));

export async function page(_, query) {
  const wanted = { kind: query.get('kind') ?? 'ReadOnly', value: query.get('value') ?? '' };
  const lookUp = (more = {}, options) => {
    const AttributeValue = wanted.kind === 'ReadOnly' ? 'false' : wanted.value;
    const LookupAttributes = wanted.kind && AttributeValue ? [{ AttributeKey: wanted.kind, AttributeValue }] : undefined;
    return call('cloudtrail', 'LookupEvents', { LookupAttributes, MaxResults: 50, ...more }, options);
  };
  const events = eventList((NextToken) => lookUp({ NextToken }, { quiet: true }), () => wanted.kind === 'EventName');
  const search = async (chosen) => {
    Object.assign(wanted, chosen);
    history.replaceState(null, '', `?${new URLSearchParams(wanted)}`);
    await events.replace(await lookUp());
  };
  const follow = check('Follow live', 'follow');
  await events.replace(await lookUp());
  watch(events.place, () => follow.querySelector('input').checked, async () => events.prepend(await lookUp({}, { quiet: true, patient: false })));
  const about = 'Every call of the API, with its caller and its result. Secret values are not recorded.';
  return [head('Event history', { crumbs: [['CloudTrail']], below: about, actions: [link('A person’s history', to('access', 'history'))] }), h('div', { class: 'stack' }, searchForm(wanted, search, follow), events.place)];
}

/// A choice of an attribute, and a field for its value if it needs one.
function searchForm(wanted, search, follow) {
  const kind = field('Show', 'kind', { options: KINDS, value: wanted.kind });
  const value = field('Value', 'value', { value: wanted.value, class: 'mono', required: true });
  const [select, input, submit] = [kind.querySelector('select'), value.querySelector('input'), h('button', {})];
  const adapt = () => {
    value.hidden = input.disabled = !EXAMPLES[select.value];
    input.placeholder = EXAMPLES[select.value] ?? '';
    submit.textContent = value.hidden ? 'Refresh' : 'Search';
  };
  select.addEventListener('change', () => {
    adapt();
    input.value = '';
    if (value.hidden) select.form.requestSubmit();
  });
  adapt();
  return form(undefined, () => search({ kind: select.value, value: value.hidden ? '' : input.value }), h('div', { class: 'asked' }, kind, value, submit, follow));
}

/// The events, the newest first. `earlier` gets the page after a token. The console's metadata calls are hidden unless `isAskedFor`.
function eventList(earlier, isAskedFor) {
  const known = new Set();
  let next;
  const list = h('ol', {});
  const titles = ['Time', 'Event', 'User name', 'Resource', 'Error'].map((title) => h('span', {}, title));
  const events = h('div', { class: 'events' }, h('div', { class: 'titles', 'aria-hidden': 'true' }, titles), list);
  const nothing = empty('No events found', 'The event history has the calls of the last 90 days.');
  const more = h('div', {}, button('Show earlier events', async () => fill(await earlier(next))));
  const own = check('Show the console’s metadata calls', 'console', { onchange: () => update() });
  const hiddenCount = h('span', { class: 'muted' });
  const options = h('div', { class: 'row' }, own, hiddenCount);
  const warning = h('div', { hidden: true });
  const warn = ({ AuditLoss }) => {
    if (!AuditLoss || !warning.hidden) return;
    warning.replaceChildren(lossWarning(AuditLoss));
    warning.hidden = false;
  };
  const shownCount = () => list.querySelectorAll(':scope > :not([hidden])').length;
  const entries = ({ Events = [] }) => Events.filter(({ CloudTrailEvent }) => !known.has(CloudTrailEvent) && known.add(CloudTrailEvent)).map(entry);
  const update = () => {
    const calls = list.querySelectorAll('[data-console]');
    const hides = !isAskedFor() && !own.querySelector('input').checked;
    for (const one of calls) one.hidden = hides;
    options.hidden = !calls.length || isAskedFor();
    hiddenCount.textContent = hides ? `(${calls.length} hidden)` : '';
    more.hidden = !next;
    nothing.hidden = shownCount() > 0;
    events.hidden = !nothing.hidden;
  };
  const append = (page) => {
    warn(page);
    list.append(...entries(page));
    next = page.NextToken;
    update();
  };
  const fill = async (page) => {
    const enough = shownCount() + SHOWN_MIN;
    append(page);
    for (let pages = 1; next && pages < PAGES_MAX && shownCount() < enough; pages++) {
      const token = next;
      const older = await earlier(token);
      if (token !== next) return; // another search has begun
      append(older);
    }
  };
  const prepend = (page) => {
    warn(page);
    list.prepend(...entries(page));
    update();
  };
  const replace = (page) => {
    known.clear();
    warning.hidden = true;
    list.replaceChildren();
    return fill(page);
  };
  return { place: h('div', { class: 'stack' }, warning, options, events, nothing, more), prepend, replace };
}

async function watch(place, isOn, look) {
  await new Promise((done) => setTimeout(done, INTERVAL_MS));
  while (place.isConnected) {
    if (isOn() && !document.hidden) await look().then(() => show(place), (cause) => show(place, cause));
    await new Promise((done) => setTimeout(done, INTERVAL_MS));
  }
}

/// What people look for in a record comes first: the request, its result, and the caller. The rest follows in AWS's order.
const FIRST = ['requestParameters', 'responseElements', 'errorCode', 'errorMessage', 'userIdentity'];
const arranged = (record) => Object.fromEntries([...FIRST, ...Object.keys(record)].filter((name) => name in record).map((name) => [name, record[name]]));

function entry(event) {
  const record = JSON.parse(event.CloudTrailEvent ?? '{}');
  const resources = (event.Resources ?? []).map((one) => one.ResourceName.split(':').slice(5).join(':')).join(', ');
  const summary = h('summary', {},
    h('span', {}, moment(event.EventTime)),
    h('span', {}, h('strong', {}, event.EventName), ' ', h('span', { class: 'muted' }, event.EventSource?.split('.')[0])),
    h('span', {}, callerOf(event)),
    h('span', { class: 'mono muted', title: resources }, resources),
    h('span', { class: 'danger', title: record.errorMessage }, record.errorCode));
  // Most records are never opened.
  const open = ({ currentTarget }) => currentTarget.querySelector('pre') ?? currentTarget.append(h('pre', { class: 'secret', tabindex: '0' }, JSON.stringify(arranged(record), null, 2)));
  return h('li', { 'data-console': isOfConsole(record) }, h('details', { ontoggle: open }, summary));
}
