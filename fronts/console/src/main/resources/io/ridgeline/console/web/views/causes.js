// Why an event has happened: its causes and effects as a tree, and the consumer groups that get it.
import { html, nothing } from '../template.js';
import { load } from '../api.js';
import { causesAddress, eventAddress, eventButton, streamLink, typeOf } from '../event-links.js';
import { count, counted, sentence, time } from '../format.js';
import { scanProgress, startScan } from '../scan.js';
import { badge, errorNotice, link, loading, placeholder, table } from '../widgets.js';

/** @import { Column, Context, EventRow, Loaded } from '../types.js' */
/** @typedef {{event: EventRow, causes: EventRow[], gap: string, correlationId: string, traceparent: string}} Origin */
/** @typedef {{event: EventRow, effects: Branch[]}} Branch */
/** @typedef {{stream: string, partitionKey: string, version: number, attempts: number, lastError: string}} Parked */
/** @typedef {{group: string, mode: string, groupState: string, isSelected: boolean, state: string, parked?: Parked}} Progress */

const EFFECTS_MAX = 500;
const SAME_TIME_MILLIS = 5000;

/** @type {Record<string, string>} */
const KINDS = {
  notice: 'This is the notice of an erasure. Only groups that ask for such notices get it; the console does not show how far they are.',
  placeholder: 'This is the placeholder of an event that was skipped, erased or lost. Groups do not deliver it, but may have handled the original event.',
};

/** @type {Record<string, string>} */
const TONES = { PASSED: 'done', PARKED: 'critical', BLOCKED: 'warning' };

/** @type {Record<string, string>} */
const OBSTACLES = { NO_MEMBERS: ' It has no members.', PAUSED: ' It is paused.', STOPPED: ' It has stopped.' };

/** @type {Column<Progress>[]} */
const GROUP_COLUMNS = [
  ['Group', ({ group }) => html`<a href=${link('groups', { group })}>${group}</a>`],
  ['Mode', (each) => each.mode],
  ['This event', ({ state }) => badge(state.toLowerCase(), TONES[state])],
  ['Details', (each) => html`${explanation(each)} ${each.isSelected ? nothing : 'Its query or pattern may exclude this event.'}`, 'wide'],
];

/** @param {Progress} progress */
function explanation({ state, groupState, parked }) {
  if (parked) {
    const failed = state === 'PARKED' ? 'Failed' : html`Waits for <a href=${eventAddress(parked)}>version ${parked.version}</a>, which failed`;
    return html`${failed} after ${counted(parked.attempts, 'attempt')}: <code class="failure">${parked.lastError}</code>`;
  }
  if (state === 'PASSED') return 'Handled, unless the group began after it, or an operator skipped it or reset the group beyond it.';
  if (state === 'PENDING') return `The checkpoint has not reached it.${OBSTACLES[groupState] ?? ''}`;
  return 'The checkpoint has passed it, but it may be parked or wait for a retry.';
}

