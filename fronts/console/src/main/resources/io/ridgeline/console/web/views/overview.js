// Findings, the map of the cluster, charts, and the phases of a write.
import { html, nothing } from '../template.js';
import '../chart.js';
import { poll } from '../api.js';
import { isSlowDisk, toneOf } from '../cluster.js';
import { bytes, compact, count, counted, duration, partitionName, sentence, SYSTEM_PARTITION, withLocalTimes } from '../format.js';
import { isTrusted } from '../freshness.js';
import { badge, facts, link, loading, pollNotice, table } from '../widgets.js';

const PHASES = {
  queue: 'waits for its thread',
  order: 'is checked and numbered',
  replicate: 'is sent to the followers',
  fsync: 'is written to the disk of this node',
  quorum: 'waits for the disks of the followers',
  confirm: 'is confirmed',
  forward: 'waits for a coordinator on another node',
  reply: 'is answered',
};
// A group by event parks events, not streams.
const TITLES = { GROUP_STREAMS_PARKED: 'Failures in a group' };
const CELLS_MAX = 256;

export const overview = ({ cluster, session }) => () => !cluster.nodes.length ? loading() : html`
  <section id="findings" aria-label="Findings">
    ${cluster.findings.length ? cluster.findings.map((each) => finding(each, cluster)) : allClear(cluster)}
    ${session.warnings.map((text) => html`<p class="notice warning">${sentence(text)}</p>`)}
  </section>
  <div class="heading">
    <h2>Cluster</h2>
    <small class="key">
      Partitions: <i class="cell coordinates"></i> coordinator <i class="cell"></i> follower <i class="cell lags"></i> lags or degraded
    </small>
  </div>
  <div class="grid">${cluster.nodes.map(nodeCard)}</div>
  <div class="grid">
    ${chart('Throughput', 'events per second', 'events', compact, cluster)}
    ${chart('Write latency', '99th percentile', 'latency', duration, cluster)}
    ${chart('Disk sync', 'mean', 'sync', duration, cluster)}
  </div>
  ${phases(cluster.nodes.filter((node) => node.details))}`;

/** The overview for users without the role operator. */
export function members(context) {
  const status = poll('status', {}, 2000, context);
  const columns = [['Node', ({ node }) => node], ['State', ({ state }) => badge(state, state === 'alive' ? 'good' : 'critical')]];
  return () => html`
    ${pollNotice(status)}
    <section class="card">${table('Nodes', columns, status.answer?.items)}</section>
    <small>Findings, charts, the list of all streams and operations need the role <code>operator</code>.</small>`;
}

const allClear = ({ nodes }) => !isTrusted() ? nothing : html`
  <p class="notice good"><strong>All is well.</strong> No findings on ${counted(nodes.length, 'node')}.</p>`;

const withCommands = (text) => text.split(/'(ridgeline [^']*)'/).map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));

function finding(found, cluster) {
  const title = TITLES[found.code] ?? sentence(found.code.toLowerCase().replaceAll('_', ' '));
  const subject = found.group || found.node;
  return html`
    <article class="notice finding ${toneOf([found])}">
      <div>
        <h2>${title}${subject && `: ${subject}`} <code>${found.code}</code> ${found.critical ? badge('critical', 'critical') : nothing}</h2>
        <p>${sentence(withLocalTimes(found.message))}.</p>
        <p><strong>Next step:</strong> ${withCommands(found.nextStep)}</p>
      </div>
      ${shortcut(found, cluster.nodes)}
    </article>`;
}

function shortcut(found, nodes) {
  const button = (text, address) => html`<a class="button" href=${address}>${text}</a>`;
  if (found.code === 'DISK_SLOW') {
    const coordinated = nodes.find(({ name }) => name === found.node)?.replicas.filter((each) => each.coordinates) ?? [];
    const partitions = coordinated.map((each) => partitionName(each.partition)).join(', ');
    return partitions ? button('Move coordinators…', link('operations', { operation: 'transfer', partitions })) : nothing;
  }
  if (found.code === 'SUBSCRIBER_STALLED' || found.code === 'SLOW_READERS') return button('Show subscribers', link('subscribers'));
  if ('group' in found) return button(found.group ? 'Show group' : 'Show groups', link('groups', { group: found.group }));
  const only = found.partitions.join();
  return only ? button(`Show ${counted(found.partitions.length, 'partition')}`, link('partitions', { only })) : nothing;
}

