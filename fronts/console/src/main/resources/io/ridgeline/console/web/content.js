// Shows the data of an event: as indented JSON, as text, or in hexadecimal.
import { html, nothing } from './template.js';
import { bytes } from './format.js';

const HEX_BYTES_MAX = 4096;
const COLOURED_TOKENS_MAX = 20_000;
const INDENTATION_MAX = 40;
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

export function content(heading, { size, base64 }, command = 'ridgeline get --json') {
  if (!size) return nothing;
  const data = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const text = decode(data, data.length < size);
  const shown = text === null ? data.subarray(0, HEX_BYTES_MAX) : data;
  return html`
    <h3>${heading} <small>${bytes(size)}</small></h3>
    <pre tabindex="0">${text === null ? hex(shown) : indentIfJson(text)}</pre>
    ${shown.length < size ? html`<p>These are the first ${bytes(shown.length)}. ${command && html`<code>${command}</code> prints all.`}</p>` : nothing}`;
}

function decode(data, isCut) {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(data, { stream: isCut });
    return /[\x00-\x08\x0e-\x1f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

const hex = (data) => Array.from(data, (byte, i) => byte.toString(16).padStart(2, '0') + (i % 16 === 15 ? '\n' : ' ')).join('');

/** Works on the text, because parsed values would have rounded numbers and reordered keys. */
function indentIfJson(text) {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  const tokens = text.match(JSON_TOKEN);
  const isColoured = tokens.length <= COLOURED_TOKENS_MAX;
  const newLine = (depth) => `\n${'  '.repeat(Math.min(depth, INDENTATION_MAX))}`;
  let depth = 0;
  const parts = tokens.map((token, i) => {
    if (token === '{' || token === '[') return token + newLine(++depth);
    if (token === '}' || token === ']') return newLine(--depth) + token;
    if (token === ',') return token + newLine(depth);
    if (token === ':') return ': ';
    const kind = token.startsWith('"') ? 'string' : 'literal';
    return isColoured ? html`<span class="json-${tokens[i + 1] === ':' ? 'key' : kind}">${token}</span>` : token;
  });
  return isColoured ? parts : parts.join('');
}
