package dev.baton.server.zab.election;

import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.ElectionSettings.EmptyStart;
import dev.baton.server.zab.election.WaitReason.Cause;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the votes that {@link Election} has counted may elect their candidate. A quorum is not enough if its
 * members may lack data that another voter has.
 */
final class ElectionPolicy {
    /**
     * The count for one candidate, and what this member knows about the voters' data.
     *
     * @param supporters the voters that have cast the vote
     * @param withLostData the voters that have less data than they once had
     * @param unheard the voters that this member, having just started, is still waiting to hear from
     * @param candidateHasData whether the candidate has a transaction or was ever part of an ensemble
     * @param dataHeard whether any voter has named a candidate with data since this member started
     * @param forced whether an operator has decided to continue without the data of missing voters
     */
    record Tally(
            QuorumVerifier quorum,
            SortedSet<Long> supporters,
            SortedSet<Long> withLostData,
            SortedSet<Long> unheard,
            boolean candidateHasData,
            boolean dataHeard,
            boolean forced) {}

    private ElectionPolicy() {}

    /** Returns why a member must wait although a quorum agrees, or null if no quorum agrees or it need not wait. */
    static @Nullable WaitReason waitReason(Tally tally, EmptyStart emptyStart) {
        SortedSet<Long> missing = missing(tally.quorum(), tally.supporters());
        if (!tally.quorum().isQuorum(tally.supporters()::contains)) {
            boolean oneListAgrees = tally.quorum() instanceof JointQuorum both
                    && (both.present().isQuorum(tally.supporters()::contains)
                            || both.next().isQuorum(tally.supporters()::contains));
            return oneListAgrees ? new WaitReason(Cause.OTHER_LIST, missing) : null;
        }
        Cause cause = tally.forced() ? null : dataAtRisk(tally, emptyStart, missing.isEmpty());
        if (cause != null) {
            return new WaitReason(cause, missing);
        }
        // These voters may be the only ones that know that this whole quorum has lost data.
        return tally.unheard().isEmpty() ? null : new WaitReason(Cause.UNHEARD, tally.unheard());
    }

    private static @Nullable Cause dataAtRisk(Tally tally, EmptyStart emptyStart, boolean unanimous) {
        if (!tally.candidateHasData() && emptyStart == EmptyStart.NEVER) {
            return Cause.MUST_NOT_BEGIN_EMPTY;
        }
        if (!haveAllWrites(tally.quorum(), tally.supporters(), tally.withLostData())) {
            return Cause.LOST_DATA;
        }
        if (tally.candidateHasData() || unanimous) {
            return null;
        }
        if (emptyStart == EmptyStart.ALL_VOTERS) {
            return Cause.NEW_ENSEMBLE;
        }
        // Members that never had data have not lost any, for example when one server grows to three.
        return tally.dataHeard() ? Cause.DATA_ELSEWHERE : null;
    }

    /**
     * Returns whether a candidate with these supporters has every acknowledged write that still exists.
     *
     * <p>Each such write was stored on a quorum, so a quorum that has lost nothing still has it. Otherwise the write may
     * survive on any single voter. No voter supports a candidate whose history is behind its own, so a candidate
     * supported by all voters has the latest remaining history.
     */
    static boolean haveAllWrites(QuorumVerifier quorum, SortedSet<Long> supporters, SortedSet<Long> withLostData) {
        return quorum.isQuorum(voter -> supporters.contains(voter) && !withLostData.contains(voter))
                || missing(quorum, supporters).isEmpty();
    }

    /**
     * Returns the voters that are not among a candidate's supporters. Voters with zero weight are left out: no commit
     * depends on them, and they could not be elected even with the latest history.
     */
    static SortedSet<Long> missing(QuorumVerifier quorum, SortedSet<Long> supporters) {
        return quorum.voters(voter -> quorum.weight(voter) != 0 && !supporters.contains(voter));
    }
}
