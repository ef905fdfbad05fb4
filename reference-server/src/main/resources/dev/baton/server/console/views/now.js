/** Answers whether the ensemble is healthy. */

import { read, readIfPossible } from '../api.js';
import { Table, bar, html, when } from '../components.js';
import { bytes, counted, duration, millis, number, span, time } from '../format.js';
import { Curves, lastValue } from '../pictures/curves.js';
import { FailOver } from '../pictures/failover.js';
import { Topology } from '../pictures/topology.js';
import { failOver, toldByLeader } from '../states.js';
import { findings } from '../verdict.js';

const DAY = 24 * 3_600_000;
const EVENTS_SHOWN = 12;
const EVENTS_OF_MEMBERS = ['member-lost', 'member-returned', 'no-leader', 'serving'];

export const reloadMillis = 1000;

export async function load() {
  const [monitor, members, limits, history, trends] = await Promise.all([
    read('monitor'), ...['members', 'limits', 'events', 'trends'].map((name) => readIfPossible(name))]);
  const told = trends && members ? toldByLeader(trends, members.self) : [];
  const events = [...(history?.events ?? []), ...told.map(eventOf)].sort((a, b) => a.until - b.until);
  return { monitor, members: members && withLosses(members, told, trends), limits, events, trends };
}

const eventOf = ({ id, state, time: moment }) => ({
  since: moment, until: moment, count: 1, subject: String(id), event: `member-${state}`,
  ...(state === 'lost' ? { severity: 'warning', text: `The leader lost member ${id}.` } : { severity: 'good', text: `Member ${id} is back.` }),
});

/** Marks the members that the leader has lost. A follower itself does not notice that another follower hangs. */
function withLosses(members, told, trends) {
  const checked = (member) => {
    const last = told.findLast((change) => change.id === member.id && change.current);
    const lost = last?.state === 'lost' && trends.members.find((one) => one.id === member.id).changes.at(-1).time === last.time;
    return lost ? { ...member, reachable: false, problem: member.problem ?? 'the leader lost it', since_millis: trends.now - last.time } : member;
  };
  return { ...members, members: members.members.map(checked) };
}

export function View({ monitor, members, limits, events, trends, parameters }) {
  const serving = !['not-serving', 'read-only'].includes(monitor.server_state) && members?.ready !== false;
  const [first, ...others] = findings({ members, limits, events, serving });
  const rows = memberRows({ monitor, members, limits, trends, serving });
  return html`
    <h1 class=${first.severity} role="status">${first.sentence}</h1>
    <p class="quiet">${first.detail}</p>
    ${others.map((other) => html`<p class=${other.severity}>${other.sentence} ${other.detail}</p>`)}
    <${Topology} rows=${rows} />
    <${Table} rows=${rows} row=${(member) => ({ class: member.self ? 'self' : null })} columns=${[
      { title: 'Member', cell: (member) => member.label, sort: (member) => member.id },
      { title: 'Role', cell: (member) => (member.reachable && member.role) || '–' },
      { title: 'Address', cell: (member) => member.address ?? '–' },
      { title: 'State', cell: state },
      { title: 'Lag', number: true, cell: (member) => number(member.reachable ? member.lag_transactions : null) },
      { title: 'Sync p99', number: true, cell: (member) => millis(member.sync_millis) },
      { title: 'Connections', number: true, cell: (member) => number(member.connections) },
      { title: 'Disk free', number: true, cell: (member) => bytes(member.disk_free_bytes) },
    ]} />
    ${trends ? html`<${Curves} trends=${trends} rows=${rows} />` : html`<h2>Curves</h2><p class="quiet">The curves need a leader of Baton whose admin HTTP answers.</p>`}
    ${timeLine(events, monitor)}
    ${eventTable(events, members && trends, { ids: rows.map((member) => member.id), voters: rows.filter((member) => member.voter).map((member) => member.id), self: members?.self }, parameters)}`;
}

