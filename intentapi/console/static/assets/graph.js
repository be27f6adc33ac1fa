// The Graph page: a drawing and a list of the calls between apps. The hub lays out the drawing.

import { get, notFound, toQuery } from './api.js';
import { outcomeBadge } from './callers.js';
import { describeCluster, qualifiedName, shortName } from './clusternames.js';
import { compareNames, count, fill, fullSentence, h, panel, table } from './dom.js';
import { fleet } from './fleetstate.js';
import { describePath, groupSelect, pathOf, projectOf, readGroups, serviceURL } from './intents.js';
import { follow } from './load.js';
import { warning } from './notice.js';
import { collapsed } from './patch.js';
import { storeFilters } from './search.js';

const minReadableScale = 0.7; // a drawing that doesn't fit at this scale scrolls sideways
const maxListedArrows = 1000; // a longer table of calls makes the page unresponsive

/** Creates the DOM for an element of the hub's drawing. */
function svg({ name, attributes = {}, text = '', children = [] }) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  element.append(text, ...children.map(svg));
  return element;
}

/** Returns the URL that a box links to: its service, or the list of its services if it has several. */
function boxURL(node, calls) {
  const services = [...new Set(calls.filter(({ to }) => to === node.id).map(({ intent }) => intent))];
  if (!services.length) return null;
  return services.length === 1 || !node.group ? serviceURL(services[0]) : `/ui/services?${toQuery({ group: describePath(node.group).fullName, q: node.name })}`;
}

/** Returns the drawing with links on its boxes. Hovering over or focusing a box fades the unrelated arrows. */
function interactiveDrawing({ drawing, nodes, calls }) {
  const root = svg(drawing);
  Object.assign(root.dataset, { key: JSON.stringify(drawing), keep: '' });
  root.setAttribute('role', 'group');
  root.setAttribute('aria-label', 'Call graph. The table below lists the same calls.');
  const highlight = (box) => {
    const id = box?.dataset.id;
    for (const arrow of root.querySelectorAll('.arrow')) arrow.classList.toggle('faded', Boolean(id) && arrow.dataset.from !== id && arrow.dataset.to !== id);
  };
  root.addEventListener('pointerover', (event) => highlight(event.target.closest('.node')));
  for (const box of root.querySelectorAll('.node')) {
    const href = boxURL(nodes.find(({ id }) => id === box.dataset.id), calls);
    if (!href) continue;
    const link = svg({ name: 'a', attributes: { href } });
    box.replaceWith(link);
    link.append(box);
    // A focus listener on the root element would make the root a tab stop.
    link.addEventListener('focus', () => highlight(box));
    link.addEventListener('blur', () => highlight(null));
  }
  return root;
}

/** Returns the names of nodes by their IDs. Apps that share their name are prefixed with qualifier(node). */
function distinctNames(nodes, qualifier) {
  const byName = Map.groupBy(nodes, ({ name }) => name);
  return new Map(nodes.map((node) => [node.id, node.group && byName.get(node.name).length > 1 ? `${qualifier(node)}/${node.name}` : node.name]));
}

/** Lists the apps of each frame in the drawing. Unlike a large drawing, the list fits on a screen. */
function appList({ nodes, calls, clusterGroups }) {
  const sortedGroups = (items, key) => [...Map.groupBy(items, key)].sort(([a], [b]) => compareNames(a, b));
  const appLinks = (apps) => {
    const names = distinctNames(apps, ({ group }) => describePath(group).name);
    return apps.toSorted((a, b) => compareNames(names.get(a.id), names.get(b.id))).map((app) => {
      const href = boxURL(app, calls);
      return [h(href ? 'a' : 'span', { href, title: describePath(app.group).fullName }, names.get(app.id)), ' '];
    });
  };
  const places = sortedGroups(nodes.filter(({ kind }) => kind === 'app'), ({ clusters }) => clusters?.map((name) => describeCluster(name, clusterGroups)).join(', ') ?? 'No reachable cluster');
  return places.length > 0 && h('ul.places', { 'aria-label': 'Apps by cluster and project' }, places.map(([clusters, apps]) => h('li.panel', h('h2', clusters),
    h('dl', sortedGroups(apps, ({ group }) => projectOf(group)).map(([project, own]) => [h('dt', project), h('dd', appLinks(own))])))));
}

/** Explains an outcome. A refused call has no summary, which says what the configuration would allow. */
function callDetails({ summary, problems = [] }, { verdict, cause, message, until, admittedBy }) {
  const isPassable = verdict === 'allowed' || cause === 'DependsOnRequest';
  return [
    isPassable ? until && h('p', `The access ends at ${until}.`) : h('p', fullSentence(message)),
    isPassable && admittedBy && h('p', `The client is admitted only by ${admittedBy}.`),
    h('span.faint', [...verdict === 'refused' ? [] : summary, ...problems].join(', ')),
  ];
}

