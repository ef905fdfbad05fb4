/** Shows the members and their addresses, and transfers leadership. */

import { Command, Table, html } from '../components.js';
import { ChangeButton } from '../confirmation.js';
import { counted, word } from '../format.js';
import { usePage } from '../pages.js';
import { MemberState } from '../presence.js';

const COLUMNS = [
  { title: 'Member', cell: (member) => member.id, sort: (member) => member.id },
  { title: 'State', wide: true, cell: (member) => html`<${MemberState} member=${member.presence} />` },
  { title: 'Client address', cell: (member) => member.clients || '–' },
  { title: 'Quorum address', cell: (member) => member.quorum ?? '–' },
  { title: 'Election address', cell: (member) => member.election ?? '–' },
  {
    title: '',
    number: true,
    cell: (member) => member.role ?? (member.canLead && html`<${LeadButton} member=${member} />`),
  },
];

export async function load({ api, ensemble }) {
  const [view, members] = await Promise.all([api.read('voting_view'), api.read('members')]);
  const own = {
    id: members.self,
    self: true,
    voter: members.self_voter,
    address: members.self_address,
    reachable: true,
    problem: members.ready ? null : 'not serving clients',
    conditions: members.self_conditions,
  };
  const all = members.self === null ? members.members : [own, ...members.members];
  const voters = Object.entries(view.current_config).map(([key, member]) => {
    const id = Number(key);
    const presence = all.find((one) => one.id === id) ?? { reachable: null };
    return {
      id,
      presence,
      role: id === members.leader && presence.reachable ? 'leader' : null,
      // An Apache ZooKeeper member can become the leader only through an election.
      canLead: ensemble.supports('move_leader') && !presence.probe?.version?.startsWith('zookeeper'),
      quorum: member.server_addresses.join(', '),
      election: member.election_addresses.join(', '),
      clients: member.client_address,
    };
  });
  // `baton console` reports a member's client address, and a server its quorum address.
  const address = members.self === null ? 'clients' : 'quorum';
  const observers = all
    .filter((member) => !member.voter)
    .map((presence) => ({ id: presence.id, presence, role: 'observer', [address]: presence.address }));
  return { voters, observers };
}

export function View({ voters, observers }) {
  const { ensemble } = usePage();
  return html`
    <h1>Members</h1>
    <p class="quiet">${counted(voters.length, 'voter')}, ${counted(observers.length, 'observer')}.</p>
    <${Table} rows=${[...voters, ...observers]} columns=${COLUMNS} />
    <h2>Add, replace or remove a member</h2>
    <p>
      Change one member at a time. These commands check that a new member has caught up,${' '}
      and refuse any change that would leave no failure tolerance.
    </p>
    <${Command} text=${ensemble.shell("member add 'server.4=host:2888:3888;2181'")} />
    <${Command} text=${ensemble.shell("member replace 2 'server.4=host:2888:3888;2181'")} />
    <${Command} text=${ensemble.shell('member remove 4')} />`;
}

function LeadButton({ member }) {
  const { ensemble } = usePage();
  const question = () => transfer(ensemble, member);
  return html`<${ChangeButton} disabled=${!member.presence.reachable} question=${question}>Make leader…<//>`;
}

const transfer = (ensemble, member) => ({
  title: `Make member ${member.id} the leader?`,
  consequences: 'Writes pause briefly. Clients keep their sessions, and no acknowledged write is lost.',
  shell: ensemble.adminShell(`leader move ${word(member.id)}`),
  command: { name: 'move_leader', parameters: { to: member.id } },
});
