package dev.baton.recipes.internal.queue.layout;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.node.ClockCheck;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clock by which a producer or consumer computes and compares due times. It warns if it differs from the server's,
 * because one that is hours off would otherwise silently hold items back or deliver them early. The comparisons are
 * confined to the event loop.
 */
public final class QueueClock {
    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final BatonClient client;
    private final String path;
    private final LongSupplier localMillis;
    private final ClockCheck clock;
    private long nextCheckNanos = System.nanoTime();

    public QueueClock(BatonClient client, String path, LongSupplier localMillis) {
        this.localMillis = localMillis;
        this.client = client;
        this.path = path;
        this.clock = new ClockCheck(QueueLayout.LOG, path, "items may become due too early or too late");
    }

    /** Returns the same clock, with comparisons of its own. */
    public QueueClock copy() {
        return new QueueClock(client, path, localMillis);
    }

    /** Returns the time by this instance's clock. */
    public long nowMillis() {
        return localMillis.getAsLong();
    }

    /**
     * Returns the due time for a delay. Both the delay and the current time are rounded up to whole milliseconds, so
     * that the item is never early.
     */
    public long dueMillisAfter(Duration delay) {
        return nowMillis() + TimeUnit.NANOSECONDS.toMillis(RecipeContext.nanos(delay) + 999_999) + 1;
    }

    /**
     * Compares a consumer's clock with the creation time of its claim znode. The consumer's clock matters in every kind
     * of queue, because it determines when failed items are retried.
     */
    public void compareWithClaim(String node, Stat created, long beforeMillis) {
        if (created.ctime() == 0) {
            compareWith(node, beforeMillis); // older servers omit the stat from the reply to a transaction
        } else {
            clock.serverOffset(created.ctime(), beforeMillis, nowMillis());
        }
    }

    /**
     * Compares the creation time of a znode with this instance's clock, at most once a minute.
     *
     * @param beforeMillis a reading of this instance's clock from before the creation, or 0 if there is none
     */
    public void compareWith(String node, long beforeMillis) {
        long now = System.nanoTime();
        if (now - nextCheckNanos >= 0) {
            nextCheckNanos = now + INTERVAL_NANOS;
            var unused = client.existsAsync(node)
                    .thenAccept(stat ->
                            stat.ifPresent(found -> clock.serverOffset(found.ctime(), beforeMillis, nowMillis())));
        }
    }
}
