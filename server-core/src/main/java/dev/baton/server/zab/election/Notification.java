package dev.baton.server.zab.election;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.identity.EnsembleId;
import org.jspecify.annotations.Nullable;

/**
 * A message between members during and after an election.
 *
 * @param state the sender's present role
 * @param vote its current vote
 * @param version format of the message. Version 1 added the epochs of settled votes, and version 2 added the
 *     configuration
 * @param config the sender's last seen configuration, empty if the format has none
 * @param inForce the list of members in force with its version, if each member has a separate list in {@code config};
 *     else empty
 * @param ensemble which ensemble the history behind the vote belongs to; members of Apache ZooKeeper do not send it
 * @param report what the sender knows about the histories of voters; null from members that report nothing
 */
public record Notification(
        PeerState state,
        Vote vote,
        int version,
        String config,
        String inForce,
        EnsembleId ensemble,
        @Nullable HistoryReport report) {
    /** The version that Baton sends. */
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
     * none, or if it has a form that only Apache ZooKeeper supports.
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

    /** Returns a copy from a member whose file has another list than the one in force. */
    public Notification withLists(String ofFile, String listInForce) {
        return new Notification(state, vote, version, ofFile, listInForce, ensemble, report);
    }

    /** Returns a copy with a report about the histories of voters. */
    public Notification with(HistoryReport known) {
        return new Notification(state, vote, version, config, inForce, ensemble, known);
    }

    @Override
    public String toString() {
        return state + " " + vote;
    }
}
