// The one way in which the console changes something. Only one action runs at a time, and all buttons for actions are
// disabled until shortly after it has ended, so that a double click acts once.
//
// An action is { goal, run, question }. The goal is a phrase such as "pause the rollout". run sends the requests with post,
// and returns what to tell the user, or null if the user has canceled. If there is a question, the user must confirm it first.

import { Problem, request } from './api.js';
import { fill, h, icon } from './dom.js';
import { refreshAll } from './load.js';
import { failure, warningList } from './notice.js';

const doubleClickTime = 800; // milliseconds

let isBusy = false;

function setBusy(value) {
  isBusy = value;
  for (const button of document.querySelectorAll('button[data-action=available]')) button.disabled = value;
}

/** Returns the attributes of a button for an action. A button that is not available keeps its place, so that no other moves there. */
export const actionAttributes = (isAvailable = true) => ({ 'data-action': isAvailable ? 'available' : 'unavailable', disabled: isBusy || !isAvailable });

/** Returns a button that runs an action. */
export const actionButton = (tag, label, action, isAvailable) => h(tag, {
  type: 'button', 'data-key': action.goal, onclick: ({ currentTarget }) => act(currentTarget, action), ...actionAttributes(isAvailable),
}, label);

/**
 * Returns an element for the outcomes of the actions whose buttons precede it. An outcome replaces the earlier ones,
 * unless they have the class kept.
 */
export const resultArea = () => h('div.result', { role: 'status', tabindex: -1, 'data-keep': true });

/** Runs the action of a button, and moves the focus to its outcome. */
export async function act(button, { goal, run, question }) {
  if (isBusy) return;
  const result = [...document.querySelectorAll('.result')].find((area) => button.compareDocumentPosition(area) & Node.DOCUMENT_POSITION_FOLLOWING);
  setBusy(true);
  let outcome = null;
  try {
    outcome = !question || await ask(question) ? await run() : null;
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    outcome = failure(error, error.status ? `Could not ${goal}` : `The attempt to ${goal} may have failed`, button.form ?? undefined);
  } finally {
    setTimeout(() => {
      setBusy(false);
      if (!outcome) button.focus();
    }, doubleClickTime);
  }
  if (!outcome) return;
  fill(result, outcome, [...result.querySelectorAll('.kept')]).focus({ preventScroll: true });
  // If the outcome is taller than the window, its first sentence matters most.
  for (const part of [result.firstChild, result.querySelector('.notice')]) part.scrollIntoView({ block: 'nearest' });
  refreshAll();
}

/** Asks the user to confirm { title, effects, verb }, and resolves to the answer. */
export function ask({ title, effects, verb }) {
  const confirm = h('button.primary', { type: 'button', disabled: true, onclick: () => dialog.close('confirmed') }, verb);
  const dialog = h('dialog.question-dialog', { 'aria-labelledby': 'question-title' }, h('h2', { id: 'question-title' }, title), effects.map((effect) => h('p', effect)),
    h('div.actions', h('button', { type: 'button', autofocus: true, onclick: () => dialog.close() }, 'Cancel'), confirm));
  document.body.append(dialog);
  dialog.showModal();
  setTimeout(() => { confirm.disabled = false; }, doubleClickTime);
  return new Promise((resolve) => {
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(dialog.returnValue === 'confirmed');
    });
  });
}

/** Cancels the open question, which belongs to a page that the user no longer sees. */
export function cancelQuestion() {
  document.querySelector('.question-dialog')?.close();
}

/** Sends the request of an action, and returns the body and the hub's warnings. */
export async function post(path, { body: sent, headers: own, method = 'POST' } = {}) {
  const { body, headers } = await request(path, { method, headers: { ...own, ...sent && { 'Content-Type': 'application/json' } }, body: JSON.stringify(sent) });
  const quoted = [...(headers.get('Warning') ?? '').matchAll(/299 - "((?:[^"\\]|\\.)*)"/g)];
  return { body, warnings: body.warnings ?? quoted.map(([, text]) => unquote(text)) };
}

/** Decodes the escapes of a header's quoted ASCII string. */
const unquote = (text) => text.replace(/\\(?:u(\w{4})|U(\w{8})|(.))/g, (_, short, long, char) => char ?? String.fromCodePoint(parseInt(short ?? long, 16)));

/** Says what an action has done, with the warnings of its response. */
export const done = (text, { warnings }) => [h('p.notice.done', icon('check'), h('span', text)), warningList(warnings)];
