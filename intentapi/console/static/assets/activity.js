// The Activity page: the history, the rollouts, and the state of the store.

import { get, nextPage, request } from './api.js';
import { deletionURL, isDelivered } from './delivery.js';
import { ago, authored, count, fill, h, icon, panel, table } from './dom.js';
import { fleet, whenLoaded } from './fleetstate.js';
import { describePath, intentLink, pluralOf } from './intents.js';
import { rolloutList } from './rollout.js';
import { keepCurrent } from './table.js';

const effects = { created: 'created', replaced: 'changed', deleted: 'deleted' };

/** Quotes the message of a write. Its author can write anything, so it must not look like the console's own text. */
const quoted = (message) => message && h('p.faint', h('q', message));

const describeUpdate = ({ phase, wave, rollback }) => (wave ? `wave ${wave} ${rollback ? 'rolled back' : 'started'}` : phase.replace(/\B[A-Z]/g, ' $&').toLowerCase());

function changeItem({ revision, at, by, message, path, effect, rollout }) {
  const link = effect === 'deleted' && isDelivered(path) ? intentLink(path, deletionURL(path)) : intentLink(path);
  return h('li', ago(at), h('div', h('span', `${authored(by, effects[effect])} the `, link), quoted(message), h('small', [describePath(path).place, rollout && describeUpdate(rollout), `revision ${revision}`].filter(Boolean).join(' · '))));
}

/** Returns one item that expands to a list of changes. */
function collapsedItem(summary, changes) {
  const [newest, oldest] = [changes[0], changes.at(-1)];
  const inside = h('ul');
  const details = h('details', h('summary', summary), inside);
  details.addEventListener('toggle', () => { if (!inside.firstChild) fill(inside, changes.map(changeItem)); });
  return h('li', ago(newest.at), h('div', details, newest.revision === oldest.revision && quoted(newest.message),
    h('small', newest.revision === oldest.revision ? `revision ${newest.revision}` : `revisions ${oldest.revision} to ${newest.revision}`)));
}

/**
 * Reports whether a write only enrolls an agent: it changes an agent record (join tokens, joins and
 * revocations) or a join request, and at most also creates the cluster or the agent CA.
 */
function isEnrollment(write) {
  const isAgentChange = ({ path }) => ['Agent', 'JoinRequest'].includes(describePath(path).kind);
  const isPrerequisite = ({ path, effect }) => effect === 'created' && ['Cluster', 'AgentAuthority'].includes(describePath(path).kind);
  return write.some(isAgentChange) && write.every((change) => isAgentChange(change) || isPrerequisite(change));
}

/** Groups changes by write, and merges consecutive enrollments so that they don't bury the other changes. */
function groupChanges(changes) {
  const groups = [];
  for (const write of Map.groupBy(changes, ({ revision }) => revision).values()) {
    const enrolls = isEnrollment(write);
    if (enrolls && groups.at(-1)?.enrolls) groups.at(-1).changes.push(...write);
    else groups.push({ enrolls, changes: write });
  }
  return groups;
}

/** Summarizes a large write, as in "Created 300 clusters". */
function summarizeWrite(changes) {
  const [{ by, effect, path }] = changes;
  const { kind } = describePath(path);
  const verb = changes.every((change) => change.effect === effect) ? effects[effect] : 'changed';
  const plural = changes.every((change) => describePath(change.path).kind === kind) && pluralOf(kind);
  return `${authored(by, verb)} ${count(changes.length)} ${plural || 'objects'}`;
}

const maxListedPerWrite = 3;

/** Lists changes. A large write, such as an import, is collapsed into one item, and so are consecutive enrollments. */
export function changeItems(all) {
  return groupChanges(all).flatMap(({ enrolls, changes }) => {
    if (enrolls) {
      const clusters = new Set(changes.map(({ path }) => describePath(path).cluster).filter(Boolean));
      return collapsedItem(`Agent joins, tokens or revocations for ${clusters.size === 1 ? [...clusters][0] : count(clusters.size, 'cluster')}`, changes);
    }
    if (changes.length <= maxListedPerWrite) return changes.map(changeItem);
    return collapsedItem(summarizeWrite(changes), changes);
  });
}