/** Returns a table with one row for each call, or several rows if the call differs between clusters. */
function callTable({ nodes, calls, clusterGroups }) {
  const names = distinctNames(nodes, ({ group }) => describePath(group).fullName);
  return table('Calls', ['Call', 'From', 'Result', 'Details'], calls.flatMap((call) => call.ways.flatMap((way) => way.outcomes.map((outcome) => h('tr',
    h('th', { scope: 'row' }, `${names.get(call.from)} → `, h('a', { href: serviceURL(call.intent) }, `${call.host}:${call.port}`)),
    h('td', outcome.clusters.map((name) => describeCluster(name, clusterGroups)).join(', '), call.identity && h('div.hint', `as ${call.identity}`)),
    h('td', outcomeBadge(outcome)),
    h('td.words', callDetails(way, outcome)))))));
}

/** Returns a cluster group whose members are rendered only when it is expanded, because there may be thousands. */
const groupItem = ({ description, clusters }) => collapsed('details', description, description, () => h('p.faint', clusters.map(shortName).join(', ')));

/** Lists the groups of a graph that is too large to draw. Each group links to its own graph on the given cluster. */
function groupTable(groups, cluster) {
  return table('Groups', ['Group', 'Boxes', 'Arrows'], groups.map(({ group, boxes, arrows }) => {
    const { fullName } = describePath(group);
    const link = h('a', { href: `/ui/graph?${toQuery({ group: fullName, cluster })}` }, fullName);
    return h('tr', h('th', { scope: 'row' }, link), h('td', count(boxes)), h('td', count(arrows)));
  }));
}

function summarize({ nodes, calls, tooLarge }, { group, cluster }) {
  if (tooLarge) return `The graph is too large to draw: it has ${count(tooLarge.boxes)} boxes and ${count(tooLarge.arrows)} arrows.`;
  if (!calls.length && (group || cluster)) return `There are no calls${group && ` of the group ${group}`}${cluster && ` on the cluster ${cluster}`}.`;
  if (!calls.length) return 'There are no calls, because no service has a client.';
  return `${count(calls.length, 'call')} between ${count(nodes.length, 'app or host', 'apps and hosts')}`;
}

async function readGraph({ group, cluster, list }, signal) {
  const graph = await get(`/v2/traffic?${toQuery({ path: group && `group/${group}`, cluster: cluster && qualifiedName(cluster), drawing: !list })}`, signal);
  if (group && !graph.calls.length && !graph.tooLarge) { // a group that doesn't exist has no calls either
    const path = pathOf(`group/${group}`);
    if (!path) throw notFound(`group "${group}"`);
    await get(path, signal);
  }
  return graph;
}

export function render({ main, query, signal }) {
  const filters = { group: query.get('group') ?? '', cluster: shortName(query.get('cluster') ?? ''), list: query.get('list') };
  const choose = (change) => {
    storeFilters(Object.assign(filters, { list: null }, change));
    section.restart();
  };
  const [groups, content, clusters] = [h('div'), h('div.fields'), h('datalist', { id: 'clusters' })];
  const cluster = h('input', {
    type: 'search', id: 'cluster', name: 'cluster', list: 'clusters', value: filters.cluster, placeholder: 'All', autocomplete: 'off',
    onchange: () => choose({ cluster: cluster.value.trim() }),
    onfocus: () => fill(clusters, [...fleet.clusters.keys()].sort(compareNames).map((value) => h('option', { value }))),
  });
  fill(main, h('h1', 'Call graph'), h('div.tools.filters', h('label', { for: 'group' }, 'Group'), groups, h('label', { for: 'cluster' }, 'Cluster'), cluster, clusters), content);

  let isFitted = false;
  const zoom = () => {
    isFitted = !isFitted;
    section.redraw();
  };
  const drawingPanel = (graph) => {
    if (!graph.drawing) return h('p.notice', 'The graph is too large to draw. Select a group or a cluster.');
    const drawing = interactiveDrawing(graph);
    drawing.style.setProperty('--readable-width', `${minReadableScale * graph.drawing.attributes.width}px`);
    return h('div.panel',
      h('p.legend', h('span', 'Point at an app to highlight its calls. A dashed red arrow is a call that fails. A dotted orange arrow fails in part, or is unknown.'),
        h('button.quiet', { type: 'button', onclick: zoom }, isFitted ? 'Zoom in' : 'Fit to width')),
      h('div.drawing.scroll', { tabindex: 0, role: 'region', 'aria-label': 'Drawing, scrollable', 'data-fitted': isFitted }, drawing));
  };
  const choices = ({ arrows, groups: sizes }) => [
    h('p', sizes ? 'Select a group or a cluster' : 'Select a cluster', ', or run ', h('code', 'meshwright graph -o dot'), '. ',
      arrows <= maxListedArrows && h('button.quiet', { type: 'button', onclick: () => choose({ list: 'true' }) }, 'List the calls')),
    sizes && panel('Groups', groupTable(sizes, filters.cluster)),
  ];

  follow(groups, signal, readGroups, (names) => groupSelect(names, filters.group, (group) => choose({ group })));
  const section = follow(content, signal, (reading) => readGraph(filters, reading), (graph) => [
    h('p.summary', { role: 'status' }, summarize(graph, filters)),
    graph.note && warning(fullSentence(graph.note)),
    graph.tooLarge && choices(graph.tooLarge),
    graph.calls.length > 0 && [appList(graph), drawingPanel(graph), panel('Calls', callTable(graph))],
    graph.clusterGroups && panel('Cluster groups', graph.clusterGroups.map(groupItem)),
  ]);
}
