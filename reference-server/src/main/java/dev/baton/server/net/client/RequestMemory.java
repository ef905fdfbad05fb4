package dev.baton.server.net.client;

import dev.baton.server.auth.IpAddress;
import dev.baton.server.statemachine.FairQueue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory of large requests across all connections, from their first byte until the state machine has
 * room for them. A connection that cannot reserve memory stops reading and waits in a fair queue, in which each client
 * address gets an equal share. If the queue stands still, connections that hold memory without completing their
 * requests are closed. Confined to the event loop.
 */
final class RequestMemory {
    static final long POLL_MILLIS = 100;

    /**
     * How many times a connection may be polled without having completed its request while the queue stands still.
     * This amounts to two seconds.
     */
    static final int PATIENCE_POLLS = 20;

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
        final int bytes;
        int stalledPolls;

        Reservation(int bytes) {
            this.bytes = bytes;
        }
    }

    private final ScheduledExecutorService eventLoop;
    private final long bytesMax;
    private final Map<Receiver, Reservation> holders = new LinkedHashMap<>();
    private final Map<Receiver, Reservation> waiting = new LinkedHashMap<>();
    private final Map<IpAddress, Integer> waitingByAddress = new HashMap<>();

    /** The order of the waiting connections. It may also contain closed ones. */
    private final FairQueue<Receiver> turns = new FairQueue<>();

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
        if (usedBytes < bytesMax) {
            hold(receiver, new Reservation(bytes));
            return true;
        }
        if (turns.size() > 2 * waiting.size()) {
            turns.removeIf(closed -> !waiting.containsKey(closed));
        }
        waiting.put(receiver, new Reservation(bytes));
        // The connections of a host divide its share, so that others need not wait for each of them to stall in turn.
        long costFactor = waitingByAddress.merge(receiver.address(), 1, Integer::sum);
        turns.add(new FairQueue.Ticket<>(receiver), costFactor * bytes);
        schedulePoll();
        return false;
    }

    /** Removes a connection, whether it holds memory or waits for it, and passes its memory on. */
    void release(Receiver receiver) {
        removeWaiting(receiver);
        Reservation held = holders.remove(receiver);
        usedBytes -= held == null ? 0 : held.bytes;
        while (usedBytes < bytesMax && !waiting.isEmpty()) {
            Receiver next = Objects.requireNonNull(turns.poll());
            Reservation wanted = removeWaiting(next);
            if (wanted != null) {
                hold(next, wanted);
                advanced = true;
                // The caller may be in the middle of decoding from the array that all connections share.
                eventLoop.execute(next::reserved);
            }
        }
    }

    private @Nullable Reservation removeWaiting(Receiver receiver) {
        Reservation wanted = waiting.remove(receiver);
        if (wanted != null) {
            waitingByAddress.computeIfPresent(receiver.address(), (address, count) -> count == 1 ? null : count - 1);
        }
        return wanted;
    }

    private void hold(Receiver receiver, Reservation reservation) {
        holders.put(receiver, reservation);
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
            if (held != null && holder.waitsForClient() && ++held.stalledPolls >= PATIENCE_POLLS) {
                release(holder);
                holder.evict();
            }
        }
    }
}
