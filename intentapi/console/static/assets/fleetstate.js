// The state of every cluster, updated from the stream GET /v2/status/watch. All pages share it.

import { noResponse, Problem, send } from './api.js';
import { shortName } from './clusternames.js';

const be = (n) => (n === 1 ? 'is' : 'are');
const have = (n) => (n === 1 ? 'has' : 'have');

/** The sync and health states of a cluster, worst first. */
export const states = {
  Failed: { label: 'Failed', icon: 'cross' },
  Degraded: { label: 'Degraded', icon: 'cross' },
  Unverified: { label: 'Unverified', icon: 'question' },
  Pending: { label: 'Pending', icon: 'clock' },
  Offline: { label: 'Offline', icon: 'away' },
  Progressing: { label: 'Progressing', icon: 'clock' },
  InSync: { label: 'In sync', icon: 'check' },
  HealthUnknown: { label: 'Health unknown', icon: 'question' },
  Healthy: { label: 'Healthy', icon: 'check' },
};

/** What there is to say about clusters: the reasons of the sync states, Degraded, and Problems. The most urgent come first. */
export const reasons = {
  Quarantined: { phrase: (n) => `${be(n)} quarantined` },
  Rejected: { phrase: (n) => `${n === 1 ? 'rejects' : 'reject'} configuration` },
  Degraded: { phrase: (n) => `${be(n)} degraded` },
  NoEvidence: { phrase: (n) => `${be(n)} unverified` },
  Incomplete: { phrase: (n) => `${n === 1 ? 'lacks' : 'lack'} objects because of an error in the hub` },
  Problems: { phrase: (n) => `${have(n)} failing intents` },
  Behind: { phrase: (n) => `${be(n)} pending` },
  Disconnected: { phrase: (n) => `${be(n)} disconnected` },
  NeverSeen: { phrase: (n) => `${have(n)} never connected` },
  Building: { phrase: (n) => `${have(n)} no configuration yet` },
  WaitingForIstiod: { phrase: (n) => `${be(n)} waiting for an istiod`, isExpected: true },
  Planned: { phrase: (n) => `${be(n)} planned`, isExpected: true },
  Retired: { phrase: (n) => `${be(n)} retired`, isExpected: true },
};

/** Returns the keys in `reasons` that apply to a cluster. */
export const reasonKeys = ({ sync, health, problems }) => [sync.reason, health.state, problems > 0 && !['Planned', 'Retired'].includes(sync.reason) && 'Problems'].filter((key) => reasons[key]);

const reasonNames = Object.keys(reasons);

/** Returns a number that is lower for a cluster that needs more attention. */
export const urgencyOf = (cluster) => Math.min(reasonNames.length, ...reasonKeys(cluster).map((key) => reasonNames.indexOf(key)));

export const stateNames = Object.keys(states);

/** Returns the key in `states` for a health condition. */
export const healthKey = ({ state }) => (state === 'Unknown' ? 'HealthUnknown' : state);

/** Returns the keys in `states` for the sync and health conditions. */
export const stateKeys = ({ sync, health }) => [sync.state, healthKey(health)];

/** Returns the index in `states` of the worse of the two conditions. */
export const rankOf = (conditions) => Math.min(...stateKeys(conditions).map((key) => stateNames.indexOf(key)));

/** Returns why a cluster is not in sync. The hub sends no message for an ordinary delay. */
const syncMessage = ({ reason, message }) => message || (reason === 'Behind' && 'the cluster has not acknowledged the latest changes');

/** Joins the sync and health messages. The message for unknown health is omitted, because every cluster without an agent has it. */
export const messageOf = ({ sync, health }) => [syncMessage(sync), health.state !== 'Unknown' && health.message]
  .filter(Boolean).join('; ');

/** The last known state of the fleet. */
export const fleet = {
  clusters: new Map(), // by short name
  revision: 0, // of the store
  silentMembers: [],
  cutOff: '', // why the node can't reach a leader
  isLoaded: false,
  heardAt: null, // when the stream last had data
  outage: null, // the Problem that has interrupted the stream
  error: null, // the Problem with which the hub has rejected the request for the stream
};

