// The page Join: it adds a cluster, makes tokens for many sites, and lets an admin decide on the
// agents that wait.

import { clusterPath, get, request } from './api.js';
import { ago, count, failure, fill, h, icon, panel, sentence, table } from './dom.js';

const refreshInterval = 3000;

const post = (path, body) => request(path, { method: 'POST', ...body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) } });

/** Reads "a=b, c=d". The server validates the result. */
function parseLabels(text) {
  const pairs = text.split(/[\s,]+/).filter(Boolean).map((pair) => [pair.split('=')[0], pair.split('=').slice(1).join('=')]);
  return pairs.length ? Object.fromEntries(pairs) : undefined;
}

const problem = (error) => [failure(error), error.errors?.map(({ field, message }) => h('p.hint', [field, message].filter(Boolean).join(': ')))];

/** Shows the script for a site. The server can't show its token again. */
function script(token, note) {
  return [
    h('p.notice.done', { role: 'status' }, icon('check'), h('span', `${note} Run the script at the site before ${new Date(token.expiresAt).toLocaleString()}. It is shown only once.`)),
    token.warnings?.map((warning) => h('p.notice.warned', icon('warning'), h('span', sentence(warning)))),
    h('pre', { tabindex: 0 }, token.script),
    h('a', { download: 'join.sh', href: `data:text/plain;charset=utf-8,${encodeURIComponent(token.script)}` }, 'Download join.sh'),
  ];
}

/** Returns a form of text fields. submit gets their values, and returns the content to show. */
function form(id, fields, action, submit) {
  const result = h('div');
  const onsubmit = async (event) => {
    event.preventDefault();
    const values = Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, value.trim()]).filter(([, value]) => value));
    fill(result, await submit(values).catch(problem));
  };
  return h('form.fields', { onsubmit }, fields.map(([name, label, placeholder, more]) => h('div.field',
    h('label', { for: `${id}-${name}` }, label), h('input', { id: `${id}-${name}`, name, placeholder, autocomplete: 'off', spellcheck: 'false', ...more }))),
  h('div', h('button.primary', { type: 'submit' }, action)), result);
}

async function addCluster({ name, labels = '', gateway, ...spec }) {
  if (gateway) spec.gateways = [{ name: 'eastwestgateway', role: 'eastwest', addresses: gateway.split(/[\s,]+/) }];
  const hasRecord = labels || Object.keys(spec).length > 0;
  const { body } = await post(`${clusterPath(name)}/add`, hasRecord ? { cluster: { metadata: { name: name.split('/')[1], labels: parseLabels(labels) }, spec } } : {});
  return script(body, body.registered ? `${name} is registered.` : `${name} was registered already, and keeps its record.`);
}

function requestTable({ requests, total }, act) {
  if (!total) return h('p.faint', 'No agent waits for approval.');
  const rows = requests.map(({ cluster, key, reason, address, since, nameTaken, denied }) => {
    const path = `/v2/join-requests/${cluster}/${key}`;
    return h('tr', h('th', { scope: 'row' }, cluster), h('td', h('code', key)),
      h('td',
        h('button', { type: 'button', onclick: () => act(() => post(`${path}/approve?replace=${Boolean(nameTaken)}`)) }, nameTaken ? 'Replace the agent of this cluster' : 'Approve'), ' ',
        denied ? 'Denied' : h('button', { type: 'button', onclick: () => act(() => post(`${path}/deny`)) }, 'Deny')),
      h('td', sentence(reason), nameTaken && h('strong', ', and the cluster is registered already')), h('td', address), h('td', ago(since)));
  });
  return [h('p.hint', 'Approve an agent only if its log at the site shows the same key. That revokes the earlier agents of its cluster.'),
    table('Refused agents', ['Cluster', 'Key', 'Decision', 'Reason', 'Address', 'Since'], rows),
    total > requests.length && h('p.faint', `and ${count(total - requests.length)} more`)];
}

function tokenTable(tokens, act) {
  return tokens.length > 0 && table('Shared tokens', ['ID', 'Provider', 'Labels', 'Expires', 'Action'], tokens.map(({ id, provider, labels, expiresAt }) => h('tr',
    h('th', { scope: 'row' }, h('code', id)), h('td', provider), h('td', Object.entries(labels ?? {}).map((pair) => h('code.tag', pair.join('=')))),
    h('td', new Date(expiresAt).toLocaleString()),
    h('td', h('button', { type: 'button', onclick: () => act(() => request(`/v2/shared-tokens/${id}`, { method: 'DELETE' })) }, 'Revoke')))));
}

export async function render({ main, signal }) {
  const [outcome, requests, tokens] = [h('div'), h('div'), h('div')];
  let shown;
  const load = async () => {
    const lists = await Promise.all([get('/v2/join-requests', signal), get('/v2/shared-tokens', signal)]);
    if (shown === JSON.stringify(lists)) return; // the buttons keep their focus
    shown = JSON.stringify(lists);
    fill(requests, requestTable(lists[0], act));
    fill(tokens, tokenTable(lists[1], act));
  };
  const showProblem = (error) => signal.aborted || fill(outcome, problem(error));
  const act = (send) => send().then(() => fill(outcome)).then(load).catch(showProblem);
  const createToken = async ({ labels = '', ...spec }) => {
    const { body } = await post('/v2/shared-tokens', { spec: { ...spec, labels: parseLabels(labels) } });
    load().catch(showProblem);
    return script(body, `The shared token has the ID ${body.id}.`);
  };

  await load();
  fill(main, h('div.fields', h('h1', 'Join'), outcome, panel('Waiting agents', requests),
    panel('Add a cluster', form('add', [
      ['name', 'Name', 'edge/shop-1', { required: true, pattern: '[^\\/]+\\/[^\\/]+' }], ['labels', 'Labels', 'tier=shop'], ['network', 'Network', 'the name of the cluster'],
      ['region', 'Region'], ['zone', 'Zone'], ['trustDomain', 'Trust domain', 'cluster.local'], ['gateway', 'Addresses of the east-west gateway', 'none'],
    ], 'Add the cluster', addCluster)),
    panel('Tokens for many sites', tokens, form('shared', [
      ['provider', 'Provider', 'edge', { required: true }], ['labels', 'Site labels', 'tier=shop'],
      ['trustDomainSuffix', 'Suffix of the trust domains', 'none'], ['validFor', 'Valid for', '168h'],
    ], 'Create a shared token', createToken))));
  const timer = setInterval(() => load().catch(showProblem), refreshInterval);
  signal.addEventListener('abort', () => clearInterval(timer));
}
