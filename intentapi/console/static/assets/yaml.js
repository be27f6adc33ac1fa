// Formats JSON values as block-style YAML.

const plain = /^[A-Za-z_/][\w ./@*-]*$/;
const reserved = /^(?:true|false|null|yes|no|on|off|y|n)$/i;

function scalar(value) {
  if (typeof value !== 'string') return JSON.stringify(value);
  return plain.test(value) && !reserved.test(value) && !value.endsWith(' ') ? value : JSON.stringify(value);
}

const isEmpty = (value) => value === null || typeof value !== 'object' || Object.keys(value).length === 0;

/** Returns a value as YAML. A string that needs quotes is written as a JSON string, which is valid YAML. */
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
