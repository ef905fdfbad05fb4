package dev.baton.server.zab.election;

import java.util.SortedSet;

/**
 * Why the ensemble deliberately has no leader yet, although a quorum agrees on one.
 *
 * @param awaited the voters that the member is waiting for
 */
public record WaitReason(Cause cause, SortedSet<Long> awaited) {
    /** Why the agreement of a quorum is not enough. */
    public enum Cause {
        /** The member has just started and has not heard from every voter. This wait times out. */
        UNHEARD,
        /** Too many members of the quorum have lost data. */
        LOST_DATA,
        /** The candidate has no data, but the member has heard of a voter that has some. */
        DATA_ELSEWHERE,
        /** The candidate has no data, and a new ensemble can only be started by all voters together. */
        NEW_ENSEMBLE,
        /** The candidate has no data, and the operator has forbidden the member to start an empty ensemble. */
        MUST_NOT_BEGIN_EMPTY,
        /** The membership is changing, and only one of the old and new member lists has a quorum. */
        OTHER_LIST,
        /** The elected leader has no quorum until some voters have received its history. */
        TRANSFER
    }
}
