// Says in words what the entries of the history did. The hub compares the objects: see the entries' fields.
//
// An action is { text, path, href }. Its text ends where the name of the object at path follows, as in "removed the route slow from".

import { toQuery } from './api.js';
import { clusterPath } from './clusternames.js';
import { authored, count, h } from './dom.js';
import { describePath, intentLink, nameOf } from './intents.js';

export const maxActions = 3; // in one sentence

/** Returns the URL of the page that tracks the deletion of an intent. */
const deletionURL = (path) => `/ui/deletion?${toQuery({ name: nameOf(path) })}`;

/** Reports whether the document at a path generates configuration for clusters. */
const isDelivered = (path) => ['Group', 'Service', 'ExternalService', 'IstioResource', 'Generator'].includes(describePath(path).kind);
const maxRules = 3;
const maxValueLength = 40;

const conjunction = new Intl.ListFormat('en');

const listRules = (rules) => conjunction.format(rules.length > maxRules ? [...rules.slice(0, maxRules - 1), `${count(rules.length - maxRules + 1)} more`] : rules);

/** Returns a value as a user would write it, or undefined if the value is missing or doesn't fit into a sentence. */
function formatValue(value) {
  const items = [value].flat();
  const text = items.join(', ');
  if (!text || text.length > maxValueLength || items.some((item) => typeof item === 'object')) return undefined;
  return /^[\w./:*-]+$/.test(text) ? text : `“${text}”`; // free text must not look like the console's own words
}

/** Reports whether a value is a rule such as "GET /items", and not a rule in the long form or the name of such a rule. */
const isShortRule = (rule) => typeof rule === 'string' && rule.includes(' ');

/** Describes a client that was added. It says which calls are allowed only if the entry's other fields don't affect them. */
function describeNewClient(name, client) {
  const hasSimpleRules = !client?.allow || (client.allow.length > 0 && client.allow.every(isShortRule));
  if (!client || client.deny || client.until || client.admittedBy || !hasSimpleRules) return `added the client ${name} to`;
  return client.allow ? `allowed ${name} to ${listRules(client.allow)} on` : `allowed ${name} to call`;
}

const entryNouns = new Map([['clients', 'client'], ['routes', 'route'], ['allow', 'allow rule'], ['deny', 'deny rule'], ['labels', 'label'], ['annotations', 'annotation']]);

/** Names a field, as in "port", "the label tier" or "the timeout of the route slow". */
function nameField([first, name, ...rest]) {
  if (!entryNouns.has(first) || name === undefined) return [first, name, ...rest].filter(Boolean).join('.');
  const entry = `the ${entryNouns.get(first)} ${name}`;
  if (!rest.length) return entry;
  return `${entryNouns.has(rest[0]) && rest.length > 1 ? '' : 'the '}${nameField(rest)} of ${entry}`;
}

function describeField({ field: [, ...field], effect, before, after }) {
  const [name, was, now] = [nameField(field), formatValue(before), formatValue(after)];
  if (name === 'quarantinedAt') return effect === 'unset' ? 'lifted the quarantine of' : 'quarantined';
  if (name === 'retiredAt' || name === 'retired') return effect === 'unset' ? 'ended the retirement of' : 'retired';
  if (field[0] === 'clients' && field.length === 2 && effect === 'added') return describeNewClient(field[1], after);
  if (field[0] === 'clients' && field[2] === 'allow' && effect === 'set') return `added an allow list for ${field[1]}${after?.every(isShortRule) ? ` (${listRules(after) || 'empty'})` : ''} to`;
  if (field[0] === 'clients' && field[2] === 'allow' && effect === 'unset') return `removed the allow list of ${field[1]} from`;
  return {
    set: now ? `set ${name} to ${now} on` : `set ${name} on`,
    changed: was && now ? `changed ${name} from ${was} to ${now} on` : `changed ${name} on`,
    unset: `removed ${name} from`,
    added: `added ${name} to`,
    removed: `removed ${name} from`,
    reordered: `reordered ${name} on`,
  }[effect];
}

/** Describes the changed fields of an object. The rules that one client gains, or loses, are described together. */
function describeFields(fields) {
  const isRule = ({ field }) => field.length === 5 && field[1] === 'clients' && field[3] === 'allow' && isShortRule(field[4]);
  return [...Map.groupBy(fields, (change) => (isRule(change) ? `${change.effect} ${change.field[2]}` : change)).values()].map((changes) => {
    const [first] = changes;
    if (!isRule(first)) return describeField(first);
    const allowed = `allowed ${first.field[2]} to ${listRules(changes.map(({ field }) => field[4]))} on`;
    return first.effect === 'added' ? allowed : `removed the ${changes.length === 1 ? 'rule' : 'rules'} that ${allowed}`;
  });
}

