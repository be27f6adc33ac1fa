// The names of objects, and links to their pages. The names match the command line's: see package api/document.

import { get } from './api.js';
import { clusterURL, shortName } from './clusternames.js';
import { h } from './dom.js';

/** Maps each collection in a REST path to the kind and the noun of its objects. */
const collections = {
  clusters: ['Cluster', 'cluster'],
  projects: ['Project', 'project'],
  'logical-clouds': ['LogicalCloud', 'logical cloud'],
  'deployment-intent-groups': ['DeploymentIntentGroup', 'group'],
  'traffic-group-intents': ['TrafficGroupIntent', 'traffic group'],
  'inbound-intents': ['InboundIntent', 'service'],
  clients: ['Client', 'client'],
  'access-points': ['AccessPoint', 'access point'],
  'routing-rules': ['RoutingRule', 'route'],
  'outbound-intents': ['OutboundIntent', 'external service'],
  'istio-resources': ['IstioResource', 'Istio resource'],
  'role-bindings': ['RoleBinding', 'role binding'],
  'shared-tokens': ['SharedToken', 'shared token'],
  rollouts: ['Rollout', 'rollout'],
  generators: ['Generator', 'generator'],
};

/** Returns the plural noun for a kind, or undefined for kinds that most users never write themselves. */
export function pluralOf(kind) {
  const noun = Object.values(collections).find(([own]) => own === kind)?.[1];
  return noun && !['TrafficGroupIntent', 'AccessPoint'].includes(kind) ? `${noun}s` : undefined;
}

/** Reports whether a path is a default traffic group, which Meshwright creates for the user. */
export const isImplicit = (path) => path.endsWith('/traffic-group-intents/default');

const singletons = { '/v2/agent-authority': ['AgentAuthority', 'agent CA'], '/v2/mesh-ca': ['MeshCA', 'mesh CA'] };

/** Describes a cluster record, an agent record or a join request. It returns null for any other path. */
function describeClusterPath(path) {
  const record = /^\/v2\/cluster-providers\/([^/]+)\/clusters\/([^/]+)(\/agent)?$/.exec(path);
  const match = record ?? /^\/v2\/join-requests\/([^/]+)\/([^/]+)\/[^/]+$/.exec(path);
  if (!match) return null;
  const fullName = `${match[1]}/${match[2]}`;
  const cluster = shortName(fullName);
  if (!record) return { kind: 'JoinRequest', noun: 'join request of', name: cluster, cluster };
  return record[3] ? { kind: 'Agent', noun: 'agent record of', name: cluster, cluster } : { kind: 'Cluster', noun: 'cluster', name: cluster, cluster, fullName };
}

/**
 * Describes the object at a REST path. The place consists of the names of the object's parents,
 * without defaults. The full name is the place followed by the name.
 */
export function describePath(path) {
  if (Object.hasOwn(singletons, path)) return { kind: singletons[path][0], noun: singletons[path][1], name: '' };
  const names = path.replace('/composite-apps/default/v1/', '/').replace(/\/composite-apps\/([^/]+)\//, '/composite-apps/$1/versions/')
    .replace('/traffic-group-intents/default/', '/').split('/').slice(2).filter((_, i) => i % 2 === 1);
  const collection = path.split('/').at(-2);
  const [kind, noun = collection] = Object.hasOwn(collections, collection) ? collections[collection] : [];
  return describeClusterPath(path) ?? { kind, noun, name: path.split('/').at(-1), place: names.slice(0, -1).join('/'), fullName: names.join('/') };
}

/** Returns an object's noun and name. The access points that store a client's allow list are called its rules. */
export function titleOf(path) {
  const rules = /\/clients\/([^/]+)\/access-points\/allow(?:-([a-z]+))?$/.exec(path);
  if (rules) return `${rules[2] ? `${rules[2].toUpperCase()} ` : ''}rules of client ${rules[1]}`;
  const { noun, name } = describePath(path);
  return `${noun} ${name}`.trim();
}

/** Returns the REST path of an operation on an object, such as /v2/status/services/shop/prod/catalog for "status". */
export function operationPath(operation, path) {
  const { noun, fullName } = describePath(path);
  return `/v2/${operation}/${noun.replaceAll(' ', '').toLowerCase()}s/${fullName}`;
}

export const serviceURL = (path) => `/ui/service?path=${encodeURIComponent(path)}`;

/** Returns the URL of the page that shows an object, or undefined if the object has no page. */
function pageURL(path) {
  const { kind, fullName, cluster } = describePath(path);
  if (kind === 'Rollout') return `/ui/rollouts/${fullName}`;
  if (kind === 'JoinRequest') return '/ui/join';
  if (cluster) return clusterURL(cluster);
  const service = /^.*?\/traffic-group-intents\/[^/]+\/(in|out)bound-intents\/[^/]+/.exec(path)?.[0];
  return service && serviceURL(service);
}

/** Returns an object's title, as a link if the object has a page. */
export const intentLink = (path, href = pageURL(path)) => h(href ? 'a' : 'span', { href, title: describePath(path).place }, titleOf(path));

/** Returns a drop-down list of all groups. Its value is a group's path, or "" for all groups. */
export async function groupSelect(selected, signal) {
  const found = await get('/v2/objects?search=deployment-intent-groups&limit=500', signal);
  return h('select', { id: 'group' }, h('option', { value: '' }, 'All'), found.filter(({ kind }) => kind === 'DeploymentIntentGroup')
    .map(({ path }) => h('option', { value: path, selected: path === selected }, describePath(path).fullName)));
}
