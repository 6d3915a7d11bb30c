// The search for events.
import { html, nothing } from '../template.js';
import { search } from '../api.js';
import { eventButton } from '../event-links.js';
import { endOfTime, startOfTime, time, visibleName } from '../format.js';
import { scanProgress, startScan } from '../scan.js';
import { streamPanel } from '../stream-panel.js';
import { liveTail } from '../tail.js';
import { badge, field, link, onSubmit, open, searchResults, table } from '../widgets.js';

/** The fields with times. An address has them as instants, so that it means the same in every zone. */
const TIMES = { since: startOfTime, upTo: endOfTime, until: endOfTime };

const SAME_TIME_MILLIS = 5000;

/** Shows the time of the writer only if it differs from that of the commit. */
function times({ created, committed }) {
  const differs = !committed || Math.abs(new Date(committed) - new Date(created)) > SAME_TIME_MILLIS;
  return html`${committed ? time(committed) : '–'} ${differs ? html`<br><small>happened ${time(created)}</small>` : nothing}`;
}

const data = ({ preview, match }) => match
  ? html`${match.part === 'metadata' ? badge('metadata') : nothing}<code>${match.before}<mark>${match.text}</mark>${match.after}</code>`
  : html`<code>${preview}</code>`;

export function events(context) {
  const { session } = context;
  const parameters = { ...context.parameters };
  for (const [name, toInstant] of Object.entries(TIMES)) parameters[name] = toInstant(parameters[name] ?? '', 'Z');
  const { stream, key, partition, id, text, since, upTo } = parameters;
  const shownTime = (name) => (/(Z|[+-]\d\d:\d\d)$/.test(parameters[name]) && Date.parse(parameters[name]) ? time(parameters[name]) : parameters[name]);

  function submit(values) {
    for (const [name, toInstant] of Object.entries(TIMES)) values[name] = values[name] === shownTime(name) ? parameters[name] : toInstant(values[name]);
    open(link('events', values));
  }

  const panel = stream && !stream.startsWith('$') && !parameters.id ? streamPanel(context) : null;
  const columns = [
    ['Type', eventButton],
    ...(panel ? [] : [['Stream', (event) => visibleName(event.stream)]]),
    ['Version', (event) => event.version, 'number'],
    ['Committed', times],
    ['Tags', (event) => event.tags.map((tag) => html`<a href=${link('events', { ...parameters, id: '', tag })}>${badge(tag)}</a>`)],
    ['Data', data, 'preview'],
  ];
  const needsScan = text || (!id && (since || upTo || (key && !stream) || (partition && stream)));
  const stored = needsScan ? scannedEvents : storedEvents;
  const list = (parameters.live ? liveTail : stored)(columns, { ...context, parameters });
  return () => html`
    <form class="filters" role="search" @submit=${onSubmit(submit)}>
      ${field('Stream', 'stream', parameters.stream, 'all streams')}
      ${partition ? field('Partition', 'partition', partition, 'all partitions') : nothing}
      ${field('Partition key', 'key', key, 'any key')}
      ${field('Stream begins with', 'prefix', parameters.prefix, 'any prefix')}
      ${field('Type', 'type', parameters.type, 'all types')}
      ${field('Tag', 'tag', parameters.tag, 'key=value')}
      ${field('Happened from', 'since', shownTime('since'), '2026-12-24')}
      ${field('Happened until', 'upTo', shownTime('upTo'), '2026-12-24')}
      ${field('Committed until', 'until', shownTime('until'), '2026-12-24 18:00')}
      ${field('Event id', 'id', parameters.id, 'any id')}
      <div class="line">
        ${field('Data or metadata contains', 'text', parameters.text, 'any text; this scans the events that the fields above select')}
        <button class="primary">Search</button>
        <button name="live" value="true">Live tail</button>
        ${session.mayWrite && !panel ? html`<a class="button" href=${link('append')}>Append…</a>` : nothing}
      </div>
    </form>
    <div class=${panel ? 'beside' : ''}><div>${list()}</div>${panel?.()}</div>`;
}

function storedEvents(columns, context) {
  const found = search('events', context.parameters, context);
  return () => html`${searchResults('Events', columns, found)} <small>Newest first.</small>`;
}

function scannedEvents(columns, context) {
  const found = [];
  const scan = startScan('search', { parameters: () => context.parameters, add: (event) => found.push(event) > 0 }, context);
  return () => html`
    <section class="card">${scanProgress(scan, 'result', 'backward')} ${table('Events', columns, found)}</section>
    <small>Newest first.</small>`;
}
