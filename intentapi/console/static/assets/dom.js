// Helpers that create DOM elements. Text is never parsed as markup.

/**
 * Creates an element. The tag may include classes, as in h('p.hint', 'text'). Attributes whose names
 * start with "on" are event listeners. Attributes that are null or false are omitted.
 */
export function h(tag, ...children) {
  const [name, ...classes] = tag.split('.');
  const element = document.createElement(name);
  if (classes.length) element.className = classes.join(' ');
  const first = children[0];
  if (first && typeof first === 'object' && !(first instanceof Node) && !Array.isArray(first)) {
    setAttributes(element, children.shift());
  }
  element.append(...toNodes(children));
  return element;
}

/** Flattens nested lists of nodes and texts, and omits null, undefined, false and empty texts. */
export const toNodes = (children) => children.flat(Infinity).filter((child) => child || child === 0).map((child) => (child instanceof Node ? child : new Text(child)));

function setAttributes(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) Object.assign(element, { [name]: value, handlers: [...element.handlers ?? [], name] });
    else if (value !== null && value !== undefined && value !== false) element.setAttribute(name, value === true ? '' : value);
  }
}

/** Replaces the content of an element. To refresh content, use update in patch.js. */
export function fill(element, ...children) {
  element.replaceChildren(...toNodes(children));
  return element;
}

const shapes = {
  check: 'M4.5 8.5l2.5 2.5 4.5-5.5',
  cross: 'M5.5 5.5l5 5M10.5 5.5l-5 5',
  clock: 'M8 4.5V8l2.5 1.5',
  away: 'M5 8h6',
  question: 'M6.4 6.4a1.7 1.7 0 1 1 2.4 1.6c-.5.2-.8.5-.8 1M8 11.2v.1',
  dot: 'M8 8v.01',
  warning: 'M8 4.8v4M8 11.2v.1',
};

/** Returns a decorative icon: a symbol in a circle. */
export function icon(name) {
  const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  svg.setAttribute('viewBox', '0 0 16 16');
  svg.setAttribute('class', 'icon');
  svg.setAttribute('aria-hidden', 'true');
  const circle = document.createElementNS(svg.namespaceURI, 'circle');
  circle.setAttribute('cx', 8);
  circle.setAttribute('cy', 8);
  circle.setAttribute('r', 7);
  const path = document.createElementNS(svg.namespaceURI, 'path');
  path.setAttribute('d', shapes[name]);
  svg.append(circle, path);
  return svg;
}

/** Capitalizes the first letter of one of the console's own texts. */
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

// A message from the hub may start with a name, such as the cluster a or the app client, which must keep its case.
const firstWords = 'the|this|these|that|there|an?|no|not|none|its?|by|on|some|only|several|all|calls|mutual|client|service|external|route|rule|cluster|group|rollout|istiod|changed|apply';
const startsWithWord = new RegExp(`^(${firstWords}) (?!(is|has|may|does|can|calls|runs|on|and) )|^(it|there) `);

// The hub puts backticks around whole words. Backticks within a word, such as a path, or within quotes belong to a user's text.
const quotedOrCode = /("(?:[^"\\]|\\.)*")|(?<=^|\s\(?)`(.+?)`(?=[.,:;?)]*(?:\s|$))/;

/** Returns the nodes for a message from the hub, with its `code` formatted. The message starts a sentence, unless isStart is false. */
export const prose = (message, isStart = true) => (isStart ? message.replace(startsWithWord, sentence) : message)
  .split(quotedOrCode).map((part, i) => (part && i % 3 === 2 ? h('code', part) : part));

/** Is like prose, and ends the sentence. */
export const fullSentence = (message) => prose(message.replace(/[^.?]$/, '$&.'));

/** Returns a user's name without the issuer's URL. */
export const userName = (name) => name.replace(/^https?:[^#]*#/, '');

/** Returns the start of a sentence about an action. The author is unknown if the hub doesn't authenticate its users. */
export const authored = (by, verb) => (by ? `${by} ${verb}` : sentence(verb));

const number = new Intl.NumberFormat('en');

/** Formats a number with thousands separators, optionally followed by a singular or plural noun. */
export function count(n, noun, plural = `${noun}s`) {
  return noun ? `${number.format(n)} ${n === 1 ? noun : plural}` : number.format(n);
}

const units = [['day', 86400], ['hour', 3600], ['minute', 60]];
/** Compares two names so that shop-2 comes before shop-100. */
export const compareNames = new Intl.Collator('en', { numeric: true }).compare;

const relative = new Intl.RelativeTimeFormat('en', { numeric: 'always' });

function describeAge(date) {
  const seconds = (Date.now() - date) / 1000;
  const [unit, length] = units.find(([, size]) => seconds >= size) ?? ['second', 1];
  return seconds < 10 ? 'just now' : relative.format(-Math.floor(seconds / length), unit);
}

/** Returns a relative time, such as "5 minutes ago", that keeps updating while it is on the page. */
export function ago(time) {
  const date = new Date(time);
  return h('time', { datetime: date.toISOString(), title: date.toLocaleString(), 'data-ago': true }, describeAge(date));
}

setInterval(() => {
  for (const element of document.querySelectorAll('time[data-ago]')) {
    const text = describeAge(new Date(element.dateTime));
    if (element.textContent !== text) element.textContent = text;
  }
}, 10_000);

/** Returns a panel with a heading. */
export function panel(title, ...children) {
  const id = `panel-${title.toLowerCase().replaceAll(/[^a-z]+/g, '-')}`;
  return h('section.panel', { 'aria-labelledby': id, 'data-key': id }, h('h2', { id }, title), ...children);
}

/** Returns a table. On a narrow screen, each row becomes a list of its cells, which are labeled with the headings. */
export function table(label, heads, rows) {
  for (const row of rows) [...row.cells].forEach((cell, i) => { cell.dataset.label = heads[i]; });
  return h('div.scroll', { tabindex: 0, role: 'region', 'aria-label': label },
    h('table', h('thead', h('tr', heads.map((text) => h('th', { scope: 'col' }, text)))), h('tbody', rows)));
}
