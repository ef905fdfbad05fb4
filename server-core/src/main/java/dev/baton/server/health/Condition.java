package dev.baton.server.health;

import java.util.Locale;

/**
 * A health condition that a member reports about itself, such as a nearly full disk. The order of the constants is part
 * of the quorum protocol.
 */
public enum Condition {
    /** The disk that holds the snapshots or the transaction log has less than 10% free space. */
    DISK_LOW,
    /** An fsync of the transaction log was slow within the last minute, or fsync latency has been high for minutes. */
    DISK_SLOW,
    /** The digest of the data tree differs from another member's. */
    DATA_DIFFERS,
    /**
     * The member still has its role, but has not heard from its leader or, if it is the leader, from enough followers.
     */
    NO_CONTACT,
    /** The member is a leader with {@code leaderServes=no}. This is not a fault. */
    NO_CLIENTS;

    /** Returns the name used in API responses and metrics, for example {@code disk-low}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
