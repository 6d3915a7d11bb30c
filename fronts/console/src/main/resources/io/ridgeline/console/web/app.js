// The frame of the page: login, navigation and theme.
//
// A view is a function that is called when it opens, and returns a function that renders it. It gets the `Context` of types.js, and the `cluster`.
import { html, nothing, render } from './template.js';
import { abandonRequests, ask, forgetToken, hasToken, poll, setToken } from './api.js';
import { toneOf, watchCluster } from './cluster.js';
import { eventDialog } from './event-dialog.js';
import { counted, duration, sentence, time, ZONE } from './format.js';
import { assess, isOutdated, setPulse } from './freshness.js';
import { badge, errorNotice, link, onSubmit, open } from './widgets.js';
import { append } from './views/append.js';
import { audit } from './views/audit.js';
import { causes } from './views/causes.js';
import { erasure } from './views/erasure.js';
import { events } from './views/events.js';
import { groups } from './views/groups.js';
import { newGroup } from './views/new-group.js';
import { operations } from './views/operations.js';
import { members, overview } from './views/overview.js';
import { partitions } from './views/partitions.js';
import { processes } from './views/processes.js';
import { schemas } from './views/schemas.js';
import { streams } from './views/streams.js';
import { subscribers } from './views/subscribers.js';
import { timers } from './views/timers.js';

const THEME = 'ridgeline-theme';
const PULSE_MILLIS = 1000;
const PULSE_DEADLINE_MILLIS = 4000;

/** Nobody waits for the other requests once the node has been silent for this long. */
const SILENCE_MILLIS = 10_000;

const MEMORIES_MAX = 10;

/** The views that show the reports of the nodes. */
const CLUSTER_VIEWS = [overview, partitions, operations];

/** The entries of the navigation under which the linked views appear. */
const PARENTS = { causes: 'events', append: 'events', 'new-group': 'groups' };

let session;
let loginError;
let cluster;
let view;
let dialog;
let sessionEnd = new AbortController();

/** The loaded pages of the latest entries in the browser's history. */
const memories = new Map();
let isUpdateDue = false;

/** Returns the views in the navigation. The first one is the default. */
function allowedViews() {
  const { mayRead, mayOperate, mayErase } = session;
  return mayOperate
    ? { overview, partitions, subscribers, groups, processes, streams, ...(mayRead && { events }), timers, schemas, operations, erasure, audit }
    : { ...(mayRead && { events, streams, groups, processes, timers }), ...(mayErase && { erasure }), ...((mayRead || mayErase) && { schemas }), overview: members };
}

/** Returns the views that only links lead to. */
const linkedViews = () => ({
  ...(session.mayRead && { causes }),
  ...(session.mayWrite && { append }),
  ...((session.mayRead || session.mayOperate) && { 'new-group': newGroup }),
});

/** Returns all views that the user may open. */
export const routes = () => ({ ...allowedViews(), ...linkedViews() });

function update() {
  if (isUpdateDue) return;
  isUpdateDue = true;
  queueMicrotask(() => {
    isUpdateDue = false;
    render(session ? frame(assess(view.sources)) : login(), document.body);
    if (!session) return;
    render(view.render(), view.element);
    followKey();
  });
}

/** Opens a stream that was named without a key under the one that it has. */
function followKey() {
  const key = [...view.sources.values()].find(({ error }) => error?.key)?.error.key;
  if (key && view.parameters.stream && !view.parameters.key) location.replace(link(view.name, { ...addressed().parameters, key }));
}

