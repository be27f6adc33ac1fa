// Reads the tables of GET /v2/table/KIND, whose cells the server writes.

import { get, request } from './api.js';
import { h, icon, panel, sentence } from './dom.js';
import { badge } from './fleet.js';
import { healthKey } from './fleetstate.js';
import { operationPath } from './intents.js';

/** Gives each row its cells by the names of their columns. */
const nameCells = ({ columns, rows }) => rows.map((row) => ({ ...row, cells: Object.fromEntries(columns.map(({ name }, i) => [name, row.cells[i]])) }));

/** Returns the rows of all pages. */
export async function readRows(kind, signal) {
  const rows = [];
  for (let next = `/v2/table/${kind}`; next;) {
    const { body, headers } = await request(next, { signal });
    rows.push(...nameCells(body));
    next = /<([^>]+)>/.exec(headers.get('Link') ?? '')?.[1];
  }
  return rows;
}

/** Returns the row of one object with its document, or undefined if the user can read no such object. */
export async function readRow(kind, path, signal) {
  const row = nameCells(await get(`/v2/table/${kind}?${new URLSearchParams({ path })}`, signal)).find((found) => found.path === path);
  if (!row) return undefined;
  const { body } = await request(operationPath('documents', path), { signal, headers: { Accept: 'application/yaml' } });
  return { ...row, document: body };
}

/** Shows the state of a row, and on how many clusters it has that state. */
export function stateOf({ state, cells }) {
  const [text] = cells.Sync;
  return state ? [badge(state), h('span.faint', text.slice(state.length))] : h('span.badge.Unknown', icon('question'), sentence(text));
}

/** Shows the health of a row in the same way. */
export function healthOf({ cells: { Health: [text] } }) {
  if (!text) return null;
  const [state] = text.split(' ');
  return [badge(healthKey({ state })), h('span.faint', text.slice(state.length))];
}

/** Shows a document in the short form. */
export const documentPanel = (yaml) => panel('Document', h('pre.document', { tabindex: 0 }, yaml),
  h('p.hint', 'Keep it in a file, and store it with ', h('code', 'meshwright apply -f FILE'), '.'));

const leastPause = 2000; // between two reads, in milliseconds

/**
 * Calls load now, and again and again until the signal aborts. An intent can reach an edge while the state of the edge
 * stays the same, so the fleet's events don't tell. The pause grows with the work of the server, and a hidden tab waits.
 */
export async function keepCurrent(load, signal) {
  if (signal.aborted) return;
  const start = performance.now();
  await load();
  setTimeout(() => requestAnimationFrame(() => keepCurrent(load, signal)), Math.max(leastPause, 10 * (performance.now() - start)));
}

/** Returns a function that calls show only with a value that differs from the last one, so that the focus stays. */
export function whenChanged(show) {
  let shown;
  return (value) => {
    const text = value instanceof Error ? value.message : JSON.stringify(value);
    if (text !== shown) show(value);
    shown = text;
  };
}
