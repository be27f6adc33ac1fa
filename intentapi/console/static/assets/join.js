// The Join page, where an admin adds clusters, creates shared tokens, and approves or denies agents.

import { get, request } from './api.js';
import { clusterPath, defaultProvider, qualifiedName, shortName } from './clusternames.js';
import { ago, count, failure, fill, h, icon, panel, sentence, table } from './dom.js';
import { hasOtherProviders, whenLoaded } from './fleetstate.js';

const refreshInterval = 3000;

const post = (path, body) => request(path, { method: 'POST', ...body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) } });

/** Parses "a=b, c=d". The hub validates the result. */
function parseLabels(text) {
  const pairs = text.split(/[\s,]+/).filter(Boolean).map((pair) => [pair.split('=')[0], pair.split('=').slice(1).join('=')]);
  return pairs.length ? Object.fromEntries(pairs) : undefined;
}

const problem = (error) => [failure(error), error.errors?.map(({ field, message }) => h('p.hint', [field, message].filter(Boolean).join(': ')))];

/** Shows the join script. The hub can't show the token in it again. */
function script(token, note) {
  const advice = token.token
    ? `Run this script against the cluster before ${new Date(token.expiresAt).toLocaleString()}. The script is shown only once.`
    : 'Its agent is connected and keeps its credential, so this script has no join token.';
  return [
    h('p.notice.done', { role: 'status' }, icon('check'), h('span', `${note} ${advice}`)),
    token.warnings?.map(({ subject, message }) => h('p.notice.warned', icon('warning'), h('span', sentence(subject ? `${subject}: ${message}` : message)))),
    h('pre', { tabindex: 0 }, token.script),
    h('a', { download: 'join.sh', href: `data:text/plain;charset=utf-8,${encodeURIComponent(token.script)}` }, 'Download join.sh'),
  ];
}

/** Returns a form of text fields. submit receives their values, and returns the content to show. */
function form(id, fields, action, submit) {
  const result = h('div');
  const onsubmit = async (event) => {
    event.preventDefault();
    const values = Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, value.trim()]).filter(([, value]) => value));
    fill(result, await submit(values).catch(problem));
  };
  return h('form.inputs', { onsubmit }, fields.map(([name, label, placeholder, more]) => h('div.field',
    h('label', { for: `${id}-${name}` }, label), h('input', { id: `${id}-${name}`, name, placeholder, autocomplete: 'off', spellcheck: 'false', ...more }))),
  h('div', h('button.primary', { type: 'submit' }, action)), result);
}

/** Returns the east-west gateway for a list of hosts, or for one HOST:PORT. */
function parseGateway(text) {
  const [, hosts = text, port] = /^([^:\s,]+):(\d+)$/.exec(text) ?? [];
  return { name: 'eastwestgateway', role: 'eastwest', addresses: hosts.split(/[\s,]+/), ports: port && { tls: Number(port) } };
}

async function addCluster({ name, labels = '', gateway, replace, ...spec }) {
  if (gateway) spec.gateways = [parseGateway(gateway)];
  const hasRecord = labels || Object.keys(spec).length > 0;
  const cluster = hasRecord ? { metadata: { name: name.split('/').at(-1), labels: parseLabels(labels) }, spec } : undefined;
  const { body } = await post(`${clusterPath(name)}/add`, { cluster, spec: { replace: Boolean(replace) } });
  return script(body, body.registered ? `${shortName(name)} is registered.` : `${shortName(name)} was already registered, so its cluster record is unchanged.`);
}

