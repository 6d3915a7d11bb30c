// The consumer groups, and one of them with its members and parked streams.
import { html, nothing } from '../template.js';
import { actions, list as listOf } from '../action.js';
import { ask, poll } from '../api.js';
import { eventAddress, streamName } from '../event-links.js';
import { count, counted, duration, sentence, startOfTime, time } from '../format.js';
import { STARTS, onInput, startFields } from '../forms.js';
import { badge, errorNotice, facts, field, link, loading, onSubmit, submitTo, table } from '../widgets.js';

/**
 * @typedef {object} Group
 * @property {string} group
 * @property {string} mode
 * @property {string} [affinity]
 * @property {string} state
 * @property {string | null} pauseReason
 * @property {string | null} owner
 * @property {string[]} grants
 * @property {string | null} gap
 * @property {string | null} problem
 * @property {string | null} checkpointTime
 * @property {number | null} lagEvents
 * @property {number} lagSeconds
 * @property {number} stalledSeconds
 * @property {number} eventsPerSecond
 * @property {number | null} catchUpSeconds
 * @property {number} parkedStreams
 * @property {number} retryingStreams
 * @property {number} maxParked
 * @property {number} memberCount
 * @property {string} leader
 */
/** @typedef {Group & {projection: string, version: number}} Version */
/** @typedef {{member: string, node: string | null, share: number, generation: number, eventsInFlight: number, busySeconds: number, handledEvents: number}} Member */
/** @typedef {{stream: string, partitionKey: string, version: number, attempts: number, parkedAt: string, lastError: string}} Parked */
/** @typedef {Group & {selects: string, members: Member[], parked: Parked[], nextPage: string}} Details */
/** @import { Request } from '../action.js' */
/** @import { Column, Context } from '../types.js' */

const POLL_MILLIS = 1000;
const LIST_POLL_MILLIS = 2000;
const STALLED_SECONDS = 10;
const BEHIND_SECONDS = 5;

/** @param {Group} group */
function state(group) {
  if (group.state === 'STOPPED') return badge('stopped', 'critical');
  if (group.state === 'PAUSED') return badge('paused', 'warning');
  if (group.state === 'NO_MEMBERS') return badge('no members', group.lagEvents ? 'warning' : '');
  if (group.stalledSeconds > STALLED_SECONDS) return badge(`stalled for ${duration(group.stalledSeconds)}`, 'critical');
  if (group.lagEvents === null) return badge('running');
  return group.lagSeconds > BEHIND_SECONDS ? badge('behind', 'warning') : badge('live', 'good');
}

/** @type {Column<Group>[]} */
const FIGURES = [
  ['Events behind', ({ lagEvents }) => (lagEvents === null ? 'unknown' : count(lagEvents)), 'number'],
  ['Time behind', (each) => duration(each.lagSeconds), 'number'],
  ['Events/s', ({ eventsPerSecond: rate }) => (rate > 0 && rate < 10 ? rate.toFixed(1) : count(rate)), 'number'],
  ['Caught up in', (each) => duration(each.catchUpSeconds), 'number'],
];

/** @type {Column<Group>[]} */
const GROUP_COLUMNS = [
  ['Group', ({ group }) => html`<a href=${link('groups', { group })}>${group}</a>`],
  ['State', state],
  ['Mode', (each) => each.mode],
  ['Members', (each) => count(each.memberCount), 'number'],
  ...FIGURES,
  ['Parked', ({ parkedStreams }) => (parkedStreams ? badge(count(parkedStreams), 'warning') : '–'), 'number'],
];

/** @type {Column<Version>[]} */
const PROJECTION_COLUMNS = [
  ['Projection', (each) => each.projection],
  ['Version', ({ group, version }) => html`<a href=${link('groups', { group })}>v${version}</a>`],
  ['State', (each) => (each.memberCount ? state(each) : badge('neither running nor retired', 'warning'))],
  ['Instances', (each) => count(each.memberCount), 'number'],
  ...FIGURES,
  ['Parked', ({ parkedStreams }) => (parkedStreams ? badge(count(parkedStreams), 'warning') : '–'), 'number'],
];

/** @type {Column<Member>[]} */
const MEMBER_COLUMNS = [
  ['Member', (each) => each.member],
  ['Node', (each) => each.node ?? '–'],
  ['Share', ({ share }) => (share ? `${count(100 * share)} %` : 'stands by'), 'number'],
  ['Generation', (each) => each.generation || '–', 'number'],
  ['In flight', (each) => count(each.eventsInFlight), 'number'],
  ['Busy for', (each) => duration(each.busySeconds), 'number'],
  ['Handled', (each) => count(each.handledEvents), 'number'],
];

