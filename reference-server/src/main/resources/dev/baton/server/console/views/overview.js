/** Shows the ensemble's health, members, charts and recent events. */

import { Table, html } from '../components.js';
import { EventTable, Timeline } from '../events.js';
import { bytes, millis, number } from '../format.js';
import { usePage } from '../pages.js';
import { Charts, lastValue } from '../pictures/charts.js';
import { Topology } from '../pictures/topology.js';
import { MemberState } from '../presence.js';
import { toldByLeader } from '../states.js';
import { findings } from '../verdict.js';

export const reloadMillis = 1000;

export async function load({ api, ensemble }) {
  const [monitor, members, history, trends] = await Promise.all([
    api.read('monitor'),
    ...['members', 'events', 'trends'].map((name) => ensemble.readIfSupported(api, name)),
  ]);
  const told = trends && members ? toldByLeader(trends, members.self) : [];
  const events = [...(history?.events ?? []), ...told.map(eventOf)].sort((a, b) => a.until - b.until);
  return { monitor, members, events: history && events, trends };
}

const eventOf = ({ id, state, time: moment }) => ({
  since: moment,
  until: moment,
  count: 1,
  subject: String(id),
  event: `member-${state}`,
  ...(state === 'lost'
    ? { severity: 'warning', text: `The leader lost member ${id}.` }
    : { severity: 'good', text: `Member ${id} is back.` }),
});

export function View({ monitor, health, members, events, trends }) {
  const { ensemble } = usePage();
  const serving = !['not-serving', 'read-only'].includes(monitor.server_state) && members?.ready !== false;
  const rows = memberRows({ monitor, members, trends, serving });
  const membership = {
    ids: rows.map((member) => member.id),
    voters: rows.filter((member) => member.voter).map((member) => member.id),
    self: members?.self,
  };
  // A section that the servers do not support is left out. One that failed to load says so.
  const unavailable = (command, title) => ensemble.supports(command) && html`<${Unavailable} title=${title} />`;
  return html`
    <${Verdict} health=${health} />
    <${Topology} rows=${rows} spare=${health?.spare_voters} />
    <${MemberTable} rows=${rows} />
    <${ZnodeMemory} monitor=${monitor} />
    ${trends ? html`<${Charts} trends=${trends} rows=${rows} />` : unavailable('trends', 'Charts')}
    ${!ensemble.supports('trends') && html`<${NoCharts} />`}
    ${events ? html`<${Timeline} events=${events} uptime=${monitor.uptime} />` : unavailable('events', 'Events')}
    ${events && html`<${EventTable} events=${events} trends=${members && trends} membership=${membership} />`}`;
}

function Verdict({ health }) {
  const [first, ...others] = findings({ health });
  return html`
    <h1 class=${first.severity}>${first.sentence}</h1>
    <p class="quiet">${first.detail}</p>
    ${others.map((other) => html`<p class=${other.severity}>${other.sentence} ${other.detail}</p>`)}`;
}

function MemberTable({ rows }) {
  // A metric's column is left out unless some member reports it.
  const metric = (title, field, format) =>
    rows.some((member) => Number.isFinite(member[field])) && {
      title,
      number: true,
      cell: (member) => format(member[field], member),
    };
  const lag = (member) => number(member.reachable ? member.lag_transactions : null);
  const columns = [
    { title: 'Member', cell: (member) => member.label, sort: (member) => member.id },
    { title: 'Role', cell: (member) => (member.reachable && member.role) || '–' },
    { title: 'Address', cell: (member) => member.address ?? '–' },
    { title: 'State', cell: (member) => html`<${MemberState} member=${member} />` },
    rows.length > 1 && { title: 'Lag', number: true, cell: lag },
    metric('Sync p99', 'sync_millis', millis),
    metric('Connections', 'connections', number),
    metric('Heap', 'heap_bytes', (used, member) => usage(used, member.heap_max_bytes)),
    metric('Disk free', 'disk_free_bytes', bytes),
  ];
  const row = (member) => ({ class: member.self && rows.length > 1 ? 'self' : null });
  return html`<${Table} rows=${rows} columns=${columns} row=${row} />`;
}

const usage = (used, max) => (Number.isFinite(used) ? `${bytes(used)} of ${bytes(max)}` : '–');

/** The heap includes garbage, so this shows better how much room is left. Apache ZooKeeper has no such limit. */
function ZnodeMemory({ monitor }) {
  const [used, max] = ['used', 'max'].map((name) => monitor[`baton_limit_${name}{limit="znode-memory"}`]);
  const percent = Math.floor((100 * used) / max);
  return max > 0 && html`<p class="quiet">Memory for znodes: ${usage(used, max)} in use (${percent}%).</p>`;
}

const NoCharts = () => html`
  <p class="quiet">Apache ZooKeeper keeps no history of metrics or events, so there are no charts.</p>`;

const Unavailable = ({ title }) => html`
  <h2>${title}</h2>
  <p class="quiet">
    The server did not provide this data.${' '}
    With <code>baton console</code>, the leader's admin HTTP API must be reachable.
  </p>`;

/** Returns all members. Metrics that this member lacks come from the others' latest samples. */
function memberRows({ monitor, members, trends, serving }) {
  const leaderSample = serving ? trends?.members.find((one) => one.id === members?.leader) : null;
  const others = (members?.members ?? []).map((member) => ({
    role:
      !serving || member.state === 'joining' ? null : member.leader ? 'leader' : member.voter ? 'follower' : 'observer',
    sync_millis: lastValue(trends, member, 'sync_p99_millis'),
    ...Object.fromEntries(
      ['connections', 'heap_bytes', 'heap_max_bytes', 'disk_free_bytes'].map((name) => [
        name,
        lastValue(trends, member, name),
      ]),
    ),
    ...member,
    ...member.probe,
  }));
  const rows = members?.self === null ? others : [ownRow(monitor, members, trends, serving), ...others];
  return rows
    .map((member) => ({
      ...member,
      lag_transactions: member.lag_transactions ?? leaderSample?.lag_transactions[member.id],
      label: members ? (member.id ?? '–') : '–',
    }))
    .sort((a, b) => a.id - b.id);
}

/** Returns the row of the member that served this page. */
function ownRow(monitor, members, trends, serving) {
  const free = ['dataDir', 'dataLogDir'].map((dir) => monitor[`baton_disk_free_bytes{dir="${dir}"}`]);
  const id = members ? members.self : trends?.members[0]?.id;
  return {
    id,
    self: true,
    voter: members?.self_voter ?? true,
    role: serving ? monitor.server_state : null,
    address: members?.self_address,
    reachable: true,
    problem: serving ? null : monitor.server_state === 'read-only' ? 'serving reads only' : 'not serving clients',
    // The metric has only whole milliseconds, but is there before the first sample.
    sync_millis: lastValue(trends, { id, reachable: true }, 'sync_p99_millis') ?? monitor['fsynctime{quantile="0.99"}'],
    connections: monitor.num_alive_connections,
    conditions: members?.self_conditions,
    heap_bytes: monitor['jvm_memory_bytes_used{area="heap"}'],
    heap_max_bytes: monitor['jvm_memory_bytes_max{area="heap"}'],
    disk_free_bytes: free.every(Number.isFinite) ? Math.min(...free) : null,
  };
}
