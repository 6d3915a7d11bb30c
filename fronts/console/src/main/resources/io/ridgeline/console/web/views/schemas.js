// The schemas of the event types, and the definition of one.
import { html, nothing } from '../template.js';
import { load } from '../api.js';
import { content } from '../content.js';
import { count, time } from '../format.js';
import { errorNotice, field, link, loading, submitTo, table } from '../widgets.js';

/** @import { Column, Content, Context, Loaded } from '../types.js' */
/** @typedef {{type: string, schemaId: number, format: string, registered: string, compatibility: string | null}} Schema */

/** @param {Context} context */
export function schemas(context) {
  const { prefix = '', type } = context.parameters;
  /** @type {Loaded<{items: Schema[], total: number}>} */
  const list = load('schemas', { prefix }, context);
  const definition = type ? oneSchema(context) : () => nothing;
  /** @type {Column<Schema>[]} */
  const columns = [
    ['Type', (each) => html`<a href=${link('schemas', { prefix, type: each.type, id: each.schemaId })}>${each.type}</a>`],
    ['Schema', (each) => each.schemaId, 'number'],
    ['Format', (each) => each.format],
    ['Compatibility', (each) => each.compatibility?.toLowerCase().replaceAll('_', '-') ?? '–'],
    ['Registered', (each) => time(each.registered)],
  ];
  return () => {
    const { items, total = 0 } = list.answer ?? {};
    const ifEmpty = prefix ? 'No schemas found.' : 'No schemas are registered. The command "ridgeline schema register" adds one.';
    return html`
      <form class="filters" role="search" @submit=${submitTo('schemas')}>
        ${field('Type begins with', 'prefix', prefix, 'all types')}
        <button class="primary">Filter</button>
      </form>
      ${errorNotice(list.error)}
      <div class=${type ? 'beside halves' : ''}>
        ${list.error ? nothing : html`
          <section class="card">
            ${table('Schemas', columns, items, ifEmpty)}
            ${items && total > items.length ? html`<small>The first ${items.length} of ${count(total)}. Find the others by their types.</small>` : nothing}
          </section>`}
        ${definition()}
      </div>`;
  };
}

/** @param {Context} context */
function oneSchema(context) {
  const { session, parameters: { type, id } } = context;
  /** @type {Loaded<{schemaId: number, format: string, isOutline: boolean, definition: Content}>} */
  const found = load('schema', { type, id }, context);
  return () => {
    const { answer, error } = found;
    if (!answer) return error ? errorNotice(error) : loading();
    return html`
      <aside id="schema" class="card" aria-label="Schema">
        <div class="heading">
          <h2>${type} <small>schema ${answer.schemaId}, ${answer.format}</small></h2>
          ${session.mayRead ? html`<a class="button" href=${link('events', { type })}>Events of this type</a>` : nothing}
        </div>
        ${content(answer.isOutline ? 'Outline' : 'Definition', answer.definition, 'ridgeline schema show')}
      </aside>`;
  };
}