/** Returns all members. The figures that this member lacks come from the last samples of the others. */
function memberRows({ monitor, members, limits, trends, serving }) {
  const leaderSample = serving ? trends?.members.find((one) => one.id === members?.leader) : null;
  const others = (members?.members ?? []).map((member) => ({
    role: !serving ? null : member.leader ? 'leader' : member.voter ? 'follower' : 'observer',
    sync_millis: lastValue(trends, member, 'sync_p99_millis'),
    connections: lastValue(trends, member, 'connections'),
    ...member,
  }));
  const rows = members?.self === null ? others : [ownRow(monitor, members, limits, trends, serving), ...others];
  return rows.map((member) => ({ lag_transactions: leaderSample?.lag_transactions[member.id], ...member, label: members ? member.id ?? '–' : '–' }))
    .sort((a, b) => a.id - b.id);
}

/** Returns the row of the member that this page comes from. */
function ownRow(monitor, members, limits, trends, serving) {
  const disk = limits?.limits.find((limit) => limit.limit === 'dataLogDir bytes');
  return {
    id: members ? members.self : trends?.members[0]?.id,
    self: true,
    voter: members?.self_voter ?? true,
    role: serving ? monitor.server_state : null,
    address: members?.self_address,
    reachable: true,
    problem: serving ? null : monitor.server_state === 'read-only' ? 'serves only reads' : 'serves no clients',
    sync_millis: monitor['fsynctime{quantile="0.99"}'],
    connections: monitor.num_alive_connections,
    disk_free_bytes: disk?.max ? disk.max - disk.used : null,
  };
}

function state(member) {
  const since = member.since_millis === undefined ? '' : ` for ${duration(Math.max(0, member.since_millis))}`;
  if (!member.reachable || (member.self && member.problem)) {
    return html`<span class=${member.self ? 'error' : 'warning'}>${member.problem}${since && `,${since}`}</span>`;
  }
  return since ? `reachable${since}` : 'serves clients';
}

/** Draws the last 24 hours, or the time since the start of the server. Each event is a mark. */
function timeLine(events, monitor) {
  const end = Date.now();
  const covered = Math.min(DAY, monitor.uptime ?? DAY);
  const marks = events.filter((event) => event.until > end - covered).map((event) => html`
    <i class=${event.severity} title="${time(event.since)}: ${event.text}" style=${bar(event.since, event.until, { begin: end - covered, end })}></i>`);
  return html`
    <h2>Events of the last ${covered === DAY ? 'day' : span(covered)} ${covered < DAY && html`<small>since the start of this member</small>`}</h2>
    <div class="times" role="img" aria-label=${counted(marks.length, 'event')}>${marks}</div>
    <div class="scale"><span>${duration(covered)} ago</span><span>now</span></div>`;
}

/** Lists the last events. The address names the one whose fail-over is open. */
function eventTable(events, trends, ensemble, parameters) {
  const keyOf = (event) => `${event.since}-${event.event}-${event.subject}`;
  const isOpen = (event) => trends && keyOf(event) === parameters.event;
  const text = (event) => (trends && EVENTS_OF_MEMBERS.includes(event.event)
    ? html`<a class="opens ${event.severity}" data-match aria-expanded=${String(isOpen(event))}
        href=${isOpen(event) ? '#/now' : `#/now?event=${encodeURIComponent(keyOf(event))}`}>${event.text}</a>`
    : html`<span class=${event.severity}>${event.text}</span>`);
  return html`
    <${Table} small rows=${events.filter((event, i) => i >= events.length - EVENTS_SHOWN || isOpen(event)).reverse()} empty="Nothing has happened since the start."
      row=${(event) => ({ key: keyOf(event), class: isOpen(event) ? 'chosen' : null })}
      below=${(event) => isOpen(event) && html`<${FailOver} story=${failOver(trends, ensemble, event.until)} />`}
      columns=${[
        { title: 'When', cell: (event) => when(event.until) },
        { title: 'Event', wide: true, cell: text },
        { title: 'Times', number: true, cell: (event) => number(event.count) },
      ]} />`;
}
