package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;

/**
 * Changes the data of one znode by its version. Changes that arrive during a write share the next write, in the order
 * of the calls. The updater uses the result of its last write as the current state until another client changes the
 * znode.
 *
 * <p>Each call ends at its own timeout, also while it waits for others or shares a write with a call that has more
 * time.
 */
public final class BatchedNodeUpdater {
    private static final int TOGETHER_MAX = 1_000;
    private static final Duration FUNCTION_MARGIN = Duration.ofMillis(100);

    /** The zxid of a state that includes changes of this process that are not written yet. */
    private static final long UNCOMMITTED = -1;

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;

    // guarded by this
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private boolean busy;
    private List<Pending> running = List.of();
    private long runningUntilNanos;
    private @Nullable ScheduledFuture<?> timer;
    private long timerAtNanos;
    private @Nullable NodeSnapshot last;

    private static final class Pending {
        final String verb;
        final NodeUpdate.Change edit;
        final NodeUpdate.WriteIdentity identity;
        final long deadlineNanos;
        final boolean byUser;
        final CompletableFuture<Outcome> result = new CompletableFuture<>();

        /** Whether a write that has begun includes this change; guarded by the updater. */
        boolean begun;

        /** Whether the call has ended while others of the same write continue; guarded by the updater. */
        boolean isOver;

        NodeSnapshot before = NodeSnapshot.MISSING;
        byte @Nullable [] after;

        @Nullable
        Throwable failure;

        Pending(
                String verb,
                NodeUpdate.Change edit,
                NodeUpdate.WriteIdentity identity,
                long deadlineNanos,
                boolean byUser) {
            this.verb = verb;
            this.edit = edit;
            this.identity = identity;
            this.deadlineNanos = deadlineNanos;
            this.byUser = byUser;
        }
    }

    /**
     * The result of one change.
     *
     * @param before the znode before this change, with earlier changes of the same write
     * @param after the data after this change
     * @param node the znode after the write
     * @param written whether this change wrote data
     */
    public record Outcome(NodeSnapshot before, byte[] after, NodeSnapshot node, boolean written) {}

