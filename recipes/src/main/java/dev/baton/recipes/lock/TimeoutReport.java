package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains why an acquisition timed out. It reads the queue only after the timeout, so successful acquisitions pay
 * nothing. Confined to the event loop.
 */
final class TimeoutReport {
    /** Short, because the caller's timeout has already expired. */
    private static final Duration READ_TIMEOUT = Duration.ofMillis(250);

    private static final String REMEDY = "; raise the timeout, or find out why the holder takes so long";

    private TimeoutReport() {}

    /** Describes who holds a lock, and for how long the waiter has seen that holder. The future never fails. */
    static CompletableFuture<String> ofLock(BatonClient client, ContentionSpec spec, ContentionDriver waiter) {
        String own = waiter.ownName();
        return describe(
                client,
                view -> list(view, spec.parent()).thenCompose(listed -> {
                    if (own == null) {
                        return CompletableFuture.completedFuture(
                                "the server did not create this client's znode in time");
                    }
                    List<String> queue = new ArrayList<>(listed);
                    queue.remove(own);
                    if (queue.isEmpty()) {
                        return CompletableFuture.completedFuture("the lock became free just as the timeout expired");
                    }
                    int holders = AdmissionRule.holderCount(queue);
                    if (queue.subList(0, holders).stream().anyMatch(waiter::isOfSameThread)) {
                        return CompletableFuture.completedFuture(
                                "held by the calling thread itself; the lock is not reentrant, so release the first handle or use asJavaLock()");
                    }
                    Duration seen = waiter.seenHolding(
                            queue.get(0), QueuePosition.of(own, queue).aheadCount(name -> true) == 1);
                    return holder(view, spec.parent(), queue.get(0))
                            .thenApply(holder -> "held by " + holder
                                    + (holders > 1 ? " and " + (holders - 1) + " more" : "")
                                    + (seen == null
                                            ? ", who acquired it during this wait"
                                            : " for at least " + seen.toMillis() + " ms")
                                    + ", " + others(queue.size() - holders) + REMEDY);
                }));
    }

    /** Describes who holds the lock that a {@link CohortLock} is still waiting for. The future never fails. */
    static CompletableFuture<String> ofCohort(BatonClient client, String path) {
        return describe(
                client,
                view -> list(view, path)
                        .thenCompose(queue -> queue.isEmpty()
                                ? CompletableFuture.completedFuture("the lock became free just as the timeout expired")
                                : holder(view, path, queue.get(0))
                                        .thenApply(holder -> "held by " + holder + ", "
                                                + others(Math.max(
                                                        0, queue.size() - AdmissionRule.holderCount(queue) - 1))
                                                + REMEDY)));
    }

    /** Describes who holds the permits of a semaphore. The result never fails. */
    static CompletableFuture<String> ofSemaphore(BatonClient client, String leases, String queue) {
        return describe(
                client,
                view -> list(view, leases)
                        .thenCompose(
                                permits -> permits.isEmpty()
                                        ? CompletableFuture.completedFuture("no permit is taken")
                                        : holder(view, leases, permits.get(0))
                                                .thenCombine(
                                                        view.existsAsync(queue),
                                                        (holder, waiters) ->
                                                                "the oldest permit is held by " + holder + ", "
                                                                        + others(waiters.map(Stat::numChildren)
                                                                                .orElse(0))
                                                                        + "; release permits sooner, or raise the timeout or the limit")));
    }

    private static CompletableFuture<String> describe(
            BatonClient client, Function<BatonClient, CompletableFuture<String>> reads) {
        if (client.state() != ConnectionState.CONNECTED) {
            return CompletableFuture.completedFuture("no connection to the ensemble (" + Failures.describeState(client)
                    + "); check the servers and the network");
        }
        return reads.apply(client.withTimeout(READ_TIMEOUT)).exceptionally(wrapped -> {
            Throwable error = CallbackFuture.unwrapped(wrapped);
            if (error instanceof NoNodeException) {
                return "the holder released it just as the timeout expired";
            }
            return error instanceof NoAuthException
                    ? "held by a client whose znode this client has no permission to read"
                    : "the holder is unknown, because the server did not reply in time ("
                            + Failures.describeState(client) + ")";
        });
    }

    private static CompletableFuture<List<String>> list(BatonClient client, String parent) {
        return client.getChildrenAsync(parent)
                .thenApply(children -> QueuePosition.inOrder(AdmissionRule.participants(children.names())));
    }

    private static CompletableFuture<String> holder(BatonClient client, String parent, String name) {
        String path = ZnodePath.child(parent, name);
        return client.getDataAsync(path).thenApply(node -> who(client, LockParticipant.of(path, node)));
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
