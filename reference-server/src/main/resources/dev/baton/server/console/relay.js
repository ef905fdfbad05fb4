// @ts-check
/** Runs a command on every member, for what only the member with a client's connection knows. */

import { html } from './components.js';

/** @typedef {import('./api.js').Api} Api */
/** @typedef {import('./ensemble.js').Ensemble} Ensemble */
/** @typedef {{id: number | null, address: string, reachable: boolean | null}} Member */
/** @typedef {{self: number | null, leader: number, members: Member[]}} Members */

const TIMEOUT_MILLIS = 5000;

/**
 * Returns the member that executes commands without a `member` parameter, or null if there is no list of members.
 * `baton console` forwards them to the leader.
 * @param {Members | null} members the response to the `members` command
 */
export const executingMember = (members) => members?.self ?? (members && members.leader >= 0 ? members.leader : null);

/**
 * Returns the response of each member, and a sentence for each one that gave none. Fails if the member that executes
 * this console's commands does.
 * @param {Api} api
 * @param {Ensemble} ensemble
 * @param {string} command
 * @returns {Promise<{responses: {member: number | null, response: any}[], missing: string[]}>}
 */
export async function readFromAll(api, ensemble, command) {
  /** @type {[any, Members | null]} */
  const [own, members] = await Promise.all([api.read(command), ensemble.readIfSupported(api, 'members')]);
  const first = { member: executingMember(members), response: own };
  // For Apache ZooKeeper, `baton console` has already asked all members, and reports those that are `missing`.
  if (own.missing || !ensemble.supports('members')) {
    return { responses: [first], missing: own.missing ?? [] };
  }
  if (!members) {
    return { responses: [first], missing: ['Incomplete: the other members could not be listed.'] };
  }
  const others = members.members.filter((member) => member.id !== first.member);
  const responses = await Promise.all(others.map((member) => readFrom(api, member, command)));
  return {
    responses: [first, ...others.map(({ id }, i) => ({ member: id, response: responses[i] }))].filter(
      (one) => one.response,
    ),
    missing: others
      .filter((_, i) => !responses[i])
      .map(({ id, address }) => `Incomplete: member ${id ?? address} could not be asked.`),
  };
}

/**
 * Returns the response of another member, or null if it does not respond in time.
 * @param {Api} api
 * @param {Member} member
 * @param {string} command
 */
function readFrom(api, { id, reachable }, command) {
  if (id === null || !reachable) {
    return null;
  }
  const timeout = new Promise((resolve) => {
    setTimeout(() => resolve(null), TIMEOUT_MILLIS);
  });
  return Promise.race([api.readIfPossible(command, { member: id }), timeout]);
}

/** @param {{missing: string[]}} result of `readFromAll` */
export const Missing = ({ missing }) => missing.map((text) => html`<p class="notice warning" role="alert">${text}</p>`);
