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

    /** Returns whether this vote names a member. */
    public boolean hasCandidate() {
        return leader != NOBODY;
    }

    /** Returns whether the candidate has a transaction or was ever part of an ensemble. */
    public boolean hasData() {
        return zxid > Zxid.NONE || peerEpoch > 0;
    }

    /** Returns whether this vote has the later history, comparing the epoch and then the zxid. */
    public boolean isAheadOf(Vote other) {
        return peerEpoch != other.peerEpoch ? peerEpoch > other.peerEpoch : zxid > other.zxid;
    }

    /** Returns whether this vote has the later history, or the same one and the higher server ID. Rounds are ignored. */
    public boolean beats(Vote other) {
        return isAheadOf(other) || !other.isAheadOf(this) && leader > other.leader;
    }

    /** Returns whether a member that has cast {@code other} can only have cast this vote afterwards. */
    public boolean supersedes(Vote other) {
        return round == other.round ? leader != other.leader && beats(other) : round > other.round;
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
