package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.LocalParticipants;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains why an acquisition timed out. It reads the queue only after the timeout, so successful acquisitions pay
 * nothing. Confined to the event loop.
 *
 * @param isBusy see {@link LockTimeoutException#isBusy()}
 */
record TimeoutReport(String text, boolean isBusy) {
    /** The timeout for reading the queue. It is short because the caller's timeout has already expired. */
    private static final Duration READ_TIMEOUT = Duration.ofMillis(250);

    private static final String REMEDY = "; raise the timeout, or find out why the holder takes so long";

    /** A client's listings in flight, keyed by server path. Waiters that time out together share one. */
    private static final class Listings {
        final Map<String, CompletableFuture<List<String>>> inFlight = new HashMap<>();
    }

    /** The description of a holder, and whether it is known to be in another session. */
    private record Holder(String name, boolean isForeign) {
        /**
         * Returns the advice for a waiter. The znode of a process that has crashed, whether it held the lock or only
         * waited, stays until its session expires.
         *
         * @param waited how long the waiter has waited if this holder was ahead all that time, and otherwise null
         */
        String advice(BatonClient client, @Nullable Duration waited, String otherwise) {
            Duration session = client.sessionTimeout();
            return isForeign && waited != null && waited.compareTo(session) < 0
                    ? "; that process is slow or may have crashed, in which case the lock is free about one session timeout ("
                            + Durations.format(session)
                            + " for this client) after the crash; retry, or raise the timeout"
                    : otherwise;
        }
    }

    private static TimeoutReport busy(String text) {
        return new TimeoutReport(text, true);
    }

    static TimeoutReport notBusy(String text) {
        return new TimeoutReport(text, false);
    }

    /**
     * Describes who holds a lock, how many participants are waiting, and how long the waiter has observed that holder.
     * The future never fails.
     *
     * @param thread the thread that made the call, if known
     */
    static CompletableFuture<TimeoutReport> ofLock(
            BatonClient client, String path, ContentionDriver waiter, @Nullable Object thread) {
        // Read the name of the waiter's znode now, because the name is cleared when the waiter gives up. With a cohort
        // lock, the znode may not have been created yet.
        String nameAtTimeout = waiter.ownName();
        return describe(
                client,
                view -> list(view, path).thenCompose(listed -> {
                    String own = nameAtTimeout != null ? nameAtTimeout : waiter.ownName();
                    if (own == null) {
                        return CompletableFuture.completedFuture(
                                notBusy("the server did not create this client's znode in time"));
                    }
                    List<String> queue = new ArrayList<>(listed);
                    queue.remove(own);
                    // It only matters whether none, one or more are ahead.
                    int ahead = QueuePosition.of(own, queue.subList(0, Math.min(2, queue.size())))
                            .aheadCount(name -> true);
                    if (ahead == 0) {
                        return CompletableFuture.completedFuture(new TimeoutReport(
                                "the lock became free just as the timeout expired", waiter.hasSeenOthersThan(own)));
                    }
                    List<String> holders = lockHolders(queue);
                    if (countHeldBy(thread, client, path, holders) > 0) {
                        return CompletableFuture.completedFuture(
                                busy("held by the calling thread itself; the lock is not"
                                        + " reentrant, so release the first handle or use asJavaLock()"));
                    }
                    Duration seen = waiter.seenHolding(queue.get(0), TimeoutReport::lockHolders, ahead == 1);
                    Duration waited = waiter.foundHolding(queue.get(0), TimeoutReport::lockHolders) ? seen : null;
                    return holder(view, path, queue.get(0))
                            .thenApply(holder -> busy("held by " + holder.name()
                                    + (holders.size() > 1 ? " and " + (holders.size() - 1) + " more" : "")
                                    + (seen == null ? ", who acquired it during this wait" : forAtLeast(seen))
                                    + ", " + others(queue.size() - holders.size())
                                    + holder.advice(client, waited, REMEDY)));
                }));
    }

    /**
     * Describes who holds a lock that this process is waiting for. May be called from any thread. The future never
     * fails.
     */
    static CompletableFuture<TimeoutReport> ofLongestWaiting(BatonClient client, String path, Object thread) {
        RecipeContext context = RecipeContext.of(client);
        // Start from a zero-delay timer, which fires after the tasks already queued, so that an acquisition that has
        // only just begun sends its requests first.
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<TimeoutReport> report = begun.thenCompose(unused -> {
            ContentionDriver waiter = LocalParticipants.longestWaiting(context, path);
            return waiter == null
                    ? CompletableFuture.completedFuture(notBusy("the lock became free just as the timeout expired"))
                    : ofLock(client, path, waiter, thread);
        });
        context.scheduleNanos(0, () -> begun.complete(true));
        return report;
    }

    /**
     * Describes who holds the permits of a semaphore. The future never fails.
     *
     * @param waiter this client's participant at the head of the queue, if any; only the head sees the permits
     * @param thread the thread that made the call, if known
     */
    static CompletableFuture<TimeoutReport> ofSemaphore(
            BatonClient client,
            String leases,
            String queue,
            int limit,
            @Nullable ContentionDriver waiter,
            @Nullable Object thread) {
        UnaryOperator<List<String>> holdersOf = permits -> permits.subList(0, Math.min(limit, permits.size()));
        return describe(
                client,
                view -> list(view, leases).thenApply(holdersOf).thenCompose(holders -> {
                    if (holders.isEmpty()) {
                        return CompletableFuture.completedFuture(notBusy("no permits are held"));
                    }
                    long own = countHeldBy(thread, client, leases, holders);
                    if (own == holders.size()) {
                        return CompletableFuture.completedFuture(
                                busy("every permit in use is held by the calling thread itself;"
                                        + " release a handle first, or raise the limit"));
                    }
                    Duration seen = waiter == null ? null : waiter.seenHolding(holders.get(0), holdersOf, false);
                    return holder(view, leases, holders.get(0))
                            .thenCombine(
                                    view.existsAsync(queue),
                                    (holder, waiters) -> busy("the oldest permit is held by " + holder.name()
                                            + (seen == null ? "" : forAtLeast(seen))
                                            + (own == 0 ? "" : ", the calling thread itself holds " + own)
                                            + ", "
                                            + others(waiters.map(Stat::numChildren)
                                                    .orElse(0))
                                            + holder.advice(
                                                    client,
                                                    seen,
                                                    "; release permits sooner, or raise the timeout or the limit")));
                }));
    }

    /** Describes the thread of this process that holds a {@link CohortLock}. */
    static TimeoutReport ofCohort(
            BatonClient client, Thread holder, Thread caller, Duration heldFor, int othersWaiting) {
        String text = holder == caller
                ? "held by the calling thread itself; the lock is not reentrant, so release the first handle"
                : "held by this process, acquired on thread '" + holder.getName() + "'" + forAtLeast(heldFor) + ", "
                        + others(othersWaiting) + " in this process" + REMEDY;
        return new TimeoutReport(text, client.state() == ConnectionState.CONNECTED);
    }

    private static List<String> lockHolders(List<String> queue) {
        return queue.subList(0, AdmissionRule.holderCount(queue));
    }

    private static long countHeldBy(@Nullable Object thread, BatonClient client, String parent, List<String> holders) {
        return LocalParticipants.heldByThread(RecipeContext.of(client), parent, thread).stream()
                .filter(holders::contains)
                .count();
    }

    private static String forAtLeast(Duration time) {
        return " for at least " + time.toMillis() + " ms";
    }

    private static CompletableFuture<TimeoutReport> describe(
            BatonClient client, Function<BatonClient, CompletableFuture<TimeoutReport>> reads) {
        if (client.state() != ConnectionState.CONNECTED) {
            return CompletableFuture.completedFuture(notBusy("no connection to the ensemble ("
                    + Failures.describeState(client) + "); check the servers and the network"));
        }
        return reads.apply(client.withTimeout(READ_TIMEOUT)).exceptionally(wrapped -> {
            Throwable error = CallbackFuture.unwrapped(wrapped);
            if (error instanceof NoNodeException) {
                return busy("the holder released it just as the timeout expired");
            }
            return error instanceof NoAuthException
                    ? busy("held by a client whose znode this client has no permission to read")
                    : notBusy("the holder is unknown, because the server did not reply in time ("
                            + Failures.describeState(client) + ")");
        });
    }

    private static CompletableFuture<List<String>> list(BatonClient client, String parent) {
        RecipeContext context = RecipeContext.of(client);
        Map<String, CompletableFuture<List<String>>> inFlight = context.shared(Listings.class, Listings::new).inFlight;
        String key = context.serverPath(parent);
        CompletableFuture<List<String>> listing = inFlight.get(key);
        if (listing == null) {
            listing = client.getChildrenAsync(parent)
                    .thenApply(children -> QueuePosition.inOrder(AdmissionRule.participants(children.names())));
            inFlight.put(key, listing);
            listing.whenComplete((names, error) -> inFlight.remove(key));
        }
        return listing;
    }

    private static CompletableFuture<Holder> holder(BatonClient client, String parent, String name) {
        String path = ZnodePath.child(parent, name);
        // The listing has shown that there is a holder, even if this read is stuck behind the waiter's own delete.
        return client.getDataAsync(path)
                .thenApply(node -> LockParticipant.of(path, node))
                .thenApply(holder -> new Holder(who(client, holder), holder.sessionId() != client.sessionId()))
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof DeadlineExceededException
                        ? CompletableFuture.completedFuture(new Holder("the owner of " + name, /* isForeign= */ false))
                        : CompletableFuture.failedFuture(error));
    }

    private static String others(int waiting) {
        return waiting + (waiting == 1 ? " other is waiting" : " others are waiting");
    }

    private static String who(BatonClient client, LockParticipant holder) {
        String thread = holder.owner().map(LockOwner::thread).orElse("");

        if (holder.sessionId() == client.sessionId()) {
            return thread.isEmpty() ? "this process" : "this process, acquired on thread '" + thread + "'";
        }
        String session = "session 0x" + Long.toHexString(holder.sessionId());
        return holder.owner()
                .map(owner -> {
                    String label = Stream.of(owner.service(), owner.instance())
                            .filter(part -> !part.isEmpty())
                            .collect(Collectors.joining("/"));
                    return (label.isEmpty() ? "" : label + " on ") + "host "
                            + (owner.host().isEmpty() ? "unknown" : owner.host()) + " (pid " + owner.pid() + ", "
                            + session + ")";
                })
                .orElse("a client that uses another library (" + session + ")");
    }
}
