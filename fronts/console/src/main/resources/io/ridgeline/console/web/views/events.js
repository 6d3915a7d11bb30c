// Stored events, the search in their data, and the live tail.
import { html, nothing } from '../template.js';
import { lines, search } from '../api.js';
import { eventDialog } from '../event-dialog.js';
import { counted, endOfTime, time, visibleName } from '../format.js';
import { scanProgress, startScan, undecodedNote } from '../scan.js';
import { streamPanel } from '../stream-panel.js';
import { badge, errorNotice, field, link, searchResults, submitTo, table } from '../widgets.js';

const TAIL_EVENTS_MAX = 200;
const SAME_TIME_MILLIS = 5000;

/** Shows the time of the writer only if it differs from that of the commit. */
function times({ created, committed }) {
  const differs = !committed || Math.abs(new Date(committed) - new Date(created)) > SAME_TIME_MILLIS;
  return html`${committed ? time(committed) : '–'} ${differs ? html`<br><small>created ${time(created)}</small>` : nothing}`;
}

const data = ({ preview, match }) => match
  ? html`${match.part === 'metadata' ? badge('metadata') : nothing}<code>${match.before}<mark>${match.text}</mark>${match.after}</code>`
  : html`<code>${preview}</code>`;

export function events(context) {
  // The version names an event to open, and is no part of the search.
  const { session, parameters: { version, ...parameters } } = context;
  const { stream, key = '' } = parameters;
  const dialog = eventDialog(context);
  const panel = stream && !stream.startsWith('$') && !parameters.id ? streamPanel(context) : null;
  const columns = [
    ['Type', ({ type, partition, sequence }) => html`<button class="link" @click=${() => dialog.open(type, { partition, sequence })}>${type}</button>`],
    ...(panel ? [] : [['Stream', (event) => visibleName(event.stream)]]),
    ['Version', (event) => event.version, 'number'],
    ['Committed', times],
    ['Tags', (event) => event.tags.map((tag) => html`<a href=${link('events', { ...parameters, id: '', tag })}>${badge(tag)}</a>`)],
    ['Data', data, 'preview'],
  ];
  const stored = parameters.text && !parameters.id ? eventsWithText : storedEvents;
  const list = (parameters.live ? liveTail : stored)(columns, { ...context, parameters });
  if (stream && version) dialog.open('Event', { stream, key, version });
  return () => html`
    <form class="filters" role="search" @submit=${submitTo('events')}>
      ${field('Stream', 'stream', parameters.stream, 'all streams')}
      ${parameters.partition
        ? field('Partition', 'partition', parameters.partition, 'all partitions')
        : field('Partition key', 'key', parameters.key, 'the stream')}
      ${field('Stream begins with', 'prefix', parameters.prefix, 'any prefix')}
      ${field('Type', 'type', parameters.type, 'all types')}
      ${field('Tag', 'tag', parameters.tag, 'key=value')}
      ${field('Committed until', 'until', parameters.until, '2026-12-24 18:00')}
      ${field('Event id', 'id', parameters.id, 'any id')}
      <div class="line">
        ${field('Data or metadata contains', 'text', parameters.text, 'any text; this scans the events that the fields above select')}
        <button class="primary">Search</button>
        <button name="live" value="true">Live tail</button>
        ${session.mayWrite && !panel ? html`<a class="button" href=${link('append')}>Append…</a>` : nothing}
      </div>
    </form>
    <div class=${panel ? 'beside' : ''}><div>${list()}</div>${panel?.()}</div>
    ${dialog.render()}`;
}

function storedEvents(columns, context) {
  const { id, until = '' } = context.parameters;
  const found = search('events', { ...context.parameters, until: endOfTime(until) }, context);
  return () => html`
    ${searchResults('Events', columns, found)}
    <small>${id ? 'A search by id ignores the other fields.' : 'Newest first.'}</small>`;
}

function eventsWithText(columns, context) {
  const parameters = { ...context.parameters, until: endOfTime(context.parameters.until ?? '') };
  const found = [];
  const scan = startScan('search', { parameters: () => parameters, add: (event) => found.push(event) > 0 }, context);
  return () => html`
    <section class="card">${scanProgress(scan, 'result', 'backward')} ${table('Events', columns, found)}</section>
    <small>Newest first.</small>`;
}

function liveTail(columns, { parameters, signal, update }) {
  const stop = new AbortController();
  const tail = { state: 'connecting', items: [], omitted: 0, undecoded: 0 };
  async function follow() {
    try {
      for await (const { items, omitted, undecoded, live } of lines('tail', parameters, AbortSignal.any([signal, stop.signal]))) {
        tail.items = [...items.reverse(), ...tail.items].slice(0, TAIL_EVENTS_MAX);
        Object.assign(tail, { omitted, undecoded });
        if (live || items.length) tail.state = 'live';
        update();
      }
    } catch (error) {
      if (!stop.signal.aborted) tail.error = error;
    }
    tail.state = 'stopped';
    update();
  }
  follow();
  return () => html`
    ${errorNotice(tail.error)}
    <section class="card">
      <div class="heading">
        <span id="tail">
          ${badge(tail.state, tail.state === 'live' ? 'good' : 'warning')}
          ${tail.omitted ? html`<small>Too fast to show: ${counted(tail.omitted, 'event')} left out. Narrow the filter.</small>` : nothing}
          ${undecodedNote(tail.undecoded)}
        </span>
        <button ?disabled=${tail.state === 'stopped'} @click=${() => stop.abort()}>Stop</button>
      </div>
      ${table('New events', columns, tail.items, 'No new events yet.')}
    </section>`;
}
