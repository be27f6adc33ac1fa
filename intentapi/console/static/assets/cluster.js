// The page for one cluster: its problems, the delivery of its configuration, and its objects.

import { summarize } from './actions.js';
import { get, readRevision, toQuery } from './api.js';
import { badge, badges } from './badge.js';
import { clusterPath, qualifiedName, shortName } from './clusternames.js';
import { ago, count, fill, h, icon, panel, prose, table } from './dom.js';
import { messageOf } from './fleetstate.js';
import { intentLink, pathOf } from './intents.js';
import { cache, follow, onDemand } from './load.js';
import { warning } from './notice.js';
import { isSame, listIntents, objectList, originsOf } from './objects.js';
import { callList, planView } from './plan.js';
import { isAdmin, readableProjects, readRoles } from './roles.js';
import { storeFilters } from './search.js';

const kindOf = (type) => type.split('/').at(-1);
const objectName = ({ kind, namespace, name }) => `${kind} ${[namespace, name].filter(Boolean).join('/')}`;

const severities = ['refused', 'warned', 'plain'];

/** Lists the problems that keep the cluster from applying its configuration or that make its calls fail, the worst first. */
function findings(status, items) {
  const found = [];
  const add = (severity, title, message, intents = []) => found.push(h(`li.notice.${severity}`, icon(severity === 'refused' ? 'cross' : 'warning'),
    h('div', h('strong', title), message && h('p', typeof message === 'string' ? prose(message) : message), intents.length > 0 && listIntents(intents))));
  for (const type of status.types) {
    if (!type.rejected) continue;
    const named = items.filter(({ kind, metadata }) => kind === kindOf(type.type) && type.rejected.message.includes(metadata.name));
    add('refused', `Istiod rejects the current ${kindOf(type.type)} objects`, type.rejected.message, [...new Set(named.flatMap((object) => originsOf(object, status)))]);
  }
  for (const { key, reason, denied } of status.joinRequests ?? []) {
    add('refused', `The hub has not admitted the agent with the key ${key}`, [prose(reason), '. ', denied ? 'An admin denied the request.' : h('a', { href: '/ui/join' }, 'Approve or deny the request.')]);
  }
  const { agent, installer, ignoredFields } = status;
  if (ignoredFields) add('warned', `The installer's change to ${ignoredFields.join(', ')} was ignored`, "An admin can update the cluster record, or allow the change in the installer's role binding.");
  if (agent?.pauseReason) add('refused', 'The agent has paused updates', agent.pauseReason);
  for (const object of agent?.pausedUpdate?.objects ?? []) add('warned', `${objectName(object)} would be ${object.effect} by the paused update`);
  for (const object of agent?.unused ?? []) add('refused', `Istiod does not use ${objectName(object)}`, object.message, originsOfNamed(items, object, status));
  for (const object of agent?.extraneousObjects ?? []) add('warned', `Istiod has an extraneous object: ${objectName(object)}`, object.message);
  if (installer?.state === 'Failed') {
    for (const object of installer.objects) add('refused', `The installer could not apply ${objectName(object)}`, object.message, originsOfNamed(items, object, status));
  }
  if (installer?.error) add('warned', 'The agent can’t apply objects', installer.error);
  for (const repair of installer?.repairs ?? []) add('warned', `${objectName(repair)} was repaired`, `${repair.message}, and restored at ${repair.at}`, originsOfNamed(items, repair, status));
  for (const { level, check, message, fix, intent } of status.findings ?? []) {
    found.push(h(`li.notice.${{ Error: 'refused', Info: 'plain' }[level] ?? 'warned'}`, icon({ Error: 'cross', Progressing: 'clock', Unknown: 'question', Info: 'dot' }[level] ?? 'warning'),
      h('div', h('strong', `${level}: ${check}`), h('p', prose(message)), fix && h('p', prose(fix)), intent !== clusterPath(status.cluster) && h('p.intents', 'Required by the ', intentLink(intent)))));
  }
  for (const problem of status.problems) add('refused', `An intent fails here: ${problem.name}`, problem.message, [problem.intent]);
  for (const warning of status.warnings) add('warned', 'Warning', warning.message, [pathOf(warning.object)].filter(Boolean));
  const rank = (item) => severities.findIndex((severity) => item.classList.contains(severity));
  return found.toSorted((a, b) => rank(a) - rank(b));
}

/** Shows the problems, and folds the findings that are only for information. */
function findingList(found) {
  const { problems = [], infos = [] } = Object.groupBy(found, (item) => (item.classList.contains('plain') ? 'infos' : 'problems'));
  return [
    problems.length > 0 && h('ul.findings', { 'aria-label': 'Problems' }, problems),
    infos.length > 0 && h('details.more.infos', h('summary', count(infos.length, 'note')), h('ul.findings', { 'aria-label': 'Notes' }, infos)),
  ];
}

