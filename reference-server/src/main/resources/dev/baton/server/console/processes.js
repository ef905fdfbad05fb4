// @ts-check
/**
 * Shows the process behind a lock, a run or a failed item as `host:pid`, together with the service instances that it has
 * registered.
 */

import { html } from './components.js';

/** @typedef {{id: string, path: string, process: string | null}} Instance */

/** Listing the services reads every instance, which is too much for each refresh of another page. */
const CACHE_MILLIS = 10_000;

/** @type {{instances: Instance[], authorization: string | null, expires: number} | null} */
let cache = null;

/**
 * Returns the instances below `/services`. There are none if this console cannot list them.
 * @param {import('./api.js').Api} api
 * @param {import('./ensemble.js').Ensemble} ensemble
 * @returns {Promise<Instance[]>}
 */
export async function readInstances(api, ensemble) {
  const authorization = api.authorization();
  if (cache === null || cache.authorization !== authorization || Date.now() >= cache.expires) {
    const answer = await ensemble.readIfSupported(api, 'services');
    cache = { instances: answer?.instances ?? [], authorization, expires: Date.now() + CACHE_MILLIS };
  }
  return cache.instances;
}

/**
 * @param {string | null} process
 * @param {Instance[]} instances
 */
const registeredBy = (process, instances) => instances.filter((instance) => process && instance.process === process);

/**
 * Returns the text that `Process` shows.
 * @param {string | null} name
 * @param {Instance[]} instances
 */
export const processText = (name, instances) => [name, ...registeredBy(name, instances).map(({ id }) => id)].join(' ');

/**
 * Links to each service instance that a process has registered.
 * @param {{name: string | null, instances: Instance[]}} properties
 */
export const InstanceLinks = ({ name, instances }) =>
  registeredBy(name, instances).map(
    ({ id, path }) => html` <a href="#/services?${new URLSearchParams({ path })}">${id}</a>`,
  );

/**
 * Shows the name of a process, followed by its `InstanceLinks`.
 * @param {{name: string | null, instances: Instance[]}} properties
 */
export const Process = ({ name, instances }) =>
  html`<span class="wide">${name}<${InstanceLinks} name=${name} instances=${instances} /></span>`;
