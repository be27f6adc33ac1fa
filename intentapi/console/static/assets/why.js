// The Why page, which explains whether a call is allowed. The URL contains the whole query, so it can be shared.

import { get } from './api.js';
import { callersPanel, describe, outcomeBadge, readCallers, whyURL } from './callers.js';
import { clusterLink, qualifiedName, shortName } from './clusternames.js';
import { count, failure, fill, h, icon, panel, sentence, table } from './dom.js';
import { badge } from './fleet.js';
import { fleet, healthKey } from './fleetstate.js';
import { intentLink, nameOf } from './intents.js';
import { keepCurrent, readRows, whenChanged } from './table.js';

const parameters = ['client', 'service', 'cluster', 'port', 'method', 'path'];
const isQualifiedName = (service) => /^(external)?service\//.test(service);
const fullName = (service) => service.slice(service.indexOf('/') + 1);

/** Returns the qualified name of the service that the user typed. Text that matches no service is treated as a host name. */
function findService(text, services) {
  const found = services.filter((service) => [`/${text}`, `~${text}`].some((suffix) => `/${fullName(service)}`.endsWith(suffix)));
  if (found.length > 1) throw new Error(`several services have this name: specify one of ${found.map(fullName).join(', ')}`);
  if (!found.length && !/[.:]/.test(text)) throw new Error(`service "${text}" not found, or you don't have permission to read it`);
  return found[0] ?? text;
}

function questionForm(question, { signal, go }) {
  const field = (name, label, attributes) => h('div.field', h('label', { for: name }, label),
    h('input', { id: name, name, value: question[name], autocomplete: 'off', spellcheck: 'false', ...attributes }));
  const [services, clusters] = ['services', 'clusters'].map((id) => h('datalist', { id }));
  const problem = h('div');
  const shownService = isQualifiedName(question.service) ? fullName(question.service) : question.service;
  let reading; // the qualified names of all services, loaded only when the user edits the form
  const readServices = () => reading ??= readRows('services', signal).then((rows) => rows.map(({ path }) => nameOf(path)));
  const offer = (list, values) => fill(list, values.map((value) => h('option', { value })));
  const submit = async (event) => {
    event.preventDefault();
    const next = Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, value.trim()]));
    try {
      next.service = next.service === shownService ? question.service : findService(next.service, await readServices());
      go(whyURL({ ...next, method: next.method.toUpperCase() }));
    } catch (error) {
      reading = null;
      fill(problem, failure(error));
    }
  };
  return h('form.panel.question', { onsubmit: submit, 'aria-label': 'The call' },
    field('client', 'Client', { placeholder: 'all' }),
    field('service', 'Service or host', {
      value: shownService, required: true, list: 'services',
      onfocus: () => readServices().then((all) => offer(services, all.map(fullName)), () => {}), // submit shows the error
    }),
    field('cluster', "Client's cluster", { placeholder: 'all', list: 'clusters', onfocus: () => offer(clusters, [...fleet.clusters.keys()]) }),
    field('port', 'Port', { type: 'number', min: 1, max: 65535 }),
    field('method', 'Method', { placeholder: 'any' }),
    field('path', 'Path', { placeholder: 'any' }),
    h('button.primary', { type: 'submit' }, 'Explain'), problem, services, clusters);
}

const decider = ({ decidedBy }) => decidedBy && h('p.faint', 'Decided by ', intentLink(decidedBy), '.');

const hopTable = (label, hops) => table(label, ['Hop', 'Cluster', 'Verdict', 'Reason'], hops.map((hop) => h('tr',
  h('th', { scope: 'row' }, hop.kind === 'tls' ? 'TLS' : sentence(hop.kind)), h('td', hop.cluster && clusterLink(hop.cluster)),
  h('td', outcomeBadge(hop)), h('td.words', describe(hop.message), decider(hop)))));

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

function verdictSection(e) {
  const call = [e.method, `${e.host}${e.port ? `:${e.port}` : ''}${e.path ?? ''}`].filter(Boolean).join(' ');
  return h('section.panel', { 'aria-labelledby': 'verdict' },
    h('h2', { id: 'verdict' }, outcomeBadge(e), ` ${e.client}${e.callers ? '' : ` on ${shortName(e.cluster ?? '')}`} calls ${call}`),
    h('p', describe(e.message)), decider(e), e.fix && h('p', h('b', 'Fix: '), e.fix),
    [...e.factNotes ?? [], ...e.notes ?? []].map((note) => h('p.notice.warned', icon('warning'), h('span', describe(note)))));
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
    e.pending && panel('After the pending changes', h('p', outcomeBadge(e.pending), ' ', describe(e.pending.message)),
      e.pending.hops?.length > 0 && hopTable('Hops that change', e.pending.hops)),
    e.document && suggestionPanel(e.document),
    e.clusters.length > 0 && panel('Acknowledged configuration', h('ul', e.clusters.map(describeAcknowledgment))),
  ];
}

export async function render(view) {
  const { main, query, signal } = view;
  const question = Object.fromEntries(parameters.map((name) => [name, query.get(name) ?? '']));
  const [verdict, details, callers] = [h('div', { role: 'status' }), h('div'), h('div')];
  fill(main, h('h1', 'Why is a call allowed or refused?'), h('p.summary', 'The answer is based on the configuration that the clusters have acknowledged, and on the facts that they report.'),
    h('div.why', questionForm(question, view), verdict, details, callers));
  if (!question.service) return;

  // An error replaces the previous answer, which may be stale.
  const showExplanation = whenChanged((e) => {
    fill(verdict, e instanceof Error ? failure(e) : verdictSection(e));
    fill(details, !(e instanceof Error) && explanationPanels(e));
  });
  const showCallers = whenChanged((answer) => fill(callers, answer instanceof Error ? failure(answer) : callersPanel(answer)));
  const hasCallers = isQualifiedName(question.service);
  if (!question.client && !hasCallers) fill(verdict, h('p.notice', 'Specify the client that calls this host.'));
  await keepCurrent(() => Promise.all([
    question.client && get(whyURL({ ...question, cluster: question.cluster && qualifiedName(question.cluster) }).replace('/ui/', '/v2/'), signal).then(showExplanation, showExplanation),
    hasCallers && readCallers(question.service, signal).then(showCallers, showCallers),
  ]), signal);
}
