package dev.baton.server.net.client;

import dev.baton.server.auth.IpAddress;
import dev.baton.server.statemachine.FairQueue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits the total memory of large requests across all connections, from their first byte until the state machine has
 * room for them. A connection that cannot reserve memory stops reading and waits in a fair queue, in which each client
 * address gets an equal share. If the queue stands still, connections that hold memory without making progress are
 * closed. A slow upload can hold its memory for a long time, so some requests may pass it. Confined to the
 * event loop.
 */
final class RequestMemory {
    static final long POLL_MILLIS = 100;

    /**
     * How many polls an upload may fall behind the minimum rate while the queue stands still. This amounts to four
     * seconds, because TCP's backoff stretches two seconds of packet loss to three or more.
     */
    static final int PATIENCE_POLLS = 40;

    /** The minimum rate of 25 kB/s. It is half of what clients allow for, so that an upload can make up for a pause. */
    static final int BYTES_PER_POLL_MIN = 2_500;

    /** A connection that receives large requests. */
    interface Receiver {
        /** Returns the client's address. */
        IpAddress address();

        /** Returns whether the client has yet to send the rest of the request, or to read earlier replies. */
        boolean waitsForClient();

        /** Called once the memory has been reserved, so that the connection can resume reading. */
        void reserved();

        /** Keeps the session alive. The server does not read the client's pings while the connection waits. */
        void keepAlive();

        /** Closes the connection of a client that is holding up others. */
        void evict();
    }

    private static final class Reservation {
        final Receiver receiver;
        final int bytes;

        /** How far the upload is behind the minimum rate. Never negative, so that a burst earns no time to stall. */
        int lagBytes;

        Reservation(Receiver receiver, int bytes) {
            this.receiver = receiver;
            this.bytes = bytes;
        }
    }

    private final ScheduledExecutorService eventLoop;
    private final long bytesMax;
    private final Map<Receiver, Reservation> holders = new LinkedHashMap<>();
    private final Map<Receiver, Reservation> waiting = new LinkedHashMap<>();
    private final Map<IpAddress, Integer> waitingByAddress = new HashMap<>();

    /** The order of the waiting requests. It may also contain those that no longer wait. */
    private final FairQueue<Reservation> turns = new FairQueue<>();

    private long usedBytes;
    private boolean polling;

    /** Whether a waiting connection has been admitted since the last poll. */
    private boolean advanced;

    /** @param bytesMax the memory at which requests have to wait. The last one that is admitted may exceed it */
    RequestMemory(ScheduledExecutorService eventLoop, long bytesMax) {
        this.eventLoop = eventLoop;
        this.bytesMax = bytesMax;
    }

    /**
     * Reserves memory for the next request of a connection that has no reservation.
     *
     * @return false if the connection must wait for {@link Receiver#reserved}
     */
    boolean reserve(Receiver receiver, int bytes) {
        Reservation wanted = new Reservation(receiver, bytes);
        if (usedBytes < bytesMax || mayOvertake().test(wanted)) {
            hold(wanted);
            return true;
        }
        if (turns.size() > 2 * waiting.size()) {
            turns.removeIf(turn -> !isWaiting(turn));
        }
        waiting.put(receiver, wanted);
        // The connections of a host divide its share, so that others need not wait for each of them to stall in turn.
        long costFactor = waitingByAddress.merge(receiver.address(), 1, Integer::sum);
        turns.add(new FairQueue.Ticket<>(wanted), costFactor * bytes);
        schedulePoll();
        return false;
    }

    /** Records that bytes have arrived on a connection. */
    void received(Receiver receiver, int bytes) {
        Reservation held = holders.get(receiver);
        if (held != null) {
            held.lagBytes = Math.max(0, held.lagBytes - bytes);
        }
    }

    /** Removes a connection, whether it holds memory or waits for it, and passes its memory on. */
    void release(Receiver receiver) {
        removeWaiting(receiver);
        Reservation held = holders.remove(receiver);
        if (held == null) {
            return;
        }
        usedBytes -= held.bytes;
        while (usedBytes < bytesMax && !waiting.isEmpty()) {
            Reservation next = Objects.requireNonNull(turns.poll());
            if (isWaiting(next)) {
                admit(next);
                advanced = true;
            }
        }
        if (!waiting.isEmpty()) {
            waiting.values().stream()
                    .filter(mayOvertake())
                    .min(Comparator.comparing(wanted -> waitingByAddress.get(wanted.receiver.address())))
                    .ifPresent(this::admit);
        }
    }

    /**
     * Returns which requests are admitted although the memory is used up.
     *
     * <ul>
     *   <li>A request of at most half the size of the smallest holder's. A client's patience grows with the size of its
     *       own request, so it would not outlast the upload of a much larger one. Since the size halves each time, such
     *       requests add less than half to the memory.
     *   <li>A request from another host if one host holds all the memory, so that a slow link does not stop everybody.
     *       This at most doubles the memory.
     * </ul>
     */
    private Predicate<Reservation> mayOvertake() {
        long smallest = bytesMax / 2;
        Set<IpAddress> hosts = new HashSet<>();
        for (Reservation held : holders.values()) {
            smallest = Math.min(smallest, held.bytes);
            hosts.add(held.receiver.address());
        }
        long smallBytes = smallest / 2;
        return wanted -> wanted.bytes <= smallBytes
                || (hosts.size() == 1
                        && !hosts.contains(wanted.receiver.address())
                        && usedBytes + wanted.bytes <= 2 * bytesMax);
    }

    private boolean isWaiting(Reservation wanted) {
        return wanted.equals(waiting.get(wanted.receiver));
    }

    private void admit(Reservation wanted) {
        removeWaiting(wanted.receiver);
        hold(wanted);
        // The caller may be in the middle of decoding from the array that all connections share.
        eventLoop.execute(wanted.receiver::reserved);
    }

    private void removeWaiting(Receiver receiver) {
        if (waiting.remove(receiver) != null) {
            waitingByAddress.computeIfPresent(receiver.address(), (address, count) -> count == 1 ? null : count - 1);
        }
    }

    private void hold(Reservation reservation) {
        holders.put(reservation.receiver, reservation);
        usedBytes += reservation.bytes;
    }

    private void schedulePoll() {
        if (!polling && !waiting.isEmpty()) {
            polling = true;
            eventLoop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        polling = false;
        if (!advanced) {
            evictStalled();
        }
        advanced = false;
        List.copyOf(waiting.keySet()).forEach(Receiver::keepAlive);
        schedulePoll();
    }

    private void evictStalled() {
        for (Receiver holder : List.copyOf(holders.keySet())) {
            Reservation held = holders.get(holder);
            if (held == null || !holder.waitsForClient()) {
                continue;
            }
            held.lagBytes += BYTES_PER_POLL_MIN;
            if (held.lagBytes >= PATIENCE_POLLS * BYTES_PER_POLL_MIN) {
                release(holder);
                holder.evict();
            }
        }
    }
}
