/** Shows slow writes by stage, and the clients that send the most requests. */

import { read, readIfPossible } from '../api.js';
import { Table, breakable, html, when } from '../components.js';
import { millis, number } from '../format.js';

const STAGES = [['queue', 'server queue'], ['leader', 'forwarding to the leader'], ['log', 'disk'], ['quorum', 'waiting for the quorum']];
const CLIENTS_SHOWN = 10;

let previous = { at: 0, received: new Map() };

export async function load() {
  const [{ writes }, connections] = await Promise.all([read('slow'), readIfPossible('connections')]);
  const all = [...(connections?.connections ?? []), ...(connections?.secure_connections ?? [])];
  return { writes, clients: rates(all), listed: connections !== null };
}

/** Returns each connection's request rate since the last refresh. */
function rates(connections) {
  const now = performance.now();
  const seconds = (now - previous.at) / 1000;
  const received = new Map(connections.map((one) => [one.remote_socket_address, one.packets_received]));
  const clients = connections.map((one) => ({
    address: one.remote_socket_address,
    rate: Math.max(0, one.packets_received - (previous.received.get(one.remote_socket_address) ?? one.packets_received)) / seconds,
    latency: one.avg_latency,
  }));
  previous = { at: now, received };
  return clients.sort((a, b) => b.rate - a.rate).slice(0, CLIENTS_SHOWN);
}

export const View = ({ writes, clients, listed }) => html`
  <h1>Slow requests</h1>
  <p class="quiet">Writes that took at least a second, newest first. The slowest stage is highlighted.</p>
  <${Table} rows=${[...writes].reverse()} empty="No slow writes since the server started." columns=${[
    { title: 'Time', cell: (write) => when(write.time), sort: (write) => write.time },
    { title: 'Write', wide: true, cell: (write) => [write.operation.toLowerCase(), ' ', breakable(write.path ?? '')], sort: (write) => write.path },
    { title: 'Duration', number: true, cell: (write) => millis(write.total_millis), sort: (write) => write.total_millis },
    { title: 'Stages', cell: stages },
    { title: 'Lagging', cell: (write) => (write.members_behind.length ? `member ${write.members_behind.join(', ')}` : '–') },
  ]} />
  <h2>Busiest clients on this member</h2>
  <${Table} rows=${clients} empty=${listed ? 'No clients are connected.' : 'The server did not list its connections.'} columns=${[
    { title: 'Client', cell: (client) => client.address },
    { title: 'Requests/s', number: true, cell: (client) => number(Math.round(client.rate)) },
    { title: 'Average latency', number: true, cell: (client) => millis(client.latency) },
  ]} />`;

function stages(write) {
  const values = STAGES.map(([name, title]) => ({ title, millis: write[`${name}_millis`] }));
  const longest = Math.max(...values.map((stage) => stage.millis));
  const text = values.filter((stage) => stage.millis > 0).map((stage) => `${stage.title} ${millis(stage.millis)}`).join(', ');
  return html`${text}<div class="stages" aria-hidden="true">${values.map((stage) => html`
    <i class=${stage.millis === longest ? 'longest' : null} style=${{ width: `${(100 * stage.millis) / Math.max(1, write.total_millis)}%` }}></i>`)}</div>`;
}
