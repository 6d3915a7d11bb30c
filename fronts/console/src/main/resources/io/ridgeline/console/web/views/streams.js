// The streams: by their names for operators, and by their last change for readers.
import { html, nothing } from '../template.js';
import { search } from '../api.js';
import { streamName } from '../event-links.js';
import { count, time } from '../format.js';
import { field, link, searchResults, submitTo } from '../widgets.js';
import { recentStreams } from './recent-streams.js';

export function streams(context) {
  const { session, parameters: { prefix = '', order } } = context;
  const isRecent = session.mayRead && (order === 'recent' || !session.mayOperate);
  const list = (isRecent ? recentStreams : streamsByName)(context);
  const tab = (text, value, isCurrent) => html`
    <a href=${link('streams', { prefix, order: value })} aria-current=${isCurrent ? 'true' : nothing}>${text}</a>`;
  return () => html`
    ${session.mayRead && session.mayOperate
      ? html`<nav class="tabs" aria-label="Order">${tab('By name', '', !isRecent)} ${tab('Recently changed', 'recent', isRecent)}</nav>`
      : nothing}
    <form class="filters" role="search" @submit=${submitTo('streams')}>
      ${field('Name begins with', 'prefix', prefix, 'all streams')}
      <button class="primary" name="order" value=${isRecent ? 'recent' : ''}>Search</button>
      ${prefix && session.mayRead ? html`<a class="button" href=${link('events', { stream: prefix })}>Open by exact name</a>` : nothing}
      ${prefix && session.mayRead ? html`<a class="button" href=${link('events', { prefix })}>Events of these streams</a>` : nothing}
    </form>
    ${list()}`;
}

function streamsByName(context) {
  const { session, parameters: { prefix = '' } } = context;
  const found = search('streams', { prefix }, context);
  const columns = [
    ['Stream', (each) => streamName(each, session.mayRead), 'wide'],
    ['Partition', (each) => each.partition, 'number'],
    ['Last version', (each) => each.lastVersion, 'number'],
    ['Events', (each) => count(each.events), 'number'],
    ['Last event happened', (each) => time(each.lastChange)],
  ];
  return () => searchResults('Streams', columns, found);
}
