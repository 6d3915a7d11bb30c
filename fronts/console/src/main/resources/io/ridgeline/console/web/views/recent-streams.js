// The streams that were appended to most recently, found by scanning the newest events.
import { html, nothing } from '../template.js';
import { eventAddress, streamLink, typeOf } from '../event-links.js';
import { time } from '../format.js';
import { ITEMS_PER_RUN, scanProgress, startScan } from '../scan.js';
import { table } from '../widgets.js';

/** @import { Column, Context, EventRow } from '../types.js' */

/** @type {Column<EventRow>[]} */
const COLUMNS = [
  ['Stream', streamLink],
  ['Last event happened', (event) => time(event.created)],
  ['Last version', (event) => event.version, 'number'],
  ['Last event', (event) => html`<a href=${eventAddress(event)}>${typeOf(event)}</a>`],
  ['Data', (event) => html`<code>${event.preview}</code>`, 'preview'],
];

/** @param {Context} context */
export function recentStreams(context) {
  const { prefix = '' } = context.parameters;
  /** @type {Map<string, EventRow>} */
  const newest = new Map();

  /** @param {EventRow} event */
  function add(event) {
    const stream = JSON.stringify([event.stream, event.partitionKey]);
    if (newest.has(stream)) return false;
    newest.set(stream, event);
    return true;
  }

  // A step can repeat every stream that the page has, and must still have room for new ones.
  const parameters = () => ({ prefix, items: String(newest.size + ITEMS_PER_RUN) });
  const scan = startScan('recent', { parameters, add }, context);
  return () => html`
    <section class="card">
      ${scanProgress(scan, 'stream', 'backward')}
      ${newest.size ? table('Recently changed streams', COLUMNS, [...newest.values()]) : nothing}
    </section>`;
}
