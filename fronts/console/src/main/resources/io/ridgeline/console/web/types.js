// The types that several modules share. Browsers never load this file.

/**
 * @typedef {object} Session
 * @property {boolean} mayRead
 * @property {boolean} mayWrite
 * @property {boolean} mayOperate
 * @property {boolean} mayErase
 * @property {string[]} prefixes those of the user's streams; none for all streams
 */
/**
 * @typedef {object} Context
 * @property {Record<string, string>} parameters
 * @property {Session} session
 * @property {() => void} update
 * @property {AbortSignal} signal
 * @property {(name: string, source: Source) => void} track lets a request count for the state of the view
 * @property {Map<string, object>} memory the loaded pages, which are still there when the user comes back
 */
/** @typedef {Error & {code?: string, outcome?: string, key?: string | null}} Failure */
/**
 * @typedef {object} Source
 * @property {number} [at] the time of its data
 * @property {number} [pauseMillis] the interval of a request that is repeated
 * @property {string} [doubt] the reason why its data may be incomplete
 * @property {Failure} [error]
 */
/** @typedef {{size: number, base64: string}} Content */
/**
 * @typedef {object} EventRow
 * @property {string} id
 * @property {string} type
 * @property {string} stream
 * @property {string} partitionKey
 * @property {number} version
 * @property {number} partition
 * @property {number} sequence
 * @property {string} ordinal
 * @property {'erased' | 'skipped' | null} removed
 * @property {string} created
 * @property {string | null} committed
 * @property {string[]} tags
 * @property {string} preview
 */
/**
 * @template T
 * @typedef {[heading: string, cell: (row: T) => unknown, kind?: string]} Column
 */
/**
 * @template T
 * @typedef {{answer?: T, error?: Failure}} Loaded
 */

export {};