const phaseVerbs = { Paused: 'paused', RollingBack: 'started to roll back', RolledBack: 'rolled back', Succeeded: 'completed', Superseded: 'superseded' };

function describeRollout({ phase, previousPhase, wave, rollback }) {
  if (previousPhase && phaseVerbs[phase]) return phaseVerbs[phase];
  if (previousPhase === 'Paused') return 'resumed';
  if (wave) return `${rollback ? 'rolled back' : 'started'} wave ${wave} of`;
  return previousPhase ? 'advanced' : 'changed';
}

const agentEvents = {
  revoked: 'revoked the agent certificates of', tokenIssued: 'issued a join token for', admitted: 'admitted an agent for', accepted: 'accepted the paused update of',
  denied: 'denied an agent for',
};

/** Returns the action that says only whether an object was created, changed or deleted. */
function plainAction({ path, effect }) {
  const created = { Cluster: 'added', Rollout: 'started' }[describePath(path).kind] ?? 'created';
  return { text: { created, updated: 'changed', deleted: 'deleted' }[effect], path, href: effect === 'deleted' && isDelivered(path) ? deletionURL(path) : undefined };
}

/** Returns the actions of one entry of the history. */
export function actionsOf(change) {
  const { path, effect, fields, agent, rollout, ended } = change;
  if (ended) return ended.clients.map((client) => client.split('/clients/')).map(([service, name]) => ({ text: `ended the access of ${name} to`, path: service }));
  if (agent) return agent.map((event) => ({ text: agentEvents[event], path: clusterPath(describePath(path).cluster) }));
  if (rollout && effect === 'updated') return [{ text: describeRollout(rollout), path }];
  return fields ? [...new Set(describeFields(fields))].map((text) => ({ text, path })) : [plainAction(change)];
}

/** Merges the actions that do the same to objects of the same kind. */
function mergeActions(actions) {
  return [...Map.groupBy(actions, ({ text, path }) => `${describePath(path).kind} ${text}`).values()]
    .map((same) => ({ ...same[0], paths: [...new Set(same.map(({ path }) => path))].sort() }));
}

/** Joins nodes to a list such as "a, b, and c". */
const listNodes = (nodes) => conjunction.formatToParts(nodes.map((_, i) => String(i))).map(({ type, value }) => (type === 'element' ? nodes[value] : value));

/** Returns a sentence such as "Added the cluster shop-301 and issued a join token for it", or "Created 2 groups and 30 services". */
export function describeActions(actions, by) {
  let previous; // the paths that the sentence has mentioned last
  const nameObjects = ({ path, href, paths }) => {
    const isRepeated = paths.join() === previous;
    previous = paths.join();
    if (paths.length === 1) return isRepeated ? 'it' : ['the ', intentLink(path, href)];
    return isRepeated ? 'them' : count(paths.length, describePath(path).noun.replace(/ (of|for)$/, ''));
  };
  const clauses = [...Map.groupBy(mergeActions(actions), ({ text }) => text)];
  return h('span', listNodes(clauses.map(([text, same], i) => {
    const objects = same.map(nameObjects);
    const isImplied = objects.length === 1 && objects[0] === 'it' && /^(set|changed) .* on$/.test(text);
    return isImplied ? text.slice(0, -' on'.length) : [i ? text : authored(by, text), ' ', listNodes(objects)];
  })));
}

const commonAuthor = (changes) => (changes.every(({ by }) => by === changes[0].by) ? changes[0].by : undefined);

/** Returns one sentence about the changes of a write. If they do too many different things, it counts the objects. */
export function summarize(changes) {
  const actions = changes.toReversed().flatMap(actionsOf);
  return describeActions(mergeActions(actions).length <= maxActions ? actions : changes.toReversed().map(plainAction), commonAuthor(changes));
}

/** Returns one sentence about enrollments. Join requests and the agent CA are mentioned only if nothing else happened. */
export function summarizeEnrollments(changes) {
  const actions = changes.toReversed().flatMap(actionsOf);
  const onClusters = actions.filter(({ path }) => describePath(path).kind === 'Cluster');
  return describeActions(onClusters.length ? onClusters : actions, commonAuthor(changes));
}
