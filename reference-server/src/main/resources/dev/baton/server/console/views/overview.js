/** Shows the ensemble's health, members, charts and recent events. */

import { read } from '../api.js';
import { Table, bar, html, when } from '../components.js';
import { readIfSupported, supports } from '../ensemble.js';
import { bytes, clock, counted, duration, millis, number, span, time } from '../format.js';
import { Charts, lastValue } from '../pictures/charts.js';
import { FailOver } from '../pictures/failover.js';
import { Topology } from '../pictures/topology.js';
import { failOver, toldByLeader } from '../states.js';
import { findings } from '../verdict.js';

const DAY = 24 * 3_600_000;
const EVENTS_SHOWN = 12;
const EVENTS_OF_MEMBERS = ['member-lost', 'member-returned', 'no-leader', 'serving'];

export const reloadMillis = 1000;

export async function load() {
  const [monitor, members, history, trends] = await Promise.all([
    read('monitor'), ...['members', 'events', 'trends'].map((name) => readIfSupported(name))]);
  const told = trends && members ? toldByLeader(trends, members.self) : [];
  const events = [...(history?.events ?? []), ...told.map(eventOf)].sort((a, b) => a.until - b.until);
  return { monitor, members, events: history && events, trends };
}

const eventOf = ({ id, state, time: moment }) => ({
  since: moment, until: moment, count: 1, subject: String(id), event: `member-${state}`,
  ...(state === 'lost' ? { severity: 'warning', text: `The leader lost member ${id}.` } : { severity: 'good', text: `Member ${id} is back.` }),
});

export function View({ monitor, health, members, events, trends, parameters }) {
  const serving = !['not-serving', 'read-only'].includes(monitor.server_state) && members?.ready !== false;
  const [first, ...others] = findings({ health });
  const rows = memberRows({ monitor, members, trends, serving });
  const reported = (field) => rows.some((member) => Number.isFinite(member[field]));
  return html`
    <h1 class=${first.severity}>${first.sentence}</h1>
    <p class="quiet">${first.detail}</p>
    ${others.map((other) => html`<p class=${other.severity}>${other.sentence} ${other.detail}</p>`)}
    <${Topology} rows=${rows} spare=${health?.spare_voters} />
    <${Table} rows=${rows} row=${(member) => ({ class: member.self && rows.length > 1 ? 'self' : null })} columns=${[
      { title: 'Member', cell: (member) => member.label, sort: (member) => member.id },
      { title: 'Role', cell: (member) => (member.reachable && member.role) || '–' },
      { title: 'Address', cell: (member) => member.address ?? '–' },
      { title: 'State', cell: state },
      rows.length > 1 && { title: 'Lag', number: true, cell: (member) => number(member.reachable ? member.lag_transactions : null) },
      reported('sync_millis') && { title: 'Sync p99', number: true, cell: (member) => millis(member.sync_millis) },
      reported('connections') && { title: 'Connections', number: true, cell: (member) => number(member.connections) },
      reported('heap_bytes') && { title: 'Heap', number: true, cell: (member) => usage(member.heap_bytes, member.heap_max_bytes) },
      reported('disk_free_bytes') && { title: 'Disk free', number: true, cell: (member) => bytes(member.disk_free_bytes) },
    ]} />
    ${znodeMemory(monitor)}
    ${trends ? html`<${Charts} trends=${trends} rows=${rows} />` : unavailable('trends', 'Charts')}
    ${!supports('trends') && html`<p class="quiet">Apache ZooKeeper keeps no history of metrics or events, so there are no charts.</p>`}
    ${events ? timeline(events, monitor) : unavailable('events', 'Events')}
    ${events && eventTable(events, members && trends, { ids: rows.map((member) => member.id), voters: rows.filter((member) => member.voter).map((member) => member.id), self: members?.self }, parameters)}`;
}

const usage = (used, max) => (Number.isFinite(used) ? `${bytes(used)} of ${bytes(max)}` : '–');

/** The heap includes garbage, so this shows better how much room is left. Apache ZooKeeper has no such limit. */
function znodeMemory(monitor) {
  const [used, max] = ['used', 'max'].map((name) => monitor[`baton_limit_${name}{limit="znode-memory"}`]);
  return max > 0 && html`<p class="quiet">Memory for znodes: ${usage(used, max)} in use (${Math.floor((100 * used) / max)}%).</p>`;
}

/** A section that the servers do not support is left out. One that failed to load says so. */
const unavailable = (command, title) => supports(command) && html`
  <h2>${title}</h2>
  <p class="quiet">The server did not provide this data. With <code>baton console</code>, the leader's admin HTTP API must be reachable.</p>`;

