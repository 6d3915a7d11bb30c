// Erasing events after a dry run, and the receipt. The selection stays out of the address, since a tag can be personal.
import { html, nothing } from '../template.js';
import { ask, poll } from '../api.js';
import { counted, partitionName, sentence, time } from '../format.js';
import { badge, confirmation, errorNotice, input, link, onSubmit, table } from '../widgets.js';

/**
 * @typedef {{ node: string, state: keyof typeof STATES, storage: string | null, pendingPartitions: number[] }} NodeState
 * @typedef {{ time: string, finished: boolean, nodes: NodeState[], outOfReach: string[] }} Receipt
 * @typedef {{ dryRun: boolean, events: number, streams: number, exampleStreams: string[], partlyErasedStreams?: string[], lowerBound: boolean }} Result
 * @typedef {Record<string, string | boolean>} Values
 * @typedef {{ request?: Values, busy?: boolean, error?: Error, result?: Result }} Run
 */

const ONE_KEY = { name: 'partitionKey', label: 'Partition key', hint: 'all keys', isOptional: true };

const SELECTIONS = [
  { id: 'stream', title: 'By stream', fields: [{ name: 'stream', label: 'Stream' }, { ...ONE_KEY, hint: 'the stream' }] },
  { id: 'key', title: 'By partition key', fields: [{ name: 'key', label: 'Partition key' }] },
  { id: 'tag', title: 'By tag', fields: [{ name: 'tagKey', label: 'Key of the tag' }, { name: 'tagValue', label: 'Value' }, ONE_KEY] },
  { id: 'event', title: 'By id', fields: [{ name: 'id', label: 'Event id' }, ONE_KEY] },
];

const STATES = {
  finished: ['good', 'It has destroyed all erased content.'],
  pending: ['warning', 'It is catching up, or still destroying content.'],
  unreachable: ['warning', 'It has not answered, and continues when it returns.'],
  unsupported: ['critical', 'Its storage cannot erase. It hides the content, but keeps it.'],
};

/** @type {[string, (node: NodeState) => unknown, string?][]} */
const COLUMNS = [
  ['Node', (each) => each.node],
  ['State', (each) => badge(each.state, STATES[each.state][0])],
  ['Storage', (each) => each.storage ?? '–'],
  ['Pending partitions', (each) => each.pendingPartitions.map(partitionName).join(', ') || '–'],
  ['Meaning', (each) => STATES[each.state][1], 'wide'],
];

/**
 * @param {{ parameters: Record<string, string>, session: { mayErase: boolean }, signal: AbortSignal, update: () => void }} context
 */
export function erasure({ parameters, session, signal, update }) {
  const selection = SELECTIONS.find(({ id }) => id === parameters.by) ?? SELECTIONS[0];
  /** @type {Run} */
  let run = {};
  let receipt = {};
  /** @type {AbortController | undefined} */
  let polling;

  /** Begins anew, so that a receipt from before an erasure is never shown as its own. */
  function watchReceipt() {
    polling?.abort();
    polling = new AbortController();
    receipt = poll('receipt', {}, 3000, { signal: AbortSignal.any([signal, polling.signal]), update });
  }

  /** @param {Values} request */
  async function send(request) {
    run = { request, busy: true };
    update();
    run = await ask('erase', request).then((result) => ({ request, result }), (error) => ({ request, error }));
    if (request.execute) watchReceipt();
    update();
    document.getElementById('outcome')?.focus();
  }

  /** @param {Values} values */
  const dryRun = (values) => send({ ...values, by: selection.id });
  const execute = () => send({ ...run.request, execute: true });
  const mayExecute = () => run.result?.dryRun && (run.result.events || run.result.lowerBound);

  function discardDryRun() {
    run = {};
    update();
  }

  const form = () => html`
    <div class="operations">
      <nav aria-label="Events to erase">
        <small>Erase</small>
        ${SELECTIONS.map(({ id, title }) => html`
          <a href=${link('erasure', { by: id })} aria-current=${id === selection.id ? 'page' : nothing}>${title}</a>`)}
      </nav>
      <section class="card">
        <h2>Erase events ${selection.title.toLowerCase()}</h2>
        <p>Destroys the data, metadata and tags of events on all replicas. Readers get placeholders instead. To free space, trim.</p>
        <form @submit=${onSubmit(dryRun)} @input=${discardDryRun}>
          <fieldset ?disabled=${run.busy}>
            ${selection.fields.map((each) => input(each, selection.id === 'event' ? parameters[each.name] : ''))}
            <button id="dry-run" class=${run.result ? '' : 'primary'}>Dry run</button>
          </fieldset>
        </form>
        <div id="outcome" tabindex="-1" aria-live="polite">
          ${outcome(run)}
          ${mayExecute() ? confirmation({ title: 'Erase', isFinal: true }, execute) : nothing}
        </div>
      </section>
    </div>`;

  watchReceipt();
  return () => html`${session.mayErase ? form() : nothing} ${receiptCard(receipt)}`;
}

/** @param {Run} run */
function outcome({ request, busy, error, result }) {
  if (busy) return html`<p class="notice">Running…</p>`;
  if (error) return html`${errorNotice(error)} ${request?.execute ? html`<p>Some events may be erased. Repeat it for the rest.</p>` : nothing}`;
  if (!result) return nothing;
  const { dryRun, events, streams, exampleStreams, partlyErasedStreams, lowerBound } = result;
  const amount = `${lowerBound ? 'At least ' : ''}${counted(events, 'event')} in ${counted(streams, 'stream')}`;
  return html`
    <div class="notice ${dryRun ? '' : 'good'}">
      <h3>${dryRun ? 'Dry run: nothing has changed yet' : 'Done'}</h3>
      ${amount} ${dryRun ? 'would be erased' : 'erased'}${streams > exampleStreams.length ? ', such as:' : '.'}
      <ul>${exampleStreams.map((stream) => html`<li>${stream}</li>`)}</ul>
    </div>
    ${partlyErasedStreams ? html`<p>Left partly erased, so that their states fail to load unless the application allows that: ${partlyErasedStreams.join(', ')}</p>` : nothing}
    ${dryRun ? nothing : html`<p>Earlier backups keep them until you run <code>ridgeline backup scrub</code>.</p>`}`;
}

/**
 * After an error, the last receipt is hidden, since it may be from before an erasure.
 * @param {{ answer?: Receipt, error?: Error }} receipt
 */
const receiptCard = ({ answer, error }) => error ? errorNotice(error) : html`
  <section id="receipt" class="card">
    <div class="heading">
      <h2>Receipt</h2>
      ${answer ? html`<span>
        ${answer.finished ? badge('All erasures are finished', 'good') : badge('Not finished', 'warning')} <small>${time(answer.time)}</small>
      </span>` : nothing}
    </div>
    ${table('Nodes', COLUMNS, answer?.nodes)}
    ${answer ? html`<h3>Out of reach</h3><ul>${answer.outOfReach.map((place) => html`<li>${sentence(place)}</li>`)}</ul>` : nothing}
  </section>`;
