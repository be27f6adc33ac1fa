// The page for one rollout, and the lists of rollouts on other pages.

import { actionsOf, describeActions } from './actions.js';
import { get, request, toQuery } from './api.js';
import { clusterGroup, clusterURL, shortName } from './clusternames.js';
import { ago, authored, compareNames, count, failure, fill, h, icon, panel } from './dom.js';
import { healthKey, messageOf, rankOf, stateNames, states } from './fleetstate.js';
import { intentLink } from './intents.js';
import { warningList } from './plan.js';

const phases = {
  Progressing: { look: ['Pending', 'clock', 'Progressing'], actions: ['pause', 'promote', 'abort'] },
  Soaking: { look: ['Pending', 'clock', 'Soaking'], actions: ['pause', 'promote', 'abort'] },
  Paused: { look: ['Offline', 'away', 'Paused'], actions: ['resume', 'abort'] },
  RollingBack: { look: ['Failed', 'clock', 'Rolling back'], actions: ['promote'] },
  Succeeded: { look: ['InSync', 'check', 'Succeeded'], actions: [] },
  RolledBack: { look: ['Failed', 'cross', 'Rolled back'], actions: [] },
  Superseded: { look: ['Offline', 'away', 'Superseded'], actions: [] },
};
const buttons = { pause: 'Pause', resume: 'Resume', promote: 'Skip this wait', abort: 'Abort and roll back' };
const verbs = { start: 'started', pause: 'paused', resume: 'resumed', promote: 'promoted', abort: 'aborted', cancel: 'canceled', forget: 'allowed the change of', supersede: 'superseded', complete: 'completed' };

const badge = ([color, sign, text]) => h(`span.badge.${color}`, icon(sign), text);
const attentionLook = ['Failed', 'warning', 'Paused, needs attention'];
const phaseBadge = (phase, needsAttention) => badge(needsAttention ? attentionLook : phases[phase].look);
const maxListed = 24; // clusters per step, worst first

function stepItem(step, i, clusters, groups) {
  const groupOf = (name) => groups.find((group) => group.name === name);
  const size = (names) => names.reduce((sum, name) => sum + (groupOf(name)?.clusters.length ?? 1), 0);
  const rank = (name) => (clusters[name] ? rankOf(clusters[name]) : -1);
  const tally = (describe) => [...Map.groupBy(step.clusters.filter((name) => clusters[name]), (name) => describe(clusters[name]))]
    .filter(([text]) => text).map(([text, all]) => `${count(size(all))} ${text.toLowerCase()}`);
  const totals = [({ sync }) => states[sync.state].label, ({ health }) => states[healthKey(health)].label, ({ evidence }) => evidence && `with evidence from ${evidence}`].flatMap(tally);
  const names = step.clusters.toSorted((a, b) => rank(a) - rank(b) || compareNames(a, b));
  const [color, progress] = step.rollbackRevision ? ['Failed', 'rolled back'] : step.startRevision ? ['InSync', 'started'] : ['Unknown', 'not started'];
  const link = (name) => {
    const state = stateNames[rank(name)] ?? 'Unknown';
    const message = clusters[name] && messageOf(clusters[name]);
    const { icon: sign, label } = clusters[name] ? states[state] : { icon: 'dot' };
    const group = groupOf(name);
    if (group) return h('li', clusterGroup(group, h(`span.badge.${state}`, { title: message }, icon(sign), label ? `${group.description}: ${label.toLowerCase()}` : group.description)));
    return h('li', h(`a.badge.${state}`, { href: clusterURL(name), title: message, 'aria-label': label && `${shortName(name)}, ${label.toLowerCase()}` }, icon(sign), shortName(name)));
  };
  return h(`li.${color}`,
    h('p', h('b', `Wave ${step.wave}`), h('span.faint', ` · ${[step.wave !== i + 1 && `step ${i + 1}`, count(size(names), 'cluster'), progress].filter(Boolean).join(' · ')}`)),
    totals.length > 0 && h('p.hint', totals.join(' · ')),
    h('ul', names.slice(0, maxListed).map(link), names.length > maxListed && h('li.faint', `and ${count(size(names.slice(maxListed)))} more`)));
}

