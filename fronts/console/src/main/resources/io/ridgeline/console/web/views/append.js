// The form that appends an event.
import { html } from '../template.js';
import { ask } from '../api.js';
import { eventAddress } from '../event-links.js';
import { visibleName } from '../format.js';
import { textArea } from '../forms.js';
import { errorNotice, input, onSubmit } from '../widgets.js';

/** @import { Context, Failure } from '../types.js' */
/** @typedef {{stream: string, partitionKey: string, version: number, isDuplicate: boolean}} Appended */

/** Returns a UUID of version 4. Browsers have `crypto.randomUUID` only with HTTPS. */
function randomId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** @param {Context} context */
export function append({ parameters, update }) {
  /** @type {{busy?: boolean, appended?: Appended, error?: Failure, mayBeStored?: boolean}} */
  let run = {};
  /** @type {Map<string, {id: string, mayBeStored: boolean}>} */
  const sent = new Map();

  /** @param {Record<string, string>} values */
  async function send(values) {
    if (run.busy) return;
    // The same values keep their id, so that neither a second click nor a retry stores them twice.
    const key = JSON.stringify(values);
    const event = sent.get(key) ?? { id: randomId(), mayBeStored: false };
    sent.set(key, event);
    run = { busy: true };
    update();
    try {
      const result = await ask('append', { ...values, id: event.id });
      event.mayBeStored = true;
      run = { appended: { ...result, stream: values.stream, partitionKey: values.key } };
    } catch (thrown) {
      const error = /** @type {Failure} */ (thrown);
      // The refusal of a retry says nothing about the attempts before it.
      event.mayBeStored ||= error.outcome === 'UNKNOWN' || !error.code;
      run = { error, mayBeStored: event.mayBeStored };
    }
    update();
  }

  function outcome() {
    const { busy, appended, error, mayBeStored } = run;
    if (busy) return html`<p class="notice">Appending…</p>`;
    if (!appended) {
      return html`${errorNotice(error, mayBeStored ? 'warning' : 'critical')}
        ${mayBeStored ? html`<p>The event may be stored. Append it again unchanged: it is never stored twice.</p>` : ''}`;
    }
    const event = html`<a href=${eventAddress(appended)}>version ${appended.version} of ${visibleName(appended.stream)}</a>`;
    return appended.isDuplicate
      ? html`<p class="notice">This event is already stored as ${event}. Change a value to append another one.</p>`
      : html`<p class="notice done">Appended as ${event}.</p>`;
  }

  return () => html`
    <form class="card editor" @submit=${onSubmit(send)}>
      <h2>Append an event</h2>
      <div class="row">
        ${input({ name: 'stream', label: 'Stream' }, parameters.stream)}
        ${input({ name: 'key', label: 'Partition key', hint: 'the stream', isOptional: true }, parameters.key)}
        ${input({ name: 'expect', label: 'Expected version', hint: 'any; a number, or new', isOptional: true }, '')}
      </div>
      <div class="row">
        ${input({ name: 'type', label: 'Type' }, '')}
        ${input({ name: 'schema', label: 'Schema id', hint: 'none', isOptional: true }, '')}
      </div>
      ${textArea('Data, as JSON', 'data', { hint: '{"amount": 250}', rows: 9, isRequired: true })}
      <div class="row">
        ${textArea('Metadata, as a JSON object', 'metadata', { hint: 'none', rows: 3 })}
        ${textArea('Tags, one on each line', 'tags', { hint: 'key=value', rows: 3 })}
      </div>
      <div><button id="append" class="primary">Append</button> <small>Subscribers and groups get the event at once. It cannot be changed.</small></div>
      <div id="outcome" aria-live="polite">${outcome()}</div>
    </form>`;
}
