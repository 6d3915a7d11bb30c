// The frame of the page: login, navigation and theme.
//
// A view is a function that is called when it opens, and returns a function that renders it. It gets the `parameters` of
// its address, the `session`, the `cluster`, `update` to have itself rendered again, and a `signal` that it has closed.
import { html, nothing, render } from './template.js';
import { ask, forgetToken, hasToken, setToken } from './api.js';
import { toneOf, watchCluster } from './cluster.js';
import { counted, sentence } from './format.js';
import { badge, errorNotice, link, onSubmit } from './widgets.js';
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

/** The entries of the navigation under which the linked views appear. */
const PARENTS = { causes: 'events', append: 'events', 'new-group': 'groups' };

let session;
let loginError;
let cluster;
let view;
let sessionEnd;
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

function update() {
  if (isUpdateDue) return;
  isUpdateDue = true;
  queueMicrotask(() => {
    isUpdateDue = false;
    render(session ? frame() : login(), document.body);
    if (session) render(view.render(), view.element);
  });
}

function openView() {
  if (!session) return;
  const [wanted, query] = location.hash.slice('#/'.length).split('?');
  const views = { ...allowedViews(), ...linkedViews() };
  const name = Object.hasOwn(views, wanted) ? wanted : Object.keys(views)[0];
  const parameters = Object.fromEntries(new URLSearchParams(query));
  const focused = view?.element.contains(document.activeElement) && document.activeElement;
  if (name !== view?.name) scrollTo(0, 0);
  view?.end.abort();
  // A new element, so that no input of the previous view remains.
  view = { name, end: new AbortController(), element: document.createElement('div') };
  view.render = views[name]({ parameters, session, cluster, update, signal: view.end.signal });
  document.title = `${sentence(name.replace('-', ' '))} · ${session.cluster} · Ridgeline`;
  update();
  if (focused) queueMicrotask(() => focusContent(focused.name));
}

function focusContent(fieldName) {
  const target = (fieldName && document.getElementsByName(fieldName)[0]) || document.querySelector('main');
  target.focus({ preventScroll: true });
}

async function checkLogin() {
  try {
    const wasSignedIn = Boolean(session);
    session = await ask('session');
    if (wasSignedIn) return;
    sessionEnd?.abort();
    sessionEnd = new AbortController();
    cluster = session.mayOperate ? watchCluster({ signal: sessionEnd.signal, update }) : null;
    openView();
  } catch (error) {
    const isRefused = error.code === 'UNAUTHENTICATED';
    if (!isRefused || hasToken()) loginError = error;
    if (isRefused) forgetToken();
    sessionEnd?.abort();
    view?.end.abort();
    session = null;
    update();
  }
}

function signIn({ token }) {
  setToken(token.trim());
  checkLogin();
}

function signOut() {
  forgetToken();
  session = loginError = null;
  checkLogin();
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
  if (cluster?.error) return badge('No data', 'critical');
  if (!cluster?.nodes.length) return nothing;
  const { findings } = cluster;
  return html`<a href=${link('overview')}>${badge(findings.length ? counted(findings.length, 'finding') : 'Healthy', toneOf(findings))}</a>`;
}

const frame = () => html`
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
  <main tabindex="-1" class=${cluster?.error ? 'stale' : ''}>
    <h1 class="visually-hidden">${sentence(view.name.replace('-', ' '))}</h1>
    ${errorNotice(cluster?.error)}
    ${view.element}
  </main>`;

document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? '';
addEventListener('hashchange', openView);
addEventListener('login-refused', checkLogin);
checkLogin();
