package dev.baton.server.statemachine;

import dev.baton.server.health.Limit;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.stats.Counter;
import dev.baton.server.watch.WatchManager;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory of the frames that are waiting to be sent to clients.
 *
 * <p>A read reserves memory before its reply is built, and waits if there is none. While a read is waiting, connections
 * that hold memory but are not reading are closed. Large replies have their own pool, so that they never delay ordinary
 * ones. Watch events and replies to writes cannot wait. They may use up to twice the ordinary pool, beyond which the
 * connection with the longest backlog is closed.
 *
 * <p>The child list cache takes a quarter of the memory for large replies. A reply that shares a cached list still
 * counts at its full size, because the list can be evicted at any time and the reply then keeps it in memory.
 *
 * <p>Both pools shrink when the tree, the watches or snapshots need the memory.
 */
final class ReplyMemory {
    /** Every connection may have this many bytes waiting, so that a client with small requests never waits for memory. */
    static final int FREE_BYTES = 16 << 10;

    /**
     * How often to check the clients' sockets for progress while a read is waiting for memory. Sockets do not report
     * every byte that they send.
     */
    private static final long POLL_NANOS = 5_000_000;

    /** A cached child list that is not read is evicted after one to two of these intervals. */
    private static final long SWEEP_NANOS = 30_000_000_000L;

    private static final long NEVER = Long.MAX_VALUE;

    private static final class Pool {
        final ArrayDeque<ClientConnection> waiting = new ArrayDeque<>();
        long max;

        /**
         * An upper bound on the memory in use, since clients may have read some of these bytes after they were last
         * counted.
         */
        long used;

        boolean fits(long bytes) {
            return used == 0 || used + bytes <= max;
        }
    }

    private final ServerContext context;
    private final WatchManager watches;
    private final Pool large = new Pool();
    private final Pool ordinary = new Pool();
    private long cacheBytesMax;

    /**
     * The channels whose unsent bytes exceed the free allowance that every connection has. A closed channel stays in
     * this set while it is flushing.
     */
    private final Set<ClientChannel> holders = new LinkedHashSet<>();

    /**
     * The waiting connection that {@link #pollReady} has just returned, which may now reserve memory ahead of the
     * others.
     */
    private @Nullable ClientConnection woken;

    private long pollNanos = NEVER;
    private long sweepNanos = Long.MIN_VALUE;

    ReplyMemory(ServerContext context, WatchManager watches) {
        this.context = context;
        this.watches = watches;
        resize();
    }

    /** Returns the size of the largest reply that the heap currently allows. */
    long replyBytesMax() {
        long earlierBytes = context.tree.heapBytes() + watches.sizeBytes() + context.tree.oldStateBytes();
        return context.limits.replyBytesOf(context.limits.memory().allowed(Share.REPLIES, earlierBytes));
    }

    /**
     * Resizes the pools to make room for the tree, the watches and snapshots, and closes connections that hold too much.
     */
    void resize() {
        long bytesMax = replyBytesMax();
        if (bytesMax == large.max + cacheBytesMax) {
            return;
        }
        // Even the smallest pool must hold the replies that one client may leave unread.
        ordinary.max = Math.max(bytesMax / 4, context.limits.outboundBytesSoft());
        // Give the child list cache a fixed share. If it competed with replies for memory, a list would be evicted just
        // when many clients are reading it.
        cacheBytesMax = bytesMax / 4;
        large.max = bytesMax - cacheBytesMax;
        // Allow some excess, so that ordinary writes do not abort a reply that was admitted just below the limit.
        long tolerated = bytesMax + bytesMax / 4;
        if (large.used > tolerated) {
            updateAll();
        }
        while (large.used > tolerated) {
            disconnect(Collections.max(holders, Comparator.comparingLong(holder -> holder.largeBytes)));
        }
        limitCache(0);
    }

    /** Returns whether a reply of this size belongs to the pool for large replies. */
    boolean isLarge(long bytes) {
        return bytes > context.limits.outboundBytesSoft();
    }

    /**
     * Returns whether a reply may be built now. If not, {@link #pollReady} returns the connection once there is enough
     * memory.
     */
    boolean admit(ClientConnection connection, long bytes) {
        boolean first = connection == woken;
        woken = null;
        if (connection.channel.outboundBytes() + bytes <= FREE_BYTES && !isLarge(bytes)) {
            return true;
        }
        Pool pool = isLarge(bytes) ? large : ordinary;
        if ((first || pool.waiting.isEmpty()) && fitsAfterUpdate(pool, bytes)) {
            return true;
        }
        connection.awaitedBytes = bytes;
        if (first) {
            pool.waiting.addFirst(connection);
        } else {
            pool.waiting.addLast(connection);
        }
        pollNanos = Math.min(pollNanos, context.nowNanos + POLL_NANOS);
        return false;
    }

    /**
     * Returns whether there is memory for a reply that must be built immediately. Only a large reply can be refused.
     */
    boolean admitNow(long bytes) {
        return !isLarge(bytes) || fitsAfterUpdate(large, bytes);
    }

    /**
     * Sets the size limit of the child list cache before a reply is built. The cache shrinks if a huge reply needs its
     * memory.
     */
    void limitCache(long admittedBytes) {
        long excess = large.used + (isLarge(admittedBytes) ? admittedBytes : 0) - large.max;
        context.tree.childLists().limitTo(cacheBytesMax - Math.max(0, excess));
    }

    long nextSweepNanos() {
        return context.tree.childLists().sizeBytes() == 0 ? NEVER : sweepNanos;
    }

