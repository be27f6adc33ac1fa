// The calls of the call graph in words.

import { h, icon } from './dom.js';
import { intentLink } from './intents.js';

function lookOf({ possible, notEvaluated }) {
  if (notEvaluated) return ['Pending', 'warning', ' may call '];
  return possible ? ['InSync', 'check', ' calls '] : ['Rejected', 'cross', ' can\'t call '];
}

/** Returns an item for each way of a call. The names are those of the nodes, by their ids. */
export function callItem(call, names) {
  return call.ways.map((way) => h(`li.${lookOf(way)[0]}`, icon(lookOf(way)[1]), h('div',
    h('p', h('b', names.get(call.from)), lookOf(way)[2], h('b', `${call.host}:${call.port}`)),
    h('p.faint', [...way.summary, ...(way.problems ?? [])].join(', ')),
    h('p.faint', `From ${way.clusters.join(', ')}${call.identity ? ` as ${call.identity}` : ''}. `, intentLink(call.intent)))));
}
