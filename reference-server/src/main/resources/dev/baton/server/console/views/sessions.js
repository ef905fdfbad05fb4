/** Shows the client sessions, grouped by host. */

import { loadSessions } from '../clients.js';
import { Filter, Table, fieldColumn, html, matching, numberColumn } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { ago, counted, millis, number, word } from '../format.js';
import { usePage } from '../pages.js';
import { Missing } from '../relay.js';

const ROWS_MAX = 500;

/** `list` is the host or session that the `filter` was typed for. */
export const initialState = () => ({ filter: '', list: '' });

export async function load({ api, ensemble, parameters }) {
  const { byId, missing } = await loadSessions(api, ensemble);
  const sessions = [...byId.values()].map((session) => ({ ...session, host: hostOf(session.client) }));
  const list = parameters.session ?? parameters.host ?? '';
  return { sessions, missing, changes: (state) => (state.list === list ? {} : { list, filter: '' }) };
}

/** Returns a client's address without the port, or null if no member reports a connection. */
const hostOf = (client) => (client === null ? null : client.replace(/:\d+$/, ''));

export function View({ sessions, missing }) {
  const { parameters } = usePage();
  const chosen = sessions.find((session) => session.session_id === parameters.session);
  const host = chosen ? (chosen.host ?? '') : parameters.host;
  const absence = `Session ${parameters.session} was not found. It may have been closed, or have expired.`;
  const known = number(sessions.filter((session) => session.client).length);
  return html`
    <h1>Sessions</h1>
    <p class="quiet">${counted(sessions.length, 'session')} in the ensemble, ${known} of them with a known client.</p>
    <${Missing} missing=${missing} />
    ${parameters.session && !chosen && html`<p class="notice">${absence}</p>`}
    <${host === undefined ? Hosts : SessionsOfHost} host=${host} sessions=${sessions} chosen=${chosen} />`;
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

function SessionsOfHost({ host, sessions, chosen }) {
  const { ensemble, state, update } = usePage();
  const has = (field) => sessions.some((session) => (session[field] ?? null) !== null);
  const button = (session) => html`
    <${ChangeButton} data-match question=${() => expiry(ensemble, session)}>Expire…<//>`;
  const facts = [
    fieldColumn('Session', 'session_id'),
    fieldColumn('Client', 'client', (client) => client ?? '–'),
    has('member') && fieldColumn('Member', 'member'),
    has('established') && fieldColumn('Connected', 'established', (moment) => (moment ? ago(moment) : '–')),
    numberColumn('Timeout', 'session_timeout', millis),
    has('avg_latency') && numberColumn('Average latency', 'avg_latency', millis),
    numberColumn('Max latency', 'max_latency', millis),
    numberColumn('Ephemeral znodes', 'ephemerals'),
  ].filter(Boolean);
  const columns = [...facts, ensemble.supports('expire_session') && { title: '', number: true, cell: button }];
  // The chosen session comes first, because a long list is cut off.
  const ofHost = sessions
    .filter((session) => (session.host ?? '') === host)
    .sort((a, b) => (b === chosen) - (a === chosen));
  const found = matching(ofHost, state.filter, (session) => facts.map((column) => column.cell(session)).join(' '));
  const omitted = found.length - ROWS_MAX;
  const row = (session) => ({ key: session.session_id, 'aria-current': session === chosen ? 'true' : null });
  return html`
    <p><a href="#/sessions">All hosts</a> / ${host || 'Unknown client'}</p>
    <${Filter} value=${state.filter} changed=${(filter) => update({ filter })} />
    <${Table} rows=${found.slice(0, ROWS_MAX)} columns=${columns} row=${row} empty="No sessions match." />
    ${omitted > 0 && html`<p class="quiet">${number(omitted)} more sessions match the filter.</p>`}`;
}

function expiry(ensemble, session) {
  const znodes = counted(session.ephemerals, 'ephemeral znode');
  return {
    title: 'Expire this session?',
    facts: [
      ['Session', session.session_id],
      ['Client', session.client ?? 'Unknown'],
    ],
    consequences:
      `This deletes its ${znodes}, which releases its locks and removes its registrations.` +
      ' The client must open a new session.',
    shell: ensemble.adminShell(`kick ${word(session.session_id)}`),
    command: {
      name: 'expire_session',
      parameters: { id: session.session_id },
      report: (result) => (result.expired ? '' : 'The session no longer existed.'),
    },
  };
}
