// The table of a service's callers.

import { get, toQuery } from './api.js';
import { clusterGroup, shortName } from './clusternames.js';
import { fullSentence, h, icon, panel, sentence, table } from './dom.js';
import { nameOf } from './intents.js';
import { warningList } from './notice.js';

const anyClient = '*';
const looks = { allowed: ['InSync', 'check'], refused: ['Failed', 'cross'], unknown: ['Pending', 'question'] };

/** Returns a badge that shows an outcome's verdict as a word, an icon and a color. */
export function outcomeBadge({ verdict, cause }) {
  const isSome = cause === 'DependsOnRequest';
  const [color, sign] = looks[isSome ? 'allowed' : verdict] ?? looks.unknown;
  return h(`span.badge.${color}`, icon(sign), isSome ? 'Some requests' : sentence(verdict));
}

/** Returns the URL of the Why page for a question. */
export const whyURL = (question) => `/ui/why?${toQuery(question)}`;

/** Reads the callers of the service with a qualified name. The filters are { cluster, port }, and are optional. */
export const readCallers = (service, signal, filters) => get(`/v2/callers?${toQuery({ service, ...filters })}`, signal);

function callerRow(row, { service, host, method, path, clusterGroups = [] }) {
  const { client, port, message, pending } = row;
  const groupOf = (text) => clusterGroups.find(({ name }) => name === text);
  const cluster = groupOf(row.clusters[0])?.clusters[0] ?? row.clusters[0];
  return h('tr', { 'data-key': `${client} ${port}` },
    h('th', { scope: 'row' }, client === anyClient ? 'Any other app' : h('a', { href: whyURL({ client, service: service ? nameOf(service) : host, cluster: cluster && shortName(cluster), port, method, path }) }, client)),
    h('td', row.clusters.map((name) => (groupOf(name) ? clusterGroup(groupOf(name)) : h('div', shortName(name))))),
    h('td', port),
    h('td', outcomeBadge(row)),
    h('td.words', fullSentence(message), pending && h('p.faint', 'After the pending changes: ', fullSentence(pending.message))));
}

/** Shows the result of readCallers, or the clusters in an explanation. Each client links to the explanation of its call. */
export function callersPanel(answer, title = 'Callers') {
  return panel(title, answer.callers.length
    ? table(`${title} of ${answer.host}`, ['Client', 'Clusters', 'Port', 'Verdict', 'Reason'], answer.callers.map((row) => callerRow(row, answer)))
    : h('p.faint', 'No app in the mesh may call this service.'),
  warningList(answer.notes ?? []),
  h('p.hint', 'This table is based on the configuration that the clusters have acknowledged, and on the facts that they report. Select a client to see each hop of its call.'));
}
