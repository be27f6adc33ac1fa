// Rollouts: the page that follows one, and their list.

import { request } from './api.js';
import { ago, clusterGroup, count, failure, fill, h, icon, panel } from './dom.js';
import { healthKey, messageOf, rankOf, stateNames, states } from './fleetstate.js';
import { intentLink } from './intents.js';
import { toYAML } from './yaml.js';

const phases = {
  Progressing: { look: ['Pending', 'clock', 'Progressing'], actions: ['pause', 'promote', 'abort'] },
  Soaking: { look: ['Pending', 'clock', 'Soaking'], actions: ['pause', 'promote', 'abort'] },
  Paused: { look: ['Disconnected', 'away', 'Paused'], actions: ['resume', 'abort'] },
  RollingBack: { look: ['Rejected', 'clock', 'Rolling back'], actions: ['promote'] },
  Succeeded: { look: ['InSync', 'check', 'Succeeded'], actions: [] },
  RolledBack: { look: ['Rejected', 'cross', 'Rolled back'], actions: [] },
  Superseded: { look: ['Rejected', 'cross', 'Superseded'], actions: [] },
};
const buttons = { pause: 'Pause', resume: 'Go on', promote: 'Skip this wait', abort: 'Abort and roll back' };
const verbs = { start: 'started', pause: 'paused', resume: 'resumed', promote: 'promoted', abort: 'aborted', supersede: 'superseded', amend: 'amended' };

const badge = ([color, sign, text]) => h(`span.badge.${color}`, icon(sign), text);
const mostListed = 24; // clusters of a step, the worst ones first

function stepItem(step, i, clusters, groups) {
  const groupOf = (name) => groups.find((group) => group.name === name);
  const size = (names) => names.reduce((sum, name) => sum + (groupOf(name)?.clusters.length ?? 1), 0);
  const rank = (name) => (clusters[name] ? rankOf(clusters[name]) : -1);
  const tally = (describe) => [...Map.groupBy(step.clusters.filter((name) => clusters[name]), (name) => describe(clusters[name]))]
    .filter(([text]) => text).map(([text, all]) => `${count(size(all))} ${text.toLowerCase()}`);
  const totals = [({ sync }) => states[sync.state].label, ({ health }) => states[healthKey(health)].label, ({ evidence }) => evidence && `with evidence from ${evidence}`].flatMap(tally);
  const names = step.clusters.toSorted((a, b) => rank(a) - rank(b));
  const [color, gets] = step.rollbackRevision ? ['Rejected', 'taken back'] : step.startRevision ? ['InSync', 'gets the change'] : ['Unknown', 'not started'];
  const link = (name) => {
    const state = stateNames[rank(name)] ?? 'Unknown';
    const message = clusters[name] && messageOf(clusters[name]);
    const { icon: sign, label } = clusters[name] ? states[state] : { icon: 'dot' };
    if (groupOf(name)) return h('li', clusterGroup(groupOf(name), h(`span.badge.${state}`, { title: message }, icon(sign), label ? `${name}: ${label.toLowerCase()}` : name)));
    return h('li', h(`a.badge.${state}`, { href: `/ui/edges/${name}`, title: message, 'aria-label': label && `${name}, ${label.toLowerCase()}` }, icon(sign), name));
  };
  return h(`li.${color}`,
    h('p', h('b', `Wave ${step.wave}`), h('span.faint', [` · step ${i + 1}`, count(size(names), 'cluster'), gets, ...totals].join(' · '))),
    h('ul', names.slice(0, mostListed).map(link), names.length > mostListed && h('li.faint', `and ${count(size(names.slice(mostListed)))} others`)));
}

const stepList = ({ steps, clusters = {}, clusterGroups = [] }) => h('ol.steps', steps.map((step, i) => stepItem(step, i, clusters, clusterGroups)));

/** Lists the latest rollouts, and all that are active. */
export const rolloutList = (all) => h('ul.delivery', all.filter(({ phase }, i) => i < 8 || phases[phase].actions.length).map(({ name, phase, strategy, createdAt, by }) => h('li',
  h('a', { href: `/ui/rollouts/${name}` }, `Rollout ${name}`), badge(phases[phase].look), h('p.faint', strategy.description && `${strategy.description} · `, by && `${by} · `, ago(createdAt)))),
!all.length && h('li.faint', 'There are no rollouts. Start one with ', h('code', 'meshwright apply --rollout'), '.'));

export async function render({ main, rest, signal }) {
  const path = `/v2/rollouts/${encodeURIComponent(rest[0])}`;
  const [head, actions, refusal, steps, events, change] = [h('div', { 'aria-live': 'polite' }), h('div.actions'), h('div'), h('div'), h('ol.changes'), h('ul.objects')];
  fill(main, h('p', h('a', { href: '/ui/activity' }, 'Activity')), head, actions, refusal,
    h('div.columns', h('div', panel('Waves', steps), panel('Events', events)), h('div', panel('Changes', change))));

  const shown = new Map(); // a part is drawn only when it changes, so that it keeps the focus
  const update = (element, value, draw) => {
    if (shown.get(element) !== JSON.stringify(value)) fill(element, draw());
    shown.set(element, JSON.stringify(value));
  };
  let etag;
  const act = async (action) => {
    try { // nobody may skip a wait that they have not seen
      show(await request(`${path}/${action}`, { method: 'POST', headers: action === 'promote' ? { 'If-Match': etag } : {} }));
      fill(refusal);
    } catch (error) {
      fill(refusal, failure(error));
    }
  };
  const show = ({ body: r, headers }) => {
    const { look, actions: possible } = phases[r.phase];
    etag = headers.get('ETag');
    update(head, [r.phase, r.message], () => h('header.edge-head', h('h1', `Rollout ${r.name}`, badge(look)),
      h('p.summary', [r.strategy.description, r.message].filter(Boolean).join(' · ')), r.reason && h('p.notice.refused', icon('warning'), h('span', r.reason))));
    update(actions, possible, () => possible.map((action) => h(action === 'abort' ? 'button.quiet.danger' : 'button', { type: 'button', onclick: () => act(action) }, buttons[action])));
    update(steps, [r.steps, r.clusters], () => stepList(r));
    update(events, r.events, () => r.events.toReversed().map(({ at, by, action, reason, revision }) => h('li', ago(at), h('div', reason ?? `${by ?? 'Somebody'} ${verbs[action]} it`, h('small', `revision ${revision}`)))));
    update(change, r.changes, () => r.changes.map(({ method, path: changed, object }) => h('li', h('p', method === 'DELETE' ? 'Deletes the ' : 'Writes the ', intentLink(changed)), object && h('pre', { tabindex: 0 }, toYAML(object.spec)))));
    return possible.length > 0;
  };
  const follow = async () => {
    const isActive = await request(path, { signal }).then(show, () => true); // the frame says that the server is away
    if (isActive && !signal.aborted) setTimeout(follow, 1000);
  };
  if (show(await request(path, { signal }))) setTimeout(follow, 1000);
}
