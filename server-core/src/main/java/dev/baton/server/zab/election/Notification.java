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
 * @param ensemble the ensemble that the candidate's history belongs to; Apache ZooKeeper members do not send it
 * @param report what the sender knows about the voters' histories, or null if it reports nothing
 */
public record Notification(
        PeerState state,
        Vote vote,
        int version,
        String config,
        String inForce,
        EnsembleId ensemble,
        @Nullable HistoryReport report) {
    /** The notification format version that Baton sends. */
    public static final int VERSION = 2;

    public Notification(PeerState state, Vote vote, String config) {
        this(state, vote, VERSION, config);
    }

    /** Creates a notification that does not name an ensemble. */
    public Notification(PeerState state, Vote vote, int version, String config) {
        this(state, vote, version, config, "", EnsembleId.NONE, null);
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

    /** Returns a copy that names the sender's ensemble. */
    public Notification of(EnsembleId known) {
        return new Notification(state, vote, version, config, inForce, known, report);
    }

    /** Returns a copy with the member list from the sender's file and the active list. */
    public Notification withLists(String ofFile, String listInForce) {
        return new Notification(state, vote, version, ofFile, listInForce, ensemble, report);
    }

    /** Returns a copy that includes a report on the voters' histories. */
    public Notification with(HistoryReport known) {
        return new Notification(state, vote, version, config, inForce, ensemble, known);
    }

    @Override
    public String toString() {
        return state + " " + vote;
    }
}
