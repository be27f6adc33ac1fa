// The Why page, which explains whether a call is allowed. The URL contains the whole query, so it can be shared.

import { get, notFound, Problem } from './api.js';
import { badge } from './badge.js';
import { callersPanel, outcomeBadge, readCallers, whyURL } from './callers.js';
import { clusterLink, qualifiedName, shortName } from './clusternames.js';
import { count, fill, fullSentence, h, icon, panel, prose, sentence, table } from './dom.js';
import { fleet, healthKey } from './fleetstate.js';
import { intentLink, nameOf, pathOf } from './intents.js';
import { cache, follow } from './load.js';
import { warning } from './notice.js';
import { readServiceRows } from './table.js';

const parameters = ['client', 'service', 'cluster', 'port', 'method', 'path'];
const isQualifiedName = (service) => /^(external)?service\//.test(service);
const fullName = (service) => service.slice(service.indexOf('/') + 1);

const readServiceNames = async (signal) => (await readServiceRows(signal)).map(({ path }) => nameOf(path));

/** Returns the qualified name of the service that the user typed. Text that matches no service is treated as a host name. */
async function findService(text, signal) {
  if (isQualifiedName(text)) return text;
  const found = (await readServiceNames(signal)).filter((service) => [`/${text}`, `~${text}`].some((suffix) => `/${fullName(service)}`.endsWith(suffix)));
  if (found.length > 1) throw new Problem(409, { detail: `several services have this name: specify one of ${found.join(', ')}` });
  if (!found.length && pathOf(`service/${text}`)) return `service/${text}`; // a client may ask about a service that it can't list
  if (!found.length && !/[.:]/.test(text)) throw notFound(`service "${text}"`);
  return found[0] ?? text;
}

function questionForm(question, { signal, go }) {
  const field = (name, label, attributes) => h('div.field', h('label', { for: name }, label),
    h('input', { id: name, name, value: question[name], autocomplete: 'off', spellcheck: 'false', ...attributes }));
  const [services, clusters] = ['services', 'clusters'].map((id) => h('datalist', { id }));
  const offer = (list, values) => fill(list, values.map((value) => h('option', { value })));
  const submit = (event) => {
    event.preventDefault();
    const next = Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, value.trim()]));
    go(whyURL({ ...next, method: next.method.toUpperCase() }));
  };
  return h('form.panel.question', { onsubmit: submit, 'aria-label': 'The call' },
    field('client', 'Client', { placeholder: 'all' }),
    field('service', 'Service or host', {
      required: true, list: 'services',
      onfocus: () => services.hasChildNodes() || readServiceNames(signal).then((all) => offer(services, all.map(fullName)), () => {}), // the names are only suggestions
    }),
    field('cluster', "Client's cluster", { placeholder: 'all', list: 'clusters', onfocus: () => offer(clusters, [...fleet.clusters.keys()]) }),
    field('port', 'Port', { type: 'number', min: 1, max: 65535 }),
    field('method', 'Method', { placeholder: 'with a path' }),
    field('path', 'Path', { placeholder: 'with a method' }),
    h('button.primary', { type: 'submit' }, 'Explain'), services, clusters);
}

const decider = ({ decidedBy }) => decidedBy && h('p.faint', 'Decided by ', intentLink(decidedBy), '.');

const hopTable = (label, hops) => table(label, ['Hop', 'Cluster', 'Verdict', 'Reason'], hops.map((hop) => h('tr',
  h('th', { scope: 'row' }, hop.kind === 'tls' ? 'TLS' : sentence(hop.kind)), h('td', hop.cluster && clusterLink(hop.cluster)),
  h('td', outcomeBadge(hop)), h('td.words', fullSentence(hop.message), decider(hop)))));

function describeDestination({ cluster, alike, version, failover }) {
  return [
    cluster ? `${failover ? 'On failover to' : 'To'} ${shortName(cluster)}` : 'To no cluster',
    alike && `and ${count(alike, 'similar cluster')}`,
    version && `with ${Object.entries(version).map(([key, value]) => `${key}=${value}`).join(', ')}`,
  ].filter(Boolean).join(' ');
}

function describeAcknowledgment({ cluster, revision, receivedRevision, current, message, health }) {
  const behind = receivedRevision ? `may use any revision from ${revision} to ${receivedRevision}` : `has acknowledged revision ${revision}, but not the later changes`;
  const text = current ? 'has the current configuration' : behind;
  return h('li', clusterLink(cluster), message ? `: ${message}.` : ` ${text}.`, ' ', badge(healthKey(health)));
}

/** Reports whether the intents are the only evidence about a call, because a cluster has acknowledged nothing. */
const isUnverified = ({ cause, pending }) => cause === 'NotAcknowledged' && Boolean(pending);

