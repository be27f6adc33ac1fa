// The Graph page: a drawing and a list of the calls between apps. The hub lays out the drawing.

import { get, toQuery } from './api.js';
import { describe, outcomeBadge } from './callers.js';
import { describeCluster, qualifiedName, shortName } from './clusternames.js';
import { compareNames, count, failure, fill, h, icon, panel, sentence, table } from './dom.js';
import { fleet } from './fleetstate.js';
import { describePath, groupSelect, projectOf, serviceURL } from './intents.js';
import { keepCurrent } from './table.js';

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

/** Returns a table with one row for each call, or several rows if the call differs between clusters. */
function callTable({ nodes, calls, clusterGroups }) {
  const names = distinctNames(nodes, ({ group }) => describePath(group).fullName);
  return table('Calls', ['Call', 'From', 'Result', 'Details'], calls.flatMap((call) => call.ways.flatMap((way) => way.outcomes.map((outcome) => h('tr',
    h('th', { scope: 'row' }, `${names.get(call.from)} → `, h('a', { href: serviceURL(call.intent) }, `${call.host}:${call.port}`)),
    h('td', outcome.clusters.map((name) => describeCluster(name, clusterGroups)).join(', '), call.identity && h('div.hint', `as ${call.identity}`)),
    h('td', outcomeBadge(outcome)),
    h('td.words', outcome.verdict !== 'allowed' && outcome.cause !== 'DependsOnRequest' && h('p', describe(outcome.message)),
      h('span.faint', [...way.summary, ...(way.problems ?? [])].join(', '))))))));
}

/** Returns a cluster group whose members are rendered only when it is expanded, because there may be thousands. */
function groupItem({ description, clusters }) {
  const members = h('p.faint');
  const item = h('details', h('summary', description), members);
  item.addEventListener('toggle', () => { members.textContent = clusters.map(shortName).join(', '); }, { once: true });
  return item;
}

/** Lists the groups of a graph that is too large to draw. Each group links to its own graph on the given cluster. */
function groupTable(groups, cluster) {
  return table('Groups', ['Group', 'Boxes', 'Arrows'], groups.map(({ group, boxes, arrows }) => {
    const { fullName } = describePath(group);
    const link = h('a', { href: `/ui/graph?${toQuery({ group: fullName, cluster })}` }, fullName);
    return h('tr', h('th', { scope: 'row' }, link), h('td', count(boxes)), h('td', count(arrows)));
  }));
}

function summarize({ nodes, calls, tooLarge }) {
  if (tooLarge) return `The graph is too large to draw: it has ${count(tooLarge.boxes)} boxes and ${count(tooLarge.arrows)} arrows.`;
  if (!calls.length) return 'There are no calls, because no service has a client.';
  return `${count(calls.length, 'call')} between ${count(nodes.length, 'app or host', 'apps and hosts')}`;
}

export async function render({ main, query, signal }) {
  const group = await groupSelect(query.get('group'), signal);
  const cluster = h('input', { type: 'search', id: 'cluster', list: 'clusters', value: shortName(query.get('cluster') ?? ''), placeholder: 'All', autocomplete: 'off' });
  const clusters = h('datalist', { id: 'clusters' });
  const summary = h('p.summary', { role: 'status' });
  const content = h('div.fields');
  let isFitted = false;
  fill(main, h('h1', 'Call graph'), summary,
    h('div.tools.filters', h('label', { for: 'group' }, 'Group'), group, h('label', { for: 'cluster' }, 'Cluster'), cluster, clusters), content);

  const drawingPanel = (graph) => {
    if (!graph.drawing) return h('p.notice', 'The graph is too large to draw. Select a group or a cluster.');
    const region = h('div.drawing.scroll', { tabindex: 0, role: 'region', 'aria-label': 'Drawing, scrollable' }, interactiveDrawing(graph));
    const zoom = h('button.quiet', { type: 'button', onclick: () => setFitted(!isFitted) });
    const setFitted = (value) => {
      isFitted = value;
      region.firstChild.style.minWidth = isFitted ? '' : `${minReadableScale * graph.drawing.attributes.width}px`;
      zoom.textContent = isFitted ? 'Zoom in' : 'Fit to width';
    };
    setFitted(isFitted);
    return h('div.panel', h('p.legend', h('span', 'Point at an app to highlight its calls. A dashed red arrow is a call that fails. A dotted orange arrow fails in part, or is unknown.'), zoom), region);
  };

  let shown;
  const filters = () => ({ group: group.value, cluster: cluster.value });
  let applied = filters(); // excludes text that the user is still typing
  const listCalls = ({ target }) => {
    target.disabled = true;
    applied = { ...applied, isList: true };
    load();
  };
  const choices = ({ arrows, groups }) => [
    h('p', groups ? 'Select a group or a cluster' : 'Select a cluster', ', or run ', h('code', 'meshwright graph -o dot'), '. ',
      arrows <= maxListedArrows && h('button.quiet', { type: 'button', onclick: listCalls }, 'List the calls')),
    groups && panel('Groups', groupTable(groups, applied.cluster)),
  ];
  const load = async () => {
    const requested = applied;
    const parameters = toQuery({ path: requested.group && `group/${requested.group}`, cluster: requested.cluster && qualifiedName(requested.cluster), drawing: !requested.isList });
    try {
      const graph = await get(`/v2/traffic?${parameters}`, signal);
      const text = JSON.stringify(graph);
      if (text === shown || requested !== applied) return;
      shown = text;
      summary.textContent = summarize(graph);
      fill(content, graph.note && h('p.notice.warned', icon('warning'), h('span', `${sentence(graph.note)}.`)),
        graph.tooLarge && choices(graph.tooLarge),
        graph.calls.length > 0 && [appList(graph), drawingPanel(graph), panel('Calls', callTable(graph))],
        graph.clusterGroups && panel('Cluster groups', graph.clusterGroups.map(groupItem)));
    } catch (error) {
      if (signal.aborted || requested !== applied) return;
      shown = null;
      fill(summary);
      fill(content, failure(error));
    }
  };
  const applyFilters = () => {
    applied = filters();
    shown = null; // the links to groups contain the filters
    const parameters = toQuery(applied);
    history.replaceState(null, '', parameters ? `?${parameters}` : location.pathname);
    load();
  };
  group.addEventListener('change', applyFilters);
  cluster.addEventListener('change', applyFilters);
  cluster.addEventListener('focus', () => fill(clusters, [...fleet.clusters.keys()].sort(compareNames).map((value) => h('option', { value }))), { once: true });
  await keepCurrent(load, signal); // the outcomes change without a new revision
}
