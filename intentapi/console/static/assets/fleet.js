// The Fleet page: the sync and health of every cluster, and the rollouts in progress.

import { get } from './api.js';
import { badge } from './badge.js';
import { drawCells, watchSizes } from './cells.js';
import { clusterLink, providerOf } from './clusternames.js';
import { ago, compareNames, count, fill, h, icon, panel, prose } from './dom.js';
import { fleet, hasOtherProviders, healthKey, messageOf, onFleetChange, rankOf, reasonKeys, reasons, stateKeys, stateNames, states, urgencyOf } from './fleetstate.js';
import { follow } from './load.js';
import { failure } from './notice.js';
import { update } from './patch.js';
import { runningRollouts } from './rollout.js';
import { searcher, storeFilters } from './search.js';
import { VirtualTable } from './virtualtable.js';

const widthPerCharacter = 5.5; // in pixels, of a column in which a name fits on two lines
const healthStates = ['Degraded', 'Progressing', 'HealthUnknown', 'Healthy'];
const syncStates = stateNames.filter((name) => !healthStates.includes(name));

/** Returns the ways to group the fleet: by location, by provider if any cluster specifies one, and by each label. */
function groupings(clusters) {
  const labels = new Set(clusters.flatMap(({ labels: own }) => Object.keys(own ?? {})));
  const fields = hasOtherProviders() ? ['region', 'zone', 'provider'] : ['region', 'zone'];
  return [...fields.map((field) => [field, field]), ...[...labels].sort().map((key) => [`label:${key}`, `label ${key}`])];
}

function groupOf(cluster, by) {
  if (by === 'provider') return providerOf(cluster.cluster);
  return (by.startsWith('label:') ? cluster.labels?.[by.slice(6)] : cluster[by]) || unset;
}

/** Returns the page's title, which says how many clusters need attention. */
function headline(clusters) {
  const total = clusters.length;
  const wrong = clusters.filter((cluster) => reasonKeys(cluster).some((key) => !reasons[key].isExpected)).length;
  if (!total) return 'No clusters are registered yet';
  if (!wrong && clusters.some(({ sync }) => sync.reason)) return 'No cluster needs attention';
  if (!wrong) return total === 1 ? 'The only cluster is in sync' : `All ${count(total)} clusters are in sync`;
  return `${count(wrong)} of ${count(total, 'cluster')} ${wrong === 1 ? 'needs' : 'need'} attention`;
}

function describe(clusters) {
  const counts = countKeys(clusters, reasonKeys);
  const parts = Object.keys(reasons).filter((name) => counts[name]).map((name) => `${count(counts[name])} ${reasons[name].phrase(counts[name])}`);
  return parts.length > 1 ? `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}` : parts.join('');
}

