package dev.baton.server.net.client;

import dev.baton.server.auth.IpAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Limits the total memory of large requests across all connections, from their first byte until the state machine has
 * accepted them. A connection that cannot reserve memory stops reading and waits. Meanwhile, connections that hold
 * memory without completing their requests are closed, and waiting connections are served round-robin by client
 * address. Confined to the event loop.
 */
final class RequestMemory {
    static final long POLL_MILLIS = 20;

    /**
     * How many times a connection may be polled without having completed its request while other connections are
     * waiting for memory. This amounts to two seconds.
     */
    static final int PATIENCE_POLLS = 100;

    private static final int POLLS_PER_KEEP_ALIVE = 5;

    /** What a connection is doing with the memory that it has reserved. */
    enum Use {
        /** The connection no longer needs the memory. */
        NONE,
        /** The connection is waiting for the server, for example for proposal capacity. */
        WAITS_FOR_SERVER,
        /** The connection is waiting for the client to send the rest of a request, or to read earlier replies. */
        WAITS_FOR_CLIENT
    }

    /** A connection that receives large requests. */
    interface Receiver {
        /** Returns the client's address. */
        IpAddress address();

        Use use();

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
    private long usedBytes;
    private long pollCount;
    private boolean polling;

    RequestMemory(ScheduledExecutorService eventLoop, long bytesMax) {
        this.eventLoop = eventLoop;
        this.bytesMax = bytesMax;
    }

    /**
     * Reserves memory for the next request of a connection, replacing its previous reservation.
     *
     * @return false if the connection must wait for {@link Receiver#reserved}
     */
    boolean reserve(Receiver receiver, int bytes) {
        release(receiver);
        if (waiting.isEmpty() && !fits(bytes)) {
            releaseUnused();
        }
        if (waiting.isEmpty() && fits(bytes)) {
            hold(receiver, new Reservation(bytes));
            return true;
        }
        waiting.put(receiver, new Reservation(bytes));
        schedulePoll();
        return false;
    }

    /** Removes a connection, whether it holds memory or waits for it. */
    void release(Receiver receiver) {
        waiting.remove(receiver);
        Reservation held = holders.remove(receiver);
        usedBytes -= held == null ? 0 : held.bytes;
    }

    private boolean fits(int bytes) {
        return usedBytes == 0 || usedBytes + bytes <= bytesMax;
    }

    private void hold(Receiver receiver, Reservation reservation) {
        holders.put(receiver, reservation);
        usedBytes += reservation.bytes;
    }

    private void releaseUnused() {
        for (Receiver holder : List.copyOf(holders.keySet())) {
            if (holder.use() == Use.NONE) {
                release(holder);
            }
        }
    }

    /**
     * Moves the connections from one address to the back of the queue, so that other clients need not wait for each of
     * that host's stalled connections in turn.
     */
    private void moveToBack(IpAddress address) {
        for (Receiver receiver : List.copyOf(waiting.keySet())) {
            if (receiver.address().equals(address)) {
                waiting.put(receiver, Objects.requireNonNull(waiting.remove(receiver)));
            }
        }
    }

    private void schedulePoll() {
        if (!polling && !waiting.isEmpty()) {
            polling = true;
            eventLoop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        polling = false;
        releaseUnused();
        for (Receiver holder : List.copyOf(holders.keySet())) {
            Reservation held = holders.get(holder);
            if (held != null && holder.use() == Use.WAITS_FOR_CLIENT && ++held.stalledPolls >= PATIENCE_POLLS) {
                release(holder);
                holder.evict();
            }
        }
        while (!waiting.isEmpty()) {
            Map.Entry<Receiver, Reservation> first =
                    waiting.entrySet().iterator().next();
            Receiver receiver = first.getKey();
            if (!fits(first.getValue().bytes)) {
                break;
            }
            hold(receiver, first.getValue());
            waiting.remove(receiver);
            moveToBack(receiver.address());
            receiver.reserved();
        }
        if (++pollCount % POLLS_PER_KEEP_ALIVE == 0) {
            List.copyOf(waiting.keySet()).forEach(Receiver::keepAlive);
        }
        schedulePoll();
    }
}
