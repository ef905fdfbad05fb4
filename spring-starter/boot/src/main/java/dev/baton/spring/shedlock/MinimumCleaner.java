package dev.baton.spring.shedlock;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired {@code lockAtLeastFor} znodes ("minimums"), including those of other instances. Thread-safe.
 *
 * <p>It does not take the lock of a task, because ShedLock would skip a run that finds its lock taken. Instead, each
 * deletion is conditional on the version that was read, so it fails if a new holder has overwritten the znode. Only a
 * znode that is deleted and created again could have the same version. A lock among the cleaners, which fences each
 * deletion, rules that out.
 */
final class MinimumCleaner {
    /** The name suffix of the znode that stores {@code lockAtLeastFor} in milliseconds. No lock name can contain it. */
    static final String SUFFIX = "#minimum";

    private static final SafeLogger LOG = SafeLogger.of(MinimumCleaner.class);

    /**
     * The maximum delay between passes, which bounds how long other instances' leftovers remain. Also the retry delay.
     */
    private static final long MAX_DELAY_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final long MIN_DELAY_MILLIS = 5_000;

    /**
     * The additional delay between cleanup passes for each znode. Each pass reads all znodes, so passes become less
     * frequent as their number grows.
     */
    private static final long DELAY_MILLIS_PER_ZNODE = 10;

    private final BatonClient client;
    private final String root;
    private final String prefix;

    // guarded by this
    private RecipeContext.@Nullable Timer timer;
    private long dueNanos;
    private long minDelayMillis = MIN_DELAY_MILLIS;
    private boolean started;
    private boolean closed;

    MinimumCleaner(BatonClient client, String root) {
        this.client = client;
        this.root = root;
        this.prefix = root.equals("/") ? root : root + "/";
    }

    /** Returns the server time at which a {@code lockAtLeastFor} znode expires. */
    static long endOf(NodeData minimum) {
        String millis = minimum.text().split(" ", 2)[0]; // a later release may append a space and more
        return minimum.stat().mtime() + Long.parseLong(millis);
    }

    /** Starts the periodic passes if they are not running yet. They stop when this cleaner or the client is closed. */
    synchronized void start() {
        if (!started) {
            started = true;
            cleanAfter(0);
        }
    }

    /** Ensures that a cleanup pass runs when a {@code lockAtLeastFor} znode expires. */
    synchronized void cleanAfter(long millis) {
        if (closed) {
            return;
        }
        long delay = Math.min(MAX_DELAY_MILLIS, Math.max(minDelayMillis, millis));
        long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
        if (timer != null && dueNanos - System.nanoTime() > 0) {
            if (dueNanos - due <= 0) {
                // An earlier pass is already scheduled. It will find the new znode and schedule a pass for its expiry.
                return;
            }
            timer.cancel();
        }
        dueNanos = due;
        RecipeContext context = RecipeContext.of(client);
        timer = context.scheduleWhileOpen(Duration.ofMillis(delay), () -> context.runOffLoop(this::pass));
    }

    synchronized void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    private void pass() {
        long delay = MAX_DELAY_MILLIS;
        try {
            delay = clean();
        } catch (BatonException e) {
            if (!client.state().isFinal()) {
                LOG.warn("cannot delete expired ShedLock znodes, retrying later root={} reason={}", root, e.toString());
            }
        } finally {
            if (!client.state().isFinal()) {
                cleanAfter(delay);
            }
        }
    }

    /** Deletes the expired {@code lockAtLeastFor} znodes, and returns the milliseconds until the next one expires. */
    long clean() {
        List<String> names = names();
        synchronized (this) {
            minDelayMillis = Math.max(MIN_DELAY_MILLIS, names.size() * DELAY_MILLIS_PER_ZNODE);
        }
        if (names.isEmpty()) {
            return MAX_DELAY_MILLIS;
        }
        Optional<LockHandle> acquired = Mutex.on(client, prefix + "#cleanup").tryAcquire();
        if (acquired.isEmpty()) {
            // Another instance is cleaning up. Retry soon, since it may have listed the znodes before ours were
            // written.
            return 0;
        }
        try (LockHandle lock = acquired.get()) {
            // As when acquiring a task's lock, only the server's clock decides whether lockAtLeastFor has elapsed.
            long now = client.getData(lock.participantPath()).stat().ctime();
            long next = MAX_DELAY_MILLIS;
            for (String name : names) {
                next = Math.min(next, deleteIfOver(prefix + name, now, lock));
            }
            return next;
        }
    }

    private List<String> names() {
        try {
            return client.getChildren(root).names().stream()
                    .filter(name -> name.endsWith(SUFFIX))
                    .toList();
        } catch (NoNodeException e) {
            return List.of();
        }
    }

    /** Deletes the znode if it has expired, and returns the milliseconds until it should be checked again. */
    private long deleteIfOver(String path, long nowMillis, LockHandle lock) {
        try {
            NodeData minimum = client.getData(path);
            long left = endOf(minimum) - nowMillis;
            if (left > 0) {
                return left;
            }
            lock.fence(client.transaction().delete(path, minimum.stat().version()))
                    .commit();
        } catch (NoNodeException | BadVersionException e) {
            // Another cleaner got there first, or a new holder has rewritten the znode and will clean it up.
        } catch (NoAuthException | NotEmptyException e) {
            // Log the failure and continue, or this znode would keep every pass from cleaning up the others.
            LOG.warn("cannot clean up a ShedLock znode path={} reason={}", path, e.toString());
        } catch (NumberFormatException e) {
            LOG.warn("a ShedLock znode does not contain a duration; delete it to let its task run path={}", path);
        }
        return MAX_DELAY_MILLIS;
    }
}
