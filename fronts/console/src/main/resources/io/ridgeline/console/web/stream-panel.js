// The versions, the retention and the metadata of a stream, beside its events.
import { html, nothing } from './template.js';
import { load } from './api.js';
import { content } from './content.js';
import { count, counted } from './format.js';
import { badge, errorNotice, facts, link, placeholder } from './widgets.js';

/** @import { Content, Context, Loaded, Session } from './types.js' */
/** @typedef {{prefix: string, isWholeName: boolean, maxAgeSeconds: number | null, maxCount: number | null, ignoresGroups: boolean}} Rule */
/**
 * @typedef {object} Details
 * @property {number} firstVersion
 * @property {number} lastVersion
 * @property {boolean} isDeleted
 * @property {{version: number, isEnforced: boolean, data: Content} | null} metadata
 * @property {Rule | null} rule
 * @property {string[]} doubts the reasons why retention is paused
 */

/** @type {[seconds: number, name: string][]} */
const UNITS = [[86_400, 'day'], [3600, 'hour'], [60, 'minute']];

/** @param {Context} context */
export function streamPanel(context) {
  const { session, parameters: { stream, key = '' } } = context;
  /** @type {Loaded<Details>} */
  const found = load('stream', { stream, key }, context);
  return () => html`
    <aside id="stream" class="card" aria-label="Stream">
      <div class="heading">
        <h2>${stream} ${found.answer?.isDeleted ? badge('deleted', 'critical') : nothing}</h2>
        ${session.mayWrite && found.answer?.isDeleted === false ? html`<a class="button" href=${link('append', { stream, key })}>Append…</a>` : nothing}
      </div>
      ${errorNotice(found.error)}
      ${found.answer ? details(found.answer, session) : nothing}
      ${found.answer || found.error ? nothing : placeholder('Loading…')}
    </aside>`;
}

/**
 * @param {Details} details
 * @param {Session} session
 */
function details({ firstVersion, lastVersion, metadata, rule, doubts }, session) {
  const events = Math.max(0, lastVersion + 1 - firstVersion);
  const noRule = session.prefixes.length ? 'No rule within your prefixes covers it. You cannot see wider rules.' : 'No rule covers it.';
  return html`
    ${facts([['Events', count(events)], ['Versions', events ? `${firstVersion} to ${lastVersion}` : '–']])}
    ${firstVersion ? html`<p><small>${counted(firstVersion, 'older event is', 'older events are')} deleted.</small></p>` : nothing}
    <h3>Retention</h3>
    <p>${rule ? describe(rule) : noRule}</p>
    ${metadata ? html`<p>${ownLimits(metadata, rule)}</p>` : nothing}
    ${doubts.map((text) => html`<p class="notice warning">Retention is in doubt: ${text}.</p>`)}
    ${metadata ? content('Metadata', metadata.data) : html`<h3>Metadata</h3><p>None.</p>`}`;
}

/** @param {Rule} rule */
function describe({ prefix, isWholeName, maxAgeSeconds, maxCount, ignoresGroups }) {
  const streams = isWholeName ? 'this name' : html`<code>${prefix}*</code>`;
  const limits = [maxCount && `the newest ${counted(maxCount, 'event')}`, maxAgeSeconds && `${maxCount ? '' : 'events '}for ${age(maxAgeSeconds)}`];
  return html`The rule for ${streams} keeps ${limits.filter(Boolean).join(', ') || 'all events'}.
    ${ignoresGroups ? 'It does not wait for consumer groups.' : nothing}`;
}

/**
 * Returns an age without rounding it.
 * @param {number} seconds
 */
function age(seconds) {
  const [size, name] = UNITS.find(([each]) => seconds % each === 0) ?? [1, 'second'];
  return counted(seconds / size, name);
}

/**
 * @param {{isEnforced: boolean}} metadata
 * @param {Rule | null} rule
 */
function ownLimits({ isEnforced }, rule) {
  if (rule && (rule.isWholeName || (!rule.maxCount && !rule.maxAgeSeconds))) return 'This rule takes precedence over limits in the metadata.';
  return isEnforced
    ? `The metadata was written to be enforced${rule ? ', so any limits in it replace those of the rule' : ''}.`
    : 'The metadata was written without enforcing it: its limits can only loosen those that were enforced before.';
}
