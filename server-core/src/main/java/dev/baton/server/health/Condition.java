package dev.baton.server.health;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A health condition that a member reports about itself, such as a nearly full disk. The order of the constants is part of
 * the quorum protocol.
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
    NO_CLIENTS,

    /** The member knows that another one is running, but cannot connect to it: TCP, TLS or the login fails. */
    LINK_FAILING,

    /** One of the member's TLS certificates is due for renewal. */
    CERTIFICATE_EXPIRING,

    /** One of the member's TLS certificates has expired. */
    CERTIFICATE_EXPIRED,

    /** The member keeps refusing clients that have seen a later zxid than it has, as after a loss of its data. */
    CLIENTS_AHEAD,

    /** The member cannot use its changed TLS files, and has the previous ones only until it restarts. */
    CERTIFICATE_REJECTED,

    /** Within the last minute, the member has refused a client that lacked the authentication that it requires. */
    CLIENTS_UNAUTHENTICATED,

    // Two conditions for each Limit, in the order of the limits.
    ZNODE_MEMORY_AT_LIMIT,
    ZNODE_MEMORY_NEAR_LIMIT,
    SESSIONS_AT_LIMIT,
    SESSIONS_NEAR_LIMIT,
    CONNECTIONS_AT_LIMIT,
    CONNECTIONS_NEAR_LIMIT,
    FILE_DESCRIPTORS_AT_LIMIT,
    FILE_DESCRIPTORS_NEAR_LIMIT,
    CONNECTIONS_PER_ADDRESS_AT_LIMIT,
    CONNECTIONS_PER_ADDRESS_NEAR_LIMIT,
    TLS_HANDSHAKES_AT_LIMIT,
    TLS_HANDSHAKES_NEAR_LIMIT,
    WATCH_MEMORY_AT_LIMIT,
    WATCH_MEMORY_NEAR_LIMIT,
    EPHEMERALS_PER_SESSION_AT_LIMIT,
    EPHEMERALS_PER_SESSION_NEAR_LIMIT,
    REPLY_MEMORY_AT_LIMIT,
    REPLY_MEMORY_NEAR_LIMIT,
    REQUEST_SIZE_AT_LIMIT,
    REQUEST_SIZE_NEAR_LIMIT,
    QUOTA_AT_LIMIT,
    QUOTA_NEAR_LIMIT;

    private static final List<Condition> ALL = List.of(values());
    private static final int FIRST_OF_LIMITS = ZNODE_MEMORY_AT_LIMIT.ordinal();
    private static final int FIRST_NUMBER_OF_LIMITS = 16;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns all conditions, ordered by number. */
    public static List<Condition> all() {
        return ALL;
    }

    /** Returns the condition that a limit is used up, or has made the member refuse work within the last minute. */
    public static Condition at(Limit limit) {
        return ALL.get(FIRST_OF_LIMITS + 2 * limit.ordinal());
    }

    /** Returns the condition that more than {@link Limit#NEAR_PERCENT} percent of a limit is in use. */
    public static Condition near(Limit limit) {
        return ALL.get(at(limit).ordinal() + 1);
    }

    /** Returns the condition with a {@link #label}, or null if only a later version knows it. */
    public static @Nullable Condition ofLabel(String label) {
        return ALL.stream()
                .filter(condition -> condition.label.equals(label))
                .findFirst()
                .orElse(null);
    }

    /** Returns the number that identifies the condition in the quorum protocol. */
    public int number() {
        return ordinal() < FIRST_OF_LIMITS ? ordinal() : FIRST_NUMBER_OF_LIMITS + ordinal() - FIRST_OF_LIMITS;
    }

    /** Returns the name used in API responses and metrics, for example {@code disk-low}. */
    public String label() {
        return label;
    }
}
