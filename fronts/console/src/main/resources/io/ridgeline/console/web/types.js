// The types that several modules share. Browsers never load this file.

/**
 * @typedef {object} Session
 * @property {boolean} mayRead
 * @property {boolean} mayWrite
 * @property {boolean} mayOperate
 * @property {boolean} mayErase
 * @property {string[]} prefixes those of the user's streams; none for all streams
 */
/** @typedef {{parameters: Record<string, string>, session: Session, update: () => void, signal: AbortSignal}} Context */
/** @typedef {Error & {code?: string, outcome?: string}} Failure */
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