/** Returns a badge for what the intents would do. It has the look of an unknown verdict, because the real call may differ. */
const intendedBadge = (outcome) => h('span.badge.Pending', icon('question'), `${outcomeBadge(outcome).textContent} by the intents`);

/** Shows the answer. Like `meshwright why`, it leads with the result of the intents if there is no other evidence. */
function verdictSection(e) {
  const outcome = isUnverified(e) ? e.pending : e;
  const namesCluster = !e.callers || isUnverified(e); // the intents may treat the other clusters differently
  const call = [e.method, `${e.host}${e.port ? `:${e.port}` : ''}${e.path ?? ''}`].filter(Boolean).join(' ');
  return h('section.panel', { 'aria-labelledby': 'verdict' },
    h('h2', { id: 'verdict' }, isUnverified(e) ? intendedBadge(outcome) : outcomeBadge(outcome),
      ` ${e.client}${namesCluster ? ` on ${shortName(e.cluster ?? '')}` : ''} calls ${call}`),
    h('p', fullSentence(outcome.message)), decider(outcome), outcome.fix && h('p', h('b', 'Fix: '), prose(outcome.fix)),
    isUnverified(e) && warning(prose(`The real call may behave differently: ${e.message}. ${e.fix ?? ''}`)),
    [...e.factNotes ?? [], ...e.notes ?? []].map((note) => warning(fullSentence(note))));
}

/** Shows what would allow the call: lines for the service's document, or the document of a new external service. */
function suggestionPanel(suggestion) {
  const instruction = suggestion.startsWith('clients:') ? "Put this client in the service's document, in place of any client with the same name," : 'Save it to a file,';
  return panel('Suggestion that allows the call', h('pre.document', { tabindex: 0 }, suggestion),
    h('p.hint', `The suggestion revokes no existing access. ${instruction} and apply it in the same way as the group's other documents.`));
}

function explanationPanels(e) {
  return [
    e.callers && callersPanel({ ...e, notes: [] }, 'Calling clusters'),
    e.destinations.length > 0 && panel(e.callers ? `Hops from ${shortName(e.cluster)}` : 'Hops', e.destinations.map((to) => [h('h3', describeDestination(to)), hopTable(describeDestination(to), to.hops)]),
      e.omitted > 0 && h('p.faint', `The call may reach ${count(e.omitted, 'other cluster')}.`)),
    e.pending && !isUnverified(e) && panel('After the pending changes',
      h('p', outcomeBadge(e.pending), ' ', fullSentence(e.pending.message)),
      e.pending.hops?.length > 0 && hopTable('Hops that change', e.pending.hops)),
    e.document && suggestionPanel(e.document),
    e.clusters.length > 0 && panel('Acknowledged configuration', h('ul', e.clusters.map(describeAcknowledgment))),
  ];
}

export function render(view) {
  const { main, query, signal } = view;
  const question = Object.fromEntries(parameters.map((name) => [name, query.get(name) ?? '']));
  const [answer, callers] = [h('div', { 'aria-live': 'polite' }), h('div')];
  fill(main, h('h1', 'Why is a call allowed or refused?'), h('p.summary', 'The answer is based on the configuration that the clusters have acknowledged, and on the facts that they report.'),
    h('div.why', questionForm(question, view), answer, callers));
  if (!question.service) return;

  const once = cache();
  const readService = (reading) => once('service', () => findService(question.service, reading));
  const cluster = question.cluster && qualifiedName(question.cluster);
  const readCallersOfService = async (reading, filters) => {
    const service = await readService(reading);
    return isQualifiedName(service) ? readCallers(service, reading, filters) : null;
  };
  if (!question.client && (question.method || question.path)) {
    fill(answer, warning('Specify a client to ask about a method and a path. To list all callers, clear both fields.'));
    return;
  }
  if (!question.client) {
    const read = (reading) => readCallersOfService(reading, { cluster, port: question.port });
    follow(answer, signal, read, (found) => (found ? callersPanel(found) : h('p.notice', 'Specify the client that calls this host.')));
    return;
  }

  // The client of another project's service may ask about its own call, but may not list the other callers.
  const readOtherCallers = (reading) => readCallersOfService(reading)
    .catch((error) => (error.status === 404 ? null : Promise.reject(error)));
  let hasAnswer = false;
  const readExplanation = async (reading) => {
    const asked = { ...question, service: await readService(reading), cluster };
    return get(whyURL(asked).replace('/ui/', '/v2/'), reading);
  };
  follow(answer, signal, readExplanation, (e) => {
    // A wrong question needs only one error.
    if (!hasAnswer) follow(callers, signal, readOtherCallers, (found) => found && callersPanel(found));
    hasAnswer = true;
    return [verdictSection(e), explanationPanels(e)];
  });
}