    public BatchedNodeUpdater(BatonClient client, String path) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = RecipeUtils.path(path);
    }

    /** Returns the callbacks of the recipe. */
    public Callbacks callbacks() {
        return callbacks;
    }

    /** Returns the view of the client for the library. */
    public BatonClient client() {
        return client;
    }

    public String path() {
        return path;
    }

    /** Makes a change. The edit must run no code of the user. The call fails with what the edit throws. */
    public CompletableFuture<Outcome> change(
            String verb, NodeUpdate.Change edit, NodeUpdate.WriteIdentity identity, Duration timeout) {
        return change(verb, edit, identity, timeout, false);
    }

    /**
     * Makes a change with a function of the user. It runs on a separate thread. If it blocks, the call still ends soon
     * after its timeout.
     */
    public CompletableFuture<Outcome> changeByUser(String verb, NodeUpdate.Change edit, Duration timeout) {
        CompletableFuture<Outcome> result = change(verb, edit, NodeUpdate.WriteIdentity.AMBIGUOUS, timeout, true);
        RecipeUtils.onTimeout(
                result,
                timeout.plus(FUNCTION_MARGIN),
                () -> result.completeExceptionally(new OutcomeUnknownException(
                        RecipeUtils.context(verb, path, client), "the function of the caller has not returned")));
        return result;
    }

    private CompletableFuture<Outcome> change(
            String verb, NodeUpdate.Change edit, NodeUpdate.WriteIdentity identity, Duration timeout, boolean byUser) {
        Pending pending = new Pending(
                verb,
                edit,
                identity,
                System.nanoTime() + RecipeTimer.boundedNanos(RecipeUtils.positive(timeout)),
                byUser);
        synchronized (this) {
            Pending first = waiting.peek();
            waiting.add(pending);
            if (busy || first != null) {
                arm(pending.deadlineNanos);
            }
            if (!busy && first != null) {
                // A call without company has no timer, because its update ends it.
                arm(first.deadlineNanos);
            }
        }
        startNext();
        return pending.result;
    }

    /**
     * Sets the timer for a deadline, unless an earlier one is set. One timer is enough, because most calls have the
     * same timeout.
     */
    private synchronized void arm(long atNanos) {
        if (timer != null && timerAtNanos - atNanos <= 0) {
            return;
        }
        RecipeUtils.cancel(timer);
        timerAtNanos = atNanos;
        timer = RecipeTimer.afterNanos(atNanos - System.nanoTime(), this::endLate);
    }

    /**
     * Ends the calls whose deadline has passed. If all calls of a write have the same deadline, their update ends them,
     * because it knows more about the outcome.
     */
    private void endLate() {
        List<Pending> unbegun = new ArrayList<>();
        List<Pending> begun = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            timer = null;
            waiting.removeIf(pending -> pending.deadlineNanos - now <= 0 && unbegun.add(pending));
            waiting.forEach(pending -> arm(pending.deadlineNanos));
            for (Pending pending : running) {
                if (pending.isOver || pending.deadlineNanos - runningUntilNanos >= 0) {
                    continue;
                }
                if (pending.deadlineNanos - now <= 0) {
                    pending.isOver = true;
                    (pending.begun ? begun : unbegun).add(pending);
                } else {
                    arm(pending.deadlineNanos);
                }
            }
        }
        unbegun.forEach(pending -> pending.result.completeExceptionally(
                RecipeUtils.deadlineExceeded(RecipeUtils.context(pending.verb, path, client), client)));
        begun.forEach(pending -> pending.result.completeExceptionally(new OutcomeUnknownException(
                RecipeUtils.context(pending.verb, path, client), "there was no time to find out")));
    }

    private void startNext() {
        List<Pending> batch;
        NodeSnapshot cached;
        long limitNanos;
        synchronized (this) {
            if (busy || waiting.isEmpty()) {
                return;
            }
            busy = true;
            batch = takeBatch();
            running = batch;
            runningUntilNanos = latest(batch);
            limitNanos = Math.max(1, runningUntilNanos - System.nanoTime());
            cached = last;
        }
        Pending first = batch.get(0);
        SerialExecutor serial = first.byUser ? new SerialExecutor(RecipeTimer::background) : new SerialExecutor();
        new NodeUpdate(client, first.verb, path, snapshot -> applyAll(batch, snapshot), first.identity, cached, serial)
                .runAsync(Duration.ofNanos(limitNanos))
                .whenComplete((result, error) -> ended(batch, result, error));
    }

    /** Takes the next calls that can share a write: after a lost reply, the same must be true of all of them. */
    private List<Pending> takeBatch() {
        List<Pending> batch = new ArrayList<>();
        Pending first = waiting.element();
        while (!waiting.isEmpty()
                && waiting.element().identity == first.identity
                && waiting.element().byUser == first.byUser
                && batch.size() < TOGETHER_MAX) {
            batch.add(waiting.remove());
        }
        return batch;
    }

    private static long latest(List<Pending> batch) {
        long latest = batch.get(0).deadlineNanos;
        for (Pending pending : batch) {
            if (pending.deadlineNanos - latest > 0) {
                latest = pending.deadlineNanos;
            }
        }
        return latest;
    }

    /** Marks the calls that have not ended as part of the next write, and returns them. */
    private synchronized List<Pending> begin(List<Pending> batch) {
        List<Pending> present = new ArrayList<>(batch.size());
        for (Pending pending : batch) {
            if (!pending.isOver) {
                pending.begun = true;
                present.add(pending);
            }
        }
        return present;
    }

    private byte @Nullable [] applyAll(List<Pending> batch, NodeSnapshot present) {
        NodeSnapshot now = present;
        boolean changed = false;
        for (Pending pending : begin(batch)) {
            pending.before = now;
            pending.failure = null;
            pending.after = null;
            try {
                pending.after = pending.edit.apply(now);
            } catch (Throwable e) {
                pending.failure = e;
            }
            byte[] after = pending.after;
            if (after != null) {
                changed = true;
                now = new NodeSnapshot(
                        true,
                        after,
                        now.children(),
                        now.version(),
                        now.czxid(),
                        UNCOMMITTED,
                        now.mtimeMillis(),
                        now.owner());
            }
        }
        return changed ? now.bytes() : null;
    }

    private void ended(List<Pending> batch, NodeUpdate.@Nullable Result result, @Nullable Throwable error) {
        synchronized (this) {
            busy = false;
            running = List.of();
            // Only the state after a write is certain to be current.
            last = result != null && result.after().exists() ? result.after() : null;
        }
        for (Pending pending : batch) {
            if (result == null) {
                pending.result.completeExceptionally(error);
            } else if (pending.failure != null) {
                pending.result.completeExceptionally(pending.failure);
            } else {
                byte[] after = pending.after;
                pending.result.complete(new Outcome(
                        pending.before,
                        after == null ? pending.before.bytes() : after,
                        result.after(),
                        after != null && result.written()));
            }
        }
        startNext();
    }
}