    /** Periodically evicts cached lists that are no longer being read. */
    void sweepCache() {
        if (context.nowNanos >= nextSweepNanos()) {
            sweepNanos = context.nowNanos + SWEEP_NANOS;
            context.tree.childLists().removeUnused();
        }
    }

    private boolean fitsAfterUpdate(Pool pool, long bytes) {
        if (!pool.fits(bytes)) {
            updateAll();
        }
        return pool.fits(bytes);
    }

    /**
     * Counts a frame that was added to a channel, and disconnects slow clients if the unsent bytes now exceed a limit.
     *
     * @param admittedLarge whether the frame is a large reply for which memory was reserved
     */
    void added(ClientChannel channel, int length, boolean admittedLarge) {
        update(channel, length, admittedLarge ? length : 0);
        if (backlogOf(channel) > context.limits.outboundBytesHard()) {
            disconnect(channel);
        }
        if (ordinary.used > 2 * ordinary.max) {
            updateAll();
        }
        while (ordinary.used > 2 * ordinary.max) {
            ClientChannel longest = holders.iterator().next();
            for (ClientChannel holder : holders) {
                longest = backlogOf(holder) > backlogOf(longest) ? holder : longest;
            }
            disconnect(longest);
        }
    }

    /**
     * Releases the memory of the output that the client has read. Returns whether it has read anything since the last
     * update.
     */
    boolean update(ClientChannel channel) {
        return update(channel, 0, 0);
    }

    private boolean update(ClientChannel channel, int added, int addedLarge) {
        long waiting = channel.outboundBytes();
        long before = channel.countedBytes;
        boolean free = waiting <= FREE_BYTES && !isLarge(waiting);
        if (free && before == 0) {
            return false;
        }
        // On a slow link, one buffer takes longer than a client may go without progress.
        long partlySent = channel.partlySentBytes();
        boolean progress = waiting - added < before || partlySent > channel.partlySentBytesSeen;
        channel.partlySentBytesSeen = partlySent;
        if (progress || before == 0) {
            channel.progressNanos = context.nowNanos;
        }
        // Attribute all bytes that the client has read to its large reply. That is close enough, since only small
        // frames can precede it.
        long largeLeft = Math.max(0, channel.largeBytes - Math.max(0, before - (waiting - added)));
        count(channel, free ? 0 : waiting, free ? 0 : Math.min(waiting, largeLeft + addedLarge));
        return progress;
    }

    private void updateAll() {
        for (ClientChannel holder : List.copyOf(holders)) {
            update(holder);
        }
    }

    /** Releases the memory of a channel that has closed. */
    void release(ClientChannel channel) {
        count(channel, 0, 0);
    }

    private void count(ClientChannel channel, long bytes, long largeBytes) {
        if (bytes == 0) {
            holders.remove(channel);
        } else if (channel.countedBytes == 0) {
            holders.add(channel);
        }
        ordinary.used -= backlogOf(channel);
        large.used += largeBytes - channel.largeBytes;
        channel.countedBytes = bytes;
        channel.largeBytes = largeBytes;
        ordinary.used += backlogOf(channel);
    }

    /** Returns the number of unsent bytes for a client, excluding its large reply. */
    private static long backlogOf(ClientChannel channel) {
        return Math.max(0, channel.countedBytes - channel.largeBytes);
    }

    long nextDeadlineNanos() {
        return pollNanos;
    }

    /** Returns a connection whose reply now fits, or null. Disconnects stalled clients if that frees enough memory. */
    @Nullable
    ClientConnection pollReady() {
        woken = null;
        if (context.nowNanos < pollNanos) {
            return null;
        }
        woken = pollReady(ordinary);
        if (woken == null) {
            woken = pollReady(large);
        }
        if (woken == null) {
            pollNanos = ordinary.waiting.isEmpty() && large.waiting.isEmpty() ? NEVER : context.nowNanos + POLL_NANOS;
        }
        return woken;
    }

    private @Nullable ClientConnection pollReady(Pool pool) {
        while (!pool.waiting.isEmpty() && pool.waiting.element().ended()) {
            pool.waiting.remove();
        }
        ClientConnection first = pool.waiting.peek();
        if (first == null || !fitsAfterUpdate(pool, first.awaitedBytes) && !makeRoom(pool, first.awaitedBytes)) {
            return null;
        }
        pool.waiting.remove();
        first.awaitedBytes = 0;
        return first;
    }

    private boolean makeRoom(Pool pool, long bytes) {
        long stalledSince = context.nowNanos
                - TimeUnit.MILLISECONDS.toNanos(context.config.sessions().tickMillis()) / 2;
        for (ClientChannel holder : List.copyOf(holders)) {
            boolean holds = (pool == large ? holder.largeBytes : backlogOf(holder)) > 0;
            if (holds && holder.progressNanos <= stalledSince && !pool.fits(bytes)) {
                disconnect(holder);
            }
        }
        return pool.fits(bytes);
    }

    /** Closes the connection of a client that does not read fast enough, and frees its memory immediately. */
    void disconnect(ClientChannel channel) {
        ClientConnection connection = channel.connection;
        context.counters.increment(Counter.OUTBOUND_OVERFLOWS);
        context.reportLimit(
                Limit.REPLY_MEMORY,
                connection == null ? 0 : connection.sessionId(),
                channel,
                "closing the connection: the client has not read " + channel.outboundBytes()
                        + " bytes of replies and watch events, and the server needs the memory");
        release(channel);
        channel.discard();
        if (connection == null) {
            context.out.close(channel, false, CloseReason.OUTBOUND_OVERFLOW);
        } else {
            context.connections.closeNow(connection, CloseReason.OUTBOUND_OVERFLOW);
        }
    }
}
