// Combines the reports of all nodes into one picture, and keeps a history for the charts.
import { poll } from './api.js';

const HISTORY_SECONDS = 300;
const GAP_SECONDS = 10;
const OUTDATED_MILLIS = 60_000;
const COLOURS = ['#3b82f6', '#14a89a', '#a66cf0', '#e0609f', '#7f9c1e', '#2aa5d6', '#a97c50', '#7c8aa5'];

/** Returns the state of the cluster, which is updated every second. */
export function watchCluster({ signal, update }) {
  const cluster = { nodes: [], partitions: [], findings: [], history: [] };
  function onPoll({ answer, error }) {
    if (!error) {
      cluster.partitions = partitionsOf(answer.items);
      cluster.findings = findingsOf(answer);
      cluster.nodes = nodesOf(answer, cluster);
      cluster.history = withSample(cluster.history, answer.items);
    }
    update();
  }
  cluster.source = poll('nodes', {}, 1000, { signal, update: onPoll, track() {} });
  return cluster;
}

/** Takes each partition from the coordinator with the highest epoch, or else from any replica. */
function partitionsOf(reports) {
  const all = reports.flatMap(({ node, partitions }) => partitions.map((each) => ({ ...each, node })));
  return [...Map.groupBy(all, (each) => each.partition).values()]
    .map((views) => {
      views.sort((a, b) => b.epoch - a.epoch);
      const replicas = views.map(({ node }) => ({ node, entries: 0, seconds: 0, degraded: 'UNKNOWN' }));
      return views.find((view) => view.role === 'COORDINATING') ?? { ...views[0], coordinator: '', replicas };
    })
    .sort((a, b) => a.partition - b.partition);
}

/** Merges the findings that several nodes report. Disks come first, since they cause most of the others. */
function findingsOf({ items, failures }) {
  const all = items.flatMap((report) => report.findings).map(withGroup);
  for (const [node, message] of Object.entries(failures)) {
    if (!all.some((each) => each.code === 'NODE_UNREACHABLE' && each.node === node)) {
      const nextStep = 'Check that the node runs, and that this node can reach its port for clients and trusts its certificate.';
      all.push({ code: 'NO_ANSWER', critical: false, node, partitions: [], message, nextStep });
    }
  }
  const newest = Math.max(...items.map((report) => report.timeMillis));
  for (const { node } of items.filter((report) => newest - report.timeMillis > OUTDATED_MILLIS)) {
    const message = 'its report is more than a minute older than those of other nodes';
    all.push({ code: 'REPORT_OUTDATED', critical: false, node, partitions: [], message, nextStep: 'Check its log, its disk and its clock.' });
  }
  // One node reports all consumer groups, each in a finding of its own.
  const subject = ({ code, node, group }) => `${code} ${group || node}`;
  return [...Map.groupBy(all, subject).values()]
    .map((same) => ({ ...same[0], partitions: [...new Set(same.flatMap((each) => each.partitions))].sort((a, b) => a - b) }))
    .sort((a, b) => b.critical - a.critical || isSlowDisk(b) - isSlowDisk(a));
}

/** A finding about a consumer group concerns that group, and not the node that reports it. */
function withGroup(finding) {
  const { code, message } = finding;
  if (code.startsWith('GROUP_')) return { ...finding, node: '', group: message.match(/^group (\S+)/)?.[1] ?? '' };
  const group = code === 'RETENTION_STALLED' && message.match(/ that group (\S+) has /)?.[1];
  return group ? { ...finding, node: '', group } : finding;
}

export const isSlowDisk = ({ code }) => code === 'DISK_SLOW' || code === 'DISK_STALLED';

export function toneOf(findings) {
  if (findings.some((each) => each.critical)) return 'critical';
  return findings.length ? 'warning' : 'good';
}

function nodesOf({ items, failures }, { partitions, findings }) {
  const names = [...items.map((report) => report.node), ...Object.keys(failures)];
  return names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).map((name, index) => ({
    name,
    colour: COLOURS[index % COLOURS.length],
    details: items.find((report) => report.node === name),
    findings: findings.filter((each) => each.node === name),
    replicas: partitions.filter(({ children }) => !children.length).flatMap(({ partition, coordinator, replicas }) =>
      replicas.filter((each) => each.node === name).map((each) => ({ ...each, partition, coordinates: coordinator === name }))),
  }));
}

function withSample(history, reports) {
  const now = Date.now() / 1000;
  const kept = history.filter((sample) => sample.time > now - HISTORY_SECONDS);
  if (now - kept.at(-1)?.time > GAP_SECONDS) kept.push({ time: now - 1, nodes: new Map() });
  const values = (report) => ({
    events: report.eventsPerSecond,
    latency: report.appendLatency?.p99Seconds || null,
    sync: report.disk?.sync?.meanSeconds || null,
  });
  return [...kept, { time: now, nodes: new Map(reports.map((report) => [report.node, values(report)])) }];
}
