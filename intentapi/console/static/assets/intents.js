// How objects are named. The names are those of the command line, see the package api/document.

import { h } from './dom.js';

/** The kinds with their nouns, by the collections of their paths. */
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
  rollouts: ['Rollout', 'rollout'],
  generators: ['Generator', 'generator'],
};

/** Returns the plural of a kind's noun. */
export const pluralOf = (kind) => `${Object.values(collections).find(([own]) => own === kind)?.[1] ?? kind}s`;

/** Returns the kind of an object, its name, the names of its parents without the defaults, and all of these as one name. */
export function describePath(path) {
  const names = path.replace('/composite-apps/default/v1/', '/').replace(/\/composite-apps\/([^/]+)\//, '/composite-apps/$1/versions/')
    .replace('/traffic-group-intents/default/', '/').split('/').slice(2).filter((_, i) => i % 2 === 1);
  const collection = path.split('/').at(-2);
  const [kind, noun = collection] = Object.hasOwn(collections, collection) ? collections[collection] : [];
  return { kind, noun, name: path.split('/').at(-1), place: names.slice(0, -1).join('/'), fullName: names.join('/') };
}

/** Returns the REST path of an operation on an object, such as /v2/status/services/shop/prod/catalog for "status". */
export function operationPath(operation, path) {
  const { noun, fullName } = describePath(path);
  return `/v2/${operation}/${noun.replaceAll(' ', '').toLowerCase()}s/${fullName}`;
}

export const serviceURL = (path) => `/ui/service?path=${encodeURIComponent(path)}`;

/** Returns the URL of the page that shows an object, or undefined if there is no such page. */
function pageURL(path) {
  const { kind, fullName } = describePath(path);
  if (kind === 'Rollout') return `/ui/rollouts/${fullName}`;
  if (kind === 'Cluster') return `/ui/edges/${fullName}`;
  const service = /^.*?\/traffic-group-intents\/[^/]+\/(in|out)bound-intents\/[^/]+/.exec(path)?.[0];
  return service && serviceURL(service);
}

/** Shows the name of an object, as a link if the object has a page. */
export function intentLink(path, href = pageURL(path)) {
  const { noun, name, place } = describePath(path);
  return h(href ? 'a' : 'span', { href, title: place }, `${noun} ${name}`);
}
