// The versions, the retention, the metadata and the timers of a stream, beside its events.
import { html, nothing } from './template.js';
import { load } from './api.js';
import { content } from './content.js';
import { count, counted, visibleName } from './format.js';
import { badge, errorNotice, facts, link, loading } from './widgets.js';
import { timersOfStream } from './views/timers.js';

/** @import { Content, Context, Loaded } from './types.js' */
/** @typedef {{maxAgeSeconds: number | null, maxCount: number | null}} Limits */
/** @typedef {Limits & {prefix: string, isWholeName: boolean, ignoresGroups: boolean}} Rule */
/**
 * @typedef {object} Details
 * @property {number} firstVersion
 * @property {number} lastVersion
 * @property {boolean} isDeleted
 * @property {{version: number, enforced: Limits | null, data: Content} | null} metadata
 * @property {Rule | null} rule that of an operator
 * @property {Rule | null} metadataRule stands for limits in metadata from before log version 7
 * @property {string[]} doubts the reasons why retention is paused
 */

/** @type {[seconds: number, name: string][]} */
const UNITS = [[86_400, 'day'], [3600, 'hour'], [60, 'minute']];

/** @param {Context} context */
export function streamPanel(context) {
  const { session, parameters: { stream, key = '' } } = context;
  /** @type {Loaded<Details>} */
  const found = load('stream', { stream, key }, context);
  const timers = timersOfStream(context);
  return () => html`
    <aside id="stream" class="card" aria-label="Stream">
      <div class="heading">
        <h2>${visibleName(stream)} ${found.answer?.isDeleted ? badge('deleted', 'critical') : nothing}</h2>
        ${session.mayWrite && found.answer?.isDeleted === false ? html`<a class="button" href=${link('append', { stream, key })}>Append…</a>` : nothing}
      </div>
      ${errorNotice(found.error)}
      ${found.answer ? details(found.answer) : nothing}
      ${found.answer || found.error ? nothing : loading()}
      ${timers()}
    </aside>`;
}

/** @param {Details} details */
function details({ firstVersion, lastVersion, metadata, rule, metadataRule, doubts }) {
  const events = Math.max(0, lastVersion + 1 - firstVersion);
  return html`
    ${facts([['Events', count(events)], ['Versions', events ? `${firstVersion} to ${lastVersion}` : '–']])}
    ${firstVersion ? html`<p><small>${counted(firstVersion, 'older event is', 'older events are')} deleted.</small></p>` : nothing}
    <h3>Retention</h3>
    <p>${rule ? describe(rule) : `No rule ${metadataRule ? 'of an operator ' : ''}covers it.`}</p>
    ${metadata || metadataRule ? html`<p>${ownLimits(metadata?.enforced, rule, metadataRule)}</p>` : nothing}
    ${doubts.map((text) => html`<p class="notice warning">Retention is in doubt: ${text}.</p>`)}
    ${metadata ? content('Metadata', metadata.data) : html`<h3>Metadata</h3><p>None.</p>`}`;
}

/** @param {Rule} rule */
function describe(rule) {
  const streams = rule.isWholeName ? 'this name' : html`<code>${rule.prefix}*</code>`;
  return html`The rule for ${streams} keeps ${kept(rule)}.
    ${rule.ignoresGroups ? 'It does not wait for consumer groups.' : nothing}`;
}

/** @param {Limits} limits */
function kept({ maxAgeSeconds, maxCount }) {
  const limits = [maxCount && `the newest ${counted(maxCount, 'event')}`, maxAgeSeconds && `${maxCount ? '' : 'events '}for ${age(maxAgeSeconds)}`];
  return limits.filter(Boolean).join(', ') || 'all events';
}

/** @param {Limits} limits */
const keepsAll = ({ maxAgeSeconds, maxCount }) => !maxAgeSeconds && !maxCount;

/**
 * Returns an age without rounding it.
 * @param {number} seconds
 */
function age(seconds) {
  const [size, name] = UNITS.find(([each]) => seconds % each === 0) ?? [1, 'second'];
  return counted(seconds / size, name);
}

/**
 * @param {Limits | null | undefined} enforced by the latest metadata
 * @param {Rule | null} rule
 * @param {Rule | null} metadataRule
 */
function ownLimits(enforced, rule, metadataRule) {
  if (rule && (rule.isWholeName || keepsAll(rule))) return 'This rule takes precedence over limits in the metadata.';
  const instead = rule ? ', in place of the limits of that rule' : '';
  if (enforced) {
    return keepsAll(enforced)
      ? 'The metadata deletes nothing by age or count. Any such limits in it only protect events from a rule.'
      : `The metadata keeps ${kept(enforced)}${instead}.`;
  }
  return metadataRule
    ? `Metadata from before log version 7 keeps ${kept(metadataRule)}${instead}. Later metadata may have loosened this.`
    : 'The latest metadata enforces no age or count: its limits can only loosen those that were enforced before.';
}
