// The page for one cluster: its problems, the delivery of its configuration, and its objects.

import { get, request } from './api.js';
import { clusterPath, qualifiedName, shortName } from './clusternames.js';
import { ago, count, failure, fill, h, icon, panel, sentence, table } from './dom.js';
import { badge, badges } from './fleet.js';
import { fleet, messageOf, onFleetChange } from './fleetstate.js';
import { intentLink, pathOf } from './intents.js';
import { callList, planView } from './plan.js';
import { toYAML } from './yaml.js';

const kindOf = (type) => type.split('/').at(-1);
const objectName = ({ kind, namespace, name }) => `${kind} ${[namespace, name].filter(Boolean).join('/')}`;

/** Returns the path of the document that an object on a cluster was generated from, as a list that is empty if the object names none. */
function originsOf(object, { cluster }) {
  const owner = object.metadata.annotations?.['meshwright.io/intents'] ?? '';
  return [owner === 'cluster' ? clusterPath(cluster) : pathOf(owner)].filter(Boolean);
}

const listIntents = (paths) => h('p.intents', paths.length === 1 ? 'Source: ' : 'Sources: ', paths.map((path, i) => [i > 0 && ', ', intentLink(path)]));

const severities = ['refused', 'warned', 'plain'];

/** Lists the problems that keep the cluster from applying its configuration or that make its calls fail, the worst first. */
function findings(status, items) {
  const found = [];
  const add = (severity, title, message, intents = []) => found.push(h(`li.notice.${severity}`, icon(severity === 'refused' ? 'cross' : 'warning'),
    h('div', h('strong', title), message && h('p', message), intents.length > 0 && listIntents(intents))));
  for (const type of status.types) {
    if (!type.rejected) continue;
    const named = items.filter(({ kind, metadata }) => kind === kindOf(type.type) && type.rejected.message.includes(metadata.name));
    add('refused', `Istiod rejects the current ${kindOf(type.type)} objects`, type.rejected.message, [...new Set(named.flatMap((object) => originsOf(object, status)))]);
  }
  for (const { key, reason, denied } of status.joinRequests ?? []) {
    add('refused', `The hub has not admitted the agent with the key ${key}`, [`${sentence(reason)}. `, denied ? 'An admin denied the request.' : h('a', { href: '/ui/join' }, 'Approve or deny the request.')]);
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
      h('div', h('strong', `${level}: ${check}`), h('p', message), fix && h('p', fix), intent !== clusterPath(status.cluster) && h('p.intents', 'Required by the ', intentLink(intent)))));
  }
  for (const problem of status.problems) add('refused', `An intent fails here: ${problem.name}`, problem.message, [problem.intent]);
  for (const warning of status.warnings) add('warned', 'Warning', warning.message, [pathOf(warning.object)].filter(Boolean));
  const rank = (item) => severities.findIndex((severity) => item.classList.contains(severity));
  return found.toSorted((a, b) => rank(a) - rank(b));
}

/** Shows the problems, and folds the findings that are only for information. */
function findingList(found, isOpen) {
  const { problems = [], infos = [] } = Object.groupBy(found, (item) => (item.classList.contains('plain') ? 'infos' : 'problems'));
  return [
    problems.length > 0 && h('ul.findings', { 'aria-label': 'Problems' }, problems),
    infos.length > 0 && h('details.more.infos', { open: isOpen }, h('summary', count(infos.length, 'note')), h('ul.findings', { 'aria-label': 'Notes' }, infos)),
  ];
}

const isSame = (object, named) => object.kind === named.kind && object.metadata.name === named.name && (object.metadata.namespace ?? '') === (named.namespace ?? '');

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
    h('td', type.sent ? ago(type.sent.at) : h('span.faint', 'not sent')), h('td', type.acknowledged ? ago(type.acknowledged.at) : h('span.faint', 'not yet'))));
  if (status.installer) {
    rows.push(h('tr', h('th', { scope: 'row' }, 'Bundle (installer)'), h('td', badge(status.installer.state)), h('td', '–'), h('td', ago(status.installer.at))));
  }
  const reason = { Quarantined: 'it is quarantined', Retired: 'it is retired' }[status.sync.reason] ?? 'no intent applies to it';
  return rows.length ? table('Delivery by kind', ['Kind', 'State', 'Sent', 'Acknowledged'], rows) : h('p.faint', `Nothing is sent to this cluster: ${reason}.`);
}

