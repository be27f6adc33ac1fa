// Reads tables from GET /v2/table/KIND. The hub formats their cells.

import { get, nextPage, notFound, request, toQuery } from './api.js';
import { badge } from './badge.js';
import { count, h, icon, panel, sentence } from './dom.js';
import { healthKey, stateNames, states } from './fleetstate.js';
import { describePath, nameOf } from './intents.js';

/** Returns the rows, with each row's cells keyed by column name. */
const nameCells = ({ columns, rows }) => rows.map((row) => ({ ...row, cells: Object.fromEntries(columns.map(({ name }, i) => [name, row.cells[i]])) }));

/** Returns the rows of all pages. */
async function readRows(kind, signal) {
  const rows = [];
  for (let next = `/v2/table/${kind}`; next;) {
    const { body, headers } = await request(next, { signal });
    rows.push(...nameCells(body));
    next = nextPage(headers);
  }
  return rows;
}

/** Returns the rows of all services and external services. */
export const readServiceRows = async (signal) => (await Promise.all([readRows('services', signal), readRows('externalservices', signal)])).flat();

/** Returns the row of one object. */
export async function readRow(path, signal) {
  const { kind, noun, name } = describePath(path);
  const row = nameCells(await get(`/v2/table/${kind}?${toQuery({ path: nameOf(path) })}`, signal)).find((found) => found.path === path);
  if (!row) throw notFound(`${noun} "${name}"`);
  return row;
}

/** Returns an object's YAML document and the name of its apply set, or null if the object doesn't exist. */
export async function readDocument(path, signal) {
  try {
    const headers = { Accept: 'application/yaml' };
    const [{ body: yaml }, { metadata }] = await Promise.all([request(path, { signal, headers }), get(path, signal)]);
    return { yaml, set: metadata.labels?.['meshwright.io/set'] };
  } catch (error) {
    if (error.status === 404) return null;
    throw error;
  }
}

/** Shows the state that all clusters have. If they differ, it leads with the number in the good state, and counts the others. */
function tallyOf(tally, good, keyOf) {
  const counts = Object.entries(tally).map(([state, n]) => [keyOf(state), n]);
  if (counts.length === 1) return badge(counts[0][0]);
  const total = counts.reduce((sum, [, n]) => sum + n, 0);
  const words = (key) => (states[key]?.label ?? key).toLowerCase();
  return h('span.tally', h('b', `${count(tally[good] ?? 0)} of ${count(total)} ${words(good)}`),
    counts.filter(([key]) => key !== good).sort(([a], [b]) => stateNames.indexOf(a) - stateNames.indexOf(b)).map(([key, n]) => [' ', badge(key, `${count(n)} ${words(key)}`)]));
}

/** Shows the sync states of a row's clusters. */
export const stateOf = ({ sync, cells }) => (sync ? tallyOf(sync, 'InSync', (state) => state) : h('span.badge.Unknown', icon('question'), sentence(cells.Sync[0])));

/** Shows the health of a row's clusters. */
export const healthOf = ({ health }) => health && tallyOf(health, 'Healthy', (state) => healthKey({ state }));

/** Says how to change a document. The next apply of its set would undo any other change. */
function changeHint(set) {
  if (!set) return ['To change this document, save it to a file, edit it, and run ', h('code', 'meshwright apply -f FILE'), '.'];
  return ['This document belongs to the apply set ', h('b', set), ". To change it, edit the set's files, and apply them as usual."];
}

/** Shows an object's YAML document. */
export const documentPanel = ({ yaml, set }) => panel('Document', h('pre.document', { tabindex: 0 }, yaml), h('p.hint', changeHint(set)));