function requestTable({ items: requests, total }, act, replace) {
  if (!total) return h('p.faint', 'No agents are waiting for approval.');
  const rows = requests.map(({ cluster, key, reason, address, since, nameTaken, denied }) => {
    const path = `/v2/join-requests/${qualifiedName(cluster)}/${key}`;
    return h('tr', h('th', { scope: 'row' }, shortName(cluster)), h('td', h('code', key)),
      h('td.decision',
        h('button', { type: 'button', onclick: () => act(() => post(`${path}/approve?replace=${Boolean(nameTaken) || replace.checked}`)) }, nameTaken ? 'Replace the agent of this cluster' : 'Approve'), ' ',
        denied ? 'Denied' : h('button', { type: 'button', onclick: () => act(() => post(`${path}/deny`)) }, 'Deny')),
      h('td', sentence(reason), nameTaken && h('strong', ', and the cluster is already registered')), h('td', address), h('td', ago(since)));
  });
  return [h('p.hint', 'Approve an agent only if its log shows the same key. Approval revokes all earlier agents of that cluster.'),
    h('p', h('label', replace, ' Approve even if another agent of the cluster is connected')),
    table('Join requests', ['Cluster', 'Key', 'Decision', 'Reason', 'Address', 'Since'], rows),
    total > requests.length && h('p.faint', `and ${count(total - requests.length)} more`)];
}

function tokenTable(tokens, act) {
  const showsProvider = tokens.some(({ provider }) => provider !== defaultProvider);
  return tokens.length > 0 && table('Shared tokens', ['ID', showsProvider && 'Provider', 'Labels', 'Expires', 'Action'].filter(Boolean), tokens.map(({ id, provider, labels, expiresAt }) => h('tr',
    h('th', { scope: 'row' }, h('code', id)), showsProvider && h('td', provider), h('td', Object.entries(labels ?? {}).map((pair) => h('code.tag', pair.join('=')))),
    h('td', new Date(expiresAt).toLocaleString()),
    h('td', h('button', { type: 'button', onclick: () => act(() => request(`/v2/shared-tokens/${id}`, { method: 'DELETE' })) }, 'Revoke')))));
}

export async function render({ main, signal }) {
  const [outcome, requests, tokens] = [h('div'), h('div'), h('div')];
  const replace = h('input', { type: 'checkbox' });
  let shown;
  const load = async () => {
    const lists = await Promise.all([get('/v2/join-requests', signal), get('/v2/shared-tokens', signal)]);
    if (shown === JSON.stringify(lists)) return; // rendering again would take the focus from the buttons
    shown = JSON.stringify(lists);
    fill(requests, requestTable(lists[0], act, replace));
    fill(tokens, tokenTable(lists[1].items, act));
  };
  const showProblem = (error) => signal.aborted || fill(outcome, problem(error));
  const act = (send) => send().then(() => { fill(outcome); replace.checked = false; }).then(load).catch(showProblem);
  const createToken = async ({ labels = '', ...spec }) => {
    const { body } = await post('/v2/shared-tokens', { spec: { provider: defaultProvider, ...spec, labels: parseLabels(labels) } });
    load().catch(showProblem);
    return script(body, `The shared token has the ID ${body.id}.`);
  };

  await Promise.all([load(), whenLoaded(signal)]);
  fill(main, h('div.fields', h('h1', 'Join clusters'), outcome, panel('Waiting agents', requests),
    panel('Add a cluster', form('add', [
      ['name', 'Name', 'shop-1', { required: true, pattern: '[^\\/]+(\\/[^\\/]+)?' }], ['labels', 'Labels', 'tier=shop'], ['network', 'Network', 'same as the name'],
      ['region', 'Region'], ['zone', 'Zone'], ['trustDomain', 'Trust domain', 'cluster.local'], ['gateway', 'East-west gateway addresses', 'none'],
      ['replace', 'Replace the connected agent', undefined, { type: 'checkbox' }],
    ], 'Add the cluster', addCluster)),
    panel('Shared tokens', h('p.hint', 'Many clusters can join with one shared token. You approve each of their agents on this page.'), tokens, form('shared', [
      ...hasOtherProviders() ? [['provider', 'Provider', defaultProvider]] : [], ['labels', 'Cluster labels', 'tier=shop'],
      ['region', 'Cluster region'], ['zone', 'Cluster zone'], ['trustDomainSuffix', 'Trust domain suffix', 'none'], ['validFor', 'Valid for', '168h'],
    ], 'Create a shared token', createToken))));
  const timer = setInterval(() => load().catch(showProblem), refreshInterval);
  signal.addEventListener('abort', () => clearInterval(timer));
}
