package dev.baton.server.health;

import java.util.Locale;

/** Whether a member takes part in the ensemble. The order of the constants is part of the quorum protocol. */
public enum Presence {
    /**
     * There is no recent evidence of whether the member is up. An open connection is not evidence, because it stays
     * open when the peer hangs.
     */
    UNKNOWN,
    /** The member is synchronized with the leader, and has been heard from recently. */
    SERVING,
    /** The member is connected, and is still catching up. */
    JOINING,
    /**
     * The member has recently sent a message, but the reporting member has no leader and so cannot tell whether it is
     * serving.
     */
    ANSWERING,
    /** The member is not responding, or is not serving. */
    MISSING;

    /** Returns the name used in API responses. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