/** @param {Context} context */
export const groups = (context) => (context.parameters.group ? oneGroup(context) : allGroups(context));

/** @param {Context} context */
function allGroups(context) {
  const { prefix = '' } = context.parameters;
  /** @type {{answer?: {items: Group[], projections: Version[], total: number}, error?: Error}} */
  const list = poll('groups', { prefix }, LIST_POLL_MILLIS, context);
  return () => {
    const { items, projections = [], total = 0 } = list.answer ?? {};
    return html`
      <form class="filters" role="search" @submit=${submitTo('groups')}>
        ${field('Name begins with', 'prefix', prefix, 'all groups')}
        <button class="primary">Filter</button>
        <a class="button" href=${link('new-group')}>Create a group…</a>
      </form>
      ${errorNotice(list.error)}
      ${projections.length ? html`<section class="card">${table('Projections', PROJECTION_COLUMNS, projections, '')}</section>` : nothing}
      <section class="card">${table('Groups', GROUP_COLUMNS, items, 'No consumer groups found.')}</section>
      ${items && total > items.length ? html`
        <small>The ${items.length} of ${count(total)} with the most parked streams or the largest lag. <code>ridgeline group list</code> lists all.</small>` : nothing}`;
  };
}

/** @param {Context} context */
function oneGroup(context) {
  const { session, parameters: { group, page = '' } } = context;
  /** @type {{answer?: Details, error?: Error & {code?: string}}} */
  const found = poll('group', { group, page }, POLL_MILLIS, context);
  /** @type {Record<string, string> | null} the values of the form for a reset, while it is open */
  let reset = null;

  const action = actions('operation', context, async ({ request, result }) => {
    if (result) reset = null;
    // Shows the effect together with the result, and not at the next poll.
    if (result && request?.execute && request.operation !== 'group-delete') found.answer = await ask('group', { group, page }).catch(() => found.answer);
  });

  /**
   * @param {string} text
   * @param {Request} request
   */
  const button = (text, request, isDisabled = false) => action.button(text, { ...request, group }, isDisabled);

  /** @param {Record<string, string> | null} values those of the form so far; null closes it */
  function askForReset(values) {
    reset = values;
    action.discard();
  }

  /** @param {Record<string, string>} values */
  const planReset = ({ from, time: start = '' }) => action.send({ operation: 'group-reset', group, from, time: startOfTime(start) });

  const resetForm = () => html`
    <form id="reset" class="notice" @change=${onInput(askForReset)} @submit=${onSubmit(planReset)}>
      ${startFields('Reset the group to', reset?.from)}
      <button id="dry-run" class="primary">Dry run</button>
      <button type="button" @click=${() => askForReset(null)}>Cancel</button>
    </form>`;

  /**
   * A skip cannot be undone, so it begins with a dry run.
   * @param {string} suffix
   * @param {Request} streams
   */
  const unparkButtons = (suffix, streams) => html`
    <div class="actions">
      ${button(`Retry${suffix}`, { ...streams, operation: 'group-retry', execute: true })}
      ${button(`Skip${suffix}…`, { ...streams, operation: 'group-skip' })}
    </div>`;

  function outcome() {
    const { request } = action.run;
    const title = sentence(String(request?.operation).replace('group-', ''));
    return action.outcome({ title, isFinal: true, describe: ({ dryRun, steps }) => html`${dryRun ? resetTarget(request) : nothing}${listOf(steps)}` });
  }

  const parkedColumns = columnsOfParked(session.mayRead);
  if (session.mayOperate) {
    parkedColumns.push(['Actions', ({ stream, partitionKey, version }) => unparkButtons('', { stream, key: partitionKey, version }), 'pinned']);
  }

  return () => {
    const { request, result } = action.run;
    if (request?.operation === 'group-delete' && result?.dryRun === false) {
      // The group is gone on purpose.
      context.track('group', { at: Date.now() });
      return html`${outcome()}<a class="button" href=${link('groups')}>All groups</a>`;
    }
    const details = found.error?.code === 'NOT_FOUND' ? undefined : found.answer;
    if (!details) return html`${found.error ? errorNotice(found.error) : loading()} ${outcome()}`;
    return html`
      ${errorNotice(found.error)}
      <section class="card group-facts">
        <div class="heading">
          <h2><a href=${link('groups')}>Groups</a> / ${group} ${state(details)}
            ${details.parkedStreams ? badge(counted(details.parkedStreams, `parked ${unitOf(details)}`), 'warning') : nothing}</h2>
          ${session.mayOperate ? html`
            <div class="actions">
              ${button('Pause', { operation: 'group-pause', execute: true }, details.state === 'PAUSED')}
              ${button('Resume', { operation: 'group-resume', execute: true }, details.state !== 'PAUSED')}
              <button name="group-reset" ?disabled=${action.run.busy} @click=${() => askForReset(reset ?? {})}>Reset…</button>
              ${button('Delete…', { operation: 'group-delete' })}
            </div>` : nothing}
        </div>
        ${summary(details)}
      </section>
      ${obstacles(details).map((text) => html`<p class="notice warning">${text}</p>`)}
      ${outcome()}
      ${reset ? resetForm() : nothing}
      <section id="parked" class="card">
        <div class="heading">
          <h2>Parked ${unitOf(details)}s <small>${count(details.parkedStreams)} of at most ${count(details.maxParked)}</small></h2>
          ${session.mayOperate && details.parkedStreams ? unparkButtons(' all', { all: true }) : nothing}
        </div>
        ${details.parkedStreams ? html`<small>Later events of the same stream ${details.mode === 'by-event' ? 'go on' : 'wait'}.</small>` : nothing}
        ${table(`Parked ${unitOf(details)}s`, parkedColumns, details.parked, page ? `No further ${unitOf(details)}s are parked.` : `No ${unitOf(details)} is parked.`)}
        ${pageLinks(details, page)}
      </section>
      <section id="members" class="card">
        <h2>Members</h2>
        ${table('Members', MEMBER_COLUMNS, details.members, 'No member is connected.')}
      </section>`;
  };
}