const minGroups = 20;
const maxPages = 25;

/** Reads pages of the history until they fill the list. After many joins, a whole page can collapse into one item. */
async function readChanges(path, signal) {
  const changes = [];
  let next = path;
  for (let pages = 0; next && pages < maxPages && groupChanges(changes).length < minGroups; pages++) {
    const { body, headers } = await request(next, { signal });
    changes.push(...body);
    next = nextPage(headers);
  }
  return { changes, next };
}

function memberRow(member) {
  const state = member.reachable ? (member.missing ? 'Pending' : 'InSync') : 'Disconnected';
  const label = { InSync: member.lag ? `${count(member.lag, 'entry', 'entries')} behind` : 'Up to date', Pending: member.missing, Disconnected: 'Unreachable' }[state];
  return h('tr', h('th', { scope: 'row' }, member.address), h('td', member.leader ? 'Leader' : member.role === 'voter' ? 'Voter' : 'Read replica'),
    h('td', h(`span.badge.${state}`, icon({ InSync: 'check', Pending: 'clock', Disconnected: 'away' }[state]), label)));
}

/** Fills an element with the response to a request, or with the error. */
async function load(element, path, signal, show) {
  try {
    fill(element, show(await get(path, signal)));
  } catch (error) {
    if (!signal.aborted) fill(element, h('p.faint', [error, ...error.errors ?? []].map((e) => e.message).join(': ')));
  }
}

const objectCounts = ({ objects }) => h('dl.facts', Object.entries(objects).filter(([kind, n]) => n && pluralOf(kind))
  .map(([kind, n]) => h('div', h('dt', pluralOf(kind)), h('dd', count(n)))));

export async function render({ main, query, signal }) {
  const author = h('input', { type: 'search', id: 'author', value: query.get('by') ?? '', placeholder: 'Anyone', autocomplete: 'off' });
  const list = h('ol.changes');
  const more = h('button', { type: 'button', hidden: true }, 'Show earlier changes');
  const [rollouts, members, health, objects] = Array.from({ length: 4 }, () => h('div'));
  fill(main, h('h1', 'Activity'), h('div.columns',
    panel('Changes', h('div.tools', h('label', { for: 'author' }, 'Author'), author), list, more),
    h('div', panel('Rollouts', rollouts), panel('Store', health, members), panel('Objects', objects))));

  let next = null;
  let showsEarlier = false; // while the user reads earlier changes, a new change must not reset the list
  const showChanges = async (path, isEarlier) => {
    showsEarlier = isEarlier;
    const page = await readChanges(path, signal);
    ({ next } = page);
    more.hidden = !next;
    const items = changeItems(page.changes);
    if (isEarlier) list.append(...items);
    else fill(list, items.length ? items : h('li.faint', 'No changes.'));
  };
  const reloadChanges = () => {
    const by = author.value.trim();
    return showChanges(`/v2/history?omitObjects=true&limit=200${by ? `&by=${encodeURIComponent(by)}` : ''}`, false)
      .catch((error) => { if (!signal.aborted) fill(list, h('li.faint', error.message)); });
  };
  author.addEventListener('change', reloadChanges);
  more.addEventListener('click', () => showChanges(next, true));

  let revision;
  await whenLoaded(signal);
  await keepCurrent(async () => {
    if (revision === fleet.revision) return;
    ({ revision } = fleet);
    await Promise.all([
      showsEarlier || reloadChanges(),
      load(rollouts, '/v2/rollouts', signal, rolloutList),
      load(members, '/v2/members', signal, (all) => table('Members of the store', ['Member', 'Role', 'State'], all.map(memberRow))),
      load(health, '/readyz', signal, () => h('p', `The store is healthy, at revision ${count(fleet.revision)}.`)),
      load(objects, '/v2/status', signal, objectCounts),
    ]);
  }, signal);
}
