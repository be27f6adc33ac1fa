// How the paths of objects are shown.

import { h } from './dom.js';

const nouns = {
  clusters: 'cluster',
  projects: 'project',
  'deployment-intent-groups': 'deployment intent group',
  'traffic-group-intents': 'traffic group intent',
  'inbound-intents': 'inbound intent',
  clients: 'client',
  'access-points': 'access point',
  'routing-rules': 'routing rule',
  'outbound-intents': 'outbound intent',
  'istio-resources': 'Istio resource',
  'role-bindings': 'role binding',
  rollouts: 'rollout',
  generators: 'generator',
};

/** Returns the kind of an object, its name, and the names of its parents. */
export function describePath(path) {
  const segments = path.split('/').slice(2);
  const name = segments.at(-1);
  const noun = nouns[segments.at(-2)] ?? segments.at(-2);
  const above = segments[0] === 'projects'
    ? [segments[1], segments[3], segments[4], ...segments.slice(6, -2).filter((_, i) => i % 2 === 0)]
    : segments.slice(1, -2);
  return { noun, name, place: above.join(' / ') };
}

/** Links to the page that changes an object. */
export function intentLink(path) {
  const { noun, name, place } = describePath(path);
  return h('a', { href: noun === 'rollout' ? `/ui/rollouts/${name}` : `/ui/change?path=${encodeURIComponent(path)}`, title: place }, `${noun} ${name}`);
}
