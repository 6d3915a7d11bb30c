// Erasing events after a dry run, and the receipt. The selection stays out of the address, since a tag can be personal.
import { html, nothing } from '../template.js';
import { actions, list } from '../action.js';
import { poll } from '../api.js';
import { counted, partitionName, sentence, time, visibleName } from '../format.js';
import { badge, errorNotice, input, link, onSubmit, table } from '../widgets.js';

/** @import { Result as ActionResult, Run } from '../action.js' */
/** @import { Context } from '../types.js' */
/**
 * @typedef {{ node: string, state: keyof typeof STATES, storage: string | null, pendingPartitions: number[] }} NodeState
 * @typedef {{ time: string, finished: boolean, nodes: NodeState[], outOfReach: string[] }} Receipt
 * @typedef {ActionResult & { events: number, streams: number, exampleStreams: string[], partlyErasedStreams?: string[], lowerBound: boolean }} Result
 */

const ONE_KEY = { name: 'partitionKey', label: 'Partition key', hint: 'all keys', isOptional: true };

const SELECTIONS = [
  { id: 'stream', title: 'By stream', fields: [{ name: 'stream', label: 'Stream' }, { ...ONE_KEY, hint: 'that of the stream' }] },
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

/** @param {Context} context */
export function erasure(context) {
  const { parameters, session, signal } = context;
  const selection = SELECTIONS.find(({ id }) => id === parameters.by) ?? SELECTIONS[0];
  let receipt = {};
  let isErasureInDoubt = false;
  /** @type {AbortController | undefined} */
  let polling;

  /** Begins anew, so that a receipt from before an erasure is never shown as its own. */
  function watchReceipt() {
    polling?.abort();
    polling = new AbortController();
    receipt = poll('receipt', {}, 3000, { ...context, signal: AbortSignal.any([signal, polling.signal]) });
  }

  /** @param {Run<Result>} ended */
  function onEnded({ request, result, error }) {
    if (request?.execute || (isErasureInDoubt && result?.changes === false)) {
      isErasureInDoubt = Boolean(error);
      watchReceipt();
    } else if (error?.key && !request?.partitionKey) {
      useKey(error.key);
    }
  }

  /**
   * Repeats the dry run of a stream under the key that it has.
   * @param {string} key
   */
  function useKey(key) {
    setTimeout(() => {
      const field = document.querySelector('[name=partitionKey]');
      if (signal.aborted || !(field instanceof HTMLInputElement)) return;
      field.value = key;
      field.form?.requestSubmit();
    });
  }

  const action = actions('erase', context, onEnded);
  /** @param {Record<string, string>} values */
  const dryRun = (values) => action.send({ ...values, by: selection.id });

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
        <form @submit=${onSubmit(dryRun)} @input=${action.discard}>
          <fieldset ?disabled=${action.run.busy}>
            ${selection.fields.map((each) => input(each, selection.id === 'event' ? parameters[each.name] : ''))}
            <button id="dry-run" class=${action.run.result ? '' : 'primary'}>Dry run</button>
          </fieldset>
        </form>
        ${action.outcome({ title: 'Erase', isFinal: true, ifLost: 'Repeat it to erase whatever is left.', describe })}
      </section>
    </div>`;

  watchReceipt();
  // The receipt knows nothing of an erasure that has not reached the cluster.
  const hasReceipt = () => !isErasureInDoubt && !(action.run.busy && action.run.request?.execute);
  return () => html`${session.mayErase ? form() : nothing} ${hasReceipt() ? receiptCard(receipt) : nothing}`;
}

/** @param {Result} result */
function describe({ dryRun, changes, events, streams, exampleStreams, partlyErasedStreams, lowerBound }) {
  if (!changes) return 'Nothing matches, or it is erased already.';
  const amount = `${lowerBound ? 'At least ' : ''}${counted(events, 'record')} in ${counted(streams, 'stream')}`;
  return html`
    ${amount} ${dryRun ? 'would be erased' : 'erased'}${streams > exampleStreams.length ? ', such as:' : '.'}
    ${list(exampleStreams.map(visibleName))}
    <p><small>Records are the events, and their timers, snapshots and stream metadata.</small></p>
    ${partlyErasedStreams ? html`<p>Left partly erased, so that their states fail to load unless the application allows that: ${partlyErasedStreams.map(visibleName).join(', ')}</p>` : nothing}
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