/** Returns all members. Metrics that this member lacks come from the others' latest samples. */
function memberRows({ monitor, members, trends, serving }) {
  const leaderSample = serving ? trends?.members.find((one) => one.id === members?.leader) : null;
  const others = (members?.members ?? []).map((member) => ({
    role: !serving || member.state === 'joining' ? null : member.leader ? 'leader' : member.voter ? 'follower' : 'observer',
    sync_millis: lastValue(trends, member, 'sync_p99_millis'),
    ...Object.fromEntries(['connections', 'heap_bytes', 'heap_max_bytes', 'disk_free_bytes'].map((name) => [name, lastValue(trends, member, name)])),
    ...member,
  }));
  const rows = members?.self === null ? others : [ownRow(monitor, members, trends, serving), ...others];
  return rows.map((member) => ({ lag_transactions: leaderSample?.lag_transactions[member.id], ...member, label: members ? member.id ?? '–' : '–' }))
    .sort((a, b) => a.id - b.id);
}

/** Returns the row of the member that served this page. */
function ownRow(monitor, members, trends, serving) {
  const free = ['dataDir', 'dataLogDir'].map((dir) => monitor[`baton_disk_free_bytes{dir="${dir}"}`]);
  return {
    id: members ? members.self : trends?.members[0]?.id,
    self: true,
    voter: members?.self_voter ?? true,
    role: serving ? monitor.server_state : null,
    address: members?.self_address,
    reachable: true,
    problem: serving ? null : monitor.server_state === 'read-only' ? 'serving reads only' : 'not serving clients',
    sync_millis: monitor['fsynctime{quantile="0.99"}'],
    connections: monitor.num_alive_connections,
    conditions: members?.self_conditions,
    heap_bytes: monitor['jvm_memory_bytes_used{area="heap"}'],
    heap_max_bytes: monitor['jvm_memory_bytes_max{area="heap"}'],
    disk_free_bytes: free.every(Number.isFinite) ? Math.min(...free) : null,
  };
}

function state(member) {
  const since = member.since_millis === undefined ? '' : ` for ${duration(Math.max(0, member.since_millis))}`;
  if (member.reachable === null) {
    return html`<span class="quiet" title=${member.problem}>unknown</span>`;
  }
  if (member.state === 'joining') {
    return `catching up${since}`;
  }
  // A row without a state describes a member that was asked directly.
  if (!member.reachable || (member.problem && !member.state)) {
    return html`<span class=${member.self ? 'error' : 'warning'}>${member.problem}${since && `,${since}`}</span>`;
  }
  const faults = (member.conditions ?? []).filter((name) => name !== 'no-clients' && !member.conditions.includes(name.replace(/-near-limit$|$/, '-at-limit')));
  if (faults.length > 0) {
    return html`<span class="warning">${faults.join(', ').replaceAll('-', ' ')}</span>`;
  }
  // Without a leader, a vote is the only sign of life, and says nothing about the quorum address in this row.
  if (member.state === 'answering') {
    return 'voting, not serving clients';
  }
  return since ? `reachable${since}` : 'serving clients';
}

/** Draws a mark for each event in the last 24 hours, or since the server started. */
function timeline(events, monitor) {
  const end = Date.now();
  const covered = Math.min(DAY, monitor.uptime ?? DAY);
  const marks = events.filter((event) => event.until > end - covered).map((event) => html`
    <i class=${event.severity} title="${time(event.since)}: ${event.text}" style=${bar(event.since, event.until, { begin: end - covered, end })}></i>`);
  return html`
    <h2>Events in the last ${covered === DAY ? 'day' : span(covered)} ${covered < DAY && html`<small>since this member started</small>`}</h2>
    <div class="times" role="img" aria-label=${counted(marks.length, 'event')}>${marks}</div>
    <div class="scale">${[end - covered, end - covered / 2, end].map((moment) => html`<span>${clock(moment)}</span>`)}</div>`;
}

/** Lists the most recent events. The URL selects the one whose failover is expanded. */
function eventTable(events, trends, ensemble, parameters) {
  const keyOf = (event) => `${event.since}-${event.event}-${event.subject}`;
  const isOpen = (event) => trends && keyOf(event) === parameters.event;
  const text = (event) => (trends && EVENTS_OF_MEMBERS.includes(event.event)
    ? html`<a class="opens ${event.severity}" data-match aria-expanded=${String(isOpen(event))}
        href=${isOpen(event) ? '#/overview' : `#/overview?event=${encodeURIComponent(keyOf(event))}`}>${event.text}</a>`
    : html`<span class=${event.severity}>${event.text}</span>`);
  return html`
    <${Table} small rows=${events.filter((event, i) => i >= events.length - EVENTS_SHOWN || isOpen(event)).reverse()} empty="No events since the server started."
      row=${(event) => ({ key: keyOf(event), class: isOpen(event) ? 'chosen' : null })}
      below=${(event) => isOpen(event) && html`<${FailOver} story=${failOver(trends, ensemble, event.until)} />`}
      columns=${[
        { title: 'Time', cell: (event) => when(event.until) },
        { title: 'Event', wide: true, cell: text },
        { title: 'Count', number: true, cell: (event) => number(event.count) },
      ]} />`;
}
