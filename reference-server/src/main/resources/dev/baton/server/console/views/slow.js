/** Shows slow writes by stage, and the clients that send most requests. */

import { read, readIfPossible } from '../api.js';
import { Table, breakable, html, when } from '../components.js';
import { millis, number } from '../format.js';

const STAGES = [['queue', 'queue of the server'], ['leader', 'way to the leader'], ['log', 'disk'], ['quorum', 'other members']];
const CLIENTS_SHOWN = 10;

let previous = { at: 0, received: new Map() };

export async function load() {
  const [{ writes }, connections] = await Promise.all([read('slow'), readIfPossible('connections')]);
  const all = [...(connections?.connections ?? []), ...(connections?.secure_connections ?? [])];
  return { writes, clients: rates(all) };
}

/** Returns the requests of each connection since the last load, by second. */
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

export const View = ({ writes, clients }) => html`
  <h1>Slow and busy</h1>
  <p class="quiet">Writes that took at least a second, the newest first. The longest stage has the colour.</p>
  <${Table} rows=${[...writes].reverse()} empty="No write was slow since the start." columns=${[
    { title: 'When', cell: (write) => when(write.time), sort: (write) => write.time },
    { title: 'Write', wide: true, cell: (write) => [write.operation.toLowerCase(), ' ', breakable(write.path ?? '')], sort: (write) => write.path },
    { title: 'Took', number: true, cell: (write) => millis(write.total_millis), sort: (write) => write.total_millis },
    { title: 'Stages', cell: stages },
    { title: 'Behind', cell: (write) => (write.members_behind.length ? `member ${write.members_behind.join(', ')}` : '–') },
  ]} />
  <h2>Busiest clients of this member</h2>
  <${Table} rows=${clients} empty="No client is connected." columns=${[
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
