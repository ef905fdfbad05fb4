package dev.baton.server.health;

import java.util.Locale;

/** Something that a member reports about itself. The order of the constants is part of the quorum protocol. */
public enum Condition {
    /** The disk that holds the snapshots or the transaction log has less than 10% free space. */
    DISK_LOW,
    /** A sync of the transaction log was slow within the last minute, or syncs have been sluggish for minutes. */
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