const stepList = ({ steps, clusters = {}, clusterGroups = [] }) => h('ol.steps', steps.map((step, i) => stepItem(step, i, clusters, clusterGroups)));

const callEffects = {
  degrades: 'fails the rollout unless it recovers',
  pauses: 'pauses the rollout until someone resumes it',
  delays: 'delays the rollout',
  ignored: 'does not count yet',
  accepted: 'was accepted',
  usual: 'no more than usual',
};

const reportingReasons = {
  Stale: 'the agent is offline',
  Off: 'the cluster record does not set reportFailedCalls',
  NoAgent: 'no agent has connected',
  NotListening: 'the agent runs without --failed-calls-addr',
  Unsupported: 'no pod has a sidecar of Istio 1.30 or later',
};

const describeRates = ({ recentRate, usualRate }) => `${count(recentRate, 'record')} an hour${usualRate === undefined ? '' : `, usually ${usualRate}`}`;

/** Lists the changed calls that have failed, and the clusters that can't report any. */
function failedCallList({ failedCalls = [], clusters = {}, clusterGroups = [] }) {
  const withReporting = (value) => Object.keys(clusters).filter((name) => clusters[name].reporting === value).toSorted(compareNames);
  const describe = (names = []) => names.map((name) => clusterGroups.find((group) => group.name === name)?.description ?? shortName(name)).join(', ');
  return [
    ...failedCalls.map((call) => h(call.effect === 'usual' ? 'p.hint' : 'p.notice.refused', call.effect !== 'usual' && icon('warning'),
      h('span', `${call.message} `, [describe(call.clusters), describeRates(call), callEffects[call.effect]].filter(Boolean).join(' · '), ' · ', ago(call.lastSeen)))),
    ...Object.entries(reportingReasons).map(([value, reason]) => withReporting(value).length > 0
      && h('p.hint', `Failed calls are unknown, because ${reason}: ${describe(withReporting(value))}`)),
  ];
}

const isActive = ({ phase }) => phases[phase].actions.length > 0;
export const rolloutLink = (name) => h('a', { href: `/ui/rollouts/${name}` }, `Rollout ${name}`);

/** Lists the rollouts in progress, each with its current wave. */
export const runningRollouts = (all) => all.some(isActive) && h('ul.running', { 'aria-label': 'Rollouts in progress' },
  all.filter(isActive).map(({ name, phase, strategy, steps, reached, reason, needsAttention }) => h('li', rolloutLink(name), phaseBadge(phase, needsAttention),
    h('span', [strategy.description, reached > 0 && `wave ${steps[reached - 1].wave} of ${steps.at(-1).wave}`, reason].filter(Boolean).join(' · ')))));

/** Lists the latest rollouts, and any older ones that are still in progress. */
export const rolloutList = (all) => h('ul.delivery', all.filter((rollout, i) => i < 8 || isActive(rollout)).map(({ name, phase, strategy, changeMessage, createdAt, by, needsAttention }) => h('li',
  rolloutLink(name), phaseBadge(phase, needsAttention), h('p.faint', strategy.description && `${strategy.description} · `, changeMessage && [h('q', changeMessage), ' · '], by && `${by} · `, ago(createdAt)))),
!all.length && h('li.faint', h('span', 'There are no rollouts. Start one with ', h('code', 'meshwright apply --rollout'), '.')));

/** Omits the warnings about an action, which the next refresh would remove. */
const lastingWarnings = ({ warnings = [] }) => warnings.filter(({ name }) => name === 'VersionWithoutPods')
  .map(({ subject, message }) => `${subject}: ${message}`);

/** Counts the clusters that a rollout has ended without. */
const laggingNotice = ({ phase, laggingClusters }) => h('p.notice.warned', icon('warning'), h('span',
  `Clusters that ${phase === 'RolledBack' ? 'may still have' : 'still lack'} the change: ${count(laggingClusters)}. `, h('a', { href: '/ui/' }, 'See the fleet.')));

