// The addresses of streams and events.
import { html, nothing } from './template.js';
import { visibleName } from './format.js';
import { link } from './widgets.js';

/** @import { EventRow } from './types.js' */
/** @typedef {{stream: string, partitionKey: string}} Stream */

/**
 * Returns the parameters that name a stream.
 * @param {Stream} stream
 */
export const streamParameters = ({ stream, partitionKey }) => ({ stream, key: partitionKey === stream ? '' : partitionKey });

/**
 * Links to the events of a stream.
 * @param {Stream} stream
 */
export function streamLink(stream) {
  const parameters = streamParameters(stream);
  return html`<a href=${link('events', parameters)}>${visibleName(stream.stream)}</a> ${parameters.key && html`<small>key ${visibleName(parameters.key)}</small>`}`;
}

/**
 * Names a stream, with a link if the user may read it.
 * @param {Stream} stream
 * @param {boolean} mayRead
 */
export const streamName = (stream, mayRead) => mayRead ? streamLink(stream) : html`
  ${visibleName(stream.stream)} ${stream.partitionKey === stream.stream ? nothing : html`<small>key ${visibleName(stream.partitionKey)}</small>`}`;

/** @param {EventRow} event */
export const typeOf = ({ type, removed }) => (removed ? `(${removed} event)` : visibleName(type));

/**
 * Opens an event in front of the present view, under an address of its own.
 * @param {EventRow} event
 */
export function eventButton(event) {
  function show() {
    const [view, query] = location.hash.slice('#/'.length).split('?');
    location.hash = link(view, { ...Object.fromEntries(new URLSearchParams(query)), event: `${event.partition}.${event.sequence}` });
  }
  return html`<button class="link" @click=${show}>${typeOf(event)}</button>`;
}

/**
 * Returns the address that opens an event, in front of its stream.
 * @param {Stream & {version: number}} event
 */
export const eventAddress = (event) => link('events', { ...streamParameters(event), version: event.version });

/**
 * Returns the address of the causes and effects of an event.
 * @param {Stream & {version: number}} event
 */
export const causesAddress = (event) => link('causes', { ...streamParameters(event), version: event.version });
