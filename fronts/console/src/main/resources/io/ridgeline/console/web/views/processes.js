// The processes, and one of their instances with its events, timers and failures.
import { html, nothing } from '../template.js';
import { actions } from '../action.js';
import { poll } from '../api.js';
import { eventAddress, typeOf } from '../event-links.js';
import { sentence, time } from '../format.js';
import { badge, errorNotice, facts, field, link, submitTo, table } from '../widgets.js';

/** @import { Column, Context, EventRow, Loaded } from '../types.js' */
/** @typedef {{key: string | null, step: string, stream: string, attempts: number, parkedAt: string, lastError: string}} Parked */
/** @typedef {{process: string, state: string, runners: number, parked: number, lagSeconds: number, problems: string[], failures: Parked[]}} Process */
/** @typedef {{name: string, type: string, dueAt: string, paused: boolean}} Timer */
/** @typedef {{state: string, mayRead: boolean, events: EventRow[], hasOlderEvents: boolean, timers: Timer[], failures: Parked[], problems: string[]}} Instance */

const POLL_MILLIS = 2000;

/** @type {Record<string, string>} */
const TONES = { RUNNING: 'good', ACTIVE: 'good', STOPPED: 'critical', PARKED: 'critical', PAUSED: 'warning', NO_MEMBERS: 'warning' };

/** @param {{state: string}} subject */
const stateBadge = ({ state }) => badge(state.toLowerCase().replace('_', ' '), TONES[state]);

/** @param {{problems: string[]} | undefined} subject */
const problems = (subject) => subject?.problems.map((text) => html`<p class="notice warning">${sentence(text)}.</p>`);

/** @param {Context} context */
export function processes(context) {
  const { process, key } = context.parameters;
  if (!process) return list(context);
  return key ? instance(context) : oneProcess(context);
}

/** @param {Context} context */
function list(context) {
  /** @type {Loaded<{items: Process[]}>} */
  const found = poll('processes', {}, POLL_MILLIS, context);
  /** @type {Column<Process>[]} */
  const columns = [
    ['Process', (each) => html`<a href=${link('processes', { process: each.process })}>${each.process}</a>`],
    ['State', stateBadge],
    ['Runners', (each) => each.runners],
    ['Lag', (each) => `${Math.round(each.lagSeconds)} s`],
    ['Parked', (each) => each.parked],
  ];
  return () => html`
    ${errorNotice(found.error)}
    <section class="card">${table('Processes', columns, found.answer?.items, 'No process has run yet.')}</section>`;
}

/**
 * Shows failures, and lets an operator retry them.
 * @param {Context} context
 */
function failures({ parameters: { process, key = '' }, session, update }) {
  const action = actions('operation', { update });
  /** @type {Column<Parked>[]} */
  const columns = [
    ['Instance', (each) => (each.key === null ? `an input in ${each.stream}` : html`<a href=${link('processes', { process, key: each.key })}>${each.key}</a>`)],
    ['Failed step', (each) => each.step],
    ['Attempts', (each) => each.attempts],
    ['Parked at', (each) => time(each.parkedAt)],
    ['Error', (each) => each.lastError],
  ];
  /** @param {Parked[]} rows */
  return (rows) => html`
    <section class="card" id="failures">
      <h2>Failures</h2>
      ${action.outcome({ title: 'Retry' })}
      ${table('Failures', columns, rows, 'Nothing is parked.')}
      ${session.mayOperate && rows.length ? html`<p>${action.button(key ? 'Retry' : 'Retry all', { operation: 'process-retry', process, key, execute: true })}</p>` : nothing}
    </section>`;
}

/** @param {Context} context */
const keyForm = ({ parameters: { process, key = '' } }) => html`
  <p><a href=${link('processes')}>Processes</a> / <a href=${link('processes', { process })}>${process}</a></p>
  <form class="filters" role="search" @submit=${submitTo('processes')}>
    ${field('Key of an instance', 'key', key)}
    <button class="primary" name="process" value=${process}>Show</button>
  </form>`;

/** @param {Context} context */
function oneProcess(context) {
  /** @type {Loaded<Process>} */
  const found = poll('process', { process: context.parameters.process }, POLL_MILLIS, context);
  const parked = failures(context);
  return () => html`
    ${keyForm(context)} ${errorNotice(found.error)}
    ${found.answer ? html`
      ${facts([['State', stateBadge(found.answer)], ['Runners', found.answer.runners], ['Parked', found.answer.parked]])}
      ${problems(found.answer)} ${parked(found.answer.failures)}` : nothing}`;
}

/** @param {Context} context */
function instance(context) {
  const { process, key } = context.parameters;
  /** @type {Loaded<Instance>} */
  const found = poll('instance', { process, key }, POLL_MILLIS, context);
  const parked = failures(context);
  /** @type {Column<EventRow>[]} */
  const events = [
    ['Time', (each) => time(each.created)],
    ['Event', (each) => html`<a href=${eventAddress(each)}>${typeOf(each)}</a>`],
    ['Data', (each) => html`<code>${each.preview}</code>`],
  ];
  /** @type {Column<Timer>[]} */
  const timers = [
    ['Name', (each) => each.name],
    ['Event', (each) => each.type],
    ['Due at', (each) => html`${time(each.dueAt)} ${each.paused ? badge('paused', 'warning') : nothing}`],
  ];
  return () => html`
    ${keyForm(context)} ${errorNotice(found.error)}
    ${found.answer ? html`
      ${facts([['State', stateBadge(found.answer)]])} ${problems(found.answer)} ${parked(found.answer.failures)}
      <section class="card" id="timers"><h2>Timers</h2>${table('Timers', timers, found.answer.timers, 'None are pending.')}</section>
      <section class="card" id="events">
        <h2>Events</h2>
        ${found.answer.hasOlderEvents ? html`<p><small>Older events are left out.</small></p>` : nothing}
        ${table('Events', events, found.answer.events, found.answer.mayRead ? 'It has no events.' : 'The events need the role reader.')}
      </section>` : nothing}`;
}