function originsOfNamed(items, named, status) {
  const object = items.find((item) => isSame(item, named));
  return object ? originsOf(object, status) : [];
}

/** Shows the delivery state of each kind. A kind without objects is listed only while it is out of sync. */
function delivery(status, items) {
  const present = new Set(items.map(({ kind }) => kind));
  const order = ['Failed', 'Pending', 'Unverified', 'InSync'];
  const types = status.types.filter((type) => (type.wanted || type.sent) && (!items.length || present.has(kindOf(type.type)) || type.state !== 'InSync'))
    .sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  const rows = types.map((type) => h('tr',
    h('th', { scope: 'row' }, kindOf(type.type)), h('td', badge(type.state)),
    h('td', type.sent ? ago(type.sent.at) : h('span.faint', type.acknowledged ? 'on an earlier connection' : 'not sent')), h('td', type.acknowledged ? ago(type.acknowledged.at) : h('span.faint', 'not yet'))));
  if (status.installer) {
    rows.push(h('tr', h('th', { scope: 'row' }, 'Bundle (installer)'), h('td', badge(status.installer.state)), h('td', '–'), h('td', ago(status.installer.at))));
  }
  const reason = { Quarantined: 'it is quarantined', Retired: 'it is retired' }[status.sync.reason] ?? 'no intent applies to it';
  return rows.length ? table('Delivery by kind', ['Kind', 'State', 'Sent', 'Acknowledged'], rows) : h('p.faint', `Nothing is sent to this cluster: ${reason}.`);
}

function facts(status, cluster) {
  const { spec = {}, metadata } = cluster;
  const connection = status.connections[0];
  const offlineLabel = status.sinceEstimated ? 'Last update' : 'Disconnected since';
  const pairs = [
    ['Location', [spec.region, spec.zone].filter(Boolean).join(' · ')],
    ['Network', spec.network],
    ['Labels', Object.entries(metadata.labels ?? {}).map((pair) => h('code.tag', pair.join('=')))],
    [status.connectivity === 'Disconnected' ? offlineLabel : 'Connected', status.since && ago(status.since)],
    ['Connection', connection?.address && `from ${connection.address}${connection.member ? ` to the node ${connection.member.replace(/:\d+$/, '')}` : ''}`],
    ['Data plane', status.agent?.dataPlane ?? spec.dataPlane],
    ['Istio', status.agent?.istiods.map(({ version }) => version).join(', ') || spec.istio?.version],
  ];
  return h('dl.facts', pairs.filter(([, value]) => value?.length || value instanceof Node).map(([name, value]) => h('div', h('dt', name), h('dd', value))));
}

function agentPanel(agent) {
  const usage = agent.istiods.length ? `The istiods use ${count(agent.used)} of ${count(agent.objects, 'object')}.` : 'No istiod has reported which objects it uses.';
  return panel('Agent', h('p', `Version ${agent.version}, last reported `, ago(agent.at), `. ${usage}`),
    agent.istiods.length > 0 && table('Istiods', ['Istiod', 'Version', 'Synced proxies'], agent.istiods.map((istiod) => h('tr',
      h('th', { scope: 'row' }, istiod.name), h('td', istiod.version), h('td', `${count(istiod.syncedProxies)} of ${count(istiod.proxies)}`)))));
}

const maxListed = 200;

/** Returns the revision that a cluster is still running, or 0 if the cluster is up to date or its revision is unknown. */
const earlierRevision = ({ pending }) => (pending && !pending.message ? pending.acknowledgedRevision : 0);

/** Lists the changes that a cluster has not acknowledged. */
const pendingPanel = ({ calls = [], tooManyCalls, intents }) => panel('Pending changes',
  calls.length > 0 && h('p.faint', 'After the cluster applies these changes:'),
  callList(calls.slice(0, maxListed)), (tooManyCalls || calls.length > maxListed) && h('p.faint', 'There are too many calls to list them all.'),
  h('p.intents', 'The cluster has not acknowledged changes to the ', intents.map((path, i) => [i > 0 && ', ', intentLink(path)])));

/** Explains which revision the object list shows, if the cluster is behind. */
function objectsNote({ pending }, revision) {
  if (!pending) return null;
  if (revision) return warning(`These are the objects of revision ${revision}, the last one that the cluster has acknowledged.`);
  return warning(`These are the objects that the cluster should have, because ${pending.message ?? 'only a viewer of all projects can read the ones that it has acknowledged'}.`);
}

/** Says that a cluster is offline. It comes first, because it explains most of the rest of the page. */
function offlineNotice({ sync, since, sinceEstimated }) {
  if (sync.reason === 'Disconnected') {
    const event = sinceEstimated ? "The hub doesn't know since when. The cluster sent its last update " : 'It was last seen ';
    return warning(h('strong', 'This cluster is offline. '), event, ago(since), ', and keeps its last configuration until it reconnects.');
  }
  return sync.reason === 'NeverSeen' && warning(h('strong', 'This cluster has never connected. '), 'Its configuration is waiting for its agent, its istiod or its installer.');
}

