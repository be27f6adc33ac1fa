// The effect of a change on calls, and on the objects of each cluster.

import { shortName } from './clusternames.js';
import { fill, h, icon } from './dom.js';
import { toYAML } from './yaml.js';

const looks = { possible: ['InSync', 'check'], impossible: ['Failed', 'cross'], different: ['Pending', 'dot'] };
const lookOf = (effect) => looks[effect] ?? ['Pending', 'warning'];

/** Lists calls that are possible, impossible or different. Any other effect is shown as a warning. */
export const callList = (calls) => calls.length > 0 && h('ul.traffic', calls.map(({ effect, text }) => h(`li.${lookOf(effect)[0]}`, icon(lookOf(effect)[1]), h('span', text))));

export const warningList = (warnings) => warnings.map((warning) => h('p.notice.warned', icon('warning'), h('span', warning)));

/** Shows how the objects of one cluster change. */
export function clusterPlan({ cluster, added, changed, removed }) {
  const counts = [added.length && `${added.length} added`, changed.length && `${changed.length} changed`, removed.length && `${removed.length} removed`].filter(Boolean).join(', ');
  const fullName = ({ namespace, name }) => [namespace, name].filter(Boolean).join('/');
  const content = h('ul');
  const details = h('details', h('summary', h('b', shortName(cluster)), h('span.faint', counts)), content);
  const item = (sign, word, kind, name, value) => h('li', h('span.sign', { 'aria-label': word, role: 'img' }, sign), h('b', kind), ` ${name}`, value && h('pre', { tabindex: 0 }, toYAML(value)));
  details.addEventListener('toggle', () => {
    if (content.firstChild) return;
    fill(content, added.map((object) => item('+', 'added', object.kind, fullName(object.metadata), object.spec)),
      changed.map((object) => item('~', 'changed', object.kind, fullName(object), object.patch)),
      removed.map((object) => item('−', 'removed', object.kind, fullName(object))));
  });
  return details;
}
