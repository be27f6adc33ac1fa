// The page for one rollout, and the lists of rollouts on other pages.

import { actionButton, done, post, resultArea } from './act.js';
import { actionsOf, describeActions } from './actions.js';
import { get, request, toQuery } from './api.js';
import { clusterGroup, clusterLink, clusterURL, describeCluster, shortName } from './clusternames.js';
import { ago, authored, compareNames, count, fill, h, icon, panel, prose } from './dom.js';
import { healthKey, messageOf, rankOf, stateNames, states } from './fleetstate.js';
import { intentLink, projectOf } from './intents.js';
import { cache, follow } from './load.js';
import { warning, warningList } from './notice.js';
import { documentList } from './plan.js';
import { canEdit, readRoles } from './roles.js';

const phases = {
  Progressing: { look: ['Pending', 'clock', 'Progressing'], actions: ['pause', 'promote', 'abort'] },
  Soaking: { look: ['Pending', 'clock', 'Soaking'], actions: ['pause', 'promote', 'abort'] },
  Paused: { look: ['Offline', 'away', 'Paused'], actions: ['resume', 'abort'] },
  RollingBack: { look: ['Failed', 'clock', 'Rolling back'], actions: ['promote'] },
  Succeeded: { look: ['InSync', 'check', 'Succeeded'], actions: [] },
  RolledBack: { look: ['Failed', 'cross', 'Rolled back'], actions: [] },
  Superseded: { look: ['Offline', 'away', 'Superseded'], actions: [] },
};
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
    if (group) return h('li', { 'data-key': name }, clusterGroup(group, h(`span.badge.${state}`, { title: message }, icon(sign), label ? `${group.description}: ${label.toLowerCase()}` : group.description)));
    return h('li', { 'data-key': name }, h(`a.badge.${state}`, { href: clusterURL(name), title: message, 'aria-label': label && `${shortName(name)}, ${label.toLowerCase()}` }, icon(sign), shortName(name)));
  };
  const listed = names.slice(0, maxListed);
  const reasons = [...Map.groupBy(listed, (name) => clusters[name] && messageOf(clusters[name]))].filter(([message]) => message)
    .map(([message, all]) => h('p.hint.reason', all.map((name) => describeCluster(name, groups)).join(', '), ': ', prose(message, false)));
  return h(`li.${color}`, { 'data-key': i },
    h('p', h('b', `Wave ${step.wave}`), h('span.faint', ` · ${[step.wave !== i + 1 && `step ${i + 1}`, count(size(names), 'cluster'), progress].filter(Boolean).join(' · ')}`)),
    totals.length > 0 && h('p.hint', totals.join(' · ')),
    h('ul', listed.map(link), names.length > maxListed && h('li.faint', `and ${count(size(names.slice(maxListed)))} more`)), reasons);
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

/** Lists the clusters that a rollout has ended without. */
function laggingNotice({ phase, laggingClusters, lagging = [], clusterGroups = [] }) {
  const groupOf = (name) => clusterGroups.find((group) => group.name === name);
  return h('div.notice.warned', icon('warning'), h('div', h('p', `Clusters that ${phase === 'RolledBack' ? 'may still have' : 'still lack'} the change: ${count(laggingClusters)}.`),
    h('div.links.members', lagging.map((name) => (groupOf(name) ? clusterGroup(groupOf(name)) : clusterLink(name))))));
}

const forgetCommand = (name) => h('code', `meshwright rollout forget ${name}`);

const statusView = (r) => [
  h('p.summary', phaseBadge(r.phase, r.needsAttention), ' ', prose([r.strategy.description, r.message].filter(Boolean).join(' · '), false)),
  r.changeMessage && h('p.faint', h('q', r.changeMessage)),
  r.reason && h('p.notice.refused', icon('warning'), h('span', prose(r.reason, false))),
  r.laggingClusters > 0 && laggingNotice(r), warningList(r.warnings ?? []),
  r.blocksRepetition && warning('The hub refuses the same change until you run ', forgetCommand(r.name), '.'),
];

/** The actions, in the order of their buttons. An action's outcome is removed in the phases of outdatedIn. */
const controls = {
  pause: {
    label: 'Pause', goal: 'pause the rollout', outcome: 'Paused the rollout.',
    outdatedIn: Object.keys(phases).filter((phase) => phase !== 'Paused'),
  },
  resume: {
    label: 'Resume', goal: 'resume the rollout', outcome: 'Resumed the rollout.',
    outdatedIn: ['Paused', 'RollingBack', 'RolledBack', 'Superseded'],
  },
  promote: {
    label: 'Skip this wait', goal: 'skip the wait', outcome: 'Skipped the wait.', outdatedIn: ['Paused', 'RolledBack', 'Superseded'],
    questionOf: ({ message }) => ({
      title: 'Skip this wait?', verb: 'Skip the wait',
      effects: [message && ['Now: ', prose(message, false), '.'], 'The rollout goes on to its next step at once, without the checks that it is waiting for.'].filter(Boolean),
    }),
  },
  abort: {
    label: 'Abort and roll back', goal: 'abort the rollout', outcome: 'Aborted the rollout.', outdatedIn: [],
    questionOf: ({ name }) => ({
      title: `Abort rollout ${name}?`, verb: 'Abort the rollout',
      effects: [
        'The change is undone on all clusters that have it. If the change revokes access in waves, the abort restores that access.',
        'Revocations that reached all clusters at once stay in effect.',
        ['The hub then refuses the same change until you run ', forgetCommand(name), '.'],
      ],
    }),
  },
};

