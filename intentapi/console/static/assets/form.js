// A form for an object, made from its JSON schema.

import { fill, h, sentence } from './dom.js';

/** Follows references. The server refuses a document whose schemas include others in any other way. */
function resolve({ $ref, ...schema }, document) {
  return $ref ? { ...resolve(document.components.schemas[$ref.split('/').pop()], document), ...schema } : schema;
}

const label = (name) => sentence(name.replaceAll(/([a-z])([A-Z])(?![A-Z])/g, (_, end, start) => `${end} ${start.toLowerCase()}`));

const longHint = 160;

/** Shows the description of a field. Of a long text only the first sentence is shown at once. */
function hint(description) {
  const text = description?.replaceAll('`', '').trim();
  if (!text || text.length <= longHint) return text && h('p.hint', text);
  const end = text.indexOf('. ') + 1;
  if (!end || end > longHint) return h('details.hint', h('summary', 'Explanation'), h('p', text));
  return h('details.hint', h('summary', text.slice(0, end)), h('p', text.slice(end).trim()));
}
const isText = (schema) => schema.type === 'string' || schema.type === 'integer' || schema.type === 'number';
const escape = (name) => name.replaceAll('~', '~0').replaceAll('/', '~1');
const parseNumber = (text) => (/^-?\d+(\.\d+)?$/.test(text.trim()) ? Number(text) : text); // the server reports other texts
const splitLines = (text) => text.split('\n').map((line) => line.trim()).filter(Boolean);

/**
 * A form that edits a value. read() returns the value as the user has changed it.
 * Errors have the JSON pointer of their field and a message.
 */
export class SchemaForm {
  constructor(document, schema, value, errors = []) {
    this.document = document;
    this.errors = errors;
    this.shownErrors = new Set();
    const { element, read } = this.build(schema, value, '');
    Object.assign(this, { element, read });
  }

  /** The errors that belong to no field of the form. */
  get otherErrors() { return this.errors.filter((error) => !this.shownErrors.has(error)); }

  build(given, value, pointer) {
    const schema = resolve(given, this.document);
    if (schema.enum && schema.type === 'string') return this.choice(schema.enum.map((item) => [item, item]), value, pointer, (text) => text);
    if (schema.type === 'boolean') return this.choice([['true', 'Yes'], ['false', 'No']], value === undefined ? value : String(value), pointer, (text) => text === 'true');
    if (isText(schema)) return this.text(schema, value, pointer);
    if (schema.type === 'array') {
      const items = resolve(schema.items ?? {}, this.document);
      return isText(items) && !items.enum ? this.lines(items, value, pointer) : this.list(items, value, pointer);
    }
    if (schema.type === 'object' && schema.properties) return this.object(schema, value, pointer);
    if (schema.type === 'object' && schema.additionalProperties && isText(resolve(schema.additionalProperties, this.document))) return this.pairs(value, pointer);
    return this.json(value, pointer);
  }

  /** Wires a control to its id and its errors. */
  control(element, pointer) {
    element.id = `field${pointer}`;
    const own = this.errors.filter(({ field }) => field === pointer || (field.startsWith(`${pointer}/`) && element.matches('textarea')));
    own.forEach((error) => this.shownErrors.add(error));
    if (!own.length) return element;
    element.setAttribute('aria-invalid', 'true');
    element.setAttribute('aria-describedby', `error${pointer}`);
    return h('div', element, h('p.error', { id: `error${pointer}` }, own.map(({ message }) => message).join('; ')));
  }

  text(schema, value, pointer) {
    const isLong = /certificate|key$|jwks$/i.test(pointer) || String(value ?? '').includes('\n');
    const input = h(isLong ? 'textarea.code' : 'input', { type: isLong ? null : 'text', inputmode: schema.type === 'string' ? null : 'numeric', value: value ?? '', spellcheck: 'false', autocomplete: 'off' });
    return { element: this.control(input, pointer), read: () => (input.value === '' ? undefined : schema.type === 'string' ? input.value : parseNumber(input.value)) };
  }

  choice(options, value, pointer, parse) {
    const select = h('select', h('option', { value: '' }, 'Default'), options.map(([item, text]) => h('option', { value: item }, text)));
    select.value = value ?? '';
    return { element: this.control(select, pointer), read: () => (select.value === '' ? undefined : parse(select.value)) };
  }

