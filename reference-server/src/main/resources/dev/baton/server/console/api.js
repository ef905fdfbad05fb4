/** Sends admin commands to the server that served this page. */

import { keyParameter } from './key.js';

const COMMANDS = document.querySelector('meta[name=commands]').content;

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
  read(name, parameters) {
    return send('GET', name, this.authorization(), parameters);
  }

  /** Returns a command's response, or null if the server does not support the command or cannot run it right now. */
  async readIfPossible(name, parameters) {
    try {
      return await this.read(name, parameters);
    } catch (error) {
      if (error.status === 0) {
        throw error;
      }
      return null;
    }
  }

  /** Runs a command that changes something. The operator must have allowed changes. */
  change(name, parameters, body) {
    return send('POST', name, this.authorization(), parameters, body);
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
