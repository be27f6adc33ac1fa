// The table of who may call a service.

import { get } from './api.js';
import { clusterGroup, h, icon, panel, sentence, table } from './dom.js';

const anyClient = '*';
const looks = { allowed: ['InSync', 'check'], refused: ['Rejected', 'cross'], unknown: ['Pending', 'question'] };

/** Shows a verdict by a word, a sign and a color. */
export function verdictBadge(verdict) {
  const [color, sign] = looks[verdict] ?? looks.unknown;
  return h(`span.badge.${color}`, icon(sign), sentence(verdict));
}

/** Returns a message of the server as a sentence. One that begins with the name of an app keeps its case. */
export const describe = (message) => message.replace(/^(the|an?|no|its?|by|some|only|calls|mutual|client|service|route|accesspoint) /, sentence).replace(/[^.]$/, '$&.');

/** Returns the URL of the page Why for a question. */
export const whyURL = (question) => `/ui/why?${new URLSearchParams(Object.entries(question).filter(([, value]) => value))}`;

/** Reads the callers of the service at a path. */
export const readCallers = (service, signal) => get(`/v2/callers?${new URLSearchParams({ service })}`, signal);

function callerRow(row, { service, clusterGroups = [] }) {
  const { client, port, message, pending } = row;
  const groupOf = (text) => clusterGroups.find(({ name }) => name === text);
  const cluster = groupOf(row.clusters[0])?.clusters[0] ?? row.clusters[0];
  return h('tr',
    h('th', { scope: 'row' }, client === anyClient ? 'Any other app' : h('a', { href: whyURL({ client, service, cluster, port }) }, client)),
    h('td', row.clusters.map((name) => (groupOf(name) ? clusterGroup(groupOf(name), name) : h('div', name)))),
    h('td', port),
    h('td', row.cause === 'DependsOnRequest' ? h('span.badge.InSync', icon('check'), 'Some calls') : verdictBadge(row.verdict)),
    h('td.words', describe(message), pending && h('p.faint', 'After the pending changes: ', describe(pending.message))));
}

/** Shows an answer of readCallers. Each client links to the explanation of its call. */
export function callersPanel(answer) {
  return panel('Who may call', answer.callers.length
    ? table(`Callers of ${answer.host}`, ['Client', 'On', 'Port', 'Verdict', 'Reason'], answer.callers.map((row) => callerRow(row, answer)))
    : h('p.faint', 'It has no callers.'),
  h('p.hint', 'The table goes by the configuration that the clusters have confirmed. The explanation of one call also checks their facts.'));
}
