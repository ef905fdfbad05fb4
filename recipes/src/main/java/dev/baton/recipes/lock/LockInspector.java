package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Shows the holders and the waiting participants of all locks below some paths. It is for operators and tools: it is no
 * participant, and changes locks only with {@link #forceUnlock}. Thread-safe, and has nothing to close.
 *
 * <p>It sees mutexes and read-write locks of Baton's, Curator's and kazoo's clients. Of a semaphore it sees the queue,
 * not the permits. The results are as the connected server knows them, which can be a little behind the leader.
 */
public final class LockInspector {
    private static final int BATCH_MAX = 256;

    private final BatonClient client;
    private final Callbacks callbacks;
    private final List<String> roots;

    /**
     * A lock and its participants.
     *
     * @param path the path of the lock
     * @param holders the holder, or several readers in their order
     * @param waiters the waiting participants in their order. A reader of Curator is here, too, while its own process
     *     holds the write lock
     */
    public record LockStatus(String path, List<LockParticipant> holders, List<LockParticipant> waiters) {
        public LockStatus {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }
    }

    private LockInspector(BatonClient client, List<String> roots) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.roots = roots;
    }

    /**
     * Returns an inspector for the locks at and below some paths. Sends no request.
     *
     * @param paths paths of locks or of their ancestors. The inspector lists all znodes below, so the root of a large
     *     tree takes long
     */
    public static LockInspector on(BatonClient client, String... paths) {
        for (String path : paths) {
            String defect = ZnodePath.defectOf(path);
            if (defect != null) {
                throw new IllegalArgumentException("invalid path '" + path + "': " + defect);
            }
        }
        return new LockInspector(client, List.of(paths));
    }

    /**
     * Returns all locks with a holder, in the order of their paths. The result is no snapshot: the client reads the
     * participants one after the other.
     *
     * @return fails as a single request, for example if the client has no right to read one of the znodes. Paths that
     *     do not exist have no locks
     */
    @CheckReturnValue
    public CompletableFuture<List<LockStatus>> locksAsync() {
        return callbacks.result(new LockScan(client, roots).begin());
    }

    /** Returns all locks with a holder, as {@link #locksAsync()}. */
    public List<LockStatus> locks() throws InterruptedException {
        return RecipeUtils.await(client, () -> locksAsync());
    }

    /**
     * Takes the lock from a holder that does not react to a request for revocation. The client deletes the holder's
     * znode, and the ensemble admits the next participant at once. Use it as the last resort.
     *
     * <p><b>The holder can still be at work.</b> It loses the lock with {@link LostReason#NODE_DELETED} when the
     * server's event reaches it. A process that hangs notices nothing, and continues beside the next holder later. Only
     * resources that check the fencing token are safe from it, see {@link dev.baton.recipes.FencedLease}.
     *
     * @param holder a participant from this inspector, or from {@code participants()} of a lock or semaphore. The call
     *     has no effect on later holders, even if the same process holds the lock again. A waiting participant loses
     *     its place
     * @return whether the participant was still there
     */
    public boolean forceUnlock(LockParticipant holder) throws InterruptedException {
        return RecipeUtils.await(client, () -> forceUnlockAsync(holder));
    }

    /** Takes the lock from a holder, as {@link #forceUnlock}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> forceUnlockAsync(LockParticipant holder) {
        return callbacks.unwrappedResult(LockParticipants.remove(client, holder));
    }

    /** Reads the locks below some paths, with a limited number of requests at a time. */
    private static final class LockScan {
        private final BatonClient client;
        private final CompletableFuture<List<LockStatus>> result = new CompletableFuture<>();
        private final SerialExecutor serial = new SerialExecutor();

        // only tasks of serial use these
        private final Queue<String> unlisted;
        private final Queue<String> unread = new ArrayDeque<>();
        private final SortedMap<String, Map<String, LockParticipant>> found = new TreeMap<>();
        private int pendingCount;

        LockScan(BatonClient client, Collection<String> roots) {
            this.client = client;
            this.unlisted = new ArrayDeque<>(roots);
        }

        CompletableFuture<List<LockStatus>> begin() {
            serial.execute(this::nextBatch);
            return result;
        }

        private void nextBatch() {
            while (pendingCount < BATCH_MAX && !unread.isEmpty()) {
                String path = unread.remove();
                request(client.getDataAsync(path), node -> read(path, node));
            }
            while (pendingCount < BATCH_MAX && !unlisted.isEmpty()) {
                String path = unlisted.remove();
                request(client.getChildrenAsync(path), children -> listed(path, children.names()));
            }
            if (pendingCount == 0) {
                result.complete(entries());
            }
        }

        private <T> void request(CompletableFuture<T> answer, Consumer<T> use) {
            pendingCount++;
            answer.whenComplete((value, error) -> serial.execute(() -> {
                pendingCount--;
                if (error == null) {
                    use.accept(value);
                } else if (!(CallbackFuture.unwrapped(error) instanceof NoNodeException)) {
                    result.completeExceptionally(CallbackFuture.unwrapped(error));
                }
                if (pendingCount == 0 && !result.isDone()) {
                    nextBatch();
                }
            }));
        }

        private void listed(String parent, List<String> names) {
            for (String name : names) {
                (AdmissionRule.isOfLock(name) ? unread : unlisted).add(ZnodePath.child(parent, name));
            }
        }

        private void read(String path, NodeData node) {
            if (node.stat().ephemeralOwner() == 0) {
                // no participant, but a lock or a parent with the name of one
                unlisted.add(path);
                return;
            }
            found.computeIfAbsent(ZnodePath.parent(path), lock -> new TreeMap<>())
                    .put(ZnodePath.name(path), LockParticipant.of(path, node));
        }

        private List<LockStatus> entries() {
            List<LockStatus> entries = new ArrayList<>();
            found.forEach((path, participants) -> {
                List<String> names = QueuePosition.inOrder(List.copyOf(participants.keySet()));
                List<LockParticipant> inOrder =
                        names.stream().map(participants::get).toList();
                int holders = AdmissionRule.holderCount(names);
                entries.add(
                        new LockStatus(path, inOrder.subList(0, holders), inOrder.subList(holders, inOrder.size())));
            });
            return entries;
        }
    }
}
