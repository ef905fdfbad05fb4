package dev.baton.server.stats;

import java.util.Collections;
import java.util.SortedMap;

/**
 * The durations of the protocol steps on a member.
 *
 * @param election the time from starting to look for a leader until leading or following
 * @param unavailable the time without a leader that serves a quorum
 * @param leaderUnavailable like {@code unavailable}, but recorded only if this member became the leader
 * @param followerSync the time from receiving the leader's epoch until this follower has caught up
 * @param observerSync like {@code followerSync}, for an observer
 * @param proposal the time from when a transaction is proposed until it reaches this follower, by the two members'
 *     wall clocks
 * @param acks on the leader, the time from a proposal to its acknowledgment, by voter ID
 */
public record MemberTimes(
        Summary election,
        Summary unavailable,
        Summary leaderUnavailable,
        Summary followerSync,
        Summary observerSync,
        Summary proposal,
        SortedMap<Long, Summary> acks) {
    static final MemberTimes NONE = new MemberTimes(
            Summary.NONE,
            Summary.NONE,
            Summary.NONE,
            Summary.NONE,
            Summary.NONE,
            Summary.NONE,
            Collections.emptySortedMap());
}
