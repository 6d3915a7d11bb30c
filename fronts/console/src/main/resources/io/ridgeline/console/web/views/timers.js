// The pending timers, and the operations on them.
import { html, nothing } from '../template.js';
import { actions } from '../action.js';
import { search } from '../api.js';
import { streamName, streamParameters } from '../event-links.js';
import { time, visibleName } from '../format.js';
import { badge, claim, errorNotice, field, link, loading, searchResults, submitTo } from '../widgets.js';

/** @import { Column, Context, Failure } from '../types.js' */
/** @typedef {{stream: string, partitionKey: string, name: string, id: string, type: string, dueAt: string, due: boolean, paused: boolean}} Timer */
/** @typedef {{items: Timer[], next: object | null, at?: number, busy?: boolean, error?: Failure, more: () => void}} Found */

const PANEL_TIMERS_MAX = 10;

/** @type {Record<string, string>} */
const TITLES = { 'timer-fire': 'Fire the timer', 'timer-cancel': 'Cancel the timer', 'timer-resume': 'Resume all timers' };

/** @param {Found} found */
const earliestFirst = ({ items }) => items.toSorted((one, other) => Date.parse(one.dueAt) - Date.parse(other.dueAt));

/** @param {Timer} timer */
const state = ({ due, paused }) => html`${due ? badge('due', 'warning') : nothing} ${paused ? badge('paused', 'warning') : nothing}`;

/** @param {Context} context */
export function timers(context) {
  const { session, parameters: { stream = '', key = '', due = '' } } = context;
  /** @returns {Found} */
  const list = () => search('timers', { stream, key, due }, context);
  let found = list();
  const action = actions('operation', context, ({ request, result }) => {
    if (!request?.execute && result?.changes) return;
    context.memory.clear();
    found = list();
  });
  const { button } = action;

  /** @param {Timer} timer */
  function buttons(timer) {
    const target = { ...streamParameters(timer), name: timer.name, id: timer.id };
    return html`
      <div class="actions">
        ${button('Fire…', { ...target, operation: 'timer-fire' })} ${button('Cancel…', { ...target, operation: 'timer-cancel' })}
      </div>`;
  }

  /** @type {Column<Timer>[]} */
  const columns = [
    ['Stream', (each) => streamName(each, session.mayRead)],
    ['Name', (each) => visibleName(each.name)],
    ['Event', (each) => each.type],
    ['Due at', (each) => html`${time(each.dueAt)} ${state(each)}`],
  ];
  if (session.mayOperate) columns.push(['Actions', buttons, 'pinned']);

  /**
   * @param {string} text
   * @param {string} value
   */
  const tab = (text, value) => html`<a href=${link('timers', { stream, key, due: value })} aria-current=${due === value ? 'true' : nothing}>${text}</a>`;

  return () => html`
    <nav class="tabs" aria-label="Timers">${tab('All pending', '')} ${tab('Due', 'true')}</nav>
    <form class="filters" role="search" @submit=${submitTo('timers')}>
      ${field('Stream', 'stream', stream, 'all streams')}
      ${field('Partition key', 'key', key, 'any key')}
      <button class="primary" name="due" value=${due}>Search</button>
      ${session.mayOperate && !session.prefixes.length ? button('Resume all…', { operation: 'timer-resume' }) : nothing}
    </form>
    ${action.outcome({ title: TITLES[String(action.run.request?.operation)], isFinal: true })}
    ${searchResults('Timers', columns, { at: 0, busy: false, error: null, ...found, items: earliestFirst(found) })}
    <small>The earliest first${found.next ? ', among those that are loaded' : ''}.</small>`;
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
      ${found.items.length || found.error ? nothing : found.next ? loading() : html`<p>${claim('None are pending.')}</p>`}
    </div>`;
}
