package dev.baton.server.zab.election;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.identity.EnsembleId;
import org.jspecify.annotations.Nullable;

/**
 * A message between members during and after an election.
 *
 * @param state the sender's current role
 * @param vote its current vote
 * @param version the message format. Version 1 added the epoch to settled votes, and version 2 added the configuration
 * @param config the last configuration that the sender has seen, or empty if the format has none
 * @param inForce the active member list with its version, if {@code config} holds the list from the sender's own file;
 *     otherwise empty
 * @param ownList a list with the sender's entry if {@code config} has none, or else empty. Members that do not list the
 *     sender need its address if they elect it
 * @param ensemble the ensemble that the candidate's history belongs to; Apache ZooKeeper members do not send it
 * @param report what the sender knows about the voters' histories, or null if it reports nothing
 */
public record Notification(
        PeerState state,
        Vote vote,
        int version,
        String config,
        String inForce,
        String ownList,
        EnsembleId ensemble,
        @Nullable HistoryReport report) {
    /** The notification format version that Baton sends. */
    public static final int VERSION = 2;

    public Notification(PeerState state, Vote vote, String config) {
        this(state, vote, VERSION, config);
    }

    /** Creates a notification that does not name an ensemble. */
    public Notification(PeerState state, Vote vote, int version, String config) {
        this(state, vote, version, config, "", "", EnsembleId.NONE, null);
    }

    /**
     * Reads the configuration that another member has sent in a notification or in NEWLEADER. Returns null if there is
     * none, or if it uses syntax that only Apache ZooKeeper supports.
     */
    public static @Nullable EnsembleConfig parseConfig(String text) {
        try {
            return text.isEmpty() ? null : EnsembleConfig.parse(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns a member list that contains the sender's own entry, unless an Apache ZooKeeper member has none. */
    public String listWithSender() {
        return ownList.isEmpty() ? config : ownList;
    }

    /** Returns whether this notification only reports the voters' marks, and says nothing about the sender's role. */
    public boolean isReportOnly() {
        return state != PeerState.LOOKING && !vote.hasCandidate();
    }

    /**
     * Returns whether another member follows or is the same leader as the sender. They may have joined in different
     * elections, so only the leader and its epoch are compared. Notifications of format version 0 lack that epoch.
     */
    boolean hasSameLeaderAs(Notification other) {
        boolean epochKnown = (version == 0) == (other.version == 0);
        return other.state != PeerState.LOOKING
                && vote.leader() == other.vote.leader()
                && (!epochKnown || vote.peerEpoch() == other.vote.peerEpoch());
    }

    /** Returns a copy with a list that contains the sender's entry. */
    public Notification withOwnList(String list) {
        return new Notification(state, vote, version, config, inForce, list, ensemble, report);
    }

    /** Returns a copy that names the sender's ensemble. */
    public Notification of(EnsembleId known) {
        return new Notification(state, vote, version, config, inForce, ownList, known, report);
    }

    /** Returns a copy with the member list from the sender's file and the active list. */
    public Notification withLists(String ofFile, String listInForce) {
        return new Notification(state, vote, version, ofFile, listInForce, ownList, ensemble, report);
    }

    /** Returns a copy that includes a report on the voters' histories. */
    public Notification with(HistoryReport known) {
        return new Notification(state, vote, version, config, inForce, ownList, ensemble, known);
    }

    @Override
    public String toString() {
        return state + " " + vote;
    }
}
