// Requests to the REST API of the server that this page comes from.

import { signIn, token } from './signin.js';

/** An error response, as problem details (RFC 9457). */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? `the server answered ${status}`);
    this.status = status;
    this.errors = body.errors ?? [];
  }
}

/** Sends a request with the user's token. It has the user sign in if the server requires that. */
export async function send(path, options = {}) {
  for (;;) {
    const sent = token();
    const headers = { Accept: 'application/json', ...options.headers };
    if (sent) headers.Authorization = `Bearer ${sent}`;
    const response = await fetch(path, { ...options, headers, cache: 'no-store' });
    if (response.status !== 401) return response;
    const { detail } = await response.json();
    if (sent === token()) await signIn(sent ? detail : null); // else another request has asked meanwhile
  }
}

/** Sends a request, and returns the body and the headers. It throws a Problem. */
export async function request(path, options) {
  const response = await send(path, options);
  const isJSON = /json/.test(response.headers.get('Content-Type') ?? '');
  const body = isJSON ? await response.json() : await response.text();
  if (!response.ok) throw new Problem(response.status, isJSON ? body : {});
  return { body, headers: response.headers };
}

/** Reads JSON. */
export const get = async (path, signal) => (await request(path, { signal })).body;

/** Returns the REST path of a cluster, which is given as provider/cluster. */
export function clusterPath(cluster) {
  const [provider, name] = cluster.split('/');
  return `/v2/cluster-providers/${encodeURIComponent(provider)}/clusters/${encodeURIComponent(name)}`;
}
