package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Lists the holders and waiters of all locks under the given paths. It is intended for operators and tools: it does not
 * take part in the locks, and only {@link #forceUnlock} modifies them. It is thread-safe and does not need to be
 * closed.
 *
 * <p>It recognizes the mutexes and read-write locks of Baton, Curator and kazoo clients. It also recognizes the
 * semaphores of Baton and Curator, and shows each as one lock at {@code <path>/leases}. Results come from the connected server, which can lag slightly behind the leader.
 */
public final class LockInspector {
    private static final int BATCH_MAX = 256;
    private static final String LEASES = "leases";

    private final RecipeContext context;
    private final BatonClient client;
    private final List<String> roots;

    /**
     * A lock and its participants.
     *
     * @param path the path of the lock
     * @param holders the holder, or several readers or permits in order
     * @param waiters the waiting participants in order. A Curator reader is also listed here while its own process
     *     holds the write lock
     */
    public record LockStatus(String path, List<LockParticipant> holders, List<LockParticipant> waiters) {
        @InternalApi
        public LockStatus {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }
    }

    private LockInspector(BatonClient client, List<String> roots) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.roots = roots;
    }

    /**
     * Returns an inspector for the locks at and under the given paths. Sends no request.
     *
     * @param paths the paths of locks or of their ancestors. The inspector lists all descendants, so inspecting the
     *     root of a large tree is slow
     */
    public static LockInspector on(BatonClient client, String... paths) {
        Arguments.notBlank("path", List.of(paths)).forEach(Arguments::anyPath);
        return new LockInspector(client, List.of(paths));
    }

    /**
     * Returns all locks that have a holder, sorted by path. The result is not an atomic snapshot, because the
     * participants are read one by one.
     *
     * @return a future that fails if any request fails, for example if the client lacks permission to read one of the
     *     znodes. Paths that do not exist are treated as having no locks
     */
    @CheckReturnValue
    public CompletableFuture<List<LockStatus>> locksAsync() {
        return context.call(() -> new LockScan(client, roots).begin());
    }

    /** Blocking version of {@link #locksAsync()}. */
    public List<LockStatus> locks() {
        return context.awaitRead("locks", null, () -> locksAsync());
    }

    /**
     * Forcibly takes the lock from a holder that ignores a revocation request. The client deletes the holder's znode,
     * and the ensemble immediately admits the next participant. Use this as a last resort.
     *
     * <p><b>The holder may still be working.</b> It loses the lock with {@link LostReason#NODE_DELETED} when the watch
     * event reaches it. A hung process notices nothing, and may later resume alongside the next holder. Only resources
     * that check the fencing token are safe from it; see {@link dev.baton.recipes.FencedLease}.
     *
     * @param holder a participant returned by this inspector, or by {@code participants()} of a lock or semaphore. The
     *     call does not affect later holders, even if the same process has acquired the lock again. A waiting
     *     participant loses its place in the queue
     * @return whether the participant still existed
     */
    public boolean forceUnlock(LockParticipant holder) {
        return context.awaitWrite("forceUnlock", null, () -> forceUnlockAsync(holder));
    }

    /** Asynchronous version of {@link #forceUnlock}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> forceUnlockAsync(LockParticipant holder) {
        Objects.requireNonNull(holder, "holder");
        return context.call(view -> LockParticipants.remove(view, holder));
    }

    /** Scans the locks under the given paths, with a bounded number of requests in flight. */
    private static final class LockScan {
        private final BatonClient client;
        private final CompletableFuture<List<LockStatus>> result = new CompletableFuture<>();

        private final Queue<String> unlisted;
        private final Queue<String> unread = new ArrayDeque<>();
        private final SortedMap<String, Map<String, LockParticipant>> found = new TreeMap<>();
        private int pendingCount;

        LockScan(BatonClient client, Collection<String> roots) {
            this.client = client;
            this.unlisted = new ArrayDeque<>(roots);
        }

        CompletableFuture<List<LockStatus>> begin() {
            nextBatch();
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
                // Unlike complete(entries()), this fails the result if entries() throws, so the caller does not hang.
                result.completeAsync(this::entries, Runnable::run);
            }
        }

        private <T> void request(CompletableFuture<T> answer, Consumer<T> use) {
            pendingCount++;
            answer.whenComplete((value, error) -> RecipeContext.of(client).execute(() -> {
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
                boolean isParticipant = AdmissionRule.isOfLock(name) || isPermit(parent, name);
                (isParticipant ? unread : unlisted).add(ZnodePath.child(parent, name));
            }
        }

        private static boolean isPermit(String parent, String name) {
            return parent.endsWith("/" + LEASES) && "lease-".equals(AdmissionRule.labelOf(name));
        }

        private void read(String path, NodeData node) {
            if (node.stat().ephemeralOwner() == 0) {
                // The znode is not a participant, but a lock or a parent whose name looks like a participant's.
                unlisted.add(path);
                return;
            }
            found.computeIfAbsent(ZnodePath.parent(path), lock -> new TreeMap<>())
                    .put(ZnodePath.name(path), LockParticipant.of(path, node));
        }

        private List<LockStatus> entries() {
            SortedMap<String, LockStatus> entries = new TreeMap<>();
            List<String> queues = new ArrayList<>();
            found.forEach((path, participants) -> {
                List<LockParticipant> inOrder = inOrder(path);
                List<String> names = inOrder.stream()
                        .map(one -> ZnodePath.name(one.participantPath()))
                        .toList();
                if (isPermit(path, names.get(0))) {
                    // A semaphore's waiters queue on a mutex next to its permits, so even the holder of that mutex is a
                    // waiter.
                    String queue = ZnodePath.child(ZnodePath.parent(path), "locks");
                    queues.add(queue);
                    List<LockParticipant> waiters = inOrder(queue);
                    entries.put(path, new LockStatus(path, granted(inOrder, waiters), waiters));
                } else {
                    int holders = AdmissionRule.holderCount(names);
                    entries.put(
                            path,
                            new LockStatus(
                                    path, inOrder.subList(0, holders), inOrder.subList(holders, inOrder.size())));
                }
            });
            queues.forEach(entries::remove);
            return entries.values().stream()
                    .filter(lock -> !lock.holders().isEmpty())
                    .toList();
        }

        private List<LockParticipant> inOrder(String path) {
            Map<String, LockParticipant> participants = found.getOrDefault(path, Map.of());
            Set<String> names = new LinkedHashSet<>(QueuePosition.inOrder(List.copyOf(participants.keySet())));
            // A name whose number overflows an int has no position. List it last, where Curator would queue it.
            names.addAll(participants.keySet());
            return names.stream().map(participants::get).toList();
        }

        /**
         * Returns the permits of a semaphore that have been granted, omitting the permit znodes that the first waiter
         * may have created in advance. This is a guess, because the znodes do not record the limit. The console's
         * {@code participants.js} applies the same rule.
         */
        private static List<LockParticipant> granted(List<LockParticipant> permits, List<LockParticipant> waiters) {
            if (waiters.isEmpty()) {
                return permits;
            }
            LockParticipant first = waiters.get(0);
            List<LockParticipant> granted = new ArrayList<>();
            for (int i = 0; i < permits.size(); i++) {
                LockParticipant permit = permits.get(i);
                boolean mayBeRequested =
                        permit.sessionId() == first.sessionId() && permit.fencingToken() > first.fencingToken();
                // Curator requests one permit at a time, so only its newest permit znode can be pending. Baton requests
                // several permits at once, all with the same owner. If there are several permit znodes, the oldest is
                // always granted, unless the limit is zero.
                boolean isOfSameOwner =
                        first.owner().isPresent() && first.owner().equals(permit.owner());
                if (!mayBeRequested || i < permits.size() - 1 && (i == 0 || !isOfSameOwner)) {
                    granted.add(permit);
                }
            }
            return granted;
        }
    }
}
