// @ts-check
/** Says in words whether a member is serving, and what is wrong with it. */

import { html } from './components.js';
import { duration } from './format.js';

/**
 * A row of the `members` response, or the like for the member that served this page.
 * @typedef {object} Member
 * @property {boolean | null} reachable null if nothing is known about the member
 * @property {boolean} [self]
 * @property {string} [state]
 * @property {string | null} [problem]
 * @property {string[] | null} [conditions]
 * @property {number | null} [since_millis]
 */

/** @param {{member: Member}} properties */
export function MemberState({ member }) {
  // The server counts only from its own last role change, and the state may be older.
  const millis = member.since_millis;
  const since = typeof millis === 'number' ? ` for at least ${duration(Math.max(0, millis))}` : '';
  if (member.reachable === null) {
    return html`<span class="quiet" title=${member.problem}>unknown</span>`;
  }
  if (member.state === 'joining') {
    return `catching up${since}`;
  }
  if (!member.reachable || member.problem) {
    const problem = member.reachable ? member.problem : `missing${since}: ${member.problem ?? 'not serving clients'}`;
    return html`<span class=${member.self ? 'error' : 'warning'}>${problem}</span>`;
  }
  const conditions = member.conditions ?? [];
  const faults = conditions.filter(
    (name) => name !== 'no-clients' && !conditions.includes(name.replace(/-near-limit$|$/, '-at-limit')),
  );
  if (faults.length > 0) {
    return html`<span class="warning">${faults.join(', ').replaceAll('-', ' ')}</span>`;
  }
  // Without a leader, a vote is the only sign of life, and says nothing about the quorum address in this row.
  if (member.state === 'answering') {
    return 'voting, not serving clients';
  }
  return since ? `reachable${since}` : 'serving clients';
}