  /** A list of texts or numbers: one on each line. */
  lines(items, value, pointer) {
    const area = h('textarea', { rows: Math.min(8, Math.max(1, value?.length ?? 1)), value: (value ?? []).join('\n'), spellcheck: 'false' });
    const read = () => {
      const found = splitLines(area.value).map((line) => (items.type === 'string' ? line : parseNumber(line)));
      return found.length || value ? found : undefined;
    };
    return { element: this.control(area, pointer), read, hint: 'one on each line' };
  }

  /** A map of texts: name=value on each line. */
  pairs(value, pointer) {
    const lines = Object.entries(value ?? {}).map((pair) => pair.join('='));
    const area = h('textarea', { rows: Math.min(8, Math.max(1, lines.length)), value: lines.join('\n'), spellcheck: 'false' });
    const read = () => {
      const found = splitLines(area.value).map((line) => (line.includes('=') ? [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)] : [line, '']));
      return found.length || value ? Object.fromEntries(found) : undefined;
    };
    return { element: this.control(area, pointer), read, hint: 'name=value on each line' };
  }

  /** Anything else, as JSON. */
  json(value, pointer) {
    const area = h('textarea.code', { rows: 10, value: value === undefined ? '' : JSON.stringify(value, null, 2), spellcheck: 'false' });
    const read = () => {
      if (!area.value.trim()) return undefined;
      try {
        return JSON.parse(area.value);
      } catch {
        return area.value; // the server says that this must be an object
      }
    };
    return { element: this.control(area, pointer), read, hint: 'as JSON' };
  }

  /** A list of objects, which can be added and removed. */
  list(items, value, pointer) {
    const rows = [];
    const body = h('div.items');
    const add = (item) => {
      const node = this.build(items, item, `${pointer}/${rows.length}`);
      const row = { node };
      row.element = h('div.item', node.element, h('button.quiet', {
        type: 'button', onclick: () => { rows.splice(rows.indexOf(row), 1); row.element.remove(); },
      }, 'Remove'));
      rows.push(row);
      body.append(row.element);
      return row;
    };
    (value ?? []).forEach(add);
    const more = h('button', { type: 'button', id: `field${pointer}`, onclick: () => add(undefined).element.querySelector('input, select, textarea')?.focus() }, 'Add');
    return { element: h('div', body, more), read: () => (rows.length || value ? rows.map(({ node }) => node.read() ?? {}) : undefined), isGroup: true };
  }

  /** An object: its fields that matter now, and the others behind a button. */
  object(schema, value, pointer) {
    const nodes = {};
    const field = (name) => {
      const inner = resolve(schema.properties[name], this.document);
      const at = `${pointer}/${escape(name)}`;
      const node = this.build(inner, value?.[name], at);
      nodes[name] = node;
      const isRequired = required.includes(name);
      const text = [label(name), !isRequired && h('span.optional', ' optional'), node.hint && h('span.optional', `, ${node.hint}`)];
      const description = hint(inner.description);
      return node.isGroup
        ? h('fieldset', h('legend', text), description, node.element)
        : h('div.field', h('label', { for: `field${at}` }, text), node.element, description);
    };
    const required = schema.required ?? []; // has the most important field first
    const names = [...new Set([...required, ...Object.keys(schema.properties)])].filter((name) => !schema.properties[name].readOnly);
    const matters = (name) => required.includes(name) || value?.[name] !== undefined
      || this.errors.some((error) => `${error.field}/`.startsWith(`${pointer}/${escape(name)}/`));
    const others = names.filter((name) => !matters(name));
    const element = h('div.fields', names.filter(matters).map(field));
    if (others.length) {
      const inside = h('div.fields');
      const details = h('details.more', h('summary', `${others.length} more ${others.length === 1 ? 'field' : 'fields'}: ${others.slice(0, 4).map(label).join(', ')}${others.length > 4 ? '…' : ''}`), inside);
      details.addEventListener('toggle', () => { if (!inside.firstChild) fill(inside, others.map(field)); });
      element.append(details);
    }
    const read = () => {
      const out = { ...value }; // keeps the fields that the form has not shown
      for (const [name, node] of Object.entries(nodes)) {
        const now = node.read();
        if (now === undefined) delete out[name];
        else out[name] = now;
      }
      return Object.keys(out).length || value ? out : undefined;
    };
    return { element, read, isGroup: true };
  }
}
