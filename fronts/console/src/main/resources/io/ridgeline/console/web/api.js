// Requests to the node that serves this page. The token stays in this tab, and is never a cookie.
import { markAnswered } from './freshness.js';

const TOKEN = 'ridgeline-token';

/** Longer than the node waits for other nodes. */
const READ_MILLIS = 20_000;

/** The node sends several lines a second. */
const LINE_MILLIS = 5000;

let abandoned = new AbortController();

/** Gives up all requests in flight. */
export function abandonRequests() {
  abandoned.abort();
  abandoned = new AbortController();
}

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;
export const setToken = (token) => sessionStorage.setItem(TOKEN, token);
export const forgetToken = () => sessionStorage.removeItem(TOKEN);

const failure = ({ error: code, message, outcome, key }) => Object.assign(new Error(message), { code, outcome, key });
const unreachable = () =>
  failure({ error: 'UNAVAILABLE', message: `${location.host} does not answer; wait, or open the console of another node`, outcome: 'UNKNOWN' });

async function post(name, parameters, ...signals) {
  const signal = AbortSignal.any([abandoned.signal, ...signals.filter(Boolean)]);
  const headers = { 'Content-Type': 'application/json', 'X-Ridgeline-Console': 'true' };
  if (hasToken()) headers.Authorization = `Bearer ${sessionStorage.getItem(TOKEN)}`;
  let response, body;
  try {
    response = await fetch(`api/${name}`, { method: 'POST', headers, body: JSON.stringify(parameters), signal });
    if (response.ok) return response;
    body = await response.json();
  } catch {
    throw unreachable();
  }
  if (response.status === 401 && name !== 'session') dispatchEvent(new Event('login-refused'));
  throw failure(body);
}

/**
 * Returns the answer to a request, or throws an error with a `code`. Its `outcome` is `UNKNOWN` if the request may have had an effect.
 * @param {string} name
 * @param {object} parameters
 * @param {AbortSignal} [signal]
 */
export async function ask(name, parameters = {}, signal = undefined, deadlineMillis = READ_MILLIS) {
  return (await post(name, parameters, signal, AbortSignal.timeout(deadlineMillis))).json().catch(() => Promise.reject(unreachable()));
}

/** Sends a request once. The result gets the `answer` or the `error`. */
export function load(name, parameters, { signal, update, track }) {
  const state = {};
  track(name, state);
  ask(name, parameters, signal)
    .then((answer) => markAnswered(Object.assign(state, { answer })), (error) => { state.error = error; })
    .then(() => signal.aborted || update());
  return state;
}

/** Yields the lines of a streamed answer, and fails once they stop coming. */
export async function* lines(name, parameters, signal) {
  const silence = new AbortController();
  let timer = setTimeout(() => silence.abort(), READ_MILLIS);
  try {
    const reader = (await post(name, parameters, signal, silence.signal)).body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ''; ;) {
      clearTimeout(timer);
      timer = setTimeout(() => silence.abort(), LINE_MILLIS);
      const { value, done } = await reader.read().catch(() => Promise.reject(unreachable()));
      if (done) return;
      const complete = (rest + value).split('\n');
      rest = complete.pop();
      for (const line of complete.map((text) => JSON.parse(text))) {
        if (line.error) throw failure(line);
        yield line;
      }
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}

/** Repeats a request while the tab is visible. The result holds the last `answer`, and the current `error`. */
export function poll(name, parameters, pauseMillis, { signal, update, track }, deadlineMillis = READ_MILLIS) {
  const state = {};
  Object.assign(state, { pauseMillis });
  track(name, state);
  async function repeat() {
    if (signal.aborted) return;
    const isDue = !document.hidden;
    if (isDue) {
      try {
        state.answer = await ask(name, parameters, signal, deadlineMillis);
        markAnswered(state);
      } catch (error) {
        state.error = error;
      }
    }
    setTimeout(repeat, pauseMillis);
    if (isDue && !signal.aborted) update(state);
  }
  repeat();
  return state;
}

const SEARCH_ITEMS = 50;
const SEARCH_MILLIS = 5000;

/**
 * Starts a paged search, or shows the pages again that were loaded before the user left. Pages can be empty, so `more()` loads them until it
 * has enough items or its time is up.
 */
export function search(name, parameters, { signal, update, track, memory }) {
  const state = { items: [], next: {}, ...memory.get(name), more };
  track(name, state);
  async function more() {
    if (state.busy) return;
    const wanted = state.items.length + SEARCH_ITEMS;
    const deadline = Date.now() + SEARCH_MILLIS;
    Object.assign(state, { busy: true, error: null });
    try {
      while (state.next && state.items.length < wanted && Date.now() < deadline) {
        update();
        const page = await ask(name, { ...parameters, ...state.next }, signal);
        markAnswered(Object.assign(state, { items: [...state.items, ...page.items], next: page.next }));
        const { items, next, at, doubt } = state;
        memory.set(name, { items, next, at, doubt });
      }
    } catch (error) {
      state.error = error;
    }
    state.busy = false;
    update();
  }
  if (!state.at) more();
  return state;
}
