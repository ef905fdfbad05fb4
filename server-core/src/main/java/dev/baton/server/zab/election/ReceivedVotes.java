package dev.baton.server.zab.election;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps the last notification of each voter. */
final class ReceivedVotes {
    private final SortedMap<Long, Notification> latest = new TreeMap<>();

    void clear() {
        latest.clear();
    }

    boolean isEmpty() {
        return latest.isEmpty();
    }

    void put(long voter, Notification notification) {
        latest.put(voter, notification);
    }

    void remove(long voter) {
        latest.remove(voter);
    }

    /** Replaces the stored notification of a voter. Does nothing if there is none yet. */
    void replace(long voter, Notification notification) {
        latest.replace(voter, notification);
    }

    @Nullable
    Notification of(long voter) {
        return latest.get(voter);
    }

    /** Returns whether a voter's latest vote matches the one in {@code wanted}. */
    boolean hasGiven(long voter, Notification wanted) {
        Notification given = latest.get(voter);
        return given != null && same(given, wanted);
    }

    /**
     * Returns whether the member that others report as their leader confirms that it is leading. Its followers may not
     * have noticed yet that it has stopped.
     */
    boolean leaderConfirms(long leader) {
        Notification given = latest.get(leader);
        return given != null && given.state() == PeerState.LEADING;
    }

    /**
     * Returns whether two members cast the same vote. If either is still looking for a leader, all fields must match.
     * Members that already have a leader may have joined at different times, and so have different rounds and zxids;
     * for them, only the leader and its epoch are compared. Notifications of format version 0 lack that epoch.
     */
    static boolean same(Notification a, Notification b) {
        Vote x = a.vote();
        Vote y = b.vote();
        if (a.state() == PeerState.LOOKING || b.state() == PeerState.LOOKING) {
            return x.equals(y);
        }
        boolean epochKnown = (a.version() == 0) == (b.version() == 0);
        return x.leader() == y.leader() && (!epochKnown || x.peerEpoch() == y.peerEpoch());
    }
}
