// The addresses of streams and events.
import { html } from './template.js';
import { visibleName } from './format.js';
import { link } from './widgets.js';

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
 * Returns the address that opens an event, in front of its stream.
 * @param {Stream & {version: number}} event
 */
export const eventAddress = (event) => link('events', { ...streamParameters(event), version: event.version });

/**
 * Returns the address of the causes and effects of an event.
 * @param {Stream & {version: number}} event
 */
export const causesAddress = (event) => link('causes', { ...streamParameters(event), version: event.version });
