package dev.baton.simulation.run;

import java.util.Locale;

/**
 * Selects whether the simulated servers give Baton's or Apache ZooKeeper's guarantees. Clients, workloads and faults
 * are the same in both modes.
 */
public enum Mode {
    /** The servers behave as in production. */
    BATON,
    /**
     * The servers give only the guarantees of Apache ZooKeeper: a leader answers a sync without a quorum, and learns
     * that a session is active only from the replies to its regular pings. Session timeouts are often shorter than the
     * time that a deposed leader keeps running, and many runs use observer masters.
     */
    APACHE;

    /** Parses the name of a mode as it appears on the command line. */
    public static Mode parse(String name) {
        for (Mode mode : values()) {
            if (mode.toString().equals(name)) {
                return mode;
            }
        }
        throw new IllegalArgumentException("unknown mode '" + name + "': expected baton or apache");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