// The milliseconds between two reads. A shop can lag for days after a rollout has ended.
const runningDelay = 1000;
const endedDelay = 10_000;

const maxDescribed = 20; // documents, each of which takes a request
const maxSentences = 8; // more would push the buttons out of sight

/** Lists what a rollout changes. A document whose history is not available is only named. */
async function changeList({ changes, steps }, signal) {
  const [{ startRevision }] = steps;
  const describe = async ({ method, path }, i) => {
    const query = toQuery({ cascade: 'false', omitObjects: true, sinceRevision: startRevision - 1 });
    const history = i < maxDescribed ? await get(`${path}/history?${query}`, signal).then(({ items }) => items, () => []) : [];
    const actions = history.filter((entry) => entry.revision === startRevision && entry.path === path).flatMap(actionsOf);
    if (!actions.length) return h('li', method === 'DELETE' ? 'Deleted the ' : 'Wrote the ', intentLink(path));
    return actions.map((action) => h('li', describeActions([action])));
  };
  const items = (await Promise.all(changes.map(describe))).flat();
  const more = items.splice(maxSentences);
  return [h('ul.edits', items),
    more.length > 0 && h('details.more', h('summary', count(more.length, 'more change')), h('ul.edits', more))];
}

export async function render({ main, rest, signal }) {
  const path = `/v2/rollouts/${encodeURIComponent(rest[0])}`;
  const [head, actions, rejection, steps, events, change] = [h('div', { 'aria-live': 'polite' }), h('div.actions'), h('div'), h('div'), h('ol.changes'), h('div')];
  fill(main, h('p', h('a', { href: '/ui/activity' }, 'Activity')), head,
    h('div.columns', h('div', panel('Changes', change, actions, rejection), panel('Waves', steps)), h('div', panel('Events', events))));

  const shown = new Map(); // a section is rendered only when its data changes, so that it keeps the focus
  const update = (element, value, draw) => {
    if (shown.get(element) !== JSON.stringify(value)) fill(element, draw());
    shown.set(element, JSON.stringify(value));
  };
  let etag;
  const act = async (action) => {
    try { // If-Match ensures that the user skips only the wait that the page shows
      show(await request(`${path}/${action}`, { method: 'POST', headers: action === 'promote' ? { 'If-Match': etag } : {} }));
      fill(rejection);
    } catch (error) {
      fill(rejection, failure(error));
    }
  };
  const show = ({ body: r, headers }) => {
    const { actions: possible } = phases[r.phase];
    etag = headers.get('ETag');
    update(head, [r.phase, r.message, r.warnings, r.laggingClusters], () => h('header.page-head', h('h1', `Rollout ${r.name}`, phaseBadge(r.phase, r.needsAttention)),
      h('p.summary', [r.strategy.description, r.message].filter(Boolean).join(' · ')), r.changeMessage && h('p.faint', h('q', r.changeMessage)),
      r.reason && h('p.notice.refused', icon('warning'), h('span', r.reason)),
      r.laggingClusters > 0 && laggingNotice(r), warningList(lastingWarnings(r))));
    update(actions, possible, () => possible.map((action) => h(action === 'abort' ? 'button.quiet.danger' : 'button', { type: 'button', onclick: () => act(action) }, buttons[action])));
    update(steps, [r.steps, r.clusters, r.failedCalls], () => [stepList(r), ...failedCallList(r)]);
    update(events, r.events, () => r.events.toReversed().map(({ at, by, action, reason, revision }) => h('li', ago(at), h('div', reason ?? `${authored(by, verbs[action])} the rollout`, h('small', `revision ${revision}`)))));
    if (possible.length > 0) return runningDelay;
    return r.laggingClusters > 0 ? endedDelay : 0;
  };
  const follow = async () => {
    const delay = await request(path, { signal }).then(show, () => runningDelay); // main.js reports a lost connection
    if (delay > 0 && !signal.aborted) setTimeout(follow, delay);
  };
  const first = await request(path, { signal });
  fill(change, await changeList(first.body, signal));
  const delay = show(first);
  if (delay > 0) setTimeout(follow, delay);
}
