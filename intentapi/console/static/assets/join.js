// The Join page, where an admin adds clusters, creates shared tokens, and approves or denies agents.

import { act, actionAttributes, actionButton, ask, done, post, resultArea } from './act.js';
import { get, Problem } from './api.js';
import { clusterPath, defaultProvider, qualifiedName, shortName } from './clusternames.js';
import { ago, count, fill, h, panel, prose, table } from './dom.js';
import { hasOtherProviders, onFleetChange } from './fleetstate.js';
import { follow } from './load.js';
import { isAdmin, readRoles } from './roles.js';

/** Parses "a=b, c=d". The hub validates the keys and the values. */
function parseLabels(text) {
  const invalid = (message) => new Problem(400, { detail: 'the labels are invalid', errors: [{ field: 'labels', message }] });
  const labels = new Map();
  for (const pair of text.split(/[\s,]+/).filter(Boolean)) {
    const [, key, value] = /^([^=]+)=(.+)$/.exec(pair) ?? [];
    if (!key) throw invalid(`"${pair}" must be a key and a value, such as tier=shop`);
    if (labels.has(key)) throw invalid(`"${key}" is specified twice`);
    labels.set(key, value);
  }
  return labels.size ? Object.fromEntries(labels) : undefined;
}

/** Removes the script that contains the clicked button. */
function dismiss({ currentTarget }) {
  currentTarget.closest('.result').focus({ preventScroll: true });
  currentTarget.closest('.kept').remove();
}

/** Shows the join script of a response. The hub can't show a token again, so a script with one stays until the user dismisses it. */
function script(response, note) {
  const { token, expiresAt, script: text } = response.body;
  const advice = token
    ? `Run this script against the cluster before ${new Date(expiresAt).toLocaleString()}. The script is shown only once.`
    : 'Its agent is connected and keeps its credential, so this script has no join token.';
  return h(token ? 'div.kept' : 'div', done(`${note} ${advice}`, response), h('pre', { tabindex: 0 }, text),
    h('a', { download: 'join.sh', href: `data:text/plain;charset=utf-8,${encodeURIComponent(text)}` }, 'Download join.sh'),
    token && [' ', h('button.quiet', { type: 'button', onclick: dismiss }, 'Dismiss the script')]);
}

/** Returns a form of text fields, which are named as in the hub's errors. actionOf returns the action for their values. */
function form(id, fields, label, actionOf) {
  const onsubmit = (event) => {
    event.preventDefault();
    act(event.target.querySelector('button'), actionOf(Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, value.trim()]).filter(([, value]) => value))));
  };
  return h('form.inputs', { onsubmit }, fields.map(([name, title, placeholder, more]) => h('div.field',
    h('label', { for: `${id}-${name}` }, title), h('input', { id: `${id}-${name}`, name, placeholder, autocomplete: 'off', spellcheck: 'false', ...more }))),
  h('div', h('button.primary', { type: 'submit', ...actionAttributes() }, label)), resultArea());
}

/** Returns the east-west gateway for a list of hosts, or for one HOST:PORT. */
function parseGateway(text) {
  const [, hosts = text, port] = /^([^:\s,]+):(\d+)$/.exec(text) ?? [];
  return { name: 'eastwestgateway', role: 'eastwest', addresses: hosts.split(/[\s,]+/), ports: port && { tls: Number(port) } };
}

/** Rejects a name that the request's URL can't carry, so that the error names the field. */
function checkName(name) {
  if (/^([a-z\d]([\w.-]*[a-z\d])?\/)?[a-z\d]([\w.-]*[a-z\d])?$/i.test(name)) return;
  const message = "must be a name such as shop-1: letters, digits, '-', '_' and '.', starting and ending with a letter or digit";
  throw new Problem(400, { detail: 'the cluster is invalid', errors: [{ field: 'name', message }] });
}

const replacementQuestion = (name, when) => ({
  title: `Replace the agent of ${name}?`,
  effects: [`The cluster's current agent is revoked ${when}, and receives no more updates. The new agent receives the cluster's configuration and Secrets.`],
  verb: 'Replace the agent',
});

const addCluster = ({ name = '', labels = '', gateways, replace, ...spec }) => ({
  goal: 'add the cluster',
  question: replace && replacementQuestion(name, 'when the new agent joins'),
  async run() {
    checkName(name);
    if (gateways) spec.gateways = [parseGateway(gateways)];
    const hasRecord = labels || Object.keys(spec).length > 0;
    const cluster = hasRecord ? { metadata: { name: name.split('/').at(-1), labels: parseLabels(labels) }, spec } : undefined;
    const response = await post(`${clusterPath(name)}/add`, { body: { cluster, spec: { replace: Boolean(replace) } } });
    return script(response, response.body.registered ? `${shortName(name)} is registered.` : `${shortName(name)} was already registered, so its cluster record is unchanged.`);
  },
});

const createToken = ({ labels = '', ...spec }) => ({
  goal: 'create a shared token',
  async run() {
    const response = await post('/v2/shared-tokens', { body: { spec: { provider: defaultProvider, ...spec, labels: parseLabels(labels) } } });
    return script(response, `The shared token has the ID ${response.body.id}.`);
  },
});

const requestPath = ({ cluster, key }) => `/v2/join-requests/${qualifiedName(cluster)}/${key}`;
const describeAgent = ({ cluster, key }) => `the agent of ${shortName(cluster)} with the key ${key}`;

