// The Activity page: the history, the rollouts, and the state of the store.

import { actionsOf, describeActions, maxActions, summarize, summarizeEnrollments } from './actions.js';
import { get, nextPage, request } from './api.js';
import { ago, count, fill, h, icon, panel, table } from './dom.js';
import { fleet, whenLoaded } from './fleetstate.js';
import { describePath, pluralOf, projectOf } from './intents.js';
import { rolloutList } from './rollout.js';
import { keepCurrent } from './table.js';

const maxListed = 3; // the changes of one write, or its projects

/** Quotes the message of a write. Its author can write anything, so it must not look like the console's own text. */
const quoted = (message) => message && h('p.faint', h('q', message));

/** Returns an element that expands to a list. The list is rendered only then, because it may be long. */
function expandable(summary, listItems) {
  const inside = h('ul');
  const details = h('details', h('summary', summary), inside);
  details.addEventListener('toggle', () => fill(inside, listItems()), { once: true });
  return details;
}

const footnote = (...parts) => h('small', parts.filter(Boolean).join(' · '));

function changeItem(change) {
  const { revision, at, by, message, path } = change;
  const actions = actionsOf(change);
  return h('li', ago(at), h('div', summarize([change]),
    actions.length > maxActions && expandable(count(actions.length, 'change'), () => actions.map((action) => h('li', describeActions([action], by)))),
    quoted(message), footnote(describePath(path).place, `revision ${revision}`)));
}

/** Returns one item that expands to a list of changes. */
function collapsedItem(summary, changes) {
  const [newest, oldest] = [changes[0], changes.at(-1)];
  const isOneWrite = newest.revision === oldest.revision;
  const projects = [...new Set(changes.map(({ path }) => projectOf(path)).filter(Boolean))];
  return h('li', ago(newest.at), h('div', expandable(summary.textContent, () => changes.map(changeItem)), isOneWrite && quoted(newest.message),
    footnote(projects.length > maxListed ? count(projects.length, 'project') : projects.join(', '),
      isOneWrite ? `revision ${newest.revision}` : `revisions ${oldest.revision} to ${newest.revision}`)));
}

/**
 * Reports whether a write only enrolls an agent: it changes an agent record (join tokens, joins and
 * revocations) or a join request, and at most also creates the cluster or the agent CA.
 */
function isEnrollment(write) {
  const isAgentChange = ({ path }) => ['Agent', 'JoinRequest'].includes(describePath(path).kind);
  const isPrerequisite = ({ path, effect }) => effect === 'created' && ['Cluster', 'AgentCA'].includes(describePath(path).kind);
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

/** Lists changes. A large write is collapsed into one item, and so are consecutive enrollments. */
export function changeItems(all) {
  return groupChanges(all).flatMap(({ enrolls, changes }) => {
    if (changes.length <= (enrolls ? 1 : maxListed)) return changes.map(changeItem);
    return collapsedItem(enrolls ? summarizeEnrollments(changes) : summarize(changes), changes);
  });
}

const minGroups = 20;
const maxPages = 25;

/**
 * Reads pages of the history until they fill the list. After many joins, a whole page can collapse into one item.
 * The last item may continue on the next page, so its changes are returned as pending, for the next call.
 */
async function readChanges({ next, pending = [] }, signal) {
  const changes = [...pending];
  for (let pages = 0; next && pages < maxPages && groupChanges(changes).length <= minGroups; pages++) {
    const { body, headers } = await request(next, { signal });
    changes.push(...body.items);
    next = nextPage(headers);
  }
  const groups = groupChanges(changes);
  return { changes, next, pending: next && groups.length > 1 ? changes.splice(-groups.at(-1).changes.length) : [] };
}

function memberRow(member) {
  const state = member.reachable ? (member.missing ? 'Pending' : 'InSync') : 'Offline';
  const label = { InSync: member.lag ? `${count(member.lag, 'entry', 'entries')} behind` : 'Up to date', Pending: member.missing, Offline: 'Unreachable' }[state];
  return h('tr', h('th.member', { scope: 'row' }, member.address), h('td', member.leader ? 'Leader' : member.role === 'voter' ? 'Voter' : 'Read replica'),
    h('td', h(`span.badge.${state}`, icon({ InSync: 'check', Pending: 'clock', Offline: 'away' }[state]), label)));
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

  let page;
  let showsEarlier = false; // while the user reads earlier changes, a new change must not reset the list
  const showChanges = async (position, isEarlier) => {
    showsEarlier = isEarlier;
    page = await readChanges(position, signal);
    more.hidden = !page.next;
    const items = changeItems(page.changes);
    if (isEarlier) list.append(...items);
    else fill(list, items.length ? items : h('li.faint', 'No changes.'));
  };
  const reloadChanges = () => {
    const by = author.value.trim();
    return showChanges({ next: `/v2/history?omitObjects=true&limit=200${by ? `&by=${encodeURIComponent(by)}` : ''}` }, false)
      .catch((error) => { if (!signal.aborted) fill(list, h('li.faint', error.message)); });
  };
  author.addEventListener('change', reloadChanges);
  more.addEventListener('click', () => showChanges(page, true));

  let revision;
  await whenLoaded(signal);
  await keepCurrent(async () => {
    if (revision === fleet.revision) return;
    ({ revision } = fleet);
    await Promise.all([
      showsEarlier || reloadChanges(),
      load(rollouts, '/v2/rollouts', signal, ({ items }) => rolloutList(items)),
      load(members, '/v2/members', signal, ({ items }) => table('Members of the store', ['Member', 'Role', 'State'], items.map(memberRow))),
      load(health, '/readyz', signal, () => h('p', `The store is healthy, at revision ${count(fleet.revision)}.`)),
      load(objects, '/v2/status', signal, objectCounts),
    ]);
  }, signal);
}
