// Searches without an index: the page requests one short step after the other, shows the progress, and can stop at any time.
import { html, nothing } from './template.js';
import { ask } from './api.js';
import { counted, time } from './format.js';
import { isTrusted, markAnswered } from './freshness.js';
import { errorNotice } from './widgets.js';

/** @import { Context, Failure } from './types.js' */

const EVENTS_PER_RUN = 1_000_000;
const STEPS_PER_RUN = 200;
export const ITEMS_PER_RUN = 50;

/**
 * @typedef {object} Scan
 * @property {'running' | 'paused' | 'stopped' | 'complete' | 'full'} state
 * @property {number} found
 * @property {number} scanned
 * @property {number} undecoded
 * @property {string | null} reached the commit time of the last event that was scanned
 * @property {number} [at]
 * @property {string} [doubt]
 * @property {Failure} [error]
 * @property {() => Promise<void>} run
 * @property {() => void} stop
 */

/**
 * @template T
 * @typedef {{items: T[], scanned: number, undecoded?: number, reached: string | null, next: Record<string, string> | null}} Step
 */

/**
 * Starts a scan, which pauses after it has found or scanned enough.
 * @template T
 * @param {string} name of the request
 * @param {object} options
 * @param {() => Record<string, string>} options.parameters is called for each step
 * @param {(item: T) => boolean} options.add takes an item, and tells whether it is new
 * @param {number} [options.itemsMax] ends the scan for good
 * @param {() => Record<string, string> | null} [options.again] returns the start of a further pass, once one has ended
 * @param {Context} context
 * @returns {Scan}
 */
export function startScan(name, { parameters, add, itemsMax = 1000, again = () => null }, { signal, update, track, memory }) {
  let stopper = new AbortController();
  /** @type {Record<string, string> | null} */
  let next = {};
  /** @type {Scan} */
  const scan = { state: 'paused', found: 0, scanned: 0, undecoded: 0, reached: null, run, stop: () => stopper.abort() };

  track(name, scan);
  const remembered = /** @type {{answers: Step<T>[], at?: number, doubt?: string}} */ (memory.get(name) ?? { answers: [] });
  memory.set(name, remembered);

  /** @param {Step<T>} answer */
  function take(answer) {
    for (const item of answer.items) {
      if (add(item)) scan.found++;
    }
    scan.scanned += answer.scanned;
    scan.undecoded += answer.undecoded ?? 0;
    scan.reached = answer.reached ?? scan.reached;
    next = answer.next ?? again();
  }

  async function step() {
    const answer = await ask(name, { ...parameters(), ...next }, AbortSignal.any([signal, stopper.signal]));
    take(answer);
    markAnswered(scan);
    remembered.answers.push(answer);
    Object.assign(remembered, { at: scan.at, doubt: scan.doubt });
  }

  function pause() {
    if (!next) scan.state = 'complete';
    else scan.state = scan.found < itemsMax ? 'paused' : 'full';
  }

  async function run() {
    if (scan.state === 'running') return;
    const wanted = Math.min(scan.found + ITEMS_PER_RUN, itemsMax);
    const limit = scan.scanned + EVENTS_PER_RUN;
    stopper = new AbortController();
    Object.assign(scan, { state: 'running', error: undefined });
    try {
      for (let steps = 0; next && scan.found < wanted && scan.scanned < limit && steps < STEPS_PER_RUN; steps++) {
        update();
        await step();
      }
      pause();
    } catch (error) {
      scan.state = 'stopped';
      if (stopper.signal.aborted) scan.at ??= Date.now();
      else scan.error = /** @type {Failure} */ (error);
    }
    update();
  }

  if (remembered.at) {
    remembered.answers.forEach(take);
    Object.assign(scan, { at: remembered.at, doubt: remembered.doubt });
    pause();
  } else {
    run();
  }
  return scan;
}

const STATES = { running: 'Searching…', paused: 'Paused.', stopped: 'Stopped.', complete: 'Finished.', full: 'This is all that the page can show.' };

/** @param {number} events */
export const undecodedNote = (events) =>
  events ? html`<small>${counted(events, 'event')} could not be decoded; only the raw bytes were searched.</small>` : nothing;

/**
 * Tells how far a scan has looked, with the button that stops or continues it.
 * @param {Scan} scan
 * @param {string} noun for the things that it finds
 * @param {'backward' | 'forward'} direction
 */
export function scanProgress(scan, noun, direction) {
  const { state, found, scanned, reached, undecoded } = scan;
  if (scan.error && !scan.at) return errorNotice(scan.error);
  const isForward = direction === 'forward';
  let extent = reached ? `, ${isForward ? 'up' : 'back'} to ${time(reached)}` : '';
  if (state === 'complete') extent = isForward ? ', up to the newest' : ', back to the oldest';
  const isRunning = state === 'running';
  return html`
    ${errorNotice(scan.error)}
    <div id="scan" class="heading">
      <span>
        ${isRunning ? html`<progress aria-label="Searching"></progress>` : nothing}
        <strong role="status">${state === 'complete' && !isTrusted() ? 'There may be more.' : STATES[state]}</strong>
        ${counted(found, noun)} in ${counted(scanned, 'event')}${extent}.
        ${undecodedNote(undecoded)}
      </span>
      ${state === 'complete' || state === 'full' ? nothing : html`
        <button @click=${isRunning ? scan.stop : scan.run}>${isRunning ? 'Stop' : 'Continue'}</button>`}
    </div>`;
}
