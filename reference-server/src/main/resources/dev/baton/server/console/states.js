/**
 * Interprets the state changes in the `trends` response. This file has no access to the page, so tests can run it
 * alone.
 */

/** A gap in writes or a change belongs to an event that is at most this far away. */
const NEAR_MILLIS = 5000;

/** Members react to the same event within this time, as far as their clocks tell. */
const SKEW_MILLIS = 1000;
const ABSENT = ['lost', 'election', 'synchronization'];
const SERVING = ['following', 'leading'];

/** Within a millisecond, a loss precedes its consequences, and a leader begins before its followers. */
const rankOf = ({ state }) => ({ lost: 0, leading: 1 })[state] ?? 2;

/** Returns the changes of all members, oldest first. */
const changesOf = (trends) =>
  trends.members
    .flatMap(({ id, changes }) => changes.map((change) => ({ id, ...change })))
    .sort((a, b) => a.time - b.time || rankOf(a) - rankOf(b));

/**
 * Returns the disconnects and reconnects of other members that the leader has reported to this follower. `current`
 * marks those from its current leader.
 */
export function toldByLeader(trends, self) {
  const told = [];
  let own = null;
  for (const change of changesOf(trends)) {
    if (change.id === self) {
      own = change;
    } else if (own?.state === 'following' && own.leader !== change.id && ['lost', 'returned'].includes(change.state)) {
      told.push({ ...change, under: own });
    }
  }
  return told.map(({ under, ...change }) => ({ ...change, current: under === own }));
}

/** Returns whether a member was not running at a moment, or had only just resumed. */
const isUnseen = (unseen, moment) => unseen.some(({ from, to }) => from <= moment && moment <= to + SKEW_MILLIS);

/**
 * Returns the states of each member over time, and the gaps in writes. Clients can write while a member leads, and a
 * majority of the voters is not known to be absent. Apache ZooKeeper members report nothing about themselves.
 * A gap is `local` if the leader kept its role while this member left it, so the others may have gone on.
 */
function replay(trends, voters, { self, unseen }) {
  const { now } = trends;
  const tracks = new Map();
  const gaps = [];
  const stateOf = (id) => tracks.get(id)?.at(-1).state;
  const enter = (id, state, from) => {
    if (stateOf(id) !== state) {
      const track = tracks.get(id) ?? [];
      tracks.set(id, [
        ...track.slice(0, -1),
        ...track.slice(-1).map((last) => ({ ...last, to: from })),
        { state, from, to: now },
      ]);
    }
  };
  let leader = null;
  let hasSteppedDown = false;
  const beginTerm = (successor, time) => {
    for (const [id, track] of tracks) {
      const { state, from } = track.at(-1);
      if (SERVING.includes(state) && from < time - SKEW_MILLIS) {
        // It has reported nothing since the previous term, so it may have died with its leader.
        enter(id, 'unknown', gaps.at(-1)?.open ? Math.max(from, gaps.at(-1).from) : time);
      } else if (state === 'lost' && leader === self && successor !== self) {
        // A former leader may have lost the others only because it was cut off.
        enter(id, 'unknown', time);
      }
    }
    leader = successor;
    hasSteppedDown = false;
  };
  for (const { id, state, time, leader: followed } of changesOf(trends)) {
    if (state === 'lost' && stateOf(self) === 'unknown' && isUnseen(unseen, time)) {
      continue; // This member has resumed in a term that is over, and has found its old connections closed.
    }
    if (SERVING.includes(state)) {
      if (followed !== leader || hasSteppedDown) {
        beginTerm(followed, time);
      } else if (stateOf(leader) === 'lost') {
        gaps.at(-1).local = true;
      }
      enter(leader, 'leading', time);
    }
    hasSteppedDown ||= id === leader && ['election', 'synchronization'].includes(state);
    if (state !== 'returned') {
      enter(id, state, time);
    } else if (stateOf(id) === 'lost') {
      enter(id, id === leader ? 'leading' : 'following', time);
    }
    const writable =
      stateOf(leader) === 'leading' &&
      2 * voters.filter((voter) => !ABSENT.includes(stateOf(voter))).length > voters.length;
    if (!writable && !gaps.at(-1)?.open) {
      gaps.push({ from: time, to: now, open: true });
    } else if (writable && gaps.at(-1)?.open) {
      Object.assign(gaps.at(-1), { to: time, open: false });
    }
  }
  return { tracks, gaps };
}

/**
 * Returns whether this member saw a gap begin. The reports that it receives afterwards do not tell, because a member
 * that dies reports nothing.
 */
