// Fields for the forms that create or change something.
import { html, nothing } from './template.js';
import { field } from './widgets.js';

/**
 * @param {string} label
 * @param {string} name
 * @param {{hint?: string, rows?: number, isRequired?: boolean}} options
 */
export const textArea = (label, name, { hint = '', rows = 2, isRequired = false }) => html`
  <label>${label}
    <textarea name=${name} rows=${rows} placeholder=${hint} ?required=${isRequired} autocapitalize="off" spellcheck="false"></textarea>
  </label>`;

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, string>} options the texts by their values; the first one is the default
 */
export const choice = (label, name, options) => html`
  <label>${label}
    <select name=${name}>${Object.entries(options).map(([value, text]) => html`<option value=${value}>${text}</option>`)}</select>
  </label>`;

/**
 * Returns a listener for `input` that passes on all values of its form.
 * @param {(values: Record<string, string>) => void} action
 * @returns {(event: {currentTarget: HTMLFormElement}) => void}
 */
export const onInput = (action) => ({ currentTarget }) =>
  action(Object.fromEntries([...new FormData(currentTarget)].map(([name, value]) => [name, String(value)])));

/** @type {Record<string, string>} */
export const STARTS = { start: 'the oldest event', end: 'new events', time: 'a commit time' };

/**
 * Asks for the place at which a group begins.
 * @param {string} label
 * @param {string | undefined} from the present choice
 */
export const startFields = (label, from) => html`
  ${choice(label, 'from', STARTS)}
  ${from === 'time' ? field('Time', 'time', '', '2026-12-24 18:00') : nothing}`;
