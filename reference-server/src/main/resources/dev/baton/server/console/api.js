/** Sends admin commands to the server that served this page. */

const COMMANDS = document.querySelector('meta[name=commands]').content;

/** A command failed. `status` is the HTTP status, or 0 if there was no response. */
export class CommandError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }

  /** Whether other credentials could help. */
  get denied() {
    return this.status === 401 || this.status === 403;
  }
}

/** The operator's credentials, kept only in this page's memory. */
export const operator = { authorization: null, unverified: false, changes: false };

/** Runs a read-only command and returns its response. */
export const read = (name, parameters) => send('GET', name, parameters);

/** Runs a command that changes something. The operator must have allowed changes. */
export const change = (name, parameters, body) => send('POST', name, parameters, body);

/** Returns whether the ensemble knows these credentials. */
export const verify = async (authorization) => (await send('GET', 'identity', {}, undefined, authorization)).verified;

async function send(method, name, parameters = {}, body, authorization = operator.authorization) {
  const query = new URLSearchParams(parameters).toString();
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
    throw new CommandError(response.status, json.error);
  }
  // The server explains every failure in `error`, so any other failure comes from the network or a proxy.
  if (!json || !response.ok) {
    const status = response && !response.ok ? ` A proxy returned HTTP status ${response.status}.` : '';
    throw new CommandError(0, `The server is not responding.${status}${method === 'POST' ? ' The change may or may not have been made.' : ''}`);
  }
  return json;
}

/** Returns a command's response, or null if the server does not support the command or cannot run it right now. */
export async function readIfPossible(name, parameters) {
  try {
    return await read(name, parameters);
  } catch (error) {
    if (error.status === 0) {
      throw error;
    }
    return null;
  }
}
