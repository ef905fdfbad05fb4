/** Shows the sessions by host. */

import { read } from '../api.js';
import { Filter, Table, html } from '../components.js';
import { ago, counted, millis, number } from '../format.js';
import { confirmChange } from '../identity.js';

const ROWS_MAX = 500;
let filter = '';

export async function load({ host }) {
  const { sessions } = await read('sessions');
  return { sessions: sessions.map((session) => ({ ...session, host: hostOf(session.client) })), host };
}

/** Returns the address of a client without its port; null for clients of other members. */
const hostOf = (client) => (client === null ? null : client.replace(/:\d+$/, ''));

export const View = ({ sessions, host, reload, redraw }) => html`
  <h1>Sessions</h1>
  <p class="quiet">${counted(sessions.length, 'session')} in the ensemble, ${number(sessions.filter((session) => session.client).length)} of them connected to this member.</p>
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
  const link = (group) => html`<a data-match href="#/sessions?host=${encodeURIComponent(group.host ?? '')}">${group.host ?? 'connected to other members'}</a>`;
  return html`<${Table} rows=${[...groups.values()].sort((a, b) => b.sessions - a.sessions)} empty="No client is connected." columns=${[
    { title: 'Host', cell: link, sort: (group) => group.host },
    { title: 'Sessions', number: true, cell: (group) => number(group.sessions), sort: (group) => group.sessions },
    { title: 'Ephemeral znodes', number: true, cell: (group) => number(group.ephemerals), sort: (group) => group.ephemerals },
    { title: 'Slowest answer', number: true, cell: (group) => (group.host === null ? '–' : millis(group.slowest)), sort: (group) => group.slowest },
  ]} />`;
}

function sessionsOf(host, sessions, reload, redraw) {
  const found = sessions.filter((session) => (session.host ?? '') === host && JSON.stringify(session).includes(filter));
  return html`
    <p><a href="#/sessions">All hosts</a> / ${host || 'connected to other members'}</p>
    <${Filter} value=${filter} changed=${(value) => { filter = value; redraw(); }} />
    <${Table} rows=${found.slice(0, ROWS_MAX)} row=${(session) => ({ key: session.session_id })} empty="No session matches." columns=${[
      { title: 'Session', cell: (session) => session.session_id, sort: (session) => session.session_id },
      { title: 'Client', cell: (session) => session.client ?? '–', sort: (session) => session.client },
      { title: 'Connected', cell: (session) => (session.established ? ago(session.established) : '–'), sort: (session) => session.established },
      { title: 'Timeout', number: true, cell: (session) => millis(session.session_timeout), sort: (session) => session.session_timeout },
      { title: 'Average', number: true, cell: (session) => millis(session.avg_latency), sort: (session) => session.avg_latency },
      { title: 'Slowest', number: true, cell: (session) => millis(session.max_latency), sort: (session) => session.max_latency },
      { title: 'Ephemeral znodes', number: true, cell: (session) => number(session.ephemerals), sort: (session) => session.ephemerals },
      { title: '', number: true, cell: (session) => html`<button type="button" data-match onClick=${() => end(session, reload)}>End …</button>` },
    ]} />
    ${found.length > ROWS_MAX && html`<p class="quiet">${number(found.length - ROWS_MAX)} more sessions match the filter.</p>`}`;
}

function end(session, done) {
  confirmChange({
    title: 'End this session?',
    consequences: `The ensemble deletes its ${counted(session.ephemerals, 'ephemeral znode')}, and with them its locks and registrations.`
      + ' The client must open a new session.',
    shell: `baton kick ${session.session_id}`,
    order: {
      name: 'expire_session',
      parameters: { id: session.session_id },
      report: (result) => (result.expired ? '' : 'The session had ended already.'),
    },
    done,
  });
}
