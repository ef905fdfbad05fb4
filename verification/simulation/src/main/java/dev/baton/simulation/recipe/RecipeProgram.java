package dev.baton.simulation.recipe;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.recipes.barrier.CountNotSetException;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.queue.QueueFullException;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.instrument.SimulatedJdk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A process that uses a recipe. It starts one action after another while the workload runs, and then finishes what it
 * has begun. Some calls wait without a timeout. They must still complete once all holders have released, which proves
 * that no wake-up was lost.
 */
abstract class RecipeProgram implements Program {
    private static final Duration EVER = Duration.ofDays(1_000);
    private static final int CLOSES_ONE_IN = 150;
    private static final int VANDALISM_ONE_IN = 12;
    private static final int ABORTS_ONE_IN = 8;
    private static final long EARLY_ABORT_NANOS = 10 * SimContext.MILLI;

    final RecipeWorkloads recipeWorkloads;
    final SimClient process;
    final SeededRandom random;
    final String root;
    private final int incarnation;

    private BatonClient client;
    private int pending;
    private boolean over;

    @SuppressWarnings("NullAway") // the client field is set when the process starts
    RecipeProgram(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random) {
        this.recipeWorkloads = recipeWorkloads;
        this.process = process;
        this.random = random;
        this.root = recipeWorkloads.root;
        this.incarnation = process.incarnation();
    }

    /** Returns the options of the program's client. */
    ClientOptions customize(ClientOptions options) {
        return options;
    }

    /** Prepares the program, after the client was created. */
    void ready() {
        // Does nothing by default, since most programs create their recipe objects on demand.
    }

    /** Starts one action. */
    abstract void deed();

    /** Returns the number of outstanding calls at which this simulated client stops starting new operations. */
    int pendingMax() {
        return 2;
    }

    /** Releases whatever is still held when the workload stops. */
    void stop() {
        // Does nothing by default, since outstanding calls complete on their own.
    }

    @Override
    public final void begin() {
        SimulatedJdk.as(process, () -> {
            client = BatonClient.connect(customize(
                    ClientOptions.of("sim:2181").withOperationTimeout(Duration.ofNanos(process.timeoutNanos() * 3))));
            if (recipeWorkloads.isOpen()) {
                ready();
            }
            act();
        });
    }

    @Override
    public void onState(ConnectionStateChange change) {
        // The client notifies its own listeners.
        if (change.state() == ConnectionState.LOST) {
            recipeWorkloads.noticed(this, change);
        }
    }

    @Override
    public final boolean isSettled() {
        return over && pending == 0 || client.state().isFinal();
    }

