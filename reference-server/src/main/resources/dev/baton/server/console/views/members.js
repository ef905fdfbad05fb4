/** Shows the members and their addresses, and transfers leadership. */

import { read } from '../api.js';
import { Command, Table, html } from '../components.js';
import { supports } from '../ensemble.js';
import { counted } from '../format.js';
import { confirmChange } from '../identity.js';

export async function load() {
  const [view, members] = await Promise.all([read('voting_view'), read('members')]);
  const voters = Object.entries(view.current_config).map(([id, member]) => ({
    id: Number(id),
    // An Apache ZooKeeper member can become the leader only through an election.
    canLead: supports('move_leader') && !members.members.find((other) => other.id === Number(id))?.version?.startsWith('zookeeper'),
    quorum: member.server_addresses.join(', '),
    election: member.election_addresses.join(', '),
    clients: member.client_address,
    leader: Number(id) === members.leader,
    reachable: Number(id) === members.self || members.members.find((other) => other.id === Number(id))?.reachable,
  }));
  return { voters, observers: members.members.filter((member) => !member.voter) };
}

export const View = ({ voters, observers, reload }) => html`
  <h1>Members</h1>
  <p class="quiet">${counted(voters.length, 'voter')}, ${counted(observers.length, 'observer')}.</p>
  <${Table} rows=${voters} columns=${[
    { title: 'Member', cell: (member) => member.id, sort: (member) => member.id },
    { title: 'Client address', cell: (member) => member.clients || '–' },
    { title: 'Quorum address', cell: (member) => member.quorum },
    { title: 'Election address', cell: (member) => member.election },
    { title: '', number: true, cell: (member) => (member.leader ? 'leader' : member.canLead && html`
      <button type="button" disabled=${!member.reachable} onClick=${() => lead(member, reload)}>Make leader…</button>`) },
  ]} />
  <h2>Add, replace or remove a member</h2>
  <p>Change one member at a time. These commands check that a new member has caught up, and refuse any change that would leave no failure tolerance.</p>
  <${Command} text="baton member add 'server.4=host:2888:3888;2181'" />
  <${Command} text="baton member replace 2 'server.4=host:2888:3888;2181'" />
  <${Command} text="baton member remove 4" />`;

function lead(member, done) {
  confirmChange({
    title: `Make member ${member.id} the leader?`,
    consequences: 'Writes pause briefly. Clients keep their sessions, and no acknowledged write is lost.',
    shell: `baton leader move ${member.id}`,
    command: { name: 'move_leader', parameters: { to: member.id } },
    done,
  });
}