/** Approves an agent. The hub refuses to replace another agent, until the user has confirmed that. */
const approve = (request) => ({
  goal: `approve ${describeAgent(request)}`,
  async run() {
    const response = await post(`${requestPath(request)}/approve`).catch(async (error) => {
      if (error.status !== 409 || !error.message.includes('replace=true')) throw error;
      return await ask(replacementQuestion(shortName(request.cluster), 'at once')) ? post(`${requestPath(request)}/approve?replace=true`) : null;
    });
    return response && done(`Approved ${describeAgent(request)}.`, response);
  },
});

const deny = (request) => ({
  goal: `deny ${describeAgent(request)}`,
  run: async () => done(`Denied ${describeAgent(request)}.`, await post(`${requestPath(request)}/deny`)),
});

const revoke = (id) => ({
  goal: `revoke the shared token ${id}`,
  question: {
    title: `Revoke the shared token ${id}?`,
    effects: [
      'No more clusters can join with it, and its pending join requests are removed.',
      'Clusters that are already approved are not affected.',
    ],
    verb: 'Revoke the token',
  },
  run: async () => done(`Revoked the shared token ${id}.`, await post(`/v2/shared-tokens/${id}`, { method: 'DELETE' })),
});

/**
 * Returns a function that lists items in the order in which they first appeared. An item that is gone keeps its place with
 * isGone set, because the next row's buttons would otherwise move under the pointer.
 */
function stableList(keyOf) {
  const seen = new Map();
  return (items) => {
    for (const [key, item] of seen) seen.set(key, { ...item, isGone: true });
    for (const item of items) seen.set(keyOf(item), item);
    return [...seen.values()];
  };
}

const rowFor = (key, { isGone }, ...cells) => h('tr', { 'data-key': key, class: isGone && 'gone' }, cells);

function requestRow(request) {
  const { cluster, key, reason, address, since, nameTaken, denied, isGone } = request;
  return rowFor(requestPath(request), request, h('th', { scope: 'row' }, shortName(cluster)), h('td', h('code', key)),
    h('td.decision', actionButton('button', nameTaken ? 'Replace the agent of this cluster' : 'Approve', approve(request), !isGone), ' ',
      actionButton('button.deny', denied ? 'Denied' : 'Deny', deny(request), !isGone && !denied)),
    h('td', prose(reason), nameTaken && h('strong', ', and the cluster is already registered')), h('td', address), h('td', ago(since)));
}

function followRequests(element, signal) {
  const inOrder = stableList(requestPath);
  follow(element, signal, (reading) => get('/v2/join-requests', reading), ({ items, total }) => {
    const rows = inOrder(items).map((request) => requestRow(request));
    return [
      rows.length > 0 && [h('p.hint', 'Approve an agent only if its log shows the same key. Approval revokes all earlier agents of that cluster.'),
        table('Join requests', ['Cluster', 'Key', 'Decision', 'Reason', 'Address', 'Since'], rows)],
      total > items.length && h('p.faint', `and ${count(total - items.length)} more`),
      !total && h('p.faint', 'No agents are waiting for approval.'),
    ];
  });
}

function followTokens(element, signal) {
  const inOrder = stableList(({ id }) => id);
  follow(element, signal, (reading) => get('/v2/shared-tokens', reading), ({ items }) => {
    const tokens = inOrder(items);
    const showsProvider = tokens.some(({ provider }) => provider !== defaultProvider);
    return tokens.length > 0 && table('Shared tokens', ['ID', showsProvider && 'Provider', 'Labels', 'Expires', 'Action'].filter(Boolean), tokens.map((token) => rowFor(token.id, token,
      h('th', { scope: 'row' }, h('code', token.id)), showsProvider && h('td', token.provider), h('td', Object.entries(token.labels ?? {}).map((pair) => h('code.tag', pair.join('=')))),
      h('td', new Date(token.expiresAt).toLocaleString()), h('td', actionButton('button', 'Revoke', revoke(token.id), !token.isGone)))));
  });
}

function adminView(signal) {
  const [requests, tokens] = [h('div'), h('div')];
  const tokenForm = form('shared', [
    ['provider', 'Provider', defaultProvider], ['labels', 'Cluster labels', 'tier=shop'],
    ['region', 'Cluster region'], ['zone', 'Cluster zone'], ['trustDomainSuffix', 'Trust domain suffix', 'none'], ['validFor', 'Valid for', '168h'],
  ], 'Create a shared token', createToken);
  const showProvider = () => { tokenForm.firstChild.hidden = !hasOtherProviders(); };
  onFleetChange(showProvider, signal);
  showProvider();
  followRequests(requests, signal);
  followTokens(tokens, signal);
  return h('div.fields', { 'data-keep': true }, panel('Waiting agents', requests, resultArea()),
    panel('Add a cluster', form('add', [
      ['name', 'Name', 'shop-1', { required: true }], ['labels', 'Labels', 'tier=shop'], ['network', 'Network', 'same as the name'],
      ['region', 'Region'], ['zone', 'Zone'], ['trustDomain', 'Trust domain', 'chosen by the hub'], ['gateways', 'East-west gateway addresses', 'none'],
      ['replace', 'Replace the connected agent', undefined, { type: 'checkbox' }],
    ], 'Add the cluster', addCluster)),
    panel('Shared tokens', h('p.hint', 'Many clusters can join with one shared token. You approve each of their agents on this page.'), tokenForm, tokens, resultArea()));
}

export function render({ main, signal }) {
  const content = h('div');
  fill(main, h('div.fields', h('h1', 'Join clusters'), content));
  let view;
  follow(content, signal, async (reading) => isAdmin(await readRoles(reading)),
    (mayJoin) => (mayJoin ? view ??= adminView(signal) : h('p.notice', 'Only an admin can add clusters and approve agents.')));
}