function addressed() {
  const [wanted, query] = location.hash.slice('#/'.length).split('?');
  const name = Object.hasOwn(routes(), wanted) ? wanted : Object.keys(routes())[0];
  return { name, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** An event in front of a view is part of the address, but leaves that view as it is. */
function onAddress() {
  if (!session) return;
  const { name, parameters: { event, ...parameters } } = addressed();
  const { version, ...withoutVersion } = parameters;
  const isByVersion = name === 'events' && parameters.stream && version;
  const own = isByVersion ? withoutVersion : parameters;
  if (view?.address === link(name, own)) history.replaceState({ entry: view.entry }, '');
  else openView(name, own);
  const [partition, sequence] = event?.split('.') ?? [];
  const place = (event && { partition, sequence }) || (isByVersion && { stream: parameters.stream, key: parameters.key ?? '', version });
  document.querySelector('dialog')?.close();
  dialog = place ? eventDialog(place, { ...view.context, track() {} }, onDialogClosed) : null;
  update();
}

function onDialogClosed({ target }) {
  if (target.isConnected && !target.open && dialog) location.replace(view.address);
}

function reloadView() {
  history.replaceState(null, '');
  view.address = null;
  onAddress();
}

function openView(name, parameters) {
  const focused = view?.element.contains(document.activeElement) && document.activeElement;
  if (name !== view?.name) scrollTo(0, 0);
  view?.end.abort();
  const entry = history.state?.entry ?? Math.random();
  history.replaceState({ entry }, '');
  const memory = memories.get(entry) ?? new Map();
  memories.set(entry, memory);
  if (memories.size > MEMORIES_MAX) memories.delete(memories.keys().next().value);
  const sources = new Map(CLUSTER_VIEWS.includes(routes()[name]) ? [['nodes', cluster.source]] : []);
  const end = new AbortController();
  const context = { parameters, session, cluster, update, memory, signal: end.signal, track: (request, source) => sources.set(request, source) };
  // A new element, so that no input of the previous view remains.
  view = { name, parameters, address: link(name, parameters), entry, end, sources, context, element: document.createElement('div') };
  view.render = routes()[name](context);
  document.title = `${sentence(name.replace('-', ' '))} · ${session.cluster} · Ridgeline`;
  update();
  if (focused) queueMicrotask(() => focusContent(focused.name));
}

function focusContent(fieldName) {
  const target = (fieldName && document.getElementsByName(fieldName)[0]) || document.querySelector('main');
  target.focus({ preventScroll: true });
}

async function checkLogin() {
  const { signal } = sessionEnd;
  try {
    const answer = await ask('session', {}, signal);
    if (!session) beginSession(answer);
  } catch (error) {
    if (!signal.aborted) onLoginFailed(error);
  }
}

function onLoginFailed(error) {
  const isRefused = error.code === 'UNAUTHENTICATED';
  if (session && !isRefused) return;
  if (!isRefused || hasToken()) loginError = error;
  if (isRefused) forgetToken();
  endSession();
}

function beginSession(answer) {
  session = answer;
  const { signal } = sessionEnd;
  const pulse = poll('session', {}, PULSE_MILLIS, { signal, update: onPulse, track() {} }, PULSE_DEADLINE_MILLIS);
  setPulse(Object.assign(pulse, { answer, at: Date.now() }));
  cluster = session.mayOperate ? watchCluster({ signal, update }) : null;
  onAddress();
}

function onPulse({ error, at }) {
  if (error?.code === 'UNAUTHENTICATED') onLoginFailed(error);
  else if (error && Date.now() - at > SILENCE_MILLIS) abandonRequests();
  update();
}

/** Forgets everything that the user has seen. */
function endSession() {
  sessionEnd.abort();
  sessionEnd = new AbortController();
  view?.end.abort();
  memories.clear();
  session = cluster = view = dialog = null;
  document.title = 'Ridgeline';
  update();
}

function signIn({ token }) {
  setToken(token.trim());
  checkLogin();
}

function signOut() {
  forgetToken();
  loginError = null;
  history.replaceState(null, '', location.pathname);
  endSession();
}

function toggleTheme() {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = isDark ? 'light' : 'dark';
  localStorage.setItem(THEME, dataset.theme);
  update();
}

const brand = html`<span class="brand"><img src="logo.svg" alt="" width="26" height="26">Ridgeline</span>`;

const login = () => html`
  <main class="login card">
    <h1>${brand}</h1>
    ${errorNotice(loginError)}
    <form @submit=${onSubmit(signIn)}>
      <label>Token <input name="token" type="password" pattern="[ -~]+" required autofocus></label>
      <button class="primary">Sign in</button>
    </form>
    <small>Use a token from <code>ridgeline user add</code> or from your identity provider. It stays in this tab.</small>
  </main>`;

function health() {
  if (cluster && isOutdated(cluster.source)) return badge('No data', 'critical');
  if (!cluster?.nodes.length) return nothing;
  const { findings } = cluster;
  return html`<a href=${link('overview')}>${badge(findings.length ? counted(findings.length, 'finding') : 'Healthy', toneOf(findings))}</a>`;
}

function freshnessLine({ state, reason, at }) {
  const because = reason ? `: ${reason}` : '';
  const text = {
    loading: 'Loading…',
    current: at ? `Current as of ${time(at)}.` : 'Current.',
    outdated: `Outdated${because}. This is from ${time(at)}, ${duration(Math.max(1, Math.round((Date.now() - at) / 1000)))} ago.`,
    failed: `Failed${because}.`,
  }[state];
  const tone = { outdated: 'notice warning', failed: 'notice critical' }[state];
  return html`
    <p id="freshness" class=${tone ?? ''} data-state=${state}>
      <span>${text} ${tone ? html`<button class="link" @click=${() => open(location.hash)}>Load again</button>` : nothing}</span>
      <small>Times are in ${ZONE}.</small>
    </p>`;
}

const frame = (freshness) => html`
  <button class="skip" @click=${() => focusContent()}>Skip to content</button>
  <header class="top">
    ${brand}
    <nav aria-label="Views">
      ${Object.keys(allowedViews()).map((name) => html`
        <a href=${link(name)} aria-current=${name === (PARENTS[view.name] ?? view.name) ? 'page' : nothing}>${sentence(name)}</a>`)}
    </nav>
    <div class="session">
      <span role="status">${health()}</span>
      <small>${[session.user, `${session.cluster} via ${session.node}`].filter(Boolean).join(' · ')}</small>
      <button id="theme" aria-label="Switch between light and dark" title="Light or dark" @click=${toggleTheme}>◐</button>
      ${hasToken() ? html`<button id="sign-out" @click=${signOut}>Sign out</button>` : nothing}
    </div>
  </header>
  <main tabindex="-1" class=${freshness.state === 'outdated' ? 'stale' : ''}>
    <h1 class="visually-hidden">${sentence(view.name.replace('-', ' '))}</h1>
    ${freshnessLine(freshness)}
    ${errorNotice(view.sources.get('nodes')?.error)}
    ${view.element}
    ${dialog?.()}
  </main>`;

document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? '';
addEventListener('hashchange', onAddress);
// The pages that were loaded before may have erased data.
addEventListener('executed', () => memories.clear());
addEventListener('reload-view', reloadView);
setInterval(() => session && update(), PULSE_MILLIS);
addEventListener('login-refused', checkLogin);
checkLogin();
