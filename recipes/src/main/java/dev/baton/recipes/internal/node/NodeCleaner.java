package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.ReadBatch;
import dev.baton.client.ReadResult;
import dev.baton.client.Transaction;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.error.ResponseTooLargeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the containers that a client has created as parents of locks, once the locks are free. This is necessary
 * because applications often use a new name for each order or user, and Apache ZooKeeper removes only 10,000 containers
 * a minute.
 *
 * <p>A znode is deleted once nobody has used it for {@link #IDLE}. Each batch takes three requests: a sync, one read of
 * all its znodes, and one transaction that deletes those that are still exactly as this client left them. The protocol
 * cannot make a delete conditional on the czxid, so if a znode is replaced by an empty one with the same version
 * between the read and the delete, the replacement is deleted too.
 *
 * <p>No recipe's guarantees depend on the cleaner, and the server removes any containers that it misses. Each client
 * has one cleaner, which is confined to the event loop. All paths are server paths.
 */
public final class NodeCleaner {
    /** How long a znode must be unused before it is deleted. */
    public static final Duration IDLE = Duration.ofSeconds(3);

    static final int PENDING_MAX = 65_536;

    private static final SafeLogger LOG = SafeLogger.of(NodeCleaner.class);
    private static final long IDLE_NANOS = IDLE.toNanos();

    /** How long the cleaner keeps checking a znode that other clients use, before it leaves it to the server. */
    private static final long RECHECK_LIMIT_NANOS = Duration.ofMinutes(2).toNanos();

    /** How long a znode that is due for deletion waits for others to join its batch. */
    private static final long LINGER_NANOS = Duration.ofMillis(100).toNanos();

    /**
     * How long the result of reading a znode may be used to justify its deletion. A delete that cannot be sent within
     * this time is dropped.
     */
    private static final long READ_VALID_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long CLOSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();
    private static final int BATCH_NODES_MAX = 128;
    private static final int BATCH_BYTES_MAX = 16 * 1024;
    private static final int BATCHES_MAX = 8;

    /**
     * The state in which this client left a znode. The timestamp distinguishes it from a znode with the same zxids in a
     * rebuilt ensemble.
     */
    public record Fingerprint(long czxid, long mzxid, long mtimeMillis) {
        /**
         * The fingerprint of a container whose create request got no reply. Another client may have created that
         * container, so the cleaner never deletes it.
         */
        public static final Fingerprint UNCERTAIN = new Fingerprint(0, 0, 0);

        public static Fingerprint of(Stat stat) {
            return new Fingerprint(stat.czxid(), stat.mzxid(), stat.mtime());
        }

        boolean matches(Stat stat) {
            // ZooKeeper 3.6 reports no timestamp for a znode that a transaction creates.
            long mtime = mtimeMillis == 0 ? 0 : stat.mtime();
            return equals(new Fingerprint(stat.czxid(), stat.mzxid(), mtime));
        }
    }

    private static final class Item implements Comparable<Item> {
        final String path;
        final Fingerprint fingerprint;

        /** When the znode's grace period ends, and its idle time starts to count. */
        final long idleFromNanos;

        /**
         * The zxid up to which this client has accounted for changes to the znode's children. A later change suggests
         * that another client is using the znode.
         */
        long seenZxid;

        long dueNanos;
        long serial;
        boolean usedByOthers;
        boolean holdsParticipants;

        /**
         * Whether the cleaner has handled one of the znode's children since it last checked the znode, in which case
         * the znode may yet become empty.
         */
        boolean childPending;

        /** Whether the znode has never had a child, as of the last read. */
        boolean neverUsed;

        int version;

        Item(String path, Fingerprint fingerprint, long idleFromNanos, long seenZxid) {
            this.path = path;
            this.fingerprint = fingerprint;
            this.idleFromNanos = idleFromNanos;
            this.seenZxid = seenZxid;
        }

        @Override
        public int compareTo(Item other) {
            return dueNanos != other.dueNanos
                    ? Long.signum(dueNanos - other.dueNanos)
                    : Long.compare(serial, other.serial);
        }
    }

    private final RecipeContext context;
    private final BatonClient client;
    private final int chrootLength;

    /** The znodes that are queued or being read. A znode leaves this map when its delete is sent. */
    private final Map<String, Item> byPath = new HashMap<>();

    private final TreeSet<Item> waiting = new TreeSet<>();
    private final Set<String> warnings = new HashSet<>();
    private long serials;
    private int batches;
    private Timer timer = Timer.NONE;
    private long timerNanos;

    /** Completes when the final cleanup is done. Null until the client starts closing. */
    private @Nullable CompletableFuture<Void> drained;

    private NodeCleaner(RecipeContext root) {
        this.context = root;
        this.client = root.client();
        String chroot = root.serverPath(ZnodePath.ROOT);
        this.chrootLength = chroot.equals(ZnodePath.ROOT) ? 0 : chroot.length();
        var unused = root.beforeClose(this::drain);
    }

    /** Returns the cleaner of a recipe's client. */
    public static NodeCleaner of(RecipeContext context) {
        return context.shared(NodeCleaner.class, () -> new NodeCleaner(context.root()));
    }

    /**
     * Deletes a znode once it has been unused for a grace period plus {@link #IDLE}, unless another client has changed
     * it. Supersedes any earlier call for the same path. Children must be passed before their parent.
     */
    public void deleteLater(String path, Fingerprint fingerprint, long graceNanos) {
        add(path, fingerprint, graceNanos, false);
    }

    /**
     * Like {@link #deleteLater}, but for the parent or ancestor of a lock. While other clients hold the lock, the
     * cleaner keeps checking whether the znode has become empty.
     */
    public void deleteWhenFree(String path, Fingerprint fingerprint, long graceNanos) {
        add(path, fingerprint, graceNanos, true);
    }

    private void add(String path, Fingerprint fingerprint, long graceNanos, boolean holdsParticipants) {
        if (client.state().isFinal() || (drained != null && drained.isDone())) {
            return;
        }
        keep(path);
        Item item = new Item(path, fingerprint, System.nanoTime() + graceNanos, client.lastZxid());
        item.holdsParticipants = holdsParticipants;
        byPath.put(path, item);
        enqueue(item, item.idleFromNanos + IDLE_NANOS);
        if (waiting.size() > PENDING_MAX) {
            byPath.remove(waiting.last().path);
            waiting.pollLast();
            warnOnce("more than " + PENDING_MAX + " znodes are waiting to be cleaned up", path, null);
        }
        scheduleNextBatch();
    }

    /** Cancels a znode's deletion. Returns its fingerprint, or null if no deletion is pending or it is too late. */
    public @Nullable Fingerprint keep(String path) {
        Item item = byPath.remove(path);
        if (item == null) {
            return null;
        }
        waiting.remove(item);
        return item.fingerprint;
    }

    private void enqueue(Item item, long dueNanos) {
        item.dueNanos = dueNanos;
        item.serial = ++serials;
        waiting.add(item);
    }

    /**
     * Schedules the next batch, unless it is already scheduled earlier or the maximum number of batches is in flight.
     * Each batch calls this method again when it finishes.
     */
    private void scheduleNextBatch() {
        if (waiting.isEmpty() || batches >= BATCHES_MAX || context.isClosing()) {
            return;
        }
        long at = waiting.first().dueNanos + LINGER_NANOS;
        if (timer == Timer.NONE || at - timerNanos < 0) {
            setTimer(at);
        }
    }

    private void setTimer(long atNanos) {
        timer.cancel();
        timerNanos = atNanos;
        timer = context.scheduleNanos(atNanos - System.nanoTime(), this::onTimer);
    }

    private void onTimer() {
        timer = Timer.NONE;
        if (client.state().isFinal()) {
            clear();
        } else if (client.state() != ConnectionState.CONNECTED) {
            setTimer(System.nanoTime() + IDLE_NANOS);
        } else {
            startBatches();
            scheduleNextBatch();
        }
    }

    private void startBatches() {
        // While the client is closing, delete znodes without waiting until they have been idle for the usual time. A
        // znode within its grace period is still kept, because its lock is used regularly.
        long limit = System.nanoTime() + (drained == null ? 0 : IDLE_NANOS);
        while (batches < BATCHES_MAX && isDue(limit)) {
            List<Item> batch = new ArrayList<>();
            int bytes = 0;
            while (batch.size() < BATCH_NODES_MAX && bytes < BATCH_BYTES_MAX && isDue(limit)) {
                Item item = waiting.first();
                waiting.remove(item);
                batch.add(item);
                bytes += item.path.length();
            }
            batches++;
            clean(batch).whenComplete((done, error) -> context.execute(this::batchEnded));
        }
    }

    private boolean isDue(long limitNanos) {
        return !waiting.isEmpty() && waiting.first().dueNanos - limitNanos <= 0;
    }

    private void batchEnded() {
        batches--;
        if (drained == null) {
            scheduleNextBatch();
        } else {
            continueDraining(drained);
        }
    }

    private CompletableFuture<?> clean(List<Item> batch) {
        ReadBatch reads = ReadBatch.EMPTY;
        for (Item item : batch) {
            reads = reads.getData(clientPath(item));
        }
        ReadBatch all = reads;
        // A plain sync is enough. A deposed leader may answer it with stale data, but could not commit the delete that
        // is based on that data.
        return client.syncAsync(ZnodePath.ROOT)
                .thenCompose(synced -> client.multiReadAsync(all))
                .handle((results, error) -> error == null ? delete(select(batch, results)) : readFailed(batch, error))
                .thenCompose(rest -> rest);
    }

    /**
     * Handles a failed read of a batch. If the batch exceeded the frame size, it is retried in two halves, so that only
     * a znode that is too large on its own goes undeleted.
     */
    private CompletableFuture<?> readFailed(List<Item> batch, Throwable wrapped) {
        Throwable error = CallbackFuture.unwrapped(wrapped);
        if (batch.size() == 1
                || !(error instanceof ResponseTooLargeException || error instanceof RequestTooLargeException)) {
            return failed(batch, error);
        }
        int half = batch.size() / 2;
        // Run the halves in sequence, because children must be deleted before their parents.
        return clean(batch.subList(0, half)).thenCompose(done -> clean(batch.subList(half, batch.size())));
    }

    /** Returns the znodes of a batch that can be deleted, and reschedules or drops the others. */
    private List<Item> select(List<Item> batch, List<ReadResult> results) {
        List<Item> selected = new ArrayList<>();
        Map<String, Integer> selectedChildren = new HashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            Item item = batch.get(i);
            if (!byPath.remove(item.path, item)) {
                // This client started using the znode again while the read was in flight.
                continue;
            }
            if (results.get(i) instanceof ReadResult.Failed failed) {
                if (!(failed.error() instanceof NoNodeException)) {
                    warnOnce("cannot read an unused znode", item.path, failed.error());
                }
                continue;
            }
            Stat stat = ((ReadResult.Data) results.get(i)).node().stat();
            item.neverUsed = stat.cversion() == 0;
            item.version = stat.version();
            // Children that this same transaction deletes do not count.
            boolean hasChildren = stat.numChildren() > selectedChildren.getOrDefault(item.path, 0);
            if (item.fingerprint.equals(Fingerprint.UNCERTAIN)) {
                leaveToServer(item);
            } else if (!item.fingerprint.matches(stat) || stat.aversion() != 0) {
                LOG.debug("not deleting a znode that another client has replaced or changed path={}", item.path);
            } else if (hasChildren && !item.holdsParticipants && !item.childPending) {
                LOG.debug("not deleting a znode that has other children path={}", item.path);
            } else if (hasChildren || isInUse(item, stat)) {
                item.seenZxid = stat.pzxid();
                item.childPending = false;
                markParent(item);
                checkAgain(item);
            } else {
                markParent(item);
                selected.add(item);
                selectedChildren.merge(ZnodePath.parent(item.path), 1, Integer::sum);
            }
        }
        return selected;
    }

    private void markParent(Item child) {
        Item parent = byPath.get(ZnodePath.parent(child.path));
        if (parent != null) {
            parent.childPending = true;
        }
    }

    /**
     * Returns whether children have been created or deleted since the last check, so that the znode is not idle even if
     * it is empty.
     */
    private boolean isInUse(Item item, Stat stat) {
        // While the client is closing, ignore changes to the znode's children unless other clients are known to use it.
        // Such a change is usually this client's own release of a lock, whose reply had not arrived when the znode was
        // queued.
        return stat.pzxid() > item.seenZxid && (drained == null || item.usedByOthers);
    }

    private void checkAgain(Item item) {
        item.usedByOthers = true;
        if (System.nanoTime() - item.idleFromNanos < RECHECK_LIMIT_NANOS) {
            retry(item);
        }
    }

    private void retry(Item item) {
        if (drained == null && byPath.putIfAbsent(item.path, item) == null) {
            enqueue(item, System.nanoTime() + IDLE_NANOS);
        }
    }

    private CompletableFuture<?> delete(List<Item> items) {
        if (items.isEmpty()) {
            return CompletableFuture.completedFuture(items);
        }
        long readNanos = System.nanoTime();
        Transaction deletes = context.clientUntil(() -> System.nanoTime() - readNanos > READ_VALID_NANOS)
                .transaction();
        for (Item item : items) {
            deletes = deletes.delete(clientPath(item), item.version);
        }
        return deletes.commitAsync()
                .handle((done, error) -> error == null ? deleted(items) : deleteFailed(items, error))
                .thenCompose(rest -> rest);
    }

    private CompletableFuture<?> deleted(List<Item> items) {
        for (Item item : items) {
            Item parent = byPath.get(ZnodePath.parent(item.path));
            if (parent != null) {
                // Record our own delete, so that it is not mistaken for another client using the parent.
                parent.seenZxid = client.lastZxid();
            }
        }
        return CompletableFuture.completedFuture(items);
    }

    /** Handles an aborted transaction. The other znodes are read again, so that no delete is based on a stale read. */
    private CompletableFuture<?> deleteFailed(List<Item> items, Throwable wrapped) {
        Throwable error = CallbackFuture.unwrapped(wrapped);
        if (!(error instanceof ServerErrorException rejection) || rejection.opIndex() < 0) {
            return failed(items, error);
        }
        Item culprit = items.get(rejection.opIndex());
        if (error instanceof NotEmptyException) {
            checkAgain(culprit);
        } else if (Failures.failureOf(error) != NodeFailure.CONFLICT) {
            warnOnce("cannot delete an unused znode", culprit.path, error);
        }
        List<Item> rest = new ArrayList<>();
        for (Item item : items) {
            // Permission to delete comes from the parent's ACL, so skip the siblings too, which would fail in the same
            // way.
            if (error instanceof NoAuthException
                    && ZnodePath.parent(item.path).equals(ZnodePath.parent(culprit.path))) {
                leaveToServer(item);
            } else if (item != culprit && byPath.putIfAbsent(item.path, item) == null) {
                rest.add(item);
            }
        }
        return rest.isEmpty() ? CompletableFuture.completedFuture(rest) : clean(rest);
    }

    private CompletableFuture<?> failed(List<Item> items, Throwable wrapped) {
        Throwable error = CallbackFuture.unwrapped(wrapped);
        boolean temporary = error instanceof CancellationException
                || (error instanceof BatonException && Failures.failureOf(error) != NodeFailure.REFUSED);
        if (!temporary && !Failures.isFinal(error)) {
            warnOnce("cannot clean up unused znodes", items.get(0).path, error);
        }
        for (Item item : items) {
            byPath.remove(item.path, item);
            if (temporary) {
                retry(item);
            }
        }
        return CompletableFuture.completedFuture(items);
    }

    /**
     * Makes an unused container eligible for removal by the server. Apache ZooKeeper only removes containers that have
     * had a child, so this method creates a child and deletes it in the same transaction. That is harmless if the znode
     * is not a container.
     */
    private void leaveToServer(Item item) {
        if (item.neverUsed) {
            String child = ZnodePath.child(clientPath(item), "baton-cleanup");
            client.transaction()
                    .create(child, new byte[0])
                    .delete(child)
                    .commitAsync()
                    .whenComplete((done, error) -> {
                        if (error != null) {
                            LOG.debug("cannot mark a container as used path={}", item.path, error);
                        }
                    });
        }
    }

    /** Deletes as many znodes as possible in the short time before the session is closed. */
    private CompletableFuture<?> drain() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        drained = done;
        timer.cancel();
        done.thenRun(this::clear);
        if (client.state() != ConnectionState.CONNECTED) {
            done.complete(null);
            return done;
        }
        // Stay well within the close timeout, or the client would warn about a task that has not finished.
        long limit = Math.min(CLOSE_NANOS_MAX, RecipeContext.nanos(context.closeTimeout()) / 2);
        context.onTimeout(done, Duration.ofNanos(limit), () -> done.complete(null));
        // Start from a zero-delay timer, which fires after the tasks in which lock participants stop and pass their
        // parent znodes to the cleaner.
        context.scheduleNanos(0, () -> continueDraining(done));
        return done;
    }

    private void continueDraining(CompletableFuture<Void> done) {
        startBatches();
        if (batches == 0) {
            done.complete(null);
        }
    }

    private void clear() {
        byPath.clear();
        waiting.clear();
    }

    private String clientPath(Item item) {
        return item.path.substring(chrootLength);
    }

    /** Logs a warning only once for each kind of problem, since the same problem usually affects many znodes. */
    private void warnOnce(String problem, String path, @Nullable Throwable cause) {
        if (warnings.add(problem)) {
            LOG.warn(
                    "{}. The server eventually removes empty containers. This is logged only once path={}",
                    problem,
                    path,
                    cause);
        }
    }
}
