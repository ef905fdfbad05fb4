package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies optimistic updates to one znode. Changes that arrive during a write are batched into the next write, in call
 * order. Each write is based on a read that started after all of its calls.
 *
 * <p>Each call has its own timeout, which applies even while it is queued or shares a write with a call that has more
 * time. Confined to the event loop.
 */
public final class BatchedNodeUpdater {
    private static final int TOGETHER_MAX = 1_000;

    /** The placeholder zxid for a state that includes local changes that have not been written yet. */
    private static final long UNCOMMITTED = -1;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;

    private final Deque<Pending> waiting = new ArrayDeque<>();
    private boolean busy;
    private List<Pending> running = List.of();
    private long runningUntilNanos;
    private Timer timer = Timer.NONE;
    private long timerAtNanos;

    private static final class Pending {
        final String verb;
        final NodeUpdate.Change edit;
        final long deadlineNanos;
        final boolean byUser;
        final CompletableFuture<Outcome> result = new CompletableFuture<>();

        /** Whether this change is part of a write that has started. */
        boolean begun;

        /** Whether this call has already finished while others in the same write are still pending. */
        boolean isOver;

        NodeSnapshot before = NodeSnapshot.MISSING;
        byte @Nullable [] after;

        @Nullable
        Throwable failure;

        Pending(String verb, NodeUpdate.Change edit, long deadlineNanos, boolean byUser) {
            this.verb = verb;
            this.edit = edit;
            this.deadlineNanos = deadlineNanos;
            this.byUser = byUser;
        }
    }

    /**
     * The result of one change.
     *
     * @param after the data after this change
     * @param written whether this change wrote data
     */
    public record Outcome(byte[] after, boolean written) {}

    public BatchedNodeUpdater(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = Arguments.path(path);
    }

    /** Returns the context of the recipe. */
    public RecipeContext context() {
        return context;
    }

    /** Returns the view of the client that recipes use internally. */
    public BatonClient client() {
        return client;
    }

    public String path() {
        return path;
    }

    /** Applies a change. The edit must not run user code. If it throws an exception, the call fails with it. */
    public CompletableFuture<Outcome> change(String verb, NodeUpdate.Change edit, Duration timeout) {
        return change(verb, edit, timeout, false);
    }

    /** Applies a change computed by a user function, which runs on a worker thread and is interrupted on timeout. */
    public CompletableFuture<Outcome> changeByUser(String verb, NodeUpdate.Change edit, Duration timeout) {
        return change(verb, edit, timeout, true);
    }

    private CompletableFuture<Outcome> change(String verb, NodeUpdate.Change edit, Duration timeout, boolean byUser) {
        context.checkOnLoop();
        Pending pending =
                new Pending(verb, edit, System.nanoTime() + RecipeContext.nanos(Arguments.positive(timeout)), byUser);
        Pending first = waiting.peek();
        waiting.add(pending);
        if (busy || first != null) {
            arm(pending.deadlineNanos);
        }
        if (!busy && first != null) {
            // Set the timer for the earlier queued call too. No timer was set for it, because a call that runs alone
            // relies on the timeout of its NodeUpdate.
            arm(first.deadlineNanos);
        }
        startNext();
        return pending.result;
    }

    /**
     * Sets the timer for a deadline, unless an earlier one is set. One timer is enough, because most calls have the
     * same timeout.
     */
    private void arm(long atNanos) {
        if (timer != Timer.NONE && timerAtNanos - atNanos <= 0) {
            return;
        }
        timer.cancel();
        timerAtNanos = atNanos;
        timer = context.scheduleNanos(atNanos - System.nanoTime(), this::endLate);
    }

    /**
     * Fails the calls whose deadline has passed. The calls with the latest deadline in the current write are left to
     * time out in the {@link NodeUpdate}, which knows whether the write may have been applied.
     */
    private void endLate() {
        List<Pending> unbegun = new ArrayList<>();
        List<Pending> begun = new ArrayList<>();
        long now = System.nanoTime();
        timer = Timer.NONE;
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
        unbegun.forEach(pending -> pending.result.completeExceptionally(
                Failures.deadlineExceeded(Failures.context(pending.verb, path, client), client)));
        begun.forEach(pending -> pending.result.completeExceptionally(new OutcomeUnknownException(
                Failures.context(pending.verb, path, client), "timed out while waiting for the result of the write")));
    }

    private void startNext() {
        if (busy || waiting.isEmpty()) {
            return;
        }
        busy = true;
        List<Pending> batch = takeBatch();
        running = batch;
        runningUntilNanos = latest(batch);
        Duration limit = Duration.ofNanos(Math.max(1, runningUntilNanos - System.nanoTime()));
        Pending first = batch.get(0);
        BatonClient view = context.clientUntil(() -> batch.stream().allMatch(one -> one.result.isDone()));
        BatchChange all = new BatchChange(batch);
        NodeUpdate.runAsync(view, first.verb, path, all, limit).whenComplete((result, error) -> {
            all.over.complete(true);
            ended(batch, result, error);
        });
    }

    /** The changes of all calls that share a write. */
    private final class BatchChange implements NodeUpdate.Change {
        private final List<Pending> batch;
        private final CompletableFuture<Boolean> over = new CompletableFuture<>();

        BatchChange(List<Pending> batch) {
            this.batch = batch;
        }

        @Override
        public byte @Nullable [] apply(NodeSnapshot present) {
            return applyAll(begin(batch), present);
        }

        @Override
        public CompletableFuture<byte @Nullable []> applyAsync(NodeSnapshot present) {
            if (!batch.get(0).byUser) {
                return CompletableFuture.completedFuture(apply(present));
            }
            // The worker thread stores each call's result in the batch, so the event loop must not touch those results
            // until the future completes.
            List<Pending> begun = begin(batch);
            return context.<byte @Nullable []>offload(() -> applyAll(begun, present), over)
                    // A caller may have given up while the functions were running. If so, recompute the data without
                    // its change.
                    .thenCompose(data -> begun.stream().anyMatch(pending -> pending.result.isDone())
                            ? applyAsync(present)
                            : CompletableFuture.completedFuture(data));
        }
    }

    /** Removes and returns the next queued calls that can share a write. */
    private List<Pending> takeBatch() {
        List<Pending> batch = new ArrayList<>();
        Pending first = waiting.element();
        while (!waiting.isEmpty() && waiting.element().byUser == first.byUser && batch.size() < TOGETHER_MAX) {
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

    /** Marks the calls that are still pending as part of the next write, and returns them. */
    private List<Pending> begin(List<Pending> batch) {
        List<Pending> present = new ArrayList<>(batch.size());
        for (Pending pending : batch) {
            if (!pending.isOver && !pending.result.isDone()) {
                pending.begun = true;
                present.add(pending);
            }
        }
        return present;
    }

    private static byte @Nullable [] applyAll(List<Pending> batch, NodeSnapshot present) {
        NodeSnapshot now = present;
        boolean changed = false;
        for (Pending pending : batch) {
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
        busy = false;
        running = List.of();
        for (Pending pending : batch) {
            if (result == null) {
                pending.result.completeExceptionally(error);
            } else if (pending.failure != null) {
                pending.result.completeExceptionally(pending.failure);
            } else {
                byte[] after = pending.after;
                pending.result.complete(
                        new Outcome(after == null ? pending.before.bytes() : after, after != null && result.written()));
            }
        }
        startNext();
    }
}
