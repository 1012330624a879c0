// The nodes of the cluster, live, and the usage and quotas of the account.

import { usageSection } from './account_usage.js';
import { cluster as served, refresh } from './app.js';
import { call, Refusal, session } from './aws.js';
import { bar, facts, h, head, notice, problem, section, state, table, time, wide } from './ui.js';

const INTERVAL_MS = 1000;
const HEALTH = { READY: ['good', 'Ready'], NOT_READY: ['warn', 'Not ready'], NO_ANSWER: ['bad', 'No answer'] };
/// Roles that never vote: the label, and the words for one and for several nodes.
const REPLICAS = {
  replica: ['Read replica', 'read replica', 'read replicas'],
  standby: ['Standby', 'standby node', 'standby nodes'],
};
const QUOTAS = { 'kms-keys': 'Customer managed keys', 'ssm-standard-parameters': 'Standard parameters', 'ssm-advanced-parameters': 'Advanced parameters', secrets: 'Secrets', certificates: 'Certificates', alarms: 'Alarms', 'storage-bytes': 'Stored bytes' };
const count = (number, one, many) => `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
const isReplica = (node) => node.Role in REPLICAS;
const roleLabel = (role) => REPLICAS[role]?.[0] ?? role[0].toUpperCase() + role.slice(1);

export async function page() {
  const faults = served.development && (await (await import('./zone_faults.js')).faultPanel());
  if (faults && !faults.serves) return outagePage(faults);
  const asked = call('lockstep', 'ListQuotas', {}, { quiet: true }).then(({ Quotas = [] }) => quotaTable(Quotas), problem);
  const [first, used, usage] = await Promise.all([call('lockstep', 'DescribeCluster').catch(denied), asked, usageSection()]);
  const quotas = section('Quotas', 'What this account uses in this Region.', used);
  if (first instanceof Refusal) return [head('Cluster', { crumbs: [[session.region]] }), section('Nodes', undefined, whyNoNodes(first)), usage, quotas];
  const voters = h('span', { class: 'voters', 'aria-hidden': 'true' });
  const verdict = h('span', { 'aria-live': 'polite' });
  const zones = h('div', { class: 'zones' });
  const changes = h('ol', { class: 'line', 'aria-live': 'polite' }, h('li', { class: 'muted' }, 'If a node fails or another one becomes the leader, you see it here within a second.'));
  const top = head('Cluster', { crumbs: [[`Nodes of ${first.Region}`]], below: h('p', {}, voters, verdict) });
  const others = h('div', { class: 'stack' });
  let known;
  const draw = (cluster) => {
    for (const [kind, what] of known ? news(known, cluster) : []) changes.prepend(h('li', { class: kind }, h('div', { class: 'row' }, h('span', {}, what), h('span', { class: 'muted number' }, new Date().toLocaleTimeString('en-GB')))));
    known = cluster;
    const text = summary(cluster);
    if (verdict.textContent !== text) verdict.textContent = text;
    voters.replaceChildren(...cluster.Nodes.filter((node) => !isReplica(node)).map(({ Health }) => h('i', { class: HEALTH[Health][0] })));
    zones.replaceChildren(...cluster.Nodes.toSorted((a, b) => isReplica(a) - isReplica(b)).map(zone));
    others.replaceChildren(...(cluster.OtherRegions ?? []).map(region));
  };
  draw(first);
  follow(top, draw);
  if (faults) faults.follow();
  const nodes = wide(zones, first.OtherRegions?.length > 0 && others);
  return [top, faults && faults.element, nodes, section('Live changes', undefined, changes), usage, quotas].filter(Boolean);
}

/// Without a majority, the page's calls would wait or fail, and hide the button that heals the cluster.
function outagePage(faults) {
  faults.follow(() => faults.serves && refresh());
  return [head('Cluster', { crumbs: [[session.region]], below: 'No node is ready.' }), faults.element];
}

/// Returns a denial, because the page then still has the quotas. Other errors are thrown.
function denied(cause) {
  if (cause.code !== 'AccessDeniedException') throw cause;
  return cause;
}

/// Only one account can see the nodes. No policy changes that.
const whyNoNodes = (cause) => (/can see its nodes/.test(cause.message) ? h('p', {}, cause.message) : problem(cause));

/// Asks again while the page is open.
async function follow(element, draw) {
  let isSilent = false;
  for (;;) {
    await new Promise((done) => setTimeout(done, INTERVAL_MS));
    if (!element.isConnected) break;
    if (document.hidden) continue;
    try {
      draw(await call('lockstep', 'DescribeCluster', {}, { quiet: true, patient: false }));
      if (isSilent) notice('A node answers again.');
      isSilent = false;
    } catch (cause) {
      if (!isSilent) notice(`${cause.message} The page shows the last answer.`, 0);
      isSilent = true;
    }
  }
  if (isSilent) notice('');
}

function summary({ Nodes, FailuresSurvivable }) {
  const isReady = (node) => node.Health === 'READY';
  const voters = Nodes.filter((node) => node.Role !== 'learner' && !isReplica(node));
  const hasReplicas = Nodes.some(isReplica);
  const majority = Math.floor(voters.length / 2) + 1;
  // The leader notices a dead node some seconds later than this page.
  const spare = Math.min(FailuresSurvivable ?? 0, voters.filter(isReady).length - majority);
  const future = () => {
    if (spare < 0) return 'They are no majority, so that nothing can change.';
    // The figure is also missing if the leader is too far away to report it in time.
    const hasLeader = voters.some((node) => node.Role === 'leader' && isReady(node));
    if (FailuresSurvivable === undefined) return hasLeader ? 'The leader responds slowly.' : 'They are electing a leader.';
    if ((hasReplicas ? voters : Nodes).length === 1) return 'If it fails, the cluster stops.';
    return ['If another one fails, the cluster stops.', 'If one fails, the others continue.'][spare] ?? `If ${spare} fail, the others continue.`;
  };
  const ready = (nodes, one, many) => `${nodes.filter(isReady).length} of ${count(nodes.length, one, many)} ready.`;
  const replicas = Object.entries(REPLICAS).flatMap(([role, [, one, many]]) => {
    const nodes = Nodes.filter((node) => node.Role === role);
    return nodes.length > 0 ? [ready(nodes, one, many)] : [];
  });
  return [hasReplicas ? ready(voters, 'voter', 'voters') : ready(Nodes, 'node', 'nodes'), future(), ...replicas].join(' ');
}

/// What changed between two answers: pairs of a class and a text.
function news(before, now) {
  // A leader that is cut off keeps its role, but is not ready.
  const leader = (cluster) => cluster.Nodes.filter((node) => node.Role === 'leader' && node.Health === 'READY').sort((a, b) => b.Term - a.Term)[0];
  const [old, current] = [leader(before), leader(now)];
  const said = now.Nodes.flatMap((node) => {
    const earlier = before.Nodes.find((one) => one.NodeId === node.NodeId);
    if (!earlier) return [['on', `${node.Name} joined the cluster`]];
    if (earlier.Health === node.Health) return [];
    return [[node.Health === 'NO_ANSWER' ? 'bad' : 'on', `${node.Name}: ${HEALTH[node.Health][1].toLowerCase()}`]];
  });
  if (current && current.NodeId !== old?.NodeId) said.push(['on', `${current.Name} is the new leader`]);
  if (!current && old) said.push(['bad', 'No leader. The nodes are electing one']);
  return said;
}

function zone(node) {
  const leads = node.Role === 'leader';
  const isSilent = node.Health === 'NO_ANSWER';
  const behind = node.Lag ? `${count(node.Lag, 'entry', 'entries')} behind` : 'Up to date';
  return h(
    'article',
    { class: `zone ${leads ? 'leads' : ''} ${isSilent ? 'down' : ''}`, 'aria-label': node.Zone },
    h('header', {}, h('h2', {}, node.Zone), node.Role && h('span', { class: `tag ${leads ? 'on' : ''}` }, roleLabel(node.Role))),
    h('div', {}, state(...HEALTH[node.Health]), node.Reason && h('p', { class: 'small muted' }, node.Reason)),
    // The leader knows the lag of a replica that does not respond. Its name tells it from the voter in its zone.
    isSilent && isReplica(node) && facts([
      ['Node', node.Name],
      ['Data', node.Lag !== undefined && h('span', { class: 'number' }, behind)],
    ]),
    !isSilent && node.Applied !== undefined && facts([
      ['Node', node.Name !== node.Zone && node.Name],
      ['Data', h('span', { class: 'number' }, behind)],
      ['Disk', disk(node)],
      ['Certificate', node.CertificateEndsAt && h('span', { title: 'For connections between nodes. The node renews it.' }, 'Expires ', time(node.CertificateEndsAt, Date.now()))],
      ['Address', h('code', {}, node.Endpoint.replace(/^https?:\/\//, ''))],
      ['Version', node.Version],
    ]),
  );
}

function disk({ DiskBytes, DiskFreeBytes, DiskFull }) {
  if (!DiskBytes) return DiskFull && state('bad', 'Full, no new data');
  const gigabytes = (bytes) => (bytes / 1e9).toLocaleString('en', { maximumFractionDigits: bytes < 1e10 ? 1 : 0 });
  const used = 1 - DiskFreeBytes / DiskBytes;
  const text = DiskFull ? state('bad', 'Full, no new data') : `${gigabytes(DiskFreeBytes)} of ${gigabytes(DiskBytes)} GB free`;
  return [h('span', { class: 'number' }, text), bar(used, DiskFull ? 'bad' : used > 0.9 ? 'warn' : '')];
}

const region = ({ Region, Changes, BehindMillis, Failure }) =>
  h('p', {}, state(Failure ? 'bad' : Changes ? 'warn' : 'good', Region), ' ', Changes ? `lacks ${count(Changes, 'change', 'changes')}, the oldest ${Math.round(BehindMillis / 1000)} s old. ` : 'has every change. ', Failure);

function quotaTable(quotas) {
  const rows = quotas.filter((quota) => quota.Used !== undefined).map(({ Name, Used, Limit }) => {
    const part = Used / Limit;
    const limit = Limit >= Number.MAX_SAFE_INTEGER ? 'unlimited' : Limit.toLocaleString('en');
    return [QUOTAS[Name] ?? Name, bar(part, part >= 1 ? 'bad' : part > 0.8 ? 'warn' : ''), h('span', { class: 'number' }, `${Used.toLocaleString('en')} of ${limit}`)];
  });
  return table('Quotas', ['Quota', ['', 'half'], ['Used', 'tight end']], rows);
}
