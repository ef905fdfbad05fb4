/** Shows the client sessions, grouped by host. */

import { Filter, Table, fieldColumn, html, matching, numberColumn } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { ago, counted, millis, number, word } from '../format.js';
import { usePage } from '../pages.js';

const ROWS_MAX = 500;
const MEMBER_TIMEOUT_MILLIS = 5000;

export const initialState = () => ({ filter: '' });

export async function load({ api }) {
  const [own, ensemble] = await Promise.all([api.read('sessions'), api.readIfPossible('members')]);
  // Only the member that has a session's connection knows its client, so ask all of them. For Apache ZooKeeper,
  // `baton console` has already done so, and reports the members that are `missing`.
  const others = own.missing ? [] : (ensemble?.members ?? []).filter((member) => member.id !== null);
  const answers = await Promise.all(others.map((member) => sessionsOfMember(api, member)));
  const byId = new Map();
  for (const session of [own, ...answers].flatMap((answer) => answer?.sessions ?? [])) {
    if (!byId.get(session.session_id)?.client) {
      byId.set(session.session_id, { ...session, host: hostOf(session.client) });
    }
  }
  const missing =
    own.missing ??
    others
      .filter((_, i) => !answers[i])
      .map((member) => `Incomplete: the clients of member ${member.id} could not be listed.`);
  return { sessions: [...byId.values()], missing };
}

/** Returns the sessions of another member, or null if it does not respond in time. */
function sessionsOfMember(api, member) {
  const timeout = new Promise((resolve) => {
    setTimeout(() => resolve(null), MEMBER_TIMEOUT_MILLIS);
  });
  return member.reachable ? Promise.race([api.readIfPossible('sessions', { member: member.id }), timeout]) : null;
}

/** Returns a client's address without the port, or null if no member reports a connection. */
const hostOf = (client) => (client === null ? null : client.replace(/:\d+$/, ''));

export function View({ sessions, missing }) {
  const { host } = usePage().parameters;
  const known = number(sessions.filter((session) => session.client).length);
  return html`
    <h1>Sessions</h1>
    <p class="quiet">${counted(sessions.length, 'session')} in the ensemble, ${known} of them with a known client.</p>
    ${missing.map((text) => html`<p class="notice warning" role="alert">${text}</p>`)}
    <${host === undefined ? Hosts : SessionsOfHost} host=${host} sessions=${sessions} />`;
}

function Hosts({ sessions }) {
  const groups = new Map();
  for (const session of sessions) {
    const group = groups.get(session.host) ?? { host: session.host, sessions: 0, ephemerals: 0, slowest: null };
    group.sessions++;
    group.ephemerals += session.ephemerals;
    group.slowest = Math.max(group.slowest ?? 0, session.max_latency ?? 0);
    groups.set(session.host, group);
  }
  const link = ({ host }) => html`
    <a data-match href="#/sessions?host=${encodeURIComponent(host ?? '')}">${host ?? 'Unknown client'}</a>`;
  const columns = [
    { title: 'Host', cell: link, sort: (group) => group.host },
    numberColumn('Sessions', 'sessions'),
    numberColumn('Ephemeral znodes', 'ephemerals'),
    { ...numberColumn('Max latency', 'slowest'), cell: (group) => (group.host === null ? '–' : millis(group.slowest)) },
  ];
  const rows = [...groups.values()].sort((a, b) => b.sessions - a.sessions);
  return html`<${Table} rows=${rows} columns=${columns} empty="No clients are connected." />`;
}

function SessionsOfHost({ host, sessions }) {
  const { ensemble, state, update } = usePage();
  const ofHost = sessions.filter((session) => (session.host ?? '') === host);
  const found = matching(ofHost, state.filter, JSON.stringify);
  const omitted = found.length - ROWS_MAX;
  const has = (field) => sessions.some((session) => (session[field] ?? null) !== null);
  const button = (session) => html`<${ChangeButton} data-match question=${() => expiry(session)}>Expire…<//>`;
  const columns = [
    fieldColumn('Session', 'session_id'),
    fieldColumn('Client', 'client', (client) => client ?? '–'),
    has('member') && fieldColumn('Member', 'member'),
    has('established') && fieldColumn('Connected', 'established', (moment) => (moment ? ago(moment) : '–')),
    numberColumn('Timeout', 'session_timeout', millis),
    has('avg_latency') && numberColumn('Average latency', 'avg_latency', millis),
    numberColumn('Max latency', 'max_latency', millis),
    numberColumn('Ephemeral znodes', 'ephemerals'),
    ensemble.supports('expire_session') && { title: '', number: true, cell: button },
  ];
  return html`
    <p><a href="#/sessions">All hosts</a> / ${host || 'Unknown client'}</p>
    <${Filter} value=${state.filter} changed=${(filter) => update({ filter })} />
    <${Table} rows=${found.slice(0, ROWS_MAX)} columns=${columns} row=${(session) => ({ key: session.session_id })}
      empty="No sessions match." />
    ${omitted > 0 && html`<p class="quiet">${number(omitted)} more sessions match the filter.</p>`}`;
}

function expiry(session) {
  const znodes = counted(session.ephemerals, 'ephemeral znode');
  return {
    title: 'Expire this session?',
    consequences:
      `This deletes its ${znodes}, which releases its locks and removes its registrations.` +
      ' The client must open a new session.',
    shell: `baton kick ${word(session.session_id)}`,
    command: {
      name: 'expire_session',
      parameters: { id: session.session_id },
      report: (result) => (result.expired ? '' : 'The session no longer existed.'),
    },
  };
}