function facts(status, cluster) {
  const { spec = {}, metadata } = cluster;
  const connection = status.connections[0];
  const pairs = [
    ['Location', [spec.region, spec.zone].filter(Boolean).join(' · ')],
    ['Network', spec.network],
    ['Labels', Object.entries(metadata.labels ?? {}).map((pair) => h('code.tag', pair.join('=')))],
    [status.connectivity === 'Disconnected' ? 'Disconnected since' : 'Connected', status.since && ago(status.since)],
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

/** Returns the reason why the cluster doesn't use an object, or null. */
function whyUnused(object, status) {
  const unused = status.agent?.unused.find((named) => isSame(object, named));
  const failed = status.installer?.objects.find((named) => isSame(object, named));
  return unused?.message ?? failed?.message ?? null;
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
function objectsNote({ pending }) {
  if (!pending) return null;
  return h('p.notice.warned', icon('warning'), h('span', pending.message
    ? `These are the objects that the cluster should have, because ${pending.message}.`
    : `These are the objects of revision ${pending.acknowledgedRevision}, the last one that the cluster has acknowledged.`));
}

/** Lists objects, which expand to their manifests. Those that the cluster does not use come first. */
export function objectList(items, status, text) {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const found = items.map((object) => ({ object, problem: whyUnused(object, status) }))
    .filter(({ object }) => words.every((word) => `${object.kind} ${object.metadata.namespace ?? ''}/${object.metadata.name}`.toLowerCase().includes(word)))
    .sort((a, b) => Boolean(b.problem) - Boolean(a.problem));
  return [
    h('ul.objects', found.slice(0, maxListed).map(({ object, problem }) => {
      const content = h('div');
      const details = h('details', h('summary', h('b', object.kind), h('span.name', [object.metadata.namespace, object.metadata.name].filter(Boolean).join('/')), problem && badge('Failed', 'Rejected')), content);
      details.addEventListener('toggle', () => {
        const origins = originsOf(object, status);
        if (details.open && !content.firstChild) fill(content, problem && h('p', problem), origins.length > 0 && listIntents(origins), h('pre', { tabindex: 0 }, toYAML(object)));
      });
      return h('li', details);
    })),
    found.length > maxListed && h('p.faint', `Only the first ${maxListed} of ${count(found.length)} objects are shown. Search to find the others.`),
    !found.length && h('p.faint', 'No objects found.'),
  ];
}

/** Returns a collapsed section that loads its content when the user expands it. */
export function onDemand(summary, path, signal, show) {
  const content = h('div');
  const details = h('details', h('summary', summary), content);
  details.addEventListener('toggle', async () => {
    if (details.open) fill(content, await get(path, signal).then(show, failure));
  });
  return details;
}

/** Shows one revision in a cluster's history. It expands to the changes on that cluster. */
function revisionItem(name, { revision, at, objects }, earlier, signal) {
  const summary = [ago(at), h('span.faint', `revision ${revision}, ${count(objects, 'object')}`)];
  if (!earlier) return h('li.first', summary);
  return h('li', onDemand(summary, `/v2/diff?cluster=${qualifiedName(name)}&from=${revision - 1}&to=${revision}`, signal, planView));
}

export async function render({ main, rest, signal }) {
  const name = shortName(rest.join('/'));
  const path = clusterPath(name);
  const head = h('header.page-head');
  const wrong = h('div');
  const about = h('div');
  const left = h('div');
  const agent = h('div');
  const pending = h('div');
  const objects = h('div');
  const search = h('input', { type: 'search', 'aria-label': 'Search objects', placeholder: 'Kind or name' });
  const changes = panel('History', h('div', 'Loading…'));
  fill(main, h('div', head, wrong, about, h('div.columns', h('div', left, pending, panel('Objects', search, objects)), h('div', agent, changes))));

  let status;
  let cluster;
  let bundle = { items: [], etag: '' };
  let acknowledged = { items: [], revision: 0 }; // the acknowledged objects, if the cluster is behind
  const showObjects = () => {
    const shown = earlierRevision(status) ? acknowledged : bundle;
    fill(objects, shown.error ? h('p.faint', shown.error) : [objectsNote(status), objectList(shown.items, status, search.value)]);
  };
  search.addEventListener('input', showObjects);

  // With `delivery: xds`, the bundle omits the Istio objects, so read the objects of all projects instead.
  const objectsURL = () => `${path}/bundle${status.delivery === 'xds' ? '?project=*' : ''}`;
  const loadBundle = async () => {
    try {
      const { body, headers } = await request(objectsURL(), { signal, headers: { Accept: 'application/json' } });
      const etag = headers.get('ETag') ?? headers.get('Meshwright-Revision');
      if (etag === bundle.etag) return;
      bundle = { items: body.items ?? body.objects, etag };
    } catch (error) {
      if (signal.aborted) return;
      bundle = { items: [], error: `The objects can't be shown: ${error.message}.` };
    }
    await loadHistory();
  };
  const loadAcknowledged = async () => {
    const revision = earlierRevision(status);
    if (!revision || revision === acknowledged.revision) return;
    acknowledged = await get(`${path}/bundle?project=*&revision=${revision}`, signal)
      .then((body) => ({ items: body.objects, revision }), (error) => ({ error: `The objects can't be shown: ${error.message}.` }));
  };
  const loadHistory = async () => {
    const list = changes.lastElementChild;
    try {
      const { items: revisions } = await get(`${path}/bundle/revisions?limit=20`, signal);
      fill(list, revisions.length ? h('ol.history', revisions.map((revision, i) => revisionItem(name, revision, revisions[i + 1], signal))) : 'No earlier configurations are recorded.');
    } catch (error) {
      fill(list, `Earlier configurations can't be shown: ${error.message}.`);
    }
  };

  let isLoading = false;
  let isOutdated = false;
  const load = async () => {
    if (isLoading) {
      isOutdated = true;
      return;
    }
    isLoading = true;
    do {
      isOutdated = false;
      [status, cluster] = await Promise.all([get(`${path}/status`, signal), get(path, signal)]);
      await Promise.all([loadBundle(), loadAcknowledged()]);
      fill(head, h('p.links', h('a', { href: '/ui/' }, 'Fleet'), h('a', { href: `/ui/graph?cluster=${name}` }, 'Call graph')), h('h1', name, badges(status)),
        messageOf(status) && h('p.summary', sentence(messageOf(status))), cluster.metadata.description && h('p.summary', cluster.metadata.description));
      fill(wrong, findingList(findings(status, bundle.items), wrong.querySelector('details')?.open));
      fill(about, facts(status, cluster));
      fill(left, panel('Delivery', delivery(status, bundle.items)));
      fill(pending, status.pending?.intents && pendingPanel(status.pending));
      fill(agent, status.agent && agentPanel(status.agent));
      showObjects();
    } while (isOutdated && !signal.aborted);
    isLoading = false;
  };

  let seen;
  let { revision } = fleet;
  const followState = () => {
    const current = fleet.clusters.get(name);
    if (current === seen && (revision === fleet.revision || current?.sync.state === 'InSync')) return; // a disconnected cluster falls behind without changing its state
    seen = current;
    ({ revision } = fleet);
    load().catch((error) => { isLoading = false; if (!signal.aborted) fill(wrong, failure(error)); });
  };
  seen = fleet.clusters.get(name);
  await load();
  onFleetChange(followState, signal);
}
