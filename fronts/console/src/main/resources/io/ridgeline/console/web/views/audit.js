// The latest audit records of all nodes.
import { html, nothing } from '../template.js';
import { poll } from '../api.js';
import { sentence, time, withLocalTimes } from '../format.js';
import { badge, field, pollNotice, submitTo, table } from '../widgets.js';

const request = ({ fields, message, isCut, request: text }) => html`
  <div class="request">${Object.entries(fields).map(([name, value]) => html`<span><small>${name}</small> ${withLocalTimes(value)}</span>`)}</div>
  ${isCut ? html`<p>${badge('cut off', 'warning')} <small>The record has only the first 1,000 characters of the request.</small></p>` : nothing}
  ${message && html`<small>${sentence(message)}</small>`}
  ${text ? html`<details class="recorded"><summary>As recorded</summary><code>${text}</code></details>` : nothing}`;

const COLUMNS = [
  ['Time', (each) => time(each.timeMillis)],
  ['User', (each) => html`${each.user} <small>${each.clientAddress}</small>`],
  ['Node', (each) => each.node],
  ['Operation', (each) => sentence(each.operation.replace(/(?<=.)[A-Z]/g, (letter) => ` ${letter}`).toLowerCase())],
  ['Result', (each) => badge(each.result, each.result === 'OK' ? 'done' : 'warning')],
  ['Request', request, 'wide'],
];

export function audit(context) {
  const records = poll('audit', context.parameters, 5000, context);
  const newestFirst = () => records.answer?.items.toSorted((a, b) => b.timeMillis - a.timeMillis);
  return () => html`
    <form class="filters" role="search" @submit=${submitTo('audit')}>
      ${field('User', 'user', context.parameters.user, 'all users')}
      <button class="primary">Filter</button>
    </form>
    ${pollNotice(records)}
    <section class="card">${table('Audit records', COLUMNS, newestFirst(), 'No operations are recorded.')}</section>`;
}
