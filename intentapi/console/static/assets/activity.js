// The page Activity: who changed what, and how the store is.

import { get, request } from './api.js';
import { deletionURL, isDelivered } from './delivery.js';
import { ago, count, fill, h, icon, panel, table } from './dom.js';
import { fleet, onFleetChange } from './fleetstate.js';
import { describePath, intentLink, pluralOf } from './intents.js';
import { rolloutList } from './rollout.js';

const effects = { created: 'created', replaced: 'changed', deleted: 'deleted' };

function changeItem({ revision, at, by, path, effect }) {
  const link = effect === 'deleted' && isDelivered(path) ? intentLink(path, deletionURL(path)) : intentLink(path);
  return h('li', ago(at), h('div', h('span', `${by ?? 'Somebody'} ${effects[effect]} the `, link), h('small', [describePath(path).place, `revision ${revision}`].filter(Boolean).join(' · '))));
}

const mostTogether = 3; // changes of one write that are listed one by one

/** Lists changes. Many changes of one write, such as an import, are one item. */
export function changeItems(changes) {
  return [...Map.groupBy(changes, ({ revision }) => revision).values()].flatMap((together) => {
    if (together.length <= mostTogether) return together.map(changeItem);
    const { at, by, revision } = together[0];
    const inside = h('ul');
    const details = h('details', h('summary', `${by ?? 'Somebody'} changed ${count(together.length, 'object')} at once`), inside);
    details.addEventListener('toggle', () => { if (!inside.firstChild) fill(inside, together.map(changeItem)); });
    return [h('li', ago(at), h('div', details, h('small', `revision ${revision}`)))];
  });
}

function memberRow(member) {
  const state = member.reachable ? (member.missing ? 'Pending' : 'InSync') : 'Disconnected';
  const label = { InSync: member.lag ? `${count(member.lag, 'entry', 'entries')} behind` : 'Up to date', Pending: member.missing, Disconnected: 'Does not answer' }[state];
  return h('tr', h('th', { scope: 'row' }, member.address), h('td', member.leader ? 'Leader' : member.role === 'voter' ? 'Voter' : 'Read replica'),
    h('td', h(`span.badge.${state}`, icon({ InSync: 'check', Pending: 'clock', Disconnected: 'away' }[state]), label)));
}

/** Fills an element with the response to a request, or with its error. */
async function load(element, path, signal, show) {
  try {
    fill(element, show(await get(path, signal)));
  } catch (error) {
    if (!signal.aborted) fill(element, h('p.faint', [error, ...error.errors ?? []].map((e) => e.message).join(': ')));
  }
}

export async function render({ main, query, signal }) {
  const filter = h('input', { type: 'search', id: 'author', value: query.get('by') ?? '', placeholder: 'All', autocomplete: 'off' });
  const changes = h('ol.changes');
  const more = h('button', { type: 'button', hidden: true }, 'Show earlier changes');
  const rollouts = h('div');
  const members = h('div');
  const health = h('div');
  const objects = h('div');
  fill(main, h('h1', 'Activity'), h('div.columns',
    panel('Changes', h('div.tools', h('label', { for: 'author' }, 'By'), filter), changes, more),
    h('div', panel('Rollouts', rollouts), panel('Store', health, members), panel('Contents', objects))));

  let next = null;
  let hasMore = false; // the user reads earlier changes: a new one must not take them away
  const showChanges = async (path, isMore) => {
    hasMore = isMore;
    const { body, headers } = await request(path, { signal });
    next = /<([^>]+)>/.exec(headers.get('Link') ?? '')?.[1] ?? null;
    more.hidden = !next;
    const items = changeItems(body);
    if (isMore) changes.append(...items);
    else fill(changes, items.length ? items : h('li.faint', 'There are no changes.'));
  };
  const reloadChanges = () => {
    const author = filter.value.trim();
    showChanges(`/v2/audit?limit=200${author ? `&by=${encodeURIComponent(author)}` : ''}`, false)
      .catch((error) => { if (!signal.aborted) fill(changes, h('li.faint', error.message)); });
  };
  const reload = () => {
    if (!hasMore) reloadChanges();
    load(rollouts, '/v2/rollouts', signal, rolloutList);
    load(members, '/v2/members', signal, (all) => table('Members of the store', ['Member', 'Role', 'State'], all.map(memberRow)));
    load(health, '/readyz', signal, () => h('p', `The store is healthy, at revision ${count(fleet.revision)}.`));
    load(objects, '/v2/status', signal, (status) => h('dl.facts', Object.entries(status.objects).filter(([, n]) => n).map(([kind, n]) => h('div', h('dt', pluralOf(kind)), h('dd', count(n))))));
  };
  filter.addEventListener('change', reloadChanges);
  more.addEventListener('click', () => showChanges(next, true));
  let seen = fleet.revision;
  onFleetChange(() => {
    if (fleet.revision === seen) return;
    seen = fleet.revision;
    reload();
  }, signal);
  reload();
}
