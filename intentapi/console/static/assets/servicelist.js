// The list of services on the page Services.

import { compareNames, count, failure, fill, h, panel, table } from './dom.js';
import { serviceURL } from './intents.js';
import { healthOf, keepCurrent, readRows, stateOf, whenChanged } from './table.js';

const mostRows = 100;
const mostItems = 3; // of a cell
const columns = ['Project', 'Group', 'Host', 'Port', 'Clusters', 'Clients'];

const sortKey = ({ cells }) => [cells.Project, cells.Group, cells.Name].join(' ');
const abbreviate = (items) => items.slice(0, mostItems).join(', ') + (items.length > mostItems ? ` and ${count(items.length - mostItems)} more` : '');

const serviceRow = (row) => h('tr', h('th', { scope: 'row' }, h('a', { href: serviceURL(row.path) }, row.cells.Name)),
  columns.map((name) => h('td', abbreviate(row.cells[name]))), h('td', stateOf(row)), h('td', healthOf(row)));

/**
 * Returns the panel, and a function that applies the filters again. It shows the services whose cells have all words of the
 * input, in the group that chosenGroup returns, or in all for "".
 */
export function serviceList(input, chosenGroup, signal) {
  const content = h('div');
  const shown = h('p.faint', { role: 'status' });
  let all = null;
  const filter = () => {
    if (!all) return;
    const words = input.value.toLowerCase().split(/\s+/);
    const rows = all.filter(({ path, text }) => path.startsWith(`${chosenGroup()}/`) && words.every((word) => text.includes(word)));
    shown.textContent = !all.length ? 'There are no services yet: describe one in a file, and store it with meshwright apply.'
      : `${count(rows.length)} of ${count(all.length, 'service')}${rows.length > mostRows ? `. These are the first ${mostRows}: type more to see others.` : ''}`;
    fill(content, rows.length > 0 && table('Services', ['Service', ...columns, 'Sync', 'Health'], rows.slice(0, mostRows).map(serviceRow)));
  };
  const show = whenChanged((rows) => {
    if (rows instanceof Error) {
      all = null;
      fill(shown);
      fill(content, failure(rows));
      return;
    }
    all = rows.map((row) => ({ ...row, key: sortKey(row), text: Object.values(row.cells).flat().join(' ').toLowerCase() })).sort((a, b) => compareNames(a.key, b.key));
    filter();
  });
  keepCurrent(async () => show(await readRows('services', signal).catch((error) => error)), signal);
  return { element: panel('List', shown, content), filter };
}
