// The pending timers, and the operations on them.
import { html, nothing } from '../template.js';
import { ask, search } from '../api.js';
import { streamLink, streamParameters } from '../event-links.js';
import { sentence, time } from '../format.js';
import { badge, errorNotice, field, link, onSubmit, placeholder, searchResults, submitTo } from '../widgets.js';

/** @import { Column, Context, Failure } from '../types.js' */
/** @typedef {{stream: string, partitionKey: string, name: string, id: string, type: string, dueAt: string, due: boolean, paused: boolean}} Timer */
/** @typedef {{items: Timer[], next: object | null, busy?: boolean, error?: Failure, more: () => void}} Found */
/** @typedef {{operation: string} & Record<string, string | boolean>} Operation */
/** @typedef {{request?: Operation, busy?: boolean, error?: Failure, result?: {dryRun: boolean, steps: string[], problems: string[]}}} Run */

const PANEL_TIMERS_MAX = 10;

/** @param {Found} found */
const earliestFirst = ({ items }) => items.toSorted((one, other) => Date.parse(one.dueAt) - Date.parse(other.dueAt));

/** @param {Timer} timer */
const state = ({ due, paused }) => html`${due ? badge('due', 'warning') : nothing} ${paused ? badge('paused', 'warning') : nothing}`;

/** @param {Context} context */
export function timers(context) {
  const { session, update, parameters: { stream = '', key = '', due = '' } } = context;
  /** @returns {Found} */
  const list = () => search('timers', { stream, key, due }, context);
  let found = list();
  /** @type {Run} */
  let run = {};

  /** @param {Operation} request */
  async function send(request) {
    run = { request, busy: true };
    update();
    run = await ask('operation', request).then((result) => ({ request, result }), (error) => ({ request, error }));
    if (request.execute || run.result?.problems.length) found = list();
    update();
    document.getElementById('outcome')?.focus();
  }

  function close() {
    run = {};
    update();
  }

  /**
   * @param {string} text
   * @param {Operation} request
   */
  const button = (text, request) => html`
    <button type="button" name=${request.operation} ?disabled=${run.busy} @click=${() => send(request)}>${text}</button>`;

  /** @param {Timer} timer */
  function actions(timer) {
    const target = { ...streamParameters(timer), name: timer.name, id: timer.id };
    return html`
      <div class="actions">
        ${button('Fire…', { ...target, operation: 'timer-fire' })} ${button('Cancel…', { ...target, operation: 'timer-cancel' })}
      </div>`;
  }

  /** @type {Column<Timer>[]} */
  const columns = [
    ['Stream', (each) => (session.mayRead ? streamLink(each) : html`${each.stream} ${each.partitionKey === each.stream ? nothing : html`<small>key ${each.partitionKey}</small>`}`)],
    ['Name', (each) => each.name],
    ['Event', (each) => each.type],
    ['Due at', (each) => html`${time(each.dueAt)} ${state(each)}`],
  ];
  if (session.mayOperate) columns.push(['Actions', actions]);

  /**
   * @param {string} text
   * @param {string} value
   */
  const tab = (text, value) => html`<a href=${link('timers', { stream, key, due: value })} aria-current=${due === value ? 'true' : nothing}>${text}</a>`;

  return () => html`
    <nav class="tabs" aria-label="Timers">${tab('All pending', '')} ${tab('Due', 'true')}</nav>
    <form class="filters" role="search" @submit=${submitTo('timers')}>
      ${field('Stream', 'stream', stream, 'all streams')}
      ${field('Partition key', 'key', key, 'the stream')}
      <button class="primary" name="due" value=${due}>Search</button>
      ${session.mayOperate && !session.prefixes.length ? button('Resume all…', { operation: 'timer-resume' }) : nothing}
    </form>
    <div id="outcome" tabindex="-1" aria-live="polite">${outcome(run, send, close)}</div>
    ${searchResults('Timers', columns, { busy: false, error: null, ...found, items: earliestFirst(found) })}
    <small>The earliest first${found.next ? ', among those that are loaded' : ''}.</small>`;
}

/**
 * Shows the result of an operation. After a dry run, it asks for a confirmation.
 * @param {Run} run
 * @param {(request: Operation) => void} send
 * @param {() => void} close
 */
function outcome({ request, busy, error, result }, send, close) {
  if (busy) return html`<p class="notice">Running…</p>`;
  if (!request || !result) return errorNotice(error);
  if (result.problems.length) return result.problems.map((text) => html`<p class="notice warning">${sentence(text)}.</p>`);
  const steps = html`<ul>${result.steps.map((text) => html`<li>${text}</li>`)}</ul>`;
  if (!result.dryRun) return html`<div class="notice good"><h3>Done</h3>${steps}</div>`;
  const title = { 'timer-fire': 'Fire the timer', 'timer-cancel': 'Cancel the timer' }[request.operation] ?? 'Resume all timers';
  return html`
    <form class="notice" @submit=${onSubmit(() => send({ ...request, execute: true }))}>
      <div><h3>Dry run: nothing has changed yet</h3>${steps}</div>
      <label class="flag"><input id="understood" type="checkbox" required>I understand that this cannot be undone.</label>
      <div class="actions">
        <button id="execute" class="danger">${title}</button>
        <button type="button" @click=${close}>Back</button>
      </div>
    </form>`;
}

/**
 * Shows the earliest timers of a stream, for its panel.
 * @param {Context} context
 */
export function timersOfStream(context) {
  const { stream, key = '' } = context.parameters;
  /** @type {Found} */
  const found = search('timers', { stream, key }, context);
  return () => html`
    <div id="timers">
      <h3><a href=${link('timers', { stream, key })}>Timers</a></h3>
      ${errorNotice(found.error)}
      ${earliestFirst(found).slice(0, PANEL_TIMERS_MAX).map((each) => html`
        <p><code>${each.name}</code> appends ${each.type} at ${time(each.dueAt)} ${state(each)}</p>`)}
      ${found.items.length > PANEL_TIMERS_MAX ? html`<p><small>It has more timers.</small></p>` : nothing}
      ${found.items.length || found.error ? nothing : found.next ? placeholder('Loading…') : html`<p>None are pending.</p>`}
    </div>`;
}