const headView = (name, status, cluster) => h('header.page-head', h('h1', name, badges(status)), offlineNotice(status),
  messageOf(status) && h('p.summary', prose(messageOf(status))), cluster.metadata.description && h('p.summary', cluster.metadata.description));

/** Reads the objects of the user's projects, as of a revision if it is not 0. */
async function readObjects(name, projects, revision, signal) {
  const views = await Promise.all(projects.map((project) => get(`${clusterPath(name)}/bundle?${toQuery({ project, revision })}`, signal)));
  return [...new Map(views.flatMap(({ objects }) => objects).map((object) => [JSON.stringify([object.kind, object.metadata]), object])).values()];
}

const maxRevisions = 20;

/** Reads the revisions that changed a cluster. Only an admin may list them, so other users get the latest writes that they may read. */
async function readRevisions(name, roles, signal) {
  if (isAdmin(roles)) return (await get(`${clusterPath(name)}/bundle/revisions?limit=${maxRevisions}`, signal)).items;
  const { items } = await get('/v2/history?omitObjects=true&limit=200', signal);
  return [...Map.groupBy(items, ({ revision }) => revision).values()].slice(0, maxRevisions).map((changes) => ({ ...changes[0], changes }));
}

/** Shows one revision in a cluster's history. It expands to the changes on that cluster. */
function revisionItem(name, { revision, at, changes }, signal) {
  const once = cache();
  const read = (reading) => once(revision, () => get(`/v2/diff?cluster=${qualifiedName(name)}&from=${revision - 1}&to=${revision}`, reading));
  const summary = [ago(at), h('span.faint', `revision ${revision}`), changes && h('div', summarize(changes).textContent)];
  return h('li', { 'data-key': revision }, onDemand(revision, summary, signal, read, (plan) => (plan.clusters.length ? planView(plan) : h('p.faint', 'No object of this cluster changed.'))));
}

const historyView = (name, revisions, signal) => (revisions.length ? [
  revisions[0].changes && h('p.hint', 'These are the latest changes that you may read. Open one to see its effect on this cluster.'),
  h('ol.history', revisions.map((revision) => revisionItem(name, revision, signal))),
] : 'No earlier configurations are recorded.');

export function render({ main, rest, query, signal }) {
  const name = shortName(rest.join('/'));
  const path = clusterPath(name);
  const [overview, objects, history] = [h('div'), h('div'), h('div')];
  const search = h('input', { type: 'search', 'aria-label': 'Search objects', placeholder: 'Kind or name', value: query.get('q') });
  fill(main, h('p.links', h('a', { href: '/ui/' }, 'Fleet'), h('a', { href: `/ui/graph?cluster=${name}` }, 'Call graph')), overview,
    h('div.columns', panel('Objects', search, objects), panel('History', history)));

  let items = []; // the current objects, which name the sources of a problem
  const top = follow(overview, signal, (reading) => Promise.all([get(`${path}/status`, reading), get(path, reading)]), ([status, cluster]) => [
    headView(name, status, cluster), findingList(findings(status, items)), facts(status, cluster),
    h('div.columns', h('div', panel('Delivery', delivery(status, items))),
      h('div', status.pending?.intents && pendingPanel(status.pending), status.agent && agentPanel(status.agent))),
  ]);

  // Objects and revisions are costly, so they are read again only after a write. They wait for the hub's build, unlike the status.
  const [current, acknowledged, revisions] = [cache(), cache(), cache()];
  const readList = async (reading) => {
    const [revision, roles] = await Promise.all([readRevision(reading), readRoles(reading), top.loaded]);
    const [status] = top.value ?? [];
    if (!status) return null;
    const projects = readableProjects(roles);
    const earlier = projects[0] === '*' ? earlierRevision(status) : 0;
    const latest = await current([revision, roles], () => readObjects(name, projects, 0, reading));
    if (latest !== items) {
      items = latest;
      top.redraw();
    }
    return { status, earlier, shown: earlier ? await acknowledged(earlier, () => readObjects(name, projects, earlier, reading)) : latest };
  };
  const list = follow(objects, signal, readList, (value) => value && [objectsNote(value.status, value.earlier), objectList(value.shown, value.status, search.value)]);
  search.addEventListener('input', () => {
    storeFilters({ q: search.value });
    list.redraw();
  });
  follow(history, signal, async (reading) => {
    const [revision, roles] = await Promise.all([readRevision(reading), readRoles(reading)]);
    return revisions([revision, roles], () => readRevisions(name, roles, reading));
  }, (found) => historyView(name, found, signal));
}
