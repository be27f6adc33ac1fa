// The Services page: a searchable list of all services.

import { get, toQuery } from './api.js';
import { compareNames, count, failure, fill, h, sentence, table } from './dom.js';
import { describePath, groupSelect, pathOf, serviceURL } from './intents.js';
import { healthOf, keepCurrent, readRows, stateOf, whenChanged } from './table.js';

const maxRows = 100;
const maxItemsPerCell = 3;
const columns = ['Project', 'Group', 'Host', 'Port', 'Clusters', 'Clients'];

const sortKey = ({ cells }) => [cells.Project, cells.Group, cells.Name].join(' ');
const abbreviate = (items) => items.slice(0, maxItemsPerCell).join(', ') + (items.length > maxItemsPerCell ? ` and ${count(items.length - maxItemsPerCell)} more` : '');

const serviceRow = (row) => h('tr', h('th', { scope: 'row' }, h('a', { href: serviceURL(row.path) }, row.cells.Name)),
  columns.map((name) => h(name === 'Host' ? 'td.host' : 'td', abbreviate(row.cells[name]))), h('td.condition', stateOf(row)), h('td.condition', healthOf(row)));

/** Returns notices that say whether a group closes its namespace, and which Kubernetes Services there no intent describes. */
async function readUndeclared(group, signal) {
  const path = pathOf(`group/${group}`);
  const [{ spec }, { warnings }] = await Promise.all([get(path, signal), get(`${path}/status`, signal)]);
  const notices = warnings.filter(({ name }) => name === 'ServicesUndeclared').map(({ message }) => h('p.notice.warned', `${sentence(message)}.`));
  if (spec?.undeclared !== 'deny') return notices;
  return [h('p.notice', 'This group closes its namespace, so undeclared pods with a sidecar refuse all calls.'), ...notices];
}

export async function render({ main, query, signal }) {
  const search = h('input', { type: 'search', id: 'search', value: query.get('q') ?? '', placeholder: 'Name, host, client or state', autocomplete: 'off' });
  const group = await groupSelect(query.get('group'), signal);
  const summary = h('p.summary', { role: 'status' });
  const content = h('div.services');
  const undeclared = h('div');
  fill(main, h('h1', 'Services'), summary,
    h('div.tools.filters', h('label', { for: 'search' }, 'Filter'), search, h('label', { for: 'group' }, 'Group'), group), undeclared, content);

  const showUndeclared = async () => {
    const chosen = group.value;
    const notices = chosen && await readUndeclared(chosen, signal).catch(failure);
    if (chosen === group.value) fill(undeclared, notices);
  };
  group.addEventListener('change', showUndeclared);
  showUndeclared();

  let all = null;
  const showMatches = () => {
    if (!all) return;
    const words = search.value.toLowerCase().split(/\s+/);
    const rows = all.filter(({ place, text }) => (!group.value || place === group.value) && words.every((word) => text.includes(word)));
    const matches = `${rows.length < all.length ? `${count(rows.length)} of ` : ''}${count(all.length, 'service')}`;
    if (!all.length) summary.textContent = 'There are no services yet. Describe one in a file, and run meshwright apply.';
    else summary.textContent = rows.length > maxRows ? `${matches}. Only the first ${maxRows} are shown. Use the filter to find the others.` : matches;
    fill(content, rows.length > 0 && h('div.panel', table('Services', ['Service', ...columns, 'Sync', 'Health'], rows.slice(0, maxRows).map(serviceRow))));
  };
  const applyFilters = () => {
    const parameters = toQuery({ q: search.value, group: group.value });
    history.replaceState(null, '', parameters ? `?${parameters}` : location.pathname);
    showMatches();
  };
  search.addEventListener('input', applyFilters);
  group.addEventListener('change', applyFilters);

  const show = whenChanged((rows) => {
    if (rows instanceof Error) {
      all = null;
      fill(summary);
      fill(content, failure(rows));
      return;
    }
    all = rows.map((row) => ({ ...row, place: describePath(row.path).place, key: sortKey(row), text: Object.values(row.cells).flat().join(' ').toLowerCase() })).sort((a, b) => compareNames(a.key, b.key));
    showMatches();
  });
  await keepCurrent(async () => show(await readRows('services', signal).catch((error) => error)), signal);
}