    private void act() {
        if (client.state().isFinal()) {
            return;
        }
        if (!recipeWorkloads.isOpen()) {
            over = true;
            stop();
            return;
        }
        if (pending < pendingMax()) {
            deed();
        }
        if (recipeWorkloads.vandals && !recipeWorkloads.isCalming() && random.oneIn(VANDALISM_ONE_IN)) {
            vandalize();
        }
        if (!recipeWorkloads.isCalming() && !recipeWorkloads.workload.isRoutine() && random.oneIn(CLOSES_ONE_IN)) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_CLIENT_CLOSED);
            CompletableFuture<Void> unused = client.closeAsync();
        }
        later(1 + random.exponential(recipeWorkloads.workload.paceNanos()), this::act);
    }

    /**
     * Manually deletes a random znode of the recipe. Half of the time it first modifies the znode, so that its watchers
     * must read it again, and then deletes a second znode before they can have read the first.
     */
    private void vandalize() {
        List<String> victims = new ArrayList<>();
        for (RecipeProgram other : recipeWorkloads.programs) {
            for (String path : recipeWorkloads.historyChecker.tree().ephemeralsOf(other.process.sessionId())) {
                if (path.startsWith(root + "/")) {
                    victims.add(path);
                }
            }
        }
        victims.sort(null);
        victims.add(root);
        String victim = random.of(victims);
        Znode node = random.oneIn(2) ? recipeWorkloads.historyChecker.tree().find(victim) : null;
        if (node != null) {
            var unused = client.setDataAsync(victim, node.data());
        }
        recipeWorkloads.deletingByHand(victim);
        client.deleteAsync(victim).whenComplete((done, error) -> {
            if (error == null) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_NODE_DELETED);
            }
        });
        if (node != null) {
            String parent = victim.substring(0, victim.lastIndexOf('/') + 1);
            victims.removeIf(path -> path.equals(victim) || !path.startsWith(parent) || path.equals(root));
            if (!victims.isEmpty()) {
                String another = random.of(victims);
                recipeWorkloads.deletingByHand(another);
                var unused = client.deleteAsync(another);
            }
        }
    }

    // ---- for programs ----

    BatonClient client() {
        return client;
    }

    /** Returns whether the process of this program still runs. */
    boolean isAlive() {
        return process.isUp() && process.incarnation() == incarnation;
    }

    String id() {
        return "p" + process.address();
    }

    /** Returns a random timeout, or sometimes an unlimited one. */
    Duration patience() {
        return random.oneIn(3) ? EVER : timeout();
    }

    /** Returns a random timeout. */
    Duration timeout() {
        return Duration.ofNanos(recipeWorkloads.workload.paceNanos() * random.between(2, 10));
    }

    /** Returns a view of the client whose requests time out early, unless all faults are short. */
    BatonClient impatientClient() {
        return recipeWorkloads.workload.isRoutine() ? client : client.withTimeout(timeout());
    }

    static Duration ever() {
        return EVER;
    }

    void later(long nanos, Runnable action) {
        SimulatedJdk.afterNanos(nanos, () -> recipeWorkloads.guarded(action));
    }

    /**
     * Runs an action after a random delay, whose mean is this many times the mean pause between a client's operations.
     */
    void soon(int deeds, Runnable action) {
        later(1 + random.exponential(recipeWorkloads.workload.paceNanos() * deeds), action);
    }

    /** Tracks a call until it completes, and then passes on its result. Any call may be cancelled or interrupted. */
    <T> void track(CompletableFuture<T> call, Consumer<T> success, Consumer<Throwable> failure) {
        trackRequest(call, success, error -> {
            if (!isAnswer(error)) {
                recipeWorkloads.noticed(this, error);
            }
            failure.accept(error);
        });
    }

    /** Returns whether a call can fail in this way without any fault. */
    private static boolean isAnswer(Throwable error) {
        return error instanceof CancellationException
                || error instanceof LockTimeoutException
                || (error instanceof DeadlineExceededException
                        && String.valueOf(error.getMessage()).contains(" within "))
                || error instanceof ConfigRefusedException
                || error instanceof QueueFullException
                || error instanceof CountNotSetException;
    }

    /** Like {@link #track}, for a plain request of the client, which may fail after any fault. */
    <T> void trackRequest(CompletableFuture<T> call, Consumer<T> success, Consumer<Throwable> failure) {
        pending++;
        mayAbort(call);
        call.whenComplete((value, error) -> recipeWorkloads.guarded(() -> {
            pending--;
            if (error == null) {
                success.accept(value);
            } else {
                failure.accept(RecipeWorkloads.expected(error));
            }
        }));
    }

    <T> void track(CompletableFuture<T> call, Consumer<T> success) {
        track(call, success, error -> {});
    }

    <T> void track(CompletableFuture<T> call) {
        track(call, value -> {}, error -> {});
    }

    /**
     * Closes a recipe and then runs an action. Aborting the call to close does not stop the recipe from closing, so in
     * that case this method calls close again to wait for it to finish.
     */
    void afterClosing(Supplier<CompletableFuture<Void>> close, Runnable action) {
        track(close.get(), done -> action.run(), error -> {
            if (!client.state().isFinal()) {
                soon(1, () -> afterClosing(close, action));
            }
        });
    }

    /** Runs an action periodically for as long as this program has outstanding calls. */
    void untilSettled(Runnable action) {
        if (pending > 0 && !client.state().isFinal()) {
            action.run();
            later(recipeWorkloads.workload.paceNanos(), () -> untilSettled(action));
        }
    }

    /** Sometimes cancels or interrupts a call, either while its first requests are in flight or during its wait. */
    private void mayAbort(CompletableFuture<?> call) {
        if (recipeWorkloads.isCalming() || !random.oneIn(ABORTS_ONE_IN)) {
            return;
        }
        long meanNanos = random.oneIn(2) ? EARLY_ABORT_NANOS : recipeWorkloads.workload.paceNanos() * 3;
        later(1 + random.exponential(meanNanos), () -> {
            if (random.oneIn(2)) {
                interrupt(CallbackFuture.sourceOf(call));
            } else if (call.cancel(false)) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_CALL_CANCELLED);
            }
        });
    }

    /**
     * Simulates interrupting a blocking call. The interrupt flag is set before the wait begins, because the
     * simulation's only thread must never block.
     */
    private void interrupt(CompletableFuture<?> call) {
        if (call.isDone()) {
            return;
        }
        Thread.currentThread().interrupt();
        try {
            Futures.await(call);
        } catch (InterruptedException e) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_CALL_INTERRUPTED);
        } finally {
            Thread.interrupted();
        }
    }

    @Override
    public String toString() {
        return id() + " " + recipeWorkloads.recipe + " pending " + pending + (over ? " over" : "");
    }
}
