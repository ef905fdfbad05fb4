/** What every page needs to know about the ensemble: its name, its health, and the commands that its servers support. */

import { readIfPossible } from './api.js';

/** The last response to the `about` command. It is kept while the server is down, so that the header keeps its name. */
let about = null;

export async function loadEnsemble() {
  const [latest, health] = await Promise.all([readIfPossible('about'), readIfPossible('health')]);
  about = latest ?? about;
  return health;
}

export const isEnsembleKnown = () => about !== null;

export const supports = (command) => !about?.unsupported.includes(command);

/** Returns the connect string with which `baton console` can reach this ensemble. */
export const connectString = () => about.connect;

/** Returns the response to an optional command, or null if it is unsupported or fails. */
export const readIfSupported = async (command, parameters) => (supports(command) ? readIfPossible(command, parameters) : null);

export const ensembleName = () => (about ? about.name || nameOfHosts(about.hosts) : '');

/** Names an ensemble that has no configured name: after its Kubernetes Service and namespace, or else after its hosts. */
export function nameOfHosts(hosts) {
  const names = hosts.map((host) => /^[^.]+\.([^.]+\.[^.]+)\.svc(\.|$)/.exec(host)?.[1] ?? host);
  return [...new Set(names)].join(', ');
}
