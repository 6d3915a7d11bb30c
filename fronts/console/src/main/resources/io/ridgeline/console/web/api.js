// Requests to the node that serves this page. The token stays in this tab, and is never a cookie.
const TOKEN = 'ridgeline-token';
const POLL_TIMEOUT_MILLIS = 20_000;

export const hasToken = () => sessionStorage.getItem(TOKEN) !== null;
export const setToken = (token) => sessionStorage.setItem(TOKEN, token);
export const forgetToken = () => sessionStorage.removeItem(TOKEN);

const failure = (code, message, outcome) => Object.assign(new Error(message), { code, outcome });
const unreachable = () =>
  failure('UNAVAILABLE', `${location.host} does not answer; wait, or open the console of another node`, 'UNKNOWN');

async function post(name, parameters, signal) {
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
  throw failure(body.error, body.message, body.outcome);
}

/**
 * Returns the answer to a request, or throws an error with a `code`. Its `outcome` is `UNKNOWN` if the request may have had an effect.
 * @param {string} name
 * @param {object} parameters
 * @param {AbortSignal} [signal]
 */
export async function ask(name, parameters = {}, signal = undefined) {
  return (await post(name, parameters, signal)).json().catch(() => Promise.reject(unreachable()));
}

/** Sends a request once. The result gets the `answer` or the `error`. */
export function load(name, parameters, { signal, update }) {
  const state = {};
  ask(name, parameters, signal)
    .then((answer) => { state.answer = answer; }, (error) => { state.error = error; })
    .then(() => signal.aborted || update());
  return state;
}

/** Yields the lines of a streamed answer. */
export async function* lines(name, parameters, signal) {
  const reader = (await post(name, parameters, signal)).body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read().catch(() => Promise.reject(unreachable()));
    if (done) return;
    const complete = (rest + value).split('\n');
    rest = complete.pop();
    for (const line of complete.map((text) => JSON.parse(text))) {
      if (line.error) throw failure(line.error, line.message);
      yield line;
    }
  }
}

/** Repeats a request while the tab is visible. The result holds the last `answer`, and the current `error`. */
export function poll(name, parameters, pauseMillis, { signal, update }) {
  const state = {};
  async function repeat() {
    if (signal.aborted) return;
    if (!document.hidden) {
      try {
        state.answer = await ask(name, parameters, AbortSignal.timeout(POLL_TIMEOUT_MILLIS));
        state.error = null;
      } catch (error) {
        state.error = error;
      }
    }
    setTimeout(repeat, pauseMillis);
    if (!document.hidden && !signal.aborted) update(state);
  }
  repeat();
  return state;
}

const SEARCH_ITEMS = 50;
const SEARCH_MILLIS = 5000;

/** Starts a paged search. Pages can be empty, so `more()` loads them until it has enough items or its time is up. */
export function search(name, parameters, { signal, update }) {
  const state = { items: [], next: {}, more };
  async function more() {
    if (state.busy) return;
    const wanted = state.items.length + SEARCH_ITEMS;
    const deadline = Date.now() + SEARCH_MILLIS;
    Object.assign(state, { busy: true, error: null });
    try {
      while (state.next && state.items.length < wanted && Date.now() < deadline) {
        update();
        const page = await ask(name, { ...parameters, ...state.next }, signal);
        state.items.push(...page.items);
        state.next = page.next;
      }
    } catch (error) {
      state.error = error;
    }
    state.busy = false;
    update();
  }
  more();
  return state;
}
