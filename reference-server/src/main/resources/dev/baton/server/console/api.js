/** Sends admin commands to the server that served this page. */

import { keyParameter } from './key.js';

export const COMMANDS = document.querySelector('meta[name=commands]').content;

/**
 * A command failed. `status` is the HTTP status, or 0 if there was no response. `needsKey` tells whether this browser
 * lacks the key of `baton console`.
 */
export class CommandError extends Error {
  constructor(status, message, needsKey = false) {
    super(message);
    this.status = status;
    this.needsKey = needsKey;
  }

  /** Whether other credentials could help. */
  get denied() {
    return this.status === 401 || this.status === 403;
  }
}

/** Runs commands on behalf of the operator. */
export class Api {
  /** @param authorization returns the current value of the Authorization header, or null */
  constructor(authorization) {
    this.authorization = authorization;
  }

  /** Runs a read-only command and returns its response. */
  async read(name, parameters) {
    const authorization = this.authorization();
    const response = await send('GET', name, authorization, parameters);
    // An operator who has signed out meanwhile must not get what only the previous one may see.
    return authorization === this.authorization() ? response : this.read(name, parameters);
  }

  /** Returns a command's response, or null if the server does not support the command or cannot run it right now. */
  readIfPossible(name, parameters) {
    return unlessRefused(this.read(name, parameters));
  }

  /** Runs a command that changes something. The operator must have allowed changes. */
  change(name, parameters, body) {
    return send('POST', name, this.authorization(), parameters, body);
  }
}

/** Returns the result of some commands, or null if the server rejects one. A missing key or response is passed on. */
export async function unlessRefused(result) {
  try {
    return await result;
  } catch (error) {
    if (error.status > 0 && !error.needsKey) {
      return null;
    }
    throw error;
  }
}

/** Returns whether the ensemble knows these credentials. */
export const verify = async (authorization) => (await send('GET', 'identity', authorization)).verified;

async function send(method, name, authorization, parameters = {}, body) {
  const query = new URLSearchParams({ ...parameters, ...keyParameter() }).toString();
  const headers = authorization ? { Authorization: authorization } : {};
  let response;
  let json;
  try {
    response = await fetch(`${COMMANDS}/${name}${query && '?'}${query}`, { method, headers, body });
    json = await response.json(); // Fails if the connection breaks, or if a proxy sends its own error page.
  } catch {
    json = null;
  }
  if (json?.error) {
    throw new CommandError(response.status, json.error, json.needs_key);
  }
  // The server explains every failure in `error`, so any other failure comes from the network or a proxy.
  if (!json || !response.ok) {
    const status = response && !response.ok ? ` A proxy returned HTTP status ${response.status}.` : '';
    const outcome = method === 'POST' ? ' The change may or may not have been made.' : '';
    throw new CommandError(0, `The server is not responding.${status}${outcome}`);
  }
  return json;
}
