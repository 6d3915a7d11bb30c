// The search for streams.
import { html, nothing } from '../template.js';
import { search } from '../api.js';
import { count, time } from '../format.js';
import { field, link, searchResults, submitTo } from '../widgets.js';

export function streams(context) {
  const { session, parameters: { prefix = '' } } = context;
  const found = search('streams', { prefix }, context);
  function name({ stream, partitionKey }) {
    const key = partitionKey === stream ? '' : partitionKey;
    return html`${session.mayRead ? html`<a href=${link('events', { stream, key })}>${stream}</a>` : stream}
      ${key && html`<small>key ${key}</small>`}`;
  }
  const columns = [
    ['Stream', name, 'wide'],
    ['Partition', (each) => each.partition, 'number'],
    ['Last version', (each) => each.lastVersion, 'number'],
    ['Events', (each) => count(each.events), 'number'],
    ['Last change', (each) => time(each.lastChange)],
  ];
  return () => html`
    <form class="filters" role="search" @submit=${submitTo('streams')}>
      ${field('Name begins with', 'prefix', prefix, 'all streams')}
      <button class="primary">Search</button>
      ${prefix && session.mayRead ? html`<a class="button" href=${link('events', { stream: prefix })}>Open by exact name</a>` : nothing}
      ${prefix && session.mayRead ? html`<a class="button" href=${link('events', { prefix })}>Events of these streams</a>` : nothing}
    </form>
    ${searchResults('Streams', columns, found)}`;
}