/** Returns the buttons of all actions, if the user may write what the rollout changes. */
function buttonsView({ path, rollout, etag, roles }) {
  if (!rollout.changes.every((change) => canEdit(roles, projectOf(change.path)))) return null;
  return h('div.actions', Object.entries(controls).map(([action, { label, goal, outcome, questionOf }]) => {
    // If-Match ensures that the user skips only the wait that the question names.
    const headers = action === 'promote' ? { 'If-Match': etag } : {};
    const run = async () => h('div', { 'data-outcome': action }, done(outcome, await post(`${path}/${action}`, { headers })));
    const isAvailable = phases[rollout.phase].actions.includes(action);
    return actionButton(action === 'abort' ? 'button.danger' : 'button', label, { goal, run, question: questionOf?.(rollout) }, isAvailable);
  }));
}

const eventItem = ({ at, by, action, reason, revision }) => h('li', ago(at),
  h('div', reason ? prose(reason, false) : `${authored(by, verbs[action])} the rollout`, h('small', `revision ${revision}`)));

const maxDescribed = 20; // documents, each of which takes a request
const maxSentences = 8;

/** Returns undefined for an error that no retry would cure, for example because the history doesn't reach back far enough. */
const unlessOutage = (error) => (error.isOutage ? Promise.reject(error) : undefined);

/** Reads the history of each change of a rollout, and the changed documents. */
async function readChanges({ changes, steps: [{ startRevision }] }, signal) {
  const query = toQuery({ cascade: 'false', omitObjects: true, sinceRevision: startRevision - 1 });
  const describe = async (change, i) => {
    const history = i < maxDescribed && await get(`${change.path}/history?${query}`, signal).catch(unlessOutage);
    return { ...change, entries: history ? history.items.filter(({ revision, path }) => revision === startRevision && path === change.path) : [] };
  };
  const plan = await get(`/v2/diff?from=${startRevision - 1}&to=${startRevision}`, signal).catch(unlessOutage);
  return { changes: await Promise.all(changes.map(describe)), documents: plan?.documents ?? [] };
}

/** Lists what a rollout changes. A document whose history is not available is only named. */
function changesView({ changes, documents }) {
  const items = changes.flatMap(({ method, path, entries }) => {
    const actions = entries.flatMap(actionsOf);
    return actions.length ? actions.map((action) => h('li', describeActions([action]))) : h('li', method === 'DELETE' ? 'Deleted the ' : 'Wrote the ', intentLink(path));
  });
  const more = items.splice(maxSentences);
  return [h('ul.edits', items), more.length > 0 && h('details.more', h('summary', count(more.length, 'more change')), h('ul.edits', more)), documentList(documents)];
}

export function render({ main, rest: [name], signal }) {
  const path = `/v2/rollouts/${encodeURIComponent(name)}`;
  const [progress, changes] = [h('div'), h('div.rollout-changes')];
  fill(main, h('p', h('a', { href: '/ui/activity' }, 'Activity')), h('h1', `Rollout ${name}`), progress, changes);

  const read = async (reading) => {
    const [{ body: rollout, headers }, roles] = await Promise.all([request(path, { signal: reading }), readRoles(reading)]);
    return { path, rollout, roles, etag: headers.get('ETag') };
  };
  let hasButtons = false; // they stay when the rollout ends, so that nothing moves
  follow(progress, signal, read, (value) => {
    const { rollout } = value;
    hasButtons ||= isActive(rollout);
    const outcome = progress.querySelector('[data-outcome]');
    if (outcome && controls[outcome.dataset.outcome].outdatedIn.includes(rollout.phase)) outcome.remove();
    return [
      hasButtons && buttonsView(value), resultArea(), h('header.page-head', { 'aria-live': 'polite' }, statusView(rollout)),
      h('div.columns', h('div', panel('Waves', stepList(rollout), failedCallList(rollout))),
        h('div', panel('Events', h('ol.changes', rollout.events.toReversed().map(eventItem))))),
    ];
  });

  // The changes of a large fleet take seconds to read, and must not delay the buttons. The other section shows a refusal.
  const once = cache();
  const readEdits = async (reading) => {
    const rollout = await get(path, reading).catch(unlessOutage);
    return rollout && once(name, () => readChanges(rollout, reading));
  };
  follow(changes, signal, readEdits, (edits) => edits && panel('Changes', changesView(edits)));
}
