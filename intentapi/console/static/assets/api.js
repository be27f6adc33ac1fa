// Requests to the REST API of the node that served this page.

import { signIn, token } from './signin.js';

/** An error response, as problem details (RFC 9457). */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? `the hub returned status ${status}`);
    this.status = status;
    this.errors = body.errors ?? [];
  }
}

/** Sends a request with the user's token. If the hub requires authentication, the user is asked to sign in. */
export async function send(path, options = {}) {
  for (;;) {
    const sent = token();
    const headers = { Accept: 'application/json', ...options.headers };
    if (sent) headers.Authorization = `Bearer ${sent}`;
    const response = await fetch(path, { ...options, headers, cache: 'no-store' });
    if (response.status !== 401) return response;
    const { detail } = await response.json();
    if (sent === token()) await signIn(sent ? detail : null); // otherwise another request has already replaced the token
  }
}

/** Sends a request, and returns the body and the headers. It throws a Problem for an error response. */
export async function request(path, options) {
  const response = await send(path, options);
  const isJSON = /json/.test(response.headers.get('Content-Type') ?? '');
  const body = isJSON ? await response.json() : await response.text();
  if (!response.ok) throw new Problem(response.status, isJSON ? body : {});
  return { body, headers: response.headers };
}

/** Sends a GET request, and returns the body. */
export const get = async (path, signal) => (await request(path, { signal })).body;

/** Returns a query string without the empty parameters. It keeps the slashes and tildes in names readable. */
export const toQuery = (parameters) => String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value))).replace(/%2F|%7E/g, decodeURIComponent);

/** Returns the URL of a list's next page, or undefined on the last page. */
export const nextPage = (headers) => /<([^>]+)>/.exec(headers.get('Link') ?? '')?.[1];
