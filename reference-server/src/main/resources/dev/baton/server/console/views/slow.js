/** Shows slow writes by stage, and the clients that send the most requests. */

import { Table, breakable, html, when } from '../components.js';
import { millis, number } from '../format.js';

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

export async function load({ api, state }) {
  const [{ writes }, connections] = await Promise.all([api.read('slow'), api.readIfPossible('connections')]);
  const all = [...(connections?.connections ?? []), ...(connections?.secure_connections ?? [])];
  const received = new Map(all.map((one) => [one.remote_socket_address, one.packets_received]));
  const sample = { at: performance.now(), received };
  return { writes, clients: busiest(all, state.sample, sample.at), listed: connections !== null, changes: { sample } };
}

/** Returns the clients with the highest request rates since the previous sample. */
function busiest(connections, previous, now) {
  const seconds = (now - previous.at) / 1000;
  const clients = connections.map(({ remote_socket_address: address, packets_received: packets, avg_latency }) => ({
    address,
    rate: Math.max(0, packets - (previous.received.get(address) ?? packets)) / seconds,
    latency: avg_latency,
  }));
  return clients.sort((a, b) => b.rate - a.rate).slice(0, CLIENTS_SHOWN);
}

export const View = ({ writes, clients, listed }) => html`
  <h1>Slow requests</h1>
  <p class="quiet">Writes that took at least a second, newest first. The slowest stage is highlighted.</p>
  <${Table} rows=${[...writes].reverse()} columns=${WRITE_COLUMNS} empty="No slow writes since the server started." />
  <h2>Busiest clients on this member</h2>
  <${Table} rows=${clients} columns=${CLIENT_COLUMNS}
    empty=${listed ? 'No clients are connected.' : 'The server did not list its connections.'} />`;

function Stages({ write }) {
  const stages = Object.entries(STAGES).map(([name, title]) => ({ title, millis: write[`${name}_millis`] }));
  const longest = Math.max(...stages.map((stage) => stage.millis));
  const words = stages.filter((stage) => stage.millis > 0).map((stage) => `${stage.title} ${millis(stage.millis)}`);
  const segment = (stage) => html`
    <i class=${stage.millis === longest ? 'longest' : null}
      style=${{ width: `${(100 * stage.millis) / Math.max(1, write.total_millis)}%` }}></i>`;
  return html`${words.join(', ')}<div class="stages" aria-hidden="true">${stages.map(segment)}</div>`;
}
