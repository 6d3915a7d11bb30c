// The live tail: new events as they arrive. After any interruption, it resumes where it was.
import { html, nothing } from './template.js';
import { lines } from './api.js';
import { counted, time } from './format.js';
import { isTrusted, markAnswered } from './freshness.js';
import { undecodedNote } from './scan.js';
import { badge, errorNotice, table } from './widgets.js';

/** @import { Column, Context, EventRow, Failure, Source } from './types.js' */

const EVENTS_MAX = 200;
const LINE_MILLIS = 250;
const RETRY_MILLIS = 1000;

/** Another attempt would fail in the same way. */
const FINAL = ['INVALID_REQUEST', 'TOO_LARGE', 'UNAUTHENTICATED', 'PERMISSION_DENIED', 'NOT_FOUND', 'STREAM_DELETED', 'HISTORY_MISMATCH', 'WRONG_CLUSTER'];

/** @param {EventRow} event */
const placeOf = ({ partition, sequence }) => `${partition}:${sequence}`;

/**
 * @param {Column<EventRow>[]} columns
 * @param {Context} context
 */
export function liveTail(columns, { parameters, signal, update, track }) {
  /** @type {Source} */
  const source = {};
  track('tail', source);
  /** @type {'connecting' | 'live' | 'waiting for a quorum' | 'interrupted' | 'stopped'} */
  let state = 'connecting';
  let stopper = new AbortController();
  /** @type {EventRow[]} */
  let items = [];
  const counts = { omitted: 0, undecoded: 0 };
  let after = '';
  /** The tail has all events from this time on. */
  let since = 0;

  /** Returns whether the node has ended the tail for good. */
  async function readLines() {
    const before = { ...counts };
    for await (const line of lines('tail', { ...parameters, after }, AbortSignal.any([signal, stopper.signal]))) {
      const known = new Set(items.map(placeOf));
      items = [...line.items.filter((/** @type {EventRow} */ each) => !known.has(placeOf(each))).reverse(), ...items].slice(0, EVENTS_MAX);
      Object.assign(counts, { omitted: before.omitted + line.omitted, undecoded: before.undecoded + line.undecoded });
      after = line.position ?? after;
      if (line.stalled.length) state = 'waiting for a quorum';
      else state = line.live ? 'live' : 'connecting';
      if (line.position) since ||= Date.now();
      if (state === 'live') markAnswered(source);
      update();
      if (line.isOver) return true;
    }
    return false;
  }

  async function follow() {
    const own = stopper = new AbortController();
    Object.assign(source, { pauseMillis: LINE_MILLIS, error: undefined });
    state = 'connecting';
    update();
    while (!signal.aborted && !own.signal.aborted) {
      try {
        if (await readLines()) break;
      } catch (error) {
        if (own.signal.aborted) return;
        source.error = /** @type {Failure} */ (error);
        if (FINAL.includes(source.error.code ?? '')) break;
      }
      state = 'interrupted';
      update();
      await new Promise((resolve) => { setTimeout(resolve, RETRY_MILLIS); });
    }
    if (!own.signal.aborted) stop();
  }

  function stop() {
    stopper.abort();
    state = 'stopped';
    source.pauseMillis = undefined;
    update();
  }

  follow();
  return () => html`
    ${errorNotice(source.error)}
    <section class="card">
      <div class="heading">
        <span id="tail">
          ${state === 'live' && !isTrusted() ? badge('interrupted', 'warning') : badge(state, state === 'live' ? 'good' : 'warning')}
          ${since ? html`<small>since ${time(since)}</small>` : nothing}
          ${counts.omitted ? html`<small>Too fast to show: ${counted(counts.omitted, 'event')} left out. Narrow the filter.</small>` : nothing}
          ${undecodedNote(counts.undecoded)}
        </span>
        <button @click=${state === 'stopped' ? follow : stop}>${state === 'stopped' ? 'Continue' : 'Stop'}</button>
      </div>
      ${table('New events', columns, items, state === 'live' ? 'No new events yet.' : '')}
    </section>`;
}