function isWitnessed(gap, own, unseen) {
  const served = (part) => SERVING.includes(part.state) && part.from <= gap.from && gap.from <= part.to + SKEW_MILLIS;
  return !gap.local && own.some(served) && !isUnseen(unseen, gap.from);
}

const overlapOf = (part, period) => Math.min(part.to, period.to) - Math.max(part.from, period.from);

/** Gives another state to the time within a period, in the parts that are `affected`. */
function overlay(parts, period, state, affected) {
  const split = (part) =>
    [
      { ...part, to: period.from },
      { state, from: Math.max(part.from, period.from), to: Math.min(part.to, period.to) },
      { ...part, from: period.to, continued: state === 'unknown' },
    ].filter(({ from, to }) => from < to);
  return parts.flatMap((part) => (overlapOf(part, period) > 0 && affected(part) ? split(part) : [part]));
}

/** Returns a member's states as far as this member knows them. */
function knownParts(track, gap, own, unseen) {
  let parts = track;
  if (gap) {
    // The member still followed a leader that was already lost.
    parts = overlay(parts, gap, 'stalled', (part) => part.state === 'following' && part.from < gap.from);
  }
  // Without a leader, nobody tells this member that another one has died.
  for (const election of own.filter((part) => part.state === 'election')) {
    const isOutdated = (part) => !ABSENT.includes(part.state) && overlapOf(part, election) > SKEW_MILLIS;
    parts = overlay(parts, election, 'unknown', isOutdated);
  }
  parts = unseen.reduce((known, period) => overlay(known, period, 'unknown', () => true), parts);
  // Adjacent unknown parts become one.
  const starts = parts.filter((part, i) => part.state !== 'unknown' || parts[i - 1]?.state !== 'unknown');
  // A member that is first seen as lost may have been lost for much longer.
  const isUndated = (part, i) => part.state === 'lost' && starts[i - 1]?.state === 'unknown';
  return starts.map((part, i) => ({
    ...part,
    continued: part.continued || isUndated(part, i),
    to: starts[i + 1]?.from ?? parts.at(-1).to,
  }));
}

/**
 * Returns what happened around a moment: whether the member `self` has `seen` it, the gap in writes or null, the time
 * to show, and the states of each member in it. Returns null if this member no longer has its states from that time.
 */
export function failOver(trends, { ids, voters, self: serving }, moment) {
  // With `baton console`, only the response tells whose view this is. Older servers do not report what they missed.
  const { id: self = serving, unseen = [] } = trends.members.find((member) => member.unseen?.length) ?? {};
  const { tracks, gaps } = replay(trends, voters, { self, unseen });
  const own = tracks.get(self) ?? [];
  if (!(self === null ? [...tracks.values()] : [own]).some((track) => track[0]?.from <= moment)) {
    return null;
  }
  const distance = (period) => Math.max(period.from - moment, moment - period.to, 0);
  const isNear = (period) => distance(period) <= NEAR_MILLIS;
  const [nearest] = gaps.filter(isNear).sort((a, b) => distance(a) - distance(b));
  const seen = nearest ? isWitnessed(nearest, own, unseen) : !unseen.some(isNear);
  const gap = seen && nearest ? nearest : null;
  const [first, last] = gap
    ? [gap.from, gap.to + Math.max(500, gap.to - gap.from)]
    : [moment - NEAR_MILLIS, moment + NEAR_MILLIS];
  const times = [...tracks.values()]
    .flat()
    .map((part) => part.from)
    .filter((time) => time >= first && time <= last);
  const from = gap?.from ?? Math.min(moment, ...times);
  const to = Math.max(gap?.to ?? moment, ...times);
  const margin = to - from < 10 && !gap ? 500 : Math.max(5, (to - from) / 6);
  const [begin, end] = [from - margin, Math.min(trends.now, to + margin)];
  const visible = (id) => {
    const track = tracks.get(id) ?? [];
    const whole = [{ state: 'unknown', from: 0, to: track[0]?.from ?? end }, ...track];
    // After a local gap, the leader may also have been re-elected, and its report may still be on its way.
    const isStale = (part) => part.state === 'following' && part.from < nearest.from;
    const current = nearest?.local ? overlay(whole, { from: nearest.from, to: trends.now }, 'unknown', isStale) : whole;
    return knownParts(current, gap, own, unseen).filter((part) => part.to > begin && part.from < end);
  };
  return { self, seen, gap, from, begin, end, tracks: ids.map((id) => ({ id, parts: visible(id) })) };
}
