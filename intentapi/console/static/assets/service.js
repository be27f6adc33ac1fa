// The page for one service or external service.

import { changeItems } from './activity.js';
import { get, toQuery } from './api.js';
import { callersPanel, readCallers, whyURL } from './callers.js';
import { objectList, onDemand } from './cluster.js';
import { clusterPath, shortName } from './clusternames.js';
import { deliveryPanel } from './delivery.js';
import { ago, count, failure, fill, h, panel, sentence } from './dom.js';
import { describePath, pathOf, projectOf } from './intents.js';
import { warningList } from './plan.js';
import { documentPanel, healthOf, keepCurrent, readRow, stateOf, whenChanged } from './table.js';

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
    return onDemand(title, `${clusterPath(cluster)}/bundle?${toQuery({ project: projectOf(path) })}`, signal, show);
  });
  return sections.length > 0 && panel('Generated objects', sections);
}

export async function render({ main, query, signal }) {
  const service = query.get('name') ?? '';
  const path = pathOf(service) ?? '';
  const { kind, noun, name, place } = describePath(path);
  if (!['Service', 'ExternalService'].includes(kind)) throw new Error('this URL does not refer to a service');
  document.title = `${name} · Meshwright`;
  const [head, text, calls, delivery, changes] = Array.from({ length: 5 }, () => h('div'));
  fill(main, h('p', h('a', { href: '/ui/services' }, 'Services'), h('span.faint', ` / ${place}`)), h('h1', sentence(`${noun} ${name}`)), head,
    h('div.columns', h('div', text, calls), h('div', delivery, changes)));

  // Each section shows its own error, which replaces any stale content.
  const part = (element, read, show) => {
    const update = whenChanged((value) => fill(element, value instanceof Error ? failure(value) : show(value)));
    return async () => update(await read().catch((error) => error));
  };
  const showDocument = whenChanged((yaml) => fill(text, yaml && documentPanel(yaml)));
  const readOwnRow = async () => {
    const row = await readRow(kind, path, signal).catch((error) => error) ?? new Error(`${noun} "${name}" not found, or you don't have permission to read it`);
    showDocument(row.document ?? null);
    return row;
  };
  const loadHead = part(head, readOwnRow, (row) => [h('p.summary', stateOf(row), ' ', healthOf(row), ' ', row.cells.Description), facts(row),
    h('p.links', h('a', { href: whyURL({ service }) }, 'Explain a call'))]);
  const parts = [ // a deleted service has no calls, but may still be in effect
    part(calls, () => readCallers(service, signal), callersPanel),
    part(delivery, async () => ({ ...await get(`${path}/status`, signal), revision: 0 }),
      (status) => [warningList(status.warnings.map(({ message }) => message)), deliveryPanel(status), objectsPanel(status, signal)]),
    part(changes, () => get(`/v2/history?${toQuery({ path: service, omitObjects: true, limit: 10 })}`, signal),
      ({ items }) => items.length > 0 && panel('Recent changes', h('ol.changes', changeItems(items)))),
  ];
  await keepCurrent(async () => {
    await loadHead();
    await Promise.all(parts.map((load) => load()));
  }, signal);
}