function countKeys(clusters, keysOf = stateKeys) {
  const counts = {};
  for (const state of clusters.flatMap(keysOf)) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

/** Returns the content of a cluster's Details column. */
function detail(cluster) {
  const message = [messageOf(cluster), cluster.problems && `${count(cluster.problems, 'problem')} in its intents`].filter(Boolean).join('; ');
  if (cluster.sync.reason === 'Disconnected') {
    const event = cluster.sinceEstimated ? 'last update ' : 'last seen ';
    return h('span', { title: message }, event, ago(cluster.since), message && ['; ', prose(message, false)]);
  }
  if (message) return h('span', { title: message }, prose(message, false));
  if (cluster.sync.reason === 'NeverSeen') return 'registered, but has never connected';
  return cluster.since && h('span.faint', 'connected ', ago(cluster.since));
}

function row(cluster) {
  const { region, zone } = cluster;
  const location = [!zone?.startsWith(region) && region, zone].filter(Boolean).join(' · ');
  return [
    h('span.name', { role: 'cell', title: cluster.cluster }, clusterLink(cluster.cluster)),
    h('span.sync', { role: 'cell', title: cluster.sync.reason }, badge(cluster.sync.state)),
    h('span.health', { role: 'cell', title: cluster.health.message }, badge(healthKey(cluster.health), cluster.health.state)),
    h('span.where', { role: 'cell', title: location }, location),
    h('span.detail', { role: 'cell' }, detail(cluster)),
  ];
}

/** Returns what to do with a hub that has no clusters. */
const firstSteps = () => panel('Next step',
  h('p', h('a', { href: '/ui/join' }, 'Add a cluster'), '. You get a script that installs its agent and Istio.'),
  h('p', 'To try Meshwright without installing anything in a cluster, ', h('a', { href: '/docs', target: '_blank', rel: 'noopener' }, 'submit an intent and fetch its bundle'), '.'));

/** Searches the rows, and the reasons and labels of their clusters. */
const search = searcher((cluster) => [
  row(cluster), cluster.region, reasonKeys(cluster).map((key) => [key, reasons[key].phrase(1)]), Object.entries(cluster.labels ?? {}).map((pair) => pair.join('='))]);

const unset = '(not set)'; // the group of the clusters that lack the field or the label

export function render({ main, query, signal }) {
  const chosen = { state: states[query.get('state')] && query.get('state'), text: query.get('q') ?? '', by: query.get('by') ?? 'region', group: query.get('group') };
  const title = h('h1', 'Fleet');
  const summary = h('p.summary');
  const tiles = h('div.totals');
  const rollouts = h('div');
  const field = h('input', { type: 'search', id: 'search', value: chosen.text, placeholder: 'Name, state, region, label or message', 'aria-label': 'Search clusters' });
  const by = h('select', { id: 'by' });
  const groups = h('ul.groups');
  const shown = h('p.shown', { role: 'status' });
  const list = new VirtualTable('Clusters', ['Cluster', 'Sync', 'Health', 'Location', 'Details'], (cluster) => cluster.cluster, row);
  const columns = h('div.columns',
    h('section', { 'aria-label': 'Clusters' }, h('div.tools', field, shown), list.element),
    h('section', { 'aria-label': 'Groups' }, h('div.tools', h('label', { for: 'by' }, 'Group by'), by), groups));
  const welcome = h('div');
  fill(main, h('div.fleet', h('header', title, summary), welcome, tiles, rollouts, columns));

  const choose = (change) => {
    Object.assign(chosen, change);
    storeFilters({ state: chosen.state, q: chosen.text, by: chosen.by !== 'region' && chosen.by, group: chosen.group });
    draw();
  };
  field.addEventListener('input', () => choose({ text: field.value }));
  by.addEventListener('change', () => choose({ by: by.value, group: null }));

  const showTiles = (counts) => {
    const tile = (name) => h(`button.tile.${name}`, {
      type: 'button', 'aria-pressed': String(name === chosen.state), onclick: () => choose({ state: name === chosen.state ? null : name }),
    }, h('span.number', count(counts[name] ?? 0)), h('span.label', icon(states[name].icon), name === 'HealthUnknown' ? 'Unknown' : states[name].label));
    const isShown = (name) => counts[name] || [chosen.state, 'InSync', 'Healthy'].includes(name);
    const tileGroup = (title, names) => h('div', { role: 'group', 'aria-label': `Filter by ${title.toLowerCase()}` }, h('h2', title), h('div.tiles', names.filter(isShown).map(tile)));
    update(tiles, tileGroup('Sync', syncStates), tileGroup('Health', healthStates));
  };

  const cards = new Map(); // by group
  const showGroups = (clusters) => {
    const found = groupings(clusters);
    if (!found.some(([value]) => value === chosen.by)) found.push([chosen.by, chosen.by.replace(':', ' ')]);
    if (by.options.length !== found.length) fill(by, found.map(([value, label]) => h('option', { value }, label)));
    by.value = chosen.by;
    const members = new Map(chosen.group ? [[chosen.group, []]] : []); // a shared link may name a group that is gone
    for (const cluster of clusters) {
      const name = groupOf(cluster, chosen.by);
      if (!members.has(name)) members.set(name, []);
      members.get(name).push(cluster);
    }
    for (const name of cards.keys()) if (!members.has(name)) cards.delete(name);
    const ordered = [...members].sort(([a], [b]) => compareNames(a, b));
    for (const [name, inside] of ordered) {
      if (!cards.has(name)) {
        const canvas = h('canvas', { 'aria-hidden': true });
        const [size, text] = [h('span.counts'), h('span.counts')];
        const button = h('button.group', { type: 'button', onclick: () => choose({ group: chosen.group === name ? null : name }) },
          h('span.title', h('b', name), size), text, canvas);
        cards.set(name, { item: h('li', button), button, canvas, size, text });
      }
      const card = cards.get(name);
      const counts = countKeys(inside);
      const wrong = stateNames.slice(0, stateNames.indexOf('Progressing')).filter((state) => counts[state]).map((state) => `${count(counts[state])} ${states[state].label.toLowerCase()}`);
      card.size.textContent = count(inside.length, 'cluster');
      card.text.textContent = wrong.map((text) => text.replaceAll(' ', '\u00a0')).join(', ');
      card.button.setAttribute('aria-pressed', String(chosen.group === name));
      drawCells(card.canvas, inside.map(rankOf).sort((a, b) => a - b).map((rank) => stateNames[rank].replace('Progressing', 'Pending')));
    }
    const items = ordered.map(([name]) => cards.get(name).item);
    if (items.length !== groups.children.length || items.some((item, i) => item !== groups.children[i])) fill(groups, items);
  };

  const draw = () => {
    const all = [...fleet.clusters.values()];
    tiles.hidden = !all.length;
    columns.hidden = !all.length;
    update(welcome, fleet.isLoaded ? !all.length && firstSteps() : fleet.error && failure(fleet.error));
    const counts = countKeys(all);
    title.textContent = fleet.isLoaded ? headline(all) : 'Fleet';
    summary.textContent = describe(all);
    showTiles(counts);
    showGroups(all);
    const matching = search(all.filter((cluster) => (!chosen.state || stateKeys(cluster).includes(chosen.state))
      && (!chosen.group || groupOf(cluster, chosen.by) === chosen.group)), chosen.text);
    matching.sort((a, b) => urgencyOf(a) - urgencyOf(b) || rankOf(a) - rankOf(b) || (b.problems ?? 0) - (a.problems ?? 0) || compareNames(a.cluster, b.cluster));
    shown.textContent = matching.length === all.length ? '' : `${count(matching.length, 'cluster')} shown`;
    const longestName = all.reduce((longest, { cluster }) => Math.max(longest, cluster.length), 0);
    list.element.style.setProperty('--name-width', `${longestName * widthPerCharacter}px`);
    list.show(matching);
  };
  list.listen(signal);
  follow(rollouts, signal, (reading) => get('/v2/rollouts', reading), ({ items }) => runningRollouts(items));
  watchSizes(groups, draw, signal);
  onFleetChange(draw, signal);
  draw();
}