/** @param {Context} context */
export function causes(context) {
  const { stream, key = '', version } = context.parameters;
  const place = { stream, key, version };
  /** @type {ReturnType<typeof findEffects> | undefined} */
  let effects;
  /** @type {Loaded<{items?: Progress[], total?: number, kind?: string}>} */
  let groups = {};
  /** @type {Loaded<Origin>} */
  const origin = load('causes', place, { ...context, update: onLoaded });

  function onLoaded() {
    if (origin.answer) {
      effects = findEffects(origin.answer.event, context);
      groups = load('progress', place, context);
    }
    context.update();
  }

  /** Runs only on request, since the node may have to read thousands of parked streams for it. */
  function refreshGroups() {
    if (!groups.answer && !groups.error) return;
    groups = load('progress', place, context);
    context.update();
  }

  function groupStates() {
    if (groups.error) return errorNotice(groups.error);
    const { items, total = 0, kind } = groups.answer ?? {};
    if (kind) return placeholder(KINDS[kind]);
    const none = context.session.prefixes.length ? 'None of your groups selects this event.' : 'No group selects this event.';
    return html`
      ${table('Consumer groups', GROUP_COLUMNS, items, none)}
      ${items && total > items.length ? html`<small>The first ${items.length} of ${count(total)}.</small>` : nothing}`;
  }

  /**
   * @param {Branch} branch
   * @returns {object}
   */
  function item({ event, effects: children }) {
    const isCurrent = event === origin.answer?.event;
    return html`
      <li>
        <div class="event" aria-current=${isCurrent ? 'true' : nothing}>
          ${eventButton(event)}
          <span>${streamLink(event)} <small>version ${event.version} · ${time(event.committed ?? event.created)}</small></span>
          <code>${event.preview}</code>
          ${isCurrent ? badge('this event') : html`<a href=${causesAddress(event)} title="Show the effects and the groups of this event">Select</a>`}
        </div>
        ${children.length ? html`<ul>${children.map(item)}</ul>` : nothing}
      </li>`;
  }

  return () => {
    if (!origin.answer || !effects) return origin.error ? errorNotice(origin.error) : loading();
    const { event, causes: chain, gap } = origin.answer;
    const root = chain.reduceRight((effect, cause) => ({ event: cause, effects: [effect] }), effects.root);
    return html`
      <section id="causes" class="card">
        <div class="heading"><h2>Causes and effects of ${typeOf(event)}</h2>${identifiers(origin.answer)}</div>
        ${gap ? html`<p class="notice warning">${sentence(gap)}.</p>` : nothing}
        ${gap || chain.length ? nothing : html`<p><small>This event names no cause: its metadata has no <code>$causationId</code>.</small></p>`}
        <ul class="tree">${item(root)}</ul>
        ${scanProgress(effects.scan, 'effect', 'forward')}
      </section>
      <section id="progress" class="card">
        <div class="heading"><h2>Consumer groups</h2><button @click=${refreshGroups}>Refresh</button></div>
        ${groupStates()}
      </section>
      ${context.session.prefixes.length ? html`
        <small>You see only your own streams and groups. An effect is missing if an event that leads to it is in another stream.</small>` : nothing}`;
  };
}

/**
 * Tells whether the effects of an event can lie before it in the cluster order, as after an import.
 * @param {EventRow} event
 */
const mayFollowEffects = ({ created, committed }) => !committed || Date.parse(committed) - Date.parse(created) > SAME_TIME_MILLIS;

/**
 * Starts to grow the tree of the effects of an event.
 * @param {EventRow} event
 * @param {Context} context
 */
function findEffects(event, context) {
  /** @type {Branch} */
  const root = { event, effects: [] };
  const branches = new Map([[event.id, root]]);
  const found = new Set([`${event.partition}.${event.sequence}`]);
  let foundBeforePass = 0;

  /** An effect can precede its cause, so the scan begins again at the oldest event until a pass finds nothing new. */
  function again() {
    const isSettled = !mayFollowEffects(event) || found.size === foundBeforePass;
    foundBeforePass = found.size;
    return isSettled ? null : { after: '' };
  }

  /** @param {EventRow & {cause: string}} effect */
  function add(effect) {
    const place = `${effect.partition}.${effect.sequence}`;
    if (found.has(place)) return false;
    found.add(place);
    const branch = { event: effect, effects: [] };
    branches.get(effect.cause)?.effects.push(branch);
    // Ids are unique only within a partition key.
    if (!branches.has(effect.id)) branches.set(effect.id, branch);
    return true;
  }

  const parameters = () => ({ after: event.ordinal, ids: [...branches.keys()].join() });
  return { root, scan: startScan('effects', { parameters, add, again, itemsMax: EFFECTS_MAX }, context) };
}

/** @param {Origin} origin */
const identifiers = ({ correlationId, traceparent }) => html`
  <small>
    ${correlationId && html`Correlation <a href=${link('events', { text: correlationId })} title="Search for it">${correlationId}</a>`}
    ${correlationId && traceparent ? '·' : nothing}
    ${traceparent && html`Trace <code>${traceparent.match(/^[\da-f]{2}-([\da-f]{32})-/)?.[1] ?? traceparent}</code>`}
  </small>`;
