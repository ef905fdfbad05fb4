/** Shows the client sessions, grouped by host. */

import { read, readIfPossible } from '../api.js';
import { Filter, Table, html } from '../components.js';
import { supports } from '../ensemble.js';
import { ago, counted, millis, number } from '../format.js';
import { confirmChange } from '../identity.js';

const ROWS_MAX = 500;
const MEMBER_TIMEOUT_MILLIS = 5000;
let filter = '';

export async function load({ host }) {
  const [own, ensemble] = await Promise.all([read('sessions'), readIfPossible('members')]);
  // Only the member that has a session's connection knows its client, so ask all of them. For Apache ZooKeeper,
  // `baton console` has already done so, and reports the members that are `missing`.
  const others = own.missing ? [] : (ensemble?.members ?? []).filter((member) => member.id !== null);
  const answers = await Promise.all(others.map(sessionsOfMember));
  const byId = new Map();
  for (const session of [own, ...answers].flatMap((answer) => answer?.sessions ?? [])) {
    if (!byId.get(session.session_id)?.client) {
      byId.set(session.session_id, { ...session, host: hostOf(session.client) });
    }
  }
  const missing = own.missing ?? others.filter((_, i) => !answers[i]).map((member) => `Incomplete: the clients of member ${member.id} could not be listed.`);
  return { sessions: [...byId.values()], missing, host };
}

/** Returns the sessions of another member, or null if it does not respond in time. */
function sessionsOfMember(member) {
  const timeout = new Promise((resolve) => { setTimeout(() => resolve(null), MEMBER_TIMEOUT_MILLIS); });
  return member.reachable ? Promise.race([readIfPossible('sessions', { member: member.id }), timeout]) : null;
}

/** Returns a client's address without the port, or null if no member reports a connection. */
const hostOf = (client) => (client === null ? null : client.replace(/:\d+$/, ''));

export const View = ({ sessions, missing, host, reload, redraw }) => html`
  <h1>Sessions</h1>
  <p class="quiet">${counted(sessions.length, 'session')} in the ensemble, ${number(sessions.filter((session) => session.client).length)} of them with a known client.</p>
  ${missing.map((text) => html`<p class="notice warning" role="alert">${text}</p>`)}
  ${host === undefined ? hosts(sessions) : sessionsOf(host, sessions, reload, redraw)}`;

function hosts(sessions) {
  const groups = new Map();
  for (const session of sessions) {
    const group = groups.get(session.host) ?? { host: session.host, sessions: 0, ephemerals: 0, slowest: null };
    group.sessions++;
    group.ephemerals += session.ephemerals;
    group.slowest = Math.max(group.slowest ?? 0, session.max_latency ?? 0);
    groups.set(session.host, group);
  }
  const link = (group) => html`<a data-match href="#/sessions?host=${encodeURIComponent(group.host ?? '')}">${group.host ?? 'Unknown client'}</a>`;
  return html`<${Table} rows=${[...groups.values()].sort((a, b) => b.sessions - a.sessions)} empty="No clients are connected." columns=${[
    { title: 'Host', cell: link, sort: (group) => group.host },
    { title: 'Sessions', number: true, cell: (group) => number(group.sessions), sort: (group) => group.sessions },
    { title: 'Ephemeral znodes', number: true, cell: (group) => number(group.ephemerals), sort: (group) => group.ephemerals },
    { title: 'Max latency', number: true, cell: (group) => (group.host === null ? '–' : millis(group.slowest)), sort: (group) => group.slowest },
  ]} />`;
}

function sessionsOf(host, sessions, reload, redraw) {
  const found = sessions.filter((session) => (session.host ?? '') === host && JSON.stringify(session).includes(filter));
  const has = (field) => sessions.some((session) => field in session);
  return html`
    <p><a href="#/sessions">All hosts</a> / ${host || 'Unknown client'}</p>
    <${Filter} value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <${Table} rows=${found.slice(0, ROWS_MAX)} row=${(session) => ({ key: session.session_id })} empty="No sessions match." columns=${[
      { title: 'Session', cell: (session) => session.session_id, sort: (session) => session.session_id },
      { title: 'Client', cell: (session) => session.client ?? '–', sort: (session) => session.client },
      has('member') && { title: 'Member', cell: (session) => session.member, sort: (session) => session.member },
      has('established') && { title: 'Connected', cell: (session) => (session.established ? ago(session.established) : '–'), sort: (session) => session.established },
      { title: 'Timeout', number: true, cell: (session) => millis(session.session_timeout), sort: (session) => session.session_timeout },
      has('avg_latency') && { title: 'Average latency', number: true, cell: (session) => millis(session.avg_latency), sort: (session) => session.avg_latency },
      { title: 'Max latency', number: true, cell: (session) => millis(session.max_latency), sort: (session) => session.max_latency },
      { title: 'Ephemeral znodes', number: true, cell: (session) => number(session.ephemerals), sort: (session) => session.ephemerals },
      supports('expire_session') && { title: '', number: true, cell: (session) => html`<button type="button" data-match onClick=${() => expire(session, reload)}>Expire…</button>` },
    ]} />
    ${found.length > ROWS_MAX && html`<p class="quiet">${number(found.length - ROWS_MAX)} more sessions match the filter.</p>`}`;
}

function expire(session, done) {
  confirmChange({
    title: 'Expire this session?',
    consequences: `This deletes its ${counted(session.ephemerals, 'ephemeral znode')}, which releases its locks and removes its registrations.`
      + ' The client must open a new session.',
    shell: `baton kick ${session.session_id}`,
    command: {
      name: 'expire_session',
      parameters: { id: session.session_id },
      report: (result) => (result.expired ? '' : 'The session no longer existed.'),
    },
    done,
  });
}
