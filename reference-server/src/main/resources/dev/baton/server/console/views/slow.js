/** Shows slow writes by stage, and the clients that send the most requests. */

import { unlessRefused } from '../api.js';
import { Table, breakable, fieldColumn, html, when } from '../components.js';
import { millis, number } from '../format.js';
import { usePage } from '../pages.js';
import { Missing, readFromAll } from '../relay.js';

const STAGES = {
  queue: 'server queue',
  leader: 'forwarding to the leader',
  log: 'disk',
  quorum: 'waiting for the quorum',
};
const CLIENTS_SHOWN = 10;

const WRITE_COLUMNS = [
  { title: 'Time', cell: (write) => when(write.time), sort: (write) => write.time },
  {
    title: 'Write',
    wide: true,
    cell: (write) => [write.operation.toLowerCase(), ' ', breakable(write.path ?? '')],
    sort: (write) => write.path,
  },
  { title: 'Duration', number: true, cell: (write) => millis(write.total_millis), sort: (write) => write.total_millis },
  { title: 'Stages', cell: (write) => html`<${Stages} write=${write} />` },
  {
    title: 'Lagging',
    cell: (write) => (write.members_behind.length ? `member ${write.members_behind.join(', ')}` : '–'),
  },
];

const CLIENT_COLUMNS = [
  { title: 'Client', cell: (client) => client.address },
  { title: 'Requests/s', number: true, cell: (client) => number(Math.round(client.rate)) },
  { title: 'Average latency', number: true, cell: (client) => millis(client.latency) },
];

/** The `sample` has the number of packets that each client had sent at the last refresh. */
export const initialState = () => ({ sample: { at: 0, received: new Map() } });

export async function load({ api, ensemble, state }) {
  const [slow, connections] = await Promise.all([
    readFromAll(api, ensemble, 'slow'),
    unlessRefused(readFromAll(api, ensemble, 'connections')),
  ]);
  const writes = itemsOf(slow, 'writes').sort((a, b) => b.time - a.time);
  const all = connections ? ['connections', 'secure_connections'].flatMap((list) => itemsOf(connections, list)) : [];
  const sample = { at: performance.now(), received: new Map(all.map((one) => [keyOf(one), one.packets_received])) };
  return {
    writes,
    clients: busiest(all, state.sample, sample.at),
    listed: connections !== null,
    missing: [...new Set([...slow.missing, ...(connections?.missing ?? [])])],
    changes: { sample },
  };
}

/** Joins a list from the responses of all members, and notes in each item which member it came from. */
const itemsOf = ({ responses }, list) =>
  responses.flatMap(({ member, response }) => (response[list] ?? []).map((item) => ({ ...item, member })));

const keyOf = (connection) => `${connection.member} ${connection.remote_socket_address}`;

/** Returns the clients with the highest request rates since the previous sample. */
function busiest(connections, previous, now) {
  const seconds = (now - previous.at) / 1000;
  const clients = connections.map((one) => ({
    member: one.member,
    address: one.remote_socket_address,
    rate: Math.max(0, one.packets_received - (previous.received.get(keyOf(one)) ?? one.packets_received)) / seconds,
    latency: one.avg_latency,
  }));
  return clients.sort((a, b) => b.rate - a.rate).slice(0, CLIENTS_SHOWN);
}

export function View({ writes, clients, listed, missing }) {
  const member = usePage().ensemble.supports('members') && fieldColumn('Member', 'member');
  const scope = missing.length > 0 ? 'on the members that answered' : member ? 'on any member' : 'on this server';
  return html`
    <h1>Slow requests</h1>
    <p class="quiet">
      Writes that took at least a second, newest first, with the slowest stage highlighted. A restart clears them.
    </p>
    <${Missing} missing=${missing} />
    <${Table} rows=${writes} columns=${[member, ...WRITE_COLUMNS]} empty="No slow writes ${scope}." />
    <h2>Busiest clients</h2>
    <${Table} rows=${clients} columns=${[member, ...CLIENT_COLUMNS]}
      empty=${listed ? `No clients are connected ${scope}.` : 'The server did not list its connections.'} />`;
}

function Stages({ write }) {
  const stages = Object.entries(STAGES).map(([name, title]) => ({ title, millis: write[`${name}_millis`] }));
  const longest = Math.max(...stages.map((stage) => stage.millis));
  const words = stages.filter((stage) => stage.millis > 0).map((stage) => `${stage.title} ${millis(stage.millis)}`);
  const segment = (stage) => html`
    <i class=${stage.millis === longest ? 'longest' : null}
      style=${{ width: `${(100 * stage.millis) / Math.max(1, write.total_millis)}%` }}></i>`;
  return html`${words.join(', ')}<div class="stages" aria-hidden="true">${stages.map(segment)}</div>`;
}
