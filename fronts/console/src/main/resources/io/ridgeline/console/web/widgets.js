// Parts that several views share. lit-html inserts all values as text, never as markup.
import { html, nothing } from './template.js';
import { sentence, visibleName } from './format.js';
import { isTrusted } from './freshness.js';

/** Returns the address of a view, without empty parameters. */
export function link(view, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== ''));
  return `#/${view}${query.size ? `?${query}` : ''}`;
}

/** Returns a listener for `submit` that passes on the values of the form and of the pressed button. */
export const onSubmit = (action) => (event) => {
  event.preventDefault();
  action(Object.fromEntries(new FormData(event.target, event.submitter)));
};

/** Opens a view afresh, even if its address is the present one. */
export function open(address) {
  if (location.hash === address) dispatchEvent(new Event('reload-view'));
  else location.hash = address;
}

/** Returns a listener for `submit` that opens a view with the values of the form. */
export const submitTo = (view) => onSubmit((values) => open(link(view, values)));

export const field = (label, name, value = '', placeholder = '') => html`
  <label><span>${label} ${value === value.trim() ? nothing : html`<code>${visibleName(value)}</code>`}</span>
    <input name=${name} value=${value} placeholder=${placeholder} autocomplete="off" autocapitalize="off" spellcheck="false">
  </label>`;

/**
 * Shows a field of an operation.
 * @param {{ name: string, label: string, hint?: string, list?: string, isFlag?: boolean, isOptional?: boolean }} field
 * @param {string | undefined} value
 */
export const input = ({ name, label, hint, list, isFlag, isOptional }, value) => isFlag
  ? html`<label class="flag"><input type="checkbox" name=${name} value="true">${label}</label>`
  : html`<label>${label}
      <input name=${name} value=${value} placeholder=${hint} list=${list ?? nothing} ?required=${!isOptional} autocomplete="off" autocapitalize="off">
    </label>`;

/** The tone is good, done, warning, critical or empty. Good is a claim about the present, which only current data supports. */
export const badge = (text, tone = '') =>
  tone === 'good' && !isTrusted() ? html`<span class="badge">unknown</span>` : html`<span class="badge ${tone}">${text}</span>`;

/** Returns a statement that something is empty or well, unless the data is not current. */
export const claim = (text) => (isTrusted() ? text : 'Not known.');

export const placeholder = (text) => html`<p class="placeholder">${text}</p>`;

export const loading = () => placeholder(claim('Loading…'));

export const errorNotice = (error, tone = 'critical') =>
  error ? html`<p class="notice ${tone}" role="alert"><code>${error.code}</code> ${sentence(error.message)}</p>` : nothing;

/** Tells why the result of `poll` is missing or incomplete. */
export function pollNotice({ answer, error }) {
  const missing = Object.keys(answer?.failures ?? {});
  if (error || !missing.length) return errorNotice(error);
  return html`<p class="notice warning">This list is incomplete: no answer from ${missing.join(', ')}.</p>`;
}

/** Each column is [heading, function of a row, optional class]. */
export function table(name, columns, rows, textIfEmpty = '') {
  if (!rows) return loading();
  if (!rows.length) return textIfEmpty ? placeholder(claim(textIfEmpty)) : nothing;
  return html`
    <div class="scroll" role="region" aria-label=${name} tabindex="0">
      <table>
        <thead><tr>${columns.map(([heading, , kind]) => html`<th scope="col" class=${kind}>${heading}</th>`)}</tr></thead>
        <tbody>
          ${rows.map((row) => html`<tr>${columns.map(([, cell, kind]) => html`<td class=${kind}>${cell(row)}</td>`)}</tr>`)}
        </tbody>
      </table>
    </div>`;
}

/** Shows the result of `search`. */
export const searchResults = (name, columns, { items, next, at, busy, error, more }) => html`
  ${errorNotice(error)}
  ${error && !at ? nothing : html`
    <section class="card">
      ${table(name, columns, at && items, `No ${name.toLowerCase()} found${next ? ' so far' : ''}.`)}
      ${next && at ? html`<p class="more"><button @click=${more}>${busy ? 'Searching…' : 'Load more'}</button></p>` : nothing}
    </section>`}`;

/** Each fact is [name, value, optional tone]. */
export const facts = (list) => html`
  <dl class="facts">${list.map(([name, value, tone]) => html`<div class=${tone}><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