/** Drops the state, which the user may no longer read. */
export function forgetFleet() {
  fleet.clusters.clear();
  Object.assign(fleet, { silentMembers: [], cutOff: '', isLoaded: false, heardAt: null, outage: null });
  connection?.abort();
  notify();
}

let connection; // aborts the stream

/** Reports whether any cluster has a provider other than the default. If none has, the console doesn't mention providers. */
export const hasOtherProviders = () => [...fleet.clusters.keys()].some((name) => name.includes('/'));

const listeners = new Set();

/** Calls the listener after each change, at most once per frame, until the signal aborts. */
export function onFleetChange(listener, signal) {
  listeners.add(listener);
  signal.addEventListener('abort', () => listeners.delete(listener));
}

/** Resolves when the fleet has been loaded, or the hub has rejected the request for it. */
export const whenLoaded = (signal) => new Promise((resolve) => {
  const check = () => { if (fleet.isLoaded || fleet.error) resolve(); };
  onFleetChange(check, signal);
  check();
});

let isScheduled = false;

function notify() {
  if (isScheduled) return;
  isScheduled = true;
  // A hidden tab draws no frames, so it also does no work.
  requestAnimationFrame(() => {
    isScheduled = false;
    for (const listener of [...listeners]) listener();
  });
}

function apply(event) {
  if (event.all) fleet.clusters.clear();
  for (const cluster of event.clusters) fleet.clusters.set(shortName(cluster.cluster), { ...cluster, cluster: shortName(cluster.cluster) });
  for (const name of event.removed ?? []) fleet.clusters.delete(shortName(name));
  fleet.revision = event.revision;
  fleet.silentMembers = event.silentMembers ?? [];
  fleet.cutOff = event.cutOff ?? '';
  Object.assign(fleet, { isLoaded: true, outage: null, error: null });
  notify();
}

/** Reads server-sent events. EventSource can't send a token. */
async function readEvents(body, handle, onData) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = [];
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    onData();
    const parts = value.split('\n');
    rest.push(parts.shift());
    for (const part of parts) {
      const line = rest.join('');
      rest = [part];
      if (line.startsWith('data: ')) handle(JSON.parse(line.slice(6)));
    }
  }
}

const longestSilence = 20_000; // milliseconds; the node sends a keepalive at least every 15 seconds

/** Resolves when the tab is visible. */
const whenVisible = () => new Promise((resolve) => {
  const check = () => {
    if (document.hidden) document.addEventListener('visibilitychange', check, { once: true });
    else resolve();
  };
  check();
});

/**
 * Watches the fleet while the tab is visible. Without HTTP/2, a browser shares six connections
 * per server among all tabs, so a hidden tab must close its connection.
 */
export async function followFleet() {
  for (let pause = 500; ; pause = Math.min(2 * pause, 4000)) {
    await whenVisible();
    const own = new AbortController();
    connection = own;
    document.addEventListener('visibilitychange', () => own.abort(), { signal: own.signal });
    const problem = await watchFleet(own.signal, () => { pause = 500; });
    const isInterrupted = !own.signal.aborted;
    own.abort();
    if (!isInterrupted) continue;

    if (!problem.isOutage) forgetFleet();
    Object.assign(fleet, problem.isOutage ? { outage: problem } : { error: problem });
    notify();
    await new Promise((resolve) => { setTimeout(resolve, problem.isOutage ? pause : rejectedPause); });
  }
}

const rejectedPause = 30_000; // milliseconds; the node logs each denied request

/** Applies the events of one stream, and returns the Problem that has ended it. */
async function watchFleet(signal, onEvent) {
  const silent = new AbortController();
  let timer = setTimeout(() => silent.abort(), longestSilence);
  const onData = () => {
    fleet.heardAt = new Date();
    clearTimeout(timer);
    timer = setTimeout(() => silent.abort(), longestSilence);
  };
  try {
    const response = await send('/v2/status/watch', { signal: AbortSignal.any([signal, silent.signal]), headers: { Accept: 'text/event-stream' } });
    if (!response.ok) return new Problem(response.status, await response.json());
    await readEvents(response.body, (event) => { onEvent(); apply(event); }, onData);
  } catch {
    // The connection has failed, or was aborted.
  } finally {
    clearTimeout(timer);
  }
  return noResponse();
}
