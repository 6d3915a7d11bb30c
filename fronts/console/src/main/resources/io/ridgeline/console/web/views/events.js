// Stored events, the live tail, and the dialog with one event.
import { html, nothing } from '../template.js';
import { ask, lines, search } from '../api.js';
import { content } from '../content.js';
import { counted, endOfTime, time } from '../format.js';
import { badge, errorNotice, facts, field, link, placeholder, searchResults, submitTo, table } from '../widgets.js';

const TAIL_EVENTS_MAX = 200;

export function events(context) {
  const { parameters } = context;
  const dialog = eventDialog(context);
  const columns = [
    ['Type', (event) => html`<button class="link" @click=${() => dialog.open(event)}>${event.type}</button>`],
    ['Stream', (event) => event.stream],
    ['Version', (event) => event.version, 'number'],
    ['Created', (event) => time(event.created)],
    ['Committed', (event) => (event.committed ? time(event.committed) : '–')],
    ['Tags', (event) => event.tags.map((tag) => html`<a href=${link('events', { ...parameters, id: '', tag })}>${badge(tag)}</a>`)],
    ['Data', (event) => html`<code>${event.preview}</code>`, 'preview'],
  ];
  const list = (parameters.live ? liveTail : storedEvents)(columns, context);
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
      <button class="primary">Search</button>
      <button name="live" value="true">Live tail</button>
    </form>
    ${list()} ${dialog.render()}`;
}

function storedEvents(columns, context) {
  const { id, until = '' } = context.parameters;
  const found = search('events', { ...context.parameters, until: endOfTime(until) }, context);
  return () => html`
    ${searchResults('Events', columns, found)}
    <small>${id ? 'A search by id ignores the other fields.' : 'Newest first.'}</small>`;
}

function liveTail(columns, { parameters, signal, update }) {
  const stop = new AbortController();
  const tail = { state: 'connecting', items: [], omitted: 0 };
  async function follow() {
    try {
      for await (const { items, omitted, live } of lines('tail', parameters, AbortSignal.any([signal, stop.signal]))) {
        tail.items = [...items.reverse(), ...tail.items].slice(0, TAIL_EVENTS_MAX);
        tail.omitted = omitted;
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
        </span>
        <button ?disabled=${tail.state === 'stopped'} @click=${() => stop.abort()}>Stop</button>
      </div>
      ${table('New events', columns, tail.items, 'No new events yet.')}
    </section>`;
}

function eventDialog({ session, signal, update }) {
  let shown = {};
  async function open({ type, partition, sequence }) {
    const opened = { type, body: placeholder('Loading…') };
    shown = opened;
    update();
    document.querySelector('dialog').showModal();
    opened.body = await ask('event', { partition, sequence }, signal).then((event) => details(event, session), errorNotice);
    update();
  }
  const render = () => html`
    <dialog aria-labelledby="event-type" closedby="any">
      <div class="heading">
        <h2 id="event-type">${shown.type}</h2>
        <button @click=${({ target }) => target.closest('dialog').close()}>Close</button>
      </div>
      ${shown.body}
    </dialog>`;
  return { open, render };
}

function details(event, session) {
  const { stream, partitionKey, partition, sequence } = event;
  return html`
    ${facts([
      ['Stream', html`<a href=${link('events', { stream, key: partitionKey === stream ? '' : partitionKey })}>${stream}</a>`],
      ['Version', event.version],
      ['Id', event.id],
      ['Created', event.created],
      ['Committed', event.committed ?? '–'],
      ['Ordinal', event.ordinal],
      ['Position', `partition ${partition}, sequence ${sequence}`],
      ['Partition key', partitionKey],
      ['Content type', (event.contentType || 'application/json') + (event.schemaId ? `, schema ${event.schemaId}` : '')],
      ['Tags', event.tags.length ? event.tags.map((tag) => badge(tag)) : '–'],
    ])}
    ${content('Data', event.data)} ${content('Metadata', event.metadata)}
    ${session.mayOperate ? html`<a href=${link('operations', { operation: 'skip', partition, sequence })}>Skip this event…</a>` : nothing}
    ${session.mayErase ? html`<p><a href=${link('erasure', { by: 'event', id: event.id, partitionKey })}>Erase this event…</a></p>` : nothing}`;
}
