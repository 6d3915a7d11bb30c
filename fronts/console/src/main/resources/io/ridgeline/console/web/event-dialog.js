// The dialog with one event.
import { html, nothing } from './template.js';
import { ask } from './api.js';
import { content } from './content.js';
import { causesAddress, streamLink } from './event-links.js';
import { sentence } from './format.js';
import { badge, errorNotice, facts, link, placeholder } from './widgets.js';

/** @import { Content, Context, EventRow, Session } from './types.js' */
/**
 * @typedef {object} Contents
 * @property {string} contentType
 * @property {number} schemaId
 * @property {Content} data
 * @property {Content} metadata
 * @property {Content & {schemaId: number, format: string}} [decoded]
 * @property {string} [undecoded] the reason why binary data is not decoded
 */

/** @param {Context} context */
export function eventDialog({ session, signal, update }) {
  /** @type {{type: string, body: unknown}} */
  let shown = { type: '', body: nothing };

  /**
   * @param {string} type the heading until the event is there
   * @param {Record<string, string | number>} place a partition and a sequence, or a stream, its key and a version
   */
  async function open(type, place) {
    /** @type {typeof shown} */
    const opened = { type, body: placeholder('Loading…') };
    shown = opened;
    update();
    // A view that has just opened is rendered first.
    queueMicrotask(() => document.querySelector('dialog')?.showModal());
    try {
      const event = await ask('event', place, signal);
      Object.assign(opened, { type: event.type, body: details(event, session) });
    } catch (error) {
      opened.body = errorNotice(error);
    }
    update();
  }

  const render = () => html`
    <dialog aria-labelledby="event-type" closedby="any">
      <div class="heading">
        <h2 id="event-type">${shown.type}</h2>
        <button @click=${() => document.querySelector('dialog')?.close()}>Close</button>
      </div>
      ${shown.body}
    </dialog>`;
  return { open, render };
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
      <span>Version ${event.version} of ${streamLink(event)}</span>
      <a class="button" href=${causesAddress(event)}>Why did this happen?</a>
    </div>
    ${data(event)} ${content('Metadata', event.metadata)}
    ${facts([
      ['Id', id],
      ['Tags', event.tags.length ? event.tags.map((tag) => badge(tag)) : '–'],
      ['Committed', event.committed ?? '–'],
      ['Created', event.created],
      ['Position', `partition ${partition}, sequence ${sequence}`],
      ['Ordinal', event.ordinal],
      ['Content type', html`${event.contentType || 'application/json'}${schema}`],
      ['Partition key', partitionKey],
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
