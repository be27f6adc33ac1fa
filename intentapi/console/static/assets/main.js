// Routes each URL to its page, and renders the header that all pages share. All pages are loaded at the start, because a
// browser doesn't retry a module that failed to load during an outage.

import { cancelQuestion } from './act.js';
import * as activity from './activity.js';
import { get, Problem } from './api.js';
import * as applySets from './applysets.js';
import { showBanner } from './banner.js';
import * as cluster from './cluster.js';
import * as deletion from './delivery.js';
import { count, fill, h, userName } from './dom.js';
import * as fleetPage from './fleet.js';
import { fleet, followFleet, forgetFleet, onFleetChange, whenLoaded } from './fleetstate.js';
import * as graph from './graph.js';
import * as join from './join.js';
import { follow, onStaleness, refreshAll, whenFilled } from './load.js';
import { failure } from './notice.js';
import { update } from './patch.js';
import { isAdmin } from './roles.js';
import * as rollout from './rollout.js';
import * as service from './service.js';
import * as services from './services.js';
import { finishRedirect, session, signOut, takeTokenFromLink, token } from './signin.js';
import * as why from './why.js';

const pages = [
  { path: '', name: 'Fleet', module: fleetPage },
  { path: 'clusters', parent: '', module: cluster },
  { path: 'rollouts', parent: 'activity', module: rollout },
  { path: 'services', name: 'Services', module: services },
  { path: 'service', parent: 'services', module: service },
  { path: 'sets', name: 'Sets', module: applySets },
  { path: 'graph', name: 'Graph', module: graph },
  { path: 'why', name: 'Why', module: why },
  { path: 'join', name: 'Join', module: join, isForAdmins: true },
  { path: 'deletion', parent: 'activity', module: deletion },
  { path: 'activity', name: 'Activity', module: activity },
];

const main = document.getElementById('page');
const callerPause = 30_000; // between two reads of the user's roles, in milliseconds
let leaving = new AbortController(); // aborts when the user leaves the page
let signingOut = new AbortController();
let roles = [];
let page = pages[0];

function showNavigation() {
  const links = pages.filter(({ name, isForAdmins }) => name && (!isForAdmins || isAdmin(roles)))
    .map(({ path, name }) => h('a', { href: `/ui/${path}`, 'data-key': name, 'aria-current': path === (page.parent ?? page.path) && 'page' }, name));
  update(document.getElementById('navigation'), links, h('a', { href: '/docs', target: '_blank', rel: 'noopener' }, 'API'));
}

/** Shows the page for the current URL. */
async function show() {
  leaving.abort();
  cancelQuestion();
  leaving = new AbortController();
  const { signal } = leaving;
  const [first, ...rest] = location.pathname.slice('/ui/'.length).split('/').map(decodeURIComponent);
  page = pages.find(({ path }) => path === first) ?? pages[0];
  showNavigation();
  document.title = `${page.name ?? rest.join('/')} · Meshwright`;
  try {
    page.module.render({ main, rest, query: new URLSearchParams(location.search), signal, go });
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    fill(main, failure(error));
  }

  const scrolled = history.state?.scrolled;
  if (!scrolled) return;
  await Promise.all([whenFilled(), whenLoaded(signal)]);
  if (!signal.aborted) scrollingElements().forEach((element, i) => element.scrollTo(0, scrolled[i]));
}

const scrollingElements = () => [document.scrollingElement, ...main.querySelectorAll('.virtual')];

/** Navigates within the console without reloading the document. */
function go(url) {
  history.replaceState({ scrolled: scrollingElements().map(({ scrollTop }) => scrollTop) }, '');
  history.pushState(null, '', url);
  scrollTo(0, 0);
  show();
  main.focus({ preventScroll: true });
}

document.addEventListener('click', (event) => {
  const link = event.target.closest('a[href^="/ui/"], a.skip');
  if (!link || event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  if (link.matches('.skip')) main.focus();
  else go(link.getAttribute('href'));
});
history.scrollRestoration = 'manual'; // the content arrives too late for the browser
addEventListener('popstate', () => {
  show();
  main.focus({ preventScroll: true });
});

function callerView(caller) {
  ({ roles } = caller);
  showNavigation();
  const names = roles.map(({ role, project, cluster: own }) => [role, project === '*' ? 'in all projects' : project ?? own].filter(Boolean).join(' '));
  const summary = names.join(', ') || 'no role';
  return caller.name && h('span.who', { title: `${caller.name}: ${summary}` }, h('b', userName(caller.name)), h('span', names.length > 2 ? count(names.length, 'role') : summary));
}

function start() {
  signingOut = new AbortController();
  const who = h('div');
  fill(document.getElementById('caller'), who, token() && h('button.quiet', { type: 'button', onclick: signOut }, 'Sign out'));
  follow(who, signingOut.signal, (signal) => get('/v2/caller', signal), callerView, callerPause);
  show();
}

/** Drops everything that was read with a credential that the hub no longer accepts. */
function stop() {
  leaving.abort();
  signingOut.abort();
  roles = [];
  forgetFleet();
  fill(main);
  fill(document.getElementById('caller'));
  cancelQuestion();
}

let hadOutage = false;
function followConnection() {
  showBanner();
  if (hadOutage && !fleet.outage) refreshAll();
  hadOutage = Boolean(fleet.outage);
}

addEventListener('hashchange', () => takeTokenFromLink() && location.reload()); // the link was pasted into an open tab
takeTokenFromLink();
await finishRedirect();
session.addEventListener('end', stop);
session.addEventListener('start', start);
onFleetChange(followConnection, new AbortController().signal);
onStaleness(showBanner);
followFleet();
start();