const lags = (replica) => Boolean(replica.degraded) || replica.seconds >= 1;

function cell(replica) {
  const role = replica.coordinates ? 'coordinator' : `${counted(replica.entries, 'entry', 'entries')} behind`;
  return html`<i class="cell ${replica.coordinates ? 'coordinates' : ''} ${lags(replica) ? 'lags' : ''}"
    title="Partition ${replica.partition}: ${role} ${replica.degraded}">${replica.partition}</i>`;
}

function nodeCard(node) {
  const { name, colour, details, findings } = node;
  const replicas = node.replicas.filter((each) => each.partition !== SYSTEM_PARTITION);
  const tone = details ? toneOf(findings) : 'critical';
  const state = details ? (findings[0]?.code.toLowerCase().replaceAll('_', ' ') ?? 'healthy') : 'no answer';
  const lag = ['Lag', duration(Math.max(0, ...replicas.map((each) => each.seconds))), replicas.some(lags) ? 'warning' : ''];
  return html`
    <article class="card node ${tone}" data-node=${name} .style=${`--node: ${colour}`}>
      <div class="heading"><h3><i class="dot"></i>${name}</h3>${badge(state, tone)}</div>
      <a href=${link('partitions', { node: name })}>
        Coordinates ${replicas.filter((each) => each.coordinates).length} of ${counted(replicas.length, 'partition')}
      </a>
      <div class="cells" aria-hidden="true">${replicas.slice(0, CELLS_MAX).map(cell)}${replicas.length > CELLS_MAX ? '…' : nothing}</div>
      ${details ? nodeFacts(node, lag) : facts([lag])}
    </article>`;
}

/** Describes the release of a node as `ridgeline status` does. */
function release({ version, commit }) {
  return commit ? `${version} (${commit.slice(0, 8)})` : version;
}

function nodeFacts({ details, findings }, lag) {
  const { disk } = details;
  const heap = details.buffers.find((buffer) => buffer.name === 'heap');
  const unreached = details.peers.filter((peer) => !peer.connected).map((peer) => peer.node);
  const notes = [
    release(details),
    `up ${duration(Math.ceil((details.timeMillis - details.startedAtMillis) / 1000))}`,
    disk?.fullInSeconds && `disk full in ${duration(disk.fullInSeconds)}`,
    unreached.length && `not connected to ${unreached.join(', ')}`,
  ];
  return html`
    ${facts([
      ['Events/s', count(details.eventsPerSecond)],
      ['Write p99', duration(details.appendLatency?.p99Seconds)],
      ['Disk sync', duration(disk?.sync?.meanSeconds), findings.some(isSlowDisk) ? 'warning' : ''],
      lag,
      ['Disk free', disk?.totalBytes ? bytes(disk.freeBytes) : '–'],
      ['Heap', heap ? `${count((100 * heap.usedBytes) / heap.limitBytes)} %` : '–'],
    ])}
    <small>${notes.filter(Boolean).join(' · ')}</small>`;
}

const chart = (title, unit, metric, format, cluster) => html`
  <section class="card">
    <h3>${title} <small>${unit}</small></h3>
    <history-chart .metric=${metric} .format=${format} .cluster=${cluster}></history-chart>
  </section>`;

function phases(nodes) {
  const mean = (node, phase) => node.details.phases.find(({ name }) => name === phase)?.meanSeconds ?? 0;
  const names = Object.keys(PHASES);
  const longest = Math.max(...nodes.flatMap((node) => names.map((phase) => mean(node, phase)))) || 1;
  const bar = (node, seconds) => html`
    <div class="bar" .style=${`--node: ${node.colour}; --share: ${seconds / longest}`}><span>${duration(seconds)}</span><i></i></div>`;
  const columns = [
    ['Phase', (phase) => html`<strong>${phase}</strong> <small>${PHASES[phase]}</small>`],
    ...nodes.map((node) => [node.name, (phase) => bar(node, mean(node, phase))]),
  ];
  return html`
    <section class="card" id="phases">
      <h3>Where a write spends its time <small>recent mean</small></h3>
      ${table('Latency by phase', columns, names)}
    </section>`;
}
