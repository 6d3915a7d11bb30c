// The requests that change something: each is sent once, and its outcome says what has really happened.
import { html, nothing } from './template.js';
import { ask } from './api.js';
import { withLocalTimes } from './format.js';
import { errorNotice, onSubmit } from './widgets.js';

/** @import { Context, Failure } from './types.js' */
/** @typedef {Record<string, string | number | boolean>} Request */
/** @typedef {{dryRun: boolean, changes: boolean, token: string, steps: string[], problems?: string[]}} Result */
/**
 * @template T
 * @typedef {{request?: Request, busy?: boolean, error?: Failure, result?: T}} Run
 */

/** A verification or an erasure can read everything. */
const ACTION_MILLIS = 600_000;

/** An action moves the page, so the rest of a double click would hit something else. */
const QUIET_MILLIS = 600;

let quietUntil = 0;

addEventListener('click', (event) => {
  const isControl = event.target instanceof Element && event.target.closest('a, button');
  if (isControl && event.detail > 0 && performance.now() < quietUntil) {
    event.preventDefault();
    event.stopPropagation();
  }
}, true);

/**
 * Runs the actions of a view, one at a time.
 * @template {Result} [T=Result]
 * @param {string} name of the request
 * @param {Pick<Context, 'update'>} context
 * @param {(run: Run<T>) => unknown} [onEnded] is awaited before the outcome is shown
 */
export function actions(name, { update }, onEnded) {
  /** @type {Run<T>} */
  let run = {};

  /** @param {Request} request */
  async function send(request) {
    if (run.busy) return;
    run = { request, busy: true };
    quietUntil = performance.now() + QUIET_MILLIS;
    update();
    /** @type {Run<T>} */
    const ended = await ask(name, request, undefined, ACTION_MILLIS).then((result) => ({ request, result }), (error) => ({ request, error }));
    if (request.execute) dispatchEvent(new Event('executed'));
    await onEnded?.(ended);
    run = ended;
    update();
    document.getElementById('outcome')?.focus();
  }

  function discard() {
    if (!run.busy) run = {};
    update();
  }

  const execute = () => send({ ...run.request, execute: true, token: run.result?.token ?? '' });

  /**
   * Shows the outcome. After a dry run with something to do, it asks for a confirmation.
   * @param {{title: string, isFinal?: boolean, ifLost?: string, describe?: (result: T) => unknown}} options
   */
  function outcome({ title, isFinal = false, ifLost = 'The audit records show whether it did.', describe = ({ steps }) => list(steps) }) {
    const { request, busy, error, result } = run;
    const problems = result?.problems ?? [];
    const isLost = request?.execute && error && (error.outcome === 'UNKNOWN' || !error.code);
    return html`
      <div id="outcome" tabindex="-1" aria-live="polite">
        ${busy ? html`<p class="notice">Running…</p>` : nothing}
        ${isLost ? html`<div class="notice warning"><h3>No answer</h3>The action may have taken effect. ${ifLost} <small>${error.message}</small></div>` : errorNotice(error)}
        ${problems.length ? html`<div class="notice warning"><h3>Problems</h3>${list(problems)}</div>` : nothing}
        ${result && (result.changes || !problems.length) ? html`
          <div class="notice ${result.changes && !result.dryRun && !problems.length ? 'done' : ''}"><h3>${heading(result)}</h3>${describe(result)}</div>` : nothing}
        ${result?.dryRun && result.changes ? html`
          <form class="confirmation" @submit=${onSubmit(execute)}>
            ${isFinal ? html`<label class="flag"><input id="understood" type="checkbox" required>I understand that this cannot be undone.</label>` : nothing}
            <div class="actions">
              <button id="execute" class=${isFinal ? 'danger' : 'primary'}>${title}</button>
              <button type="button" @click=${discard}>Back</button>
            </div>
          </form>` : nothing}
      </div>`;
  }

  /**
   * @param {string} text
   * @param {Request} request
   */
  const button = (text, request, isDisabled = false) => html`
    <button type="button" name=${request.operation} ?disabled=${run.busy || isDisabled} @click=${() => send(request)}>${text}</button>`;

  return { send, discard, outcome, button, get run() { return run; } };
}

/** @param {string[]} lines */
export const list = (lines) => html`<ul>${lines.map((text) => html`<li>${withLocalTimes(text)}</li>`)}</ul>`;

/** @param {Result} result */
function heading({ dryRun, changes, problems }) {
  if (!changes) return 'Nothing to do';
  if (dryRun) return 'Dry run: nothing has changed yet';
  return problems?.length ? 'Partly done' : 'Done';
}
