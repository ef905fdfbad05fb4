/** Shows the members and their addresses, and transfers leadership. */

import { Command, Table, html } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, word } from '../format.js';

const COLUMNS = [
  { title: 'Member', cell: (member) => member.id, sort: (member) => member.id },
  { title: 'Client address', cell: (member) => member.clients || '–' },
  { title: 'Quorum address', cell: (member) => member.quorum },
  { title: 'Election address', cell: (member) => member.election },
  {
    title: '',
    number: true,
    cell: (member) => (member.leader ? 'leader' : member.canLead && html`<${LeadButton} member=${member} />`),
  },
];

export async function load({ api, ensemble }) {
  const [view, members] = await Promise.all([api.read('voting_view'), api.read('members')]);
  const other = (id) => members.members.find((member) => member.id === Number(id));
  const voters = Object.entries(view.current_config).map(([id, member]) => ({
    id: Number(id),
    // An Apache ZooKeeper member can become the leader only through an election.
    canLead: ensemble.supports('move_leader') && !other(id)?.probe?.version?.startsWith('zookeeper'),
    quorum: member.server_addresses.join(', '),
    election: member.election_addresses.join(', '),
    clients: member.client_address,
    leader: Number(id) === members.leader,
    reachable: Number(id) === members.self || other(id)?.reachable,
  }));
  return { voters, observers: members.members.filter((member) => !member.voter) };
}

export const View = ({ voters, observers }) => html`
  <h1>Members</h1>
  <p class="quiet">${counted(voters.length, 'voter')}, ${counted(observers.length, 'observer')}.</p>
  <${Table} rows=${voters} columns=${COLUMNS} />
  <h2>Add, replace or remove a member</h2>
  <p>
    Change one member at a time. These commands check that a new member has caught up,${' '}
    and refuse any change that would leave no failure tolerance.
  </p>
  <${Command} text="baton member add 'server.4=host:2888:3888;2181'" />
  <${Command} text="baton member replace 2 'server.4=host:2888:3888;2181'" />
  <${Command} text="baton member remove 4" />`;

const LeadButton = ({ member }) => html`
  <${ChangeButton} disabled=${!member.reachable} question=${() => transfer(member)}>Make leader…<//>`;

const transfer = (member) => ({
  title: `Make member ${member.id} the leader?`,
  consequences: 'Writes pause briefly. Clients keep their sessions, and no acknowledged write is lost.',
  shell: `baton leader move ${word(member.id)}`,
  command: { name: 'move_leader', parameters: { to: member.id } },
});
