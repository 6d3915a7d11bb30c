// The partitions, with their coordinators and the lag of their replicas.
import { html, nothing } from '../template.js';
import { bytes, count, counted, duration, partitionName, SYSTEM_PARTITION, time } from '../format.js';
import { badge, link, table } from '../widgets.js';

function replica(lag) {
  const state = [lag.node, lag.degraded.toLowerCase()].join(' ').trim();
  const distance = lag.entries ? `: ${counted(lag.entries, 'entry', 'entries')}, ${bytes(lag.bytes)}, ${duration(lag.seconds)}` : '';
  return badge(state + distance, lag.degraded ? 'warning' : '');
}

const ended = ({ children }) => (children.length ? badge(`ended, continues in ${children.join(' and ')}`) : nothing);

const takeover = ({ lastTakeover: last }) => (last ? html`${time(last.timeMillis)} <small>${last.cause}</small>` : '–');

export function partitions({ cluster, session, parameters: { node, only } }) {
  const numbers = only && new Set(only.split(',').map(Number));
  const isShown = (each) => (!node || each.coordinator === node) && (!numbers || numbers.has(each.partition));
  const events = ({ partition, watermark }) =>
    session.mayRead && partition !== SYSTEM_PARTITION
      ? html`<a href=${link('events', { partition })}>${count(watermark + 1)}</a>`
      : count(watermark + 1);
  const columns = [
    ['Partition', (each) => html`${partitionName(each.partition)} ${ended(each)}`],
    ['Coordinator', (each) => each.coordinator || badge('none answers', 'critical')],
    ['Epoch', (each) => each.epoch, 'number'],
    ['Events', events, 'number'],
    ['Unconfirmed', (each) => count(each.unconfirmedEntries), 'number'],
    ['Replicas and their lag', (each) => each.replicas.map(replica), 'wide'],
    ['Last takeover', takeover],
    ['Action', (each) => html`<a href=${link('operations', { partitions: partitionName(each.partition) })}>Operate…</a>`],
  ];
  return () => html`
    ${node || only ? html`
      <p class="notice">${node ? `Coordinated by ${node}.` : 'Affected by a finding.'} <a href=${link('partitions')}>Show all</a></p>` : nothing}
    <section class="card">${table('Partitions', columns, cluster.nodes.length && cluster.partitions.filter(isShown), 'No partitions.')}</section>`;
}