/** @param {Details} details */
const summary = (details) => facts([
  ...FIGURES.map(([name, value]) => [name, value(details)]),
  ['Checkpoint', details.checkpointTime ? time(details.checkpointTime) : '–'],
  ['Mode', html`${details.mode} ${details.affinity ? html`<small>affinity ${details.affinity}</small>` : nothing}`],
  ['Owner', html`${details.owner ?? 'none'} ${details.grants.length > 0 ? html`<small>grants for ${details.grants.join(', ')}</small>` : nothing}`],
  ['Led by', details.leader],
  ['Selects', details.selects],
]);

/** @param {Details} details */
function obstacles(details) {
  return [
    details.pauseReason && `The group is paused (${details.pauseReason}).`,
    details.gap && `The group has a gap: ${details.gap}. Accept it with 'ridgeline group resume ${details.group} --accept-gap'.`,
    details.state === 'STOPPED' && 'The group has parked as much as it may. It goes on after a retry or a skip.',
    details.problem && `The leader cannot read events: ${details.problem}.`,
    details.retryingStreams && `Waiting for the next attempt, or catching up after a retry or a skip: ${counted(details.retryingStreams, unitOf(details))}.`,
  ].filter(Boolean);
}

/**
 * @param {Group} group
 * @returns {string} the kind of thing that it parks
 */
function unitOf(group) {
  return group.mode === 'by-event' ? 'event' : 'stream';
}

/**
 * @param {boolean} mayRead
 * @returns {Column<Parked>[]}
 */
function columnsOfParked(mayRead) {
  return [
    ['Stream', (each) => streamName(each, mayRead)],
    ['Failed event', (each) => (mayRead ? html`<a href=${eventAddress(each)}>version ${each.version}</a>` : `version ${each.version}`)],
    ['Attempts', (each) => count(each.attempts), 'number'],
    ['Parked at', (each) => time(each.parkedAt)],
    ['Error', (each) => html`<code class="failure">${each.lastError}</code>`, 'wide'],
  ];
}

/**
 * @param {Details} details
 * @param {string} page
 */
const pageLinks = ({ group, nextPage }, page) => !page && !nextPage ? nothing : html`
  <p class="more">
    ${page ? html`<a class="button" href=${link('groups', { group })}>First page</a>` : nothing}
    ${nextPage ? html`<a class="button" href=${link('groups', { group, page: nextPage })}>Next page</a>` : nothing}
  </p>`;

/**
 * Names the place to which a reset goes.
 * @param {Request | undefined} request
 */
function resetTarget(request) {
  if (request?.operation !== 'group-reset') return nothing;
  const from = String(request.from);
  // The node accepts some forms of a time that the browser does not.
  const when = Number.isNaN(Date.parse(String(request.time))) ? request.time : time(request.time);
  return html`<p>The group will be reset to <strong>${from === 'time' ? `the commit time ${when}` : STARTS[from]}</strong>.</p>`;
}
