/** Says in short sentences how the ensemble is. This file has no access to the page, so tests can run it alone. */

const RECENT_MILLIS = 60_000;
const DISK_FULL = 0.9;

/**
 * Returns what an operator should know, the most important finding first. There is always at least one.
 * @param members answer to the command `members`, or null for a standalone server. `self` is null for `baton console`
 * @param limits answer to the command `limits`, or null
 * @param events list from the command `events`
 * @param serving whether this server answers clients
 * @returns {{severity: 'good'|'warning'|'error', sentence: string, detail: string}[]}
 */
export function findings({ members, limits, events, serving, now = Date.now() }) {
  if (!serving) {
    return [{
      severity: 'error',
      sentence: members?.self === null ? 'Clients cannot write, or they wait long.' : 'This member does not serve clients.',
      detail: members ? problems(members.members) || 'It looks for a leader.' : 'The server is starting.',
    }];
  }
  const found = [members && missingMembers(members), slowDisk(events, now), fullDisk(limits)].filter(Boolean);
  return found.length > 0 ? found : [allWell(members)];
}

function allWell(members) {
  if (!members) {
    return {
      severity: 'good',
      sentence: 'Fine. This is a standalone server.',
      detail: 'If it fails, no other server replaces it.',
    };
  }
  const { votes, spare } = quorum(members);
  return {
    severity: 'good',
    sentence: spare > 0 ? `Fine. ${count(spare)} may fail.` : 'All members work, but none of them may fail.',
    detail: `${votes} of ${votes} voters are reachable.`,
  };
}

function missingMembers(members) {
  const lost = members.members.filter((member) => !member.reachable).map(nameOf);
  if (lost.length === 0) {
    return null;
  }
  const { spare } = quorum(members);
  return {
    severity: 'warning',
    sentence: `${lost.length === 1 ? 'Member' : 'Members'} ${lost.join(' and ')} ${lost.length === 1 ? 'is' : 'are'} missing. `
      + (spare > 0 ? `${spare === 1 ? 'One' : spare} more may fail.` : 'No other member may fail.'),
    detail: problems(members.members),
  };
}

/** Returns the number of votes, and how many of the present voters may fail. A member does not list itself. */
function quorum({ self, self_voter: isVoter = true, members }) {
  const own = self !== null && isVoter ? 1 : 0;
  const voters = members.filter((member) => member.voter);
  const votes = voters.length + own;
  const present = voters.filter((member) => member.reachable).length + own;
  return { votes, spare: present - (Math.floor(votes / 2) + 1) };
}

/** Returns the number of a member, or its address if the ensemble has not named its members. */
const nameOf = (member) => member.id ?? member.address;

const problems = (members) => members.filter((member) => !member.reachable)
  .map((member) => `Member ${nameOf(member)}: ${member.problem}.`).join(' ');

const count = (number) => (number === 1 ? 'One member' : `${number} members`);

function slowDisk(events, now) {
  const slow = events.findLast((event) =>
    ['disk-stalled', 'slow-sync'].includes(event.event) && now - event.until < RECENT_MILLIS);
  return slow && { severity: 'warning', sentence: 'Writes wait for the disk of this member.', detail: slow.text };
}

function fullDisk(limits) {
  const disk = limits?.limits.find((limit) =>
    limit.limit.startsWith('data') && limit.max && limit.used / limit.max > DISK_FULL);
  return disk && {
    severity: 'warning',
    sentence: 'A disk of this member is nearly full.',
    detail: `${disk.limit.replace(' bytes', '')}: ${Math.round((100 * disk.used) / disk.max)} % in use.`,
  };
}
