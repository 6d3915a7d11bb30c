// The templates of all views: those of lit-html, with characters that would disturb the text around them shown as escapes.
// @ts-expect-error The node serves this library from its jar.
import { html as litHtml, nothing, render } from './lib/lit-html.js';

export { nothing, render };

/** Control characters other than white space, and the overrides, embeddings and isolates of bidirectional text. */
const DISTURBING = /(?![\t\n\r])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Returns a value with its texts escaped.
 * @param {unknown} value
 * @returns {unknown}
 */
function escaped(value) {
  if (Array.isArray(value)) return value.map(escaped);
  if (typeof value !== 'string') return value;
  return value.replace(DISTURBING, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Returns a template. Values inside a tag stay as they are, so that links and fields keep the real names.
 * @param {TemplateStringsArray} strings
 * @param {...unknown} values
 * @returns {object}
 */
export function html(strings, ...values) {
  let isInTag = false;
  const shown = values.map((value, i) => {
    const [opened, closed] = [strings[i].lastIndexOf('<'), strings[i].lastIndexOf('>')];
    if (opened !== closed) isInTag = opened > closed;
    return isInTag ? value : escaped(value);
  });
  return litHtml(strings, ...shown);
}
