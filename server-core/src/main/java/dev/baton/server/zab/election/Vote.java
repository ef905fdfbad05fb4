package dev.baton.server.zab.election;

import dev.baton.server.zab.log.Zxid;

/**
 * A vote for a leader, with the data that members use to compare candidates.
 *
 * @param leader the candidate's server ID
 * @param zxid the last zxid in the candidate's history
 * @param round the election round, a counter that each member keeps in memory
 * @param peerEpoch the epoch of the candidate's history; in a settled vote, the epoch that the leader established
 */
public record Vote(long leader, long zxid, long round, long peerEpoch) {
    /** The value of the leader, zxid and epoch fields in messages from members that do not vote. */
    public static final long NOBODY = Long.MIN_VALUE;

    /** Returns the placeholder vote sent by a member that does not vote. */
    public static Vote ofNonVoter(long round) {
        return new Vote(NOBODY, NOBODY, round, NOBODY);
    }

    /**
     * Returns whether this vote has the later history, comparing the epoch and then the zxid. The higher server ID
     * breaks a tie. Rounds are ignored.
     */
    public boolean beats(Vote other) {
        if (peerEpoch != other.peerEpoch) {
            return peerEpoch > other.peerEpoch;
        }
        return zxid != other.zxid ? zxid > other.zxid : leader > other.leader;
    }

    public Vote inRound(long newRound) {
        return new Vote(leader, zxid, newRound, peerEpoch);
    }

    public Vote withPeerEpoch(long newEpoch) {
        return new Vote(leader, zxid, round, newEpoch);
    }

    @Override
    public String toString() {
        return leader == NOBODY
                ? "none/r" + round
                : leader + "(" + Zxid.format(zxid) + " e" + peerEpoch + ")/r" + round;
    }
}
