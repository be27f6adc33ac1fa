// Routes each URL to its page, and renders the header that all pages share.

import { get } from './api.js';
import { ago, count, fill, failure, h, icon } from './dom.js';
import { fleet, followFleet, onFleetChange } from './fleetstate.js';
import { finishRedirect, signOut, takeTokenFromLink, token } from './signin.js';

const pages = [
  { path: '', name: 'Fleet', load: () => import('./fleet.js') },
  { path: 'clusters', load: () => import('./cluster.js') },
  { path: 'rollouts', load: () => import('./rollout.js') },
  { path: 'services', name: 'Services', load: () => import('./services.js') },
  { path: 'service', load: () => import('./service.js') },
  { path: 'sets', name: 'Sets', load: () => import('./applysets.js') },
  { path: 'graph', name: 'Graph', load: () => import('./graph.js') },
  { path: 'why', name: 'Why', load: () => import('./why.js') },
  { path: 'join', name: 'Join', load: () => import('./join.js') },
  { path: 'deletion', load: () => import('./delivery.js') },
  { path: 'activity', name: 'Activity', load: () => import('./activity.js') },
];

const main = document.getElementById('page');
const navigation = document.getElementById('navigation');
let leaving = new AbortController(); // aborts when the user leaves the page

/** Shows the page for the current URL. */
async function show(isFirst) {
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const [first, ...rest] = location.pathname.slice('/ui/'.length).split('/').map(decodeURIComponent);
  const page = pages.find(({ path }) => path === first) ?? pages[0];
  fill(navigation, pages.filter(({ name }) => name).map(({ path, name }) => h('a', {
    href: `/ui/${path}`, 'aria-current': path === page.path || path === { clusters: '', service: 'services', rollouts: 'activity', deletion: 'activity' }[page.path] ? 'page' : null,
  }, name)), h('a', { href: '/docs', target: '_blank', rel: 'noopener' }, 'API'));
  document.title = `${page.name ?? rest.join('/')} · Meshwright`;
  try {
    const { render } = await page.load();
    if (signal.aborted) return;
    fill(main);
    await render({ main, rest, query: new URLSearchParams(location.search), signal, go });
  } catch (error) {
    if (!signal.aborted) fill(main, failure(error));
  }
  if (!isFirst && !signal.aborted) main.focus({ preventScroll: true });
}

/** Navigates within the console without reloading the document. */
function go(url) {
  history.pushState(null, '', url);
  scrollTo(0, 0);
  return show(false);
}

document.addEventListener('click', (event) => {
  const link = event.target.closest('a[href^="/ui/"]');
  if (!link || event.defaultPrevented || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  go(link.getAttribute('href'));
});
addEventListener('popstate', () => show(false));

/** Shows a banner while the page may be out of date. */
function showConnection() {
  const bar = document.getElementById('connection');
  if (fleet.isConnected && fleet.cutOff) {
    fill(bar, h('p.cut-off', icon('warning'), `This node has had ${fleet.cutOff}. The page may be out of date, and nothing can be changed until a majority of the hub's members can reach each other.`));
  } else if (fleet.isConnected && !fleet.silentMembers.length) {
    lost = null;
    fill(bar);
  } else if (fleet.isConnected) {
    fill(bar, h('p', icon('warning'), `${fleet.silentMembers.join(', ')} ${fleet.silentMembers.length === 1 ? 'is' : 'are'} not responding. Clusters that are connected there may appear disconnected.`));
  } else if (fleet.error) {
    fill(bar, h('p', icon('warning'), fleet.error.message));
  } else if (fleet.isLoaded && !lost) {
    lost = new Date();
    fill(bar, h('p', icon('warning'), h('span', 'This node is not responding. The page was last updated ', ago(lost), '. Reconnecting…')));
  }
}
let lost = null; // the time at which the connection was lost

async function showCaller() {
  const caller = await get('/v2/caller');
  const roles = caller.roles.map(({ role, project, cluster }) => [role, project === '*' ? 'in all projects' : project ?? cluster].filter(Boolean).join(' '));
  fill(document.getElementById('caller'),
    caller.name && h('span.who', { title: roles.join(', ') || 'no role' }, h('b', caller.name), h('span', roles.length > 2 ? count(roles.length, 'role') : roles.join(', ') || 'no role')),
    token() && h('button.quiet', { type: 'button', onclick: signOut }, 'Sign out'));
}

addEventListener('hashchange', () => takeTokenFromLink() && location.reload()); // the link was pasted into an open tab
takeTokenFromLink();
await finishRedirect();
onFleetChange(showConnection, new AbortController().signal);
showCaller().catch((error) => fill(document.getElementById('caller'), error.message));
followFleet();
show(true);
