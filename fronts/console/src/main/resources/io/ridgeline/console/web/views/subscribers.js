// The subscriptions of all nodes, stalled ones first.
import { html, nothing } from '../template.js';
import { poll } from '../api.js';
import { count, counted, duration } from '../format.js';
import { badge, pollNotice, table } from '../widgets.js';

function state({ stalledSeconds, lagSeconds }) {
  if (stalledSeconds) return badge(`stalled for ${duration(stalledSeconds)}`, 'critical');
  return lagSeconds > 5 ? badge('behind', 'warning') : badge('live', 'good');
}

const position = (each) => html`
  <details>
    <summary>${counted(Object.keys(each.position).length, 'partition')}</summary>
    ${Object.entries(each.position).map(([key, value]) => `${key}:${value}`).join(', ')}
  </details>`;

const COLUMNS = [
  ['Name', (each) => each.name || html`<small>unnamed</small>`],
  ['State', state],
  ['Source', (each) => each.source],
  ['Events behind', (each) => count(each.lagEvents), 'number'],
  ['Time behind', (each) => duration(each.lagSeconds), 'number'],
  ['Node', (each) => each.node],
  ['Client', (each) => html`${each.user} <small>${each.clientAddress}</small>`],
  ['Position', position, 'wide'],
];

export function subscribers(context) {
  const list = poll('subscribers', {}, 2000, context);
  return () => {
    const { items, total } = list.answer ?? {};
    return html`
      ${pollNotice(list)}
      <section class="card">${table('Subscribers', COLUMNS, items, 'No application is subscribed.')}</section>
      ${total > items?.length ? html`
        <small>The slowest ${items.length} of ${count(total)}. <code>ridgeline subscribers</code> lists all.</small>` : nothing}`;
  };
}
