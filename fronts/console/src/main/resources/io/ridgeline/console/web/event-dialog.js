// The dialog with one event.
import { html, nothing } from './template.js';
import { load } from './api.js';
import { content } from './content.js';
import { causesAddress, eventAddress, streamLink, typeOf } from './event-links.js';
import { exactTime, sentence, visibleName } from './format.js';
import { badge, errorNotice, facts, link, loading } from './widgets.js';

/** @import { Content, Context, EventRow, Loaded, Session } from './types.js' */
/**
 * @typedef {object} Contents
 * @property {string} contentType
 * @property {number} schemaId
 * @property {Content} data
 * @property {Content} metadata
 * @property {Content & {schemaId: number, format: string}} [decoded]
 * @property {string} [undecoded] the reason why binary data is not decoded
 */

/**
 * Opens the dialog.
 * @param {Record<string, string>} place a partition and a sequence, or a stream, its key and a version
 * @param {Context} context
 * @param {() => void} onClose
 */
export function eventDialog(place, context, onClose) {
  /** @type {Loaded<EventRow & Contents>} */
  const found = load('event', place, context);
  // The frame is rendered first.
  context.update();
  queueMicrotask(() => document.querySelector('dialog')?.showModal());
  return () => html`
    <dialog aria-labelledby="event-type" closedby="any" @close=${onClose}>
      <div class="heading">
        <h2 id="event-type">${found.answer ? typeOf(found.answer) : 'Event'}</h2>
        <button @click=${() => document.querySelector('dialog')?.close()}>Close</button>
      </div>
      ${errorNotice(found.error)}
      ${found.answer ? details(found.answer, context.session) : nothing}
      ${found.answer || found.error ? nothing : loading()}
    </dialog>`;
}

/**
 * @param {EventRow & Contents} event
 * @param {Session} session
 */
function details(event, session) {
  const { id, type, partitionKey, partition, sequence } = event;
  const schemaId = event.decoded?.schemaId ?? event.schemaId;
  const schema = schemaId ? html`, <a href=${link('schemas', { type, id: schemaId })}>schema ${schemaId}</a>` : nothing;
  return html`
    <div class="heading">
      <span><a href=${eventAddress(event)} title="The address of this event">Version ${event.version}</a> of ${streamLink(event)}</span>
      <a class="button" href=${causesAddress(event)}>Why did this happen?</a>
    </div>
    ${data(event)} ${content('Metadata', event.metadata)}
    ${facts([
      ['Id', id],
      ['Tags', event.tags.length ? event.tags.map((tag) => badge(tag)) : '–'],
      ['Committed', event.committed ? exactTime(event.committed) : '–'],
      ['Happened', exactTime(event.created)],
      ['Position', `partition ${partition}, sequence ${sequence}`],
      ['Ordinal', event.ordinal],
      ['Content type', html`${event.contentType || 'application/json'}${schema}`],
      ['Partition key', visibleName(partitionKey)],
    ])}
    ${session.mayOperate ? html`<a href=${link('operations', { operation: 'skip', partition, sequence })}>Skip this event…</a>` : nothing}
    ${session.mayErase ? html`<p><a href=${link('erasure', { by: 'event', id, partitionKey })}>Erase this event…</a></p>` : nothing}`;
}

/** @param {Contents} event */
function data({ data: stored, decoded, undecoded }) {
  if (!decoded) {
    return html`${undecoded ? html`<p class="notice warning">Not decoded: ${undecoded}.</p>` : nothing} ${content('Data', stored)}`;
  }
  return html`
    ${content(`Data, decoded from ${sentence(decoded.format)}`, decoded, '')}
    <details><summary>Stored bytes</summary>${content('Data', stored)}</details>`;
}
