// The page for one service or external service.

import { changeItems } from './activity.js';
import { get, Problem, toQuery } from './api.js';
import { callersPanel, readCallers, whyURL } from './callers.js';
import { clusterPath, shortName } from './clusternames.js';
import { deliveryPanel } from './delivery.js';
import { ago, count, fill, h, panel, sentence } from './dom.js';
import { describePath, pathOf, projectOf } from './intents.js';
import { follow, onDemand } from './load.js';
import { warningList } from './notice.js';
import { objectList } from './objects.js';
import { documentPanel, healthOf, readDocument, readRow, stateOf } from './table.js';

const inHeading = ['Project', 'Group', 'Name', 'Sync', 'Health', 'Description'];

const facts = ({ cells }) => h('dl.facts', Object.entries(cells).filter(([name, items]) => items.length && !inHeading.includes(name))
  .map(([name, items]) => h('div', h('dt', name), h('dd', name === 'Updated' ? ago(items[0]) : items.join(', ')))));

/** Shows what the service generates for each cluster. The first cluster of a group stands for the group. */
function objectsPanel({ path, clusters, clusterGroups = [] }, signal) {
  const sections = clusters.filter(({ objects }) => objects.length).map((row) => {
    const group = clusterGroups.find(({ name }) => name === row.cluster);
    const cluster = group?.clusters[0] ?? row.cluster;
    const isOwn = ({ kind, metadata }) => row.objects.some((o) => o.kind === kind && o.name === metadata.name && (o.namespace ?? '') === (metadata.namespace ?? ''));
    const show = ({ objects }) => {
      const own = objects.filter(isOwn);
      return [objectList(own, { cluster }, ''), own.length < row.objects.length && h('p.faint', 'Secrets, and objects that are shared with other projects, are not shown.')];
    };
    const title = `${shortName(cluster)}${group ? `, one of ${group.description}` : ''}: ${count(row.objects.length, 'object')}`;
    const read = (reading) => get(`${clusterPath(cluster)}/bundle?${toQuery({ project: projectOf(path) })}`, reading);
    return onDemand(cluster, title, signal, read, show);
  });
  return sections.length > 0 && panel('Generated objects', sections);
}

export function render({ main, query, signal }) {
  const service = query.get('name') ?? '';
  const path = pathOf(service) ?? '';
  const { kind, noun, name, place } = describePath(path);
  if (!['Service', 'ExternalService'].includes(kind)) throw new Problem(404, { detail: 'this URL does not refer to a service' });
  document.title = `${name} · Meshwright`;
  const [head, text, calls, delivery, changes] = Array.from({ length: 5 }, () => h('div'));
  fill(main, h('p', h('a', { href: '/ui/services' }, 'Services'), h('span.faint', ` / ${place}`)), h('h1', sentence(`${noun} ${name}`)), head,
    h('div.columns', h('div', text, calls), h('div', delivery, changes)));

  follow(head, signal, (reading) => readRow(path, reading), (row) => [h('p.summary', stateOf(row), ' ', healthOf(row), ' ', row.cells.Description), facts(row),
    h('p.links', h('a', { href: whyURL({ service }) }, 'Explain a call'))]);
  follow(text, signal, (reading) => readDocument(path, reading), (found) => found && documentPanel(found));
  follow(calls, signal, (reading) => readCallers(service, reading), callersPanel);
  follow(delivery, signal, (reading) => get(`${path}/status`, reading), // a deleted service may still be in effect
    (status) => [warningList(status.warnings.map(({ message }) => message)), deliveryPanel(status), objectsPanel(status, signal)]);
  follow(changes, signal, (reading) => get(`/v2/history?${toQuery({ path: service, omitObjects: true, limit: 10 })}`, reading),
    ({ items }) => items.length > 0 && panel('Recent changes', h('ol.changes', changeItems(items))));
}
