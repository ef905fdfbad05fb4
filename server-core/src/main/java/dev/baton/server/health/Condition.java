package dev.baton.server.health;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A health condition that a member reports about itself, such as a nearly full disk.
 *
 * @param number identifies the condition in the quorum protocol
 * @param label the name used in API responses and metrics, for example {@code disk-low}
 */
public record Condition(int number, String label) implements Comparable<Condition> {
    /** The disk that holds the snapshots or the transaction log has less than 10% free space. */
    public static final Condition DISK_LOW = new Condition(0, "disk-low");

    /** An fsync of the transaction log was slow within the last minute, or fsync latency has been high for minutes. */
    public static final Condition DISK_SLOW = new Condition(1, "disk-slow");

    /** The digest of the data tree differs from another member's. */
    public static final Condition DATA_DIFFERS = new Condition(2, "data-differs");

    /**
     * The member still has its role, but has not heard from its leader or, if it is the leader, from enough followers.
     */
    public static final Condition NO_CONTACT = new Condition(3, "no-contact");

    /** The member is a leader with {@code leaderServes=no}. This is not a fault. */
    public static final Condition NO_CLIENTS = new Condition(4, "no-clients");

    /** The member knows that another one is running, but cannot connect to it: TCP, TLS or the login fails. */
    public static final Condition LINK_FAILING = new Condition(5, "link-failing");

    /** One of the member's TLS certificates is due for renewal. */
    public static final Condition CERTIFICATE_EXPIRING = new Condition(6, "certificate-expiring");

    /** One of the member's TLS certificates has expired. */
    public static final Condition CERTIFICATE_EXPIRED = new Condition(7, "certificate-expired");

    /** The member keeps refusing clients that have seen a later zxid than it has, as after a loss of its data. */
    public static final Condition CLIENTS_AHEAD = new Condition(8, "clients-ahead");

    /** The member cannot use its changed TLS files, and has the previous ones only until it restarts. */
    public static final Condition CERTIFICATE_REJECTED = new Condition(9, "certificate-rejected");

    private static final int FIRST_OF_LIMITS = 16;

    private static final List<Condition> ALL = Stream.concat(
                    Stream.of(
                            DISK_LOW,
                            DISK_SLOW,
                            DATA_DIFFERS,
                            NO_CONTACT,
                            NO_CLIENTS,
                            LINK_FAILING,
                            CERTIFICATE_EXPIRING,
                            CERTIFICATE_EXPIRED,
                            CLIENTS_AHEAD,
                            CERTIFICATE_REJECTED),
                    Arrays.stream(Limit.values()).flatMap(limit -> Stream.of(at(limit), near(limit))))
            .toList();

    /** Returns all conditions, ordered by number. */
    public static List<Condition> all() {
        return ALL;
    }

    /** Returns the condition that a limit is used up, or has made the member refuse work within the last minute. */
    public static Condition at(Limit limit) {
        return new Condition(FIRST_OF_LIMITS + 2 * limit.ordinal(), limit.label() + "-at-limit");
    }

    /** Returns the condition that more than {@link Limit#NEAR_PERCENT} percent of a limit is in use. */
    public static Condition near(Limit limit) {
        return new Condition(FIRST_OF_LIMITS + 2 * limit.ordinal() + 1, limit.label() + "-near-limit");
    }

    @Override
    public int compareTo(Condition other) {
        return Integer.compare(number, other.number);
    }
}
