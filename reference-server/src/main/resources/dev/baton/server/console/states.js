/**
 * Interprets the state changes in the `trends` response. This file has no access to the page, so tests can run it
 * alone.
 */

/** A gap in writes or a change belongs to an event that is at most this far away. */
const NEAR_MILLIS = 5000;
const ABSENT = ['lost', 'election', 'synchronization'];

/** Returns the changes of all members, oldest first. Within a millisecond, a leader begins before its followers. */
const changesOf = (trends) =>
  trends.members
    .flatMap(({ id, changes }) => changes.map((change) => ({ id, ...change })))
    .sort((a, b) => a.time - b.time || (b.state === 'leading') - (a.state === 'leading'));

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

/**
 * Returns the states of each member over time, and the gaps in writes. Clients can write while a member leads, and a
 * majority of the voters is not known to be absent. Apache ZooKeeper members report nothing about themselves.
 */
function replay(trends, voters, self, now) {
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
  for (const { id, state, time, leader: followed } of changesOf(trends)) {
    if (id === self && state === 'following' && leader !== followed) {
      // A former leader may have lost the others only because it was cut off.
      const led = tracks.get(self)?.findLast((part) => part.state === 'leading');
      [...tracks]
        .filter(([, track]) => track.at(-1).state === 'lost' && track.at(-1).from <= led?.to)
        .forEach(([other]) => enter(other, 'unknown', time));
    }
    if (state === 'leading' || state === 'following') {
      leader = followed;
      enter(leader, 'leading', time);
    }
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

/** Marks the time in which a member still followed a leader that was already lost. */
function waitingIn(gap, part) {
  const waits = gap && part.state === 'following' && part.from < gap.from && part.to > gap.from;
  return waits
    ? [
        { ...part, to: gap.from },
        { state: 'stalled', from: gap.from, to: Math.min(part.to, gap.to) },
        ...(part.to > gap.to ? [{ ...part, from: gap.to }] : []),
      ]
    : [part];
}

/**
 * Returns what happened around a moment: the gap in writes or null, the time to show, and the states of each member in
 * it. Returns null if this member no longer has its states from that time.
 */
export function failOver(trends, { ids, voters, self }, moment) {
  const { tracks, gaps } = replay(trends, voters, self, trends.now);
  if (!(self === null ? [...tracks.values()] : [tracks.get(self)]).some((track) => track?.[0].from <= moment)) {
    return null;
  }
  const distance = (gap) => Math.max(gap.from - moment, moment - gap.to, 0);
  const gap = gaps.filter((one) => distance(one) <= NEAR_MILLIS).sort((a, b) => distance(a) - distance(b))[0] ?? null;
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
  const visible = (id) =>
    (tracks.get(id) ?? [])
      .flatMap((part) => waitingIn(gap, part))
      .filter((part) => part.to > begin && part.from < end && part.state !== 'unknown');
  return { gap, from, begin, end, tracks: ids.map((id) => ({ id, parts: visible(id) })) };
}
