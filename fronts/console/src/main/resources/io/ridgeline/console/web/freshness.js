// Whether the open view is loading, current, outdated or failed. Every read of a view is a source, and the worst one decides.
import { counted } from './format.js';

/** @import { Source } from './types.js' */
/** @typedef {{state: 'loading' | 'current' | 'outdated' | 'failed', reason?: string, at?: number}} Freshness */

/** An answer that is repeated may take this long. */
const GRACE_MILLIS = 5000;

/** These requests describe the nodes themselves, so a lost quorum is news to them, and no obstacle. */
const MONITORING = ['nodes', 'status', 'subscribers', 'audit'];

/**
 * The repeated request for the session, which tells whether the node answers and has its quorums.
 * @type {Source & {answer?: {withoutQuorum: number[] | null}}}
 */
let pulse = {};
let mayClaim = true;

/** @param {typeof pulse} source */
export function setPulse(source) {
  pulse = source;
}

/** Tells whether the view may say that something is healthy, empty or finished. */
export const isTrusted = () => mayClaim;

/** @param {Source} source */
export const isOutdated = ({ at, error, pauseMillis }) => Boolean(error) || Date.now() - (at ?? Infinity) > (pauseMillis ?? Infinity) + GRACE_MILLIS;

/** Returns the reason why reads may lack events at the moment; empty if there is none. */
function quorumProblem() {
  const partitions = pulse.answer?.withoutQuorum;
  if (partitions === null) return 'the node is starting or stopping';
  return partitions?.length ? `no quorum in ${counted(partitions.length, 'partition')}` : '';
}

/**
 * Notes the answer to a request.
 * @param {Source} source
 */
export function markAnswered(source) {
  // A repeated request replaces its data, while the pages of a search add up.
  const earlier = source.pauseMillis ? {} : source;
  Object.assign(source, { error: undefined, at: earlier.at ?? Date.now(), doubt: earlier.doubt || quorumProblem() });
}

/**
 * Decides on the state of a view, before it is rendered.
 * @param {Map<string, Source>} sources by the names of their requests
 * @returns {Freshness}
 */
export function assess(sources) {
  const all = [...sources.values()];
  const times = all.flatMap(({ at }) => at ?? []);
  const at = times.length ? Math.min(...times) : undefined;
  const isMissing = times.length < all.length;
  const doubts = [...sources].filter(([name]) => !MONITORING.includes(name)).map(([, { doubt }]) => quorumProblem() || doubt);
  const isSilent = isOutdated(pulse);
  /** @type {Freshness} */
  let freshness = { state: isMissing ? 'loading' : 'current', at };
  if (all.some((each) => each.error && !each.at) || (isSilent && isMissing)) {
    freshness = { state: 'failed', reason: isSilent ? `${location.host} does not answer` : quorumProblem() };
  } else if (isSilent) {
    freshness = { state: 'outdated', reason: `${location.host} does not answer`, at: at ?? pulse.at };
  } else if (doubts.some(Boolean) || all.some(isOutdated)) {
    freshness = { state: isMissing ? 'failed' : 'outdated', reason: doubts.find(Boolean) ?? 'the last request has brought no data', at };
  }
  mayClaim = freshness.state === 'current' || freshness.state === 'loading';
  return freshness;
}
