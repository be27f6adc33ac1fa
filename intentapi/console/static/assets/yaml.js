// Writes JSON values as YAML, the way people write it.

const plain = /^[A-Za-z_/][\w ./@*-]*$/;
const reserved = /^(?:true|false|null|yes|no|on|off|y|n)$/i;

function scalar(value) {
  if (typeof value !== 'string') return JSON.stringify(value);
  return plain.test(value) && !reserved.test(value) && !value.endsWith(' ') ? value : JSON.stringify(value);
}

const isEmpty = (value) => value === null || typeof value !== 'object' || Object.keys(value).length === 0;

/** Returns a value as YAML. JSON strings are YAML strings, too, so nothing needs other quotes. */
export function toYAML(value, indent = '') {
  if (isEmpty(value)) return `${indent}${scalar(value)}\n`;
  if (Array.isArray(value)) {
    return value.map((item) => (isEmpty(item) ? `${indent}- ${scalar(item)}\n` : `${indent}- ${toYAML(item, `${indent}  `).slice(indent.length + 2)}`)).join('');
  }
  return Object.entries(value).map(([key, item]) => {
    if (isEmpty(item)) return `${indent}${scalar(key)}: ${scalar(item)}\n`;
    return `${indent}${scalar(key)}:\n${toYAML(item, `${indent}  `)}`;
  }).join('');
}

/** Returns the number of the line, from 0, that has the field of a JSON pointer, or -1. */
export function findLine(text, pointer) {
  const lines = text.split('\n');
  let at = -1;
  let indent = -1;
  for (const segment of pointer.split('/').slice(1).map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'))) {
    const isItem = /^\d+$/.test(segment);
    let left = isItem ? Number(segment) : 0;
    let found = -1;
    let wanted = -1; // the indent of the fields at this level
    for (let i = isItem || at < 0 || !lines[at].trim().startsWith('- ') ? at + 1 : at; i < lines.length; i++) {
      const line = i === at ? lines[i].replace('- ', '  ') : lines[i];
      const own = line.search(/\S/);
      if (own < 0) continue;
      if (own < indent || (own === indent && !(isItem && line.trim().startsWith('-')))) break;
      if (wanted < 0) wanted = own;
      if (own !== wanted) continue;
      if (isItem ? line.trim().startsWith('-') && left-- === 0 : line.trim().replaceAll('"', '').startsWith(`${segment}:`)) {
        found = i;
        break;
      }
    }
    if (found < 0) return at;
    at = found;
    indent = wanted;
  }
  return at;
}
