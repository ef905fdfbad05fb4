package dev.baton.server.net;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps file descriptors free for the storage and for other members. If connections took the last ones, the server
 * could not open its next log file and would stop. Not thread-safe.
 *
 * <p>Counting descriptors requires listing all of them, so this class recounts only after it has handed out half of the
 * free ones. While none is free, it counts at most ten times per second. The ports for clients and members
 * must therefore share one budget, or each would hand out the same descriptors.
 */
public final class DescriptorBudget {
    /** The connection limit of the admin server. It has another thread, so it does not ask this budget. */
    public static final int ADMIN_CONNECTIONS_MAX = 32;

    /** The number of descriptors that connections from members must leave free: 12 for the storage, and the admin server's. */
    public static final int RESERVED_FROM_MEMBERS = 12 + ADMIN_CONNECTIONS_MAX;

    /**
     * The number of descriptors that client connections must leave free. It lets members open 12 connections even after
     * the admin server has used up its own.
     */
    public static final int RESERVED_FROM_CLIENTS = RESERVED_FROM_MEMBERS + 12 + ADMIN_CONNECTIONS_MAX;

    private static final Logger LOG = LoggerFactory.getLogger(DescriptorBudget.class);
    private static final long RECOUNT_NANOS = 100_000_000L;

    /** With more connections, listing the descriptors regularly would delay requests. */
    private static final int CHEAP_COUNT_MAX = 1_000;

    private final LongSupplier free;
    private final LongSupplier clock;
    private long admittedUnseen;
    private boolean refusing;
    private long countedNanos;

    /** The descriptors that are free. Between two counts, it is up to date only while clients are being refused. */
    private long freeCount;

    /** The descriptors that were not connections when {@link #used} last counted them. */
    private long otherCount;

    DescriptorBudget() {
        this(DescriptorBudget::freeDescriptors, System::nanoTime);
    }

    DescriptorBudget(LongSupplier free, LongSupplier clock) {
        this.free = free;
        this.clock = clock;
    }

    private static long freeDescriptors() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return system instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /**
     * Checks that the open file limit leaves room for a client.
     *
     * @param needed the number of descriptors that the server has yet to open before it serves
     * @throws IOException if every client would be refused
     */
    public void requireRoomForClient(int needed) throws IOException {
        long missing = RESERVED_FROM_CLIENTS + needed + 1 - free.getAsLong();
        if (missing > 0) {
            long limit = max() + RESERVED_FROM_CLIENTS;
            throw new IOException("The open file limit is " + limit + ", so every client would be refused. The server"
                    + " needs at least " + (limit + missing) + " for one client, and one more for each other client."
                    + " Raise the limit with ulimit -n, or with LimitNOFILE in a systemd unit.");
        }
    }

    /** Returns the number of descriptors at which clients are refused, or 0 if the platform does not tell. */
    public long max() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount() - RESERVED_FROM_CLIENTS
                : 0;
    }

    /** Returns about how many descriptors are open, given the number of connections. */
    public long used(int connections) {
        if (connections < CHEAP_COUNT_MAX
                && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            otherCount = Math.max(0, unix.getOpenFileDescriptorCount() - connections);
        }
        return otherCount + connections;
    }

    /**
     * Returns whether a connection that was just accepted may be kept.
     *
     * @param reserved the number of descriptors that it must leave free
     */
    public boolean admits(int reserved) {
        if (admittedUnseen > 0) {
            admittedUnseen--;
            return true;
        }
        long now = clock.getAsLong();
        if (!refusing || now - countedNanos >= RECOUNT_NANOS) {
            countedNanos = now;
            count();
        }
        boolean admitted = freeCount >= reserved;
        freeCount -= admitted ? 1 : 0;
        return admitted;
    }

    private void count() {
        freeCount = free.getAsLong();
        long left = freeCount - RESERVED_FROM_CLIENTS;
        if (left < 0 && !refusing) {
            LOG.warn("refusing connections, out of file descriptors (ulimit -n) reserved={}", RESERVED_FROM_CLIENTS);
        } else if (left >= 0 && refusing) {
            LOG.info("accepting connections again, file descriptors are available");
        }
        refusing = left < 0;
        admittedUnseen = Math.max(0, left / 2);
    }
}
