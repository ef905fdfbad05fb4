// @ts-check
/** Finds the client behind each session, for the pages that show sessions or link to them. */

import { readFromAll } from './relay.js';

/** @typedef {{session_id: string, client: string | null}} Session */

/**
 * Returns all sessions by ID, and the `missing` of `readFromAll`. The `client` of a session is null if no member
 * reports a connection.
 * @param {import('./api.js').Api} api
 * @param {import('./ensemble.js').Ensemble} ensemble
 */
export async function loadSessions(api, ensemble) {
  const { responses, missing } = await readFromAll(api, ensemble, 'sessions');
  /** @type {Map<string, Session>} */
  const byId = new Map();
  for (const session of responses.flatMap(({ response }) => response.sessions)) {
    if (!byId.get(session.session_id)?.client) {
      byId.set(session.session_id, session);
    }
  }
  return { byId, missing };
}

/**
 * Returns the URL of the Sessions page with a session selected.
 * @param {string} id
 */
export const sessionLink = (id) => `#/sessions?session=${encodeURIComponent(id)}`;
