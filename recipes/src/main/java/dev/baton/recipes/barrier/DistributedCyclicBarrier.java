package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A barrier at which a fixed number of parties meet, in one phase after another. Thread-safe. It needs no closing.
 *
 * <pre>{@code
 * DistributedCyclicBarrier step = DistributedCyclicBarrier.on(client, "/barriers/step", 3);
 * long phase = step.await(Duration.ofMinutes(1)); // returns when the third party calls it
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> a phase ends when the ensemble has stored the arrival of each party once.
 *   <li><b>The connection breaks, or the session is lost:</b> {@code await} continues after the reconnection. An
 *       arrival counts even if its process fails afterwards.
 *   <li><b>The reply to an arrival is lost:</b> the client finds its id in the znode. If two phases have ended
 *       meanwhile, the call fails with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>The timeout ends, or the caller cancels the future:</b> the client removes the arrival, unless the phase has
 *       ended. If it cannot find out, the call fails with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>The client is closed:</b> the call fails with {@link dev.baton.client.error.ClientClosedException}. The
 *       arrival stays.
 * </ul>
 *
 * <p>The data of the znode are a line of text. It contains the number of the phase, the ids of its arrivals, a dash,
 * and the ids of the phase before. The client that completes a phase writes the next one.
 */
public final class DistributedCyclicBarrier {
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(30);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final int parties;

    /**
     * The data of the znode. The ids of the phase before show a client whose reply was lost whether its arrival was
     * counted.
     */
    private record State(long phase, List<String> arrived, List<String> before) {
        static State of(NodeSnapshot snapshot) {
            if (snapshot.bytes().length == 0) {
                return new State(0, List.of(), List.of());
            }
            List<String> words = List.of(new String(snapshot.bytes(), StandardCharsets.UTF_8).split(" ", -1));
            int dash = words.indexOf("-");
            return new State(
                    Long.parseLong(words.get(0)), words.subList(1, dash), words.subList(dash + 1, words.size()));
        }

        State with(String id, int parties) {
            List<String> more = new ArrayList<>(arrived);
            more.add(id);
            return more.size() >= parties ? new State(phase + 1, List.of(), more) : new State(phase, more, before);
        }

        State without(String id) {
            List<String> fewer = new ArrayList<>(arrived);
            fewer.remove(id);
            return new State(phase, fewer, before);
        }

        /** Returns whether an arrival was counted in a phase; null if the following phase has ended, too. */
        @Nullable
        Boolean wasCounted(String id, long itsPhase) {
            if (arrived.contains(id) || before.contains(id)) {
                return true;
            }
            return phase > itsPhase + 1 ? null : false;
        }

        /** Returns whether a phase has ended with an arrival; null if the data do not show it. */
        @Nullable
        Boolean hasEndedWith(String id, long itsPhase, boolean certain) {
            if (phase <= itsPhase) {
                return false;
            }
            return certain ? Boolean.TRUE : wasCounted(id, itsPhase);
        }

        byte[] bytes() {
            List<String> words = new ArrayList<>();
            words.add(Long.toString(phase));
            words.addAll(arrived);
            words.add("-");
            words.addAll(before);
            return String.join(" ", words).getBytes(StandardCharsets.UTF_8);
        }
    }

    private DistributedCyclicBarrier(BatonClient client, String path, int parties) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.parties = parties;
    }

    /**
     * Returns the barrier at a path. Sends no request.
     *
     * @param parties the number of parties, 1 to 1,000. All clients must use the same number
     */
    public static DistributedCyclicBarrier on(BatonClient client, String path, int parties) {
        if (parties < 1 || parties > 1_000) {
            throw new IllegalArgumentException("parties is " + parties + "; it must be 1 to 1000");
        }
        return new DistributedCyclicBarrier(client, RecipeUtils.path(path), parties);
    }

    /**
     * Arrives at the barrier and waits until all parties have arrived.
     *
     * @return the number of the phase that has ended; the first one is 0
     * @throws DeadlineExceededException if a party is missing after the timeout
     */
    public long await(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> awaitAsync(timeout));
    }

    /** Does the same as {@link #await} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Long> awaitAsync(Duration timeout) {
        Arrival arrival = new Arrival(RecipeUtils.positive(timeout));
        arrival.store();
        return callbacks.result(arrival.result);
    }

    /** One call of {@link #await}: stores the arrival, waits for the end of its phase, and removes it after a timeout. */
    private final class Arrival implements NodeUpdate.Change {
        private final String id = UUID.randomUUID().toString();
        private final CompletableFuture<Long> result = new CompletableFuture<>();
        private final Duration timeout;

        /** The phase in which the client last tried to arrive. */
        private volatile long phase;

        /** Whether the client knows that the ensemble has stored the arrival, and has not tried to remove it. */
        private volatile boolean certain;

        Arrival(Duration timeout) {
            this.timeout = timeout;
        }

        @Override
        public byte[] apply(NodeSnapshot snapshot) {
            State state = State.of(snapshot);
            phase = state.phase();
            return state.with(id, parties).bytes();
        }

        @Override
        public @Nullable Boolean isMadeIn(NodeSnapshot later) {
            return State.of(later).wasCounted(id, phase);
        }

        void store() {
            long deadline = System.nanoTime() + RecipeTimer.boundedNanos(timeout);
            NodeUpdate.runAsync(client, "arrive", path, this, NodeUpdate.WriteIdentity.DISTINCT, timeout)
                    .whenComplete((settled, error) -> {
                        Throwable cause = error == null ? null : CallbackFuture.unwrapped(error);
                        if (cause instanceof OutcomeUnknownException) {
                            remove(false);
                        } else if (cause instanceof DeadlineExceededException) {
                            timeOut("this client could not arrive");
                        } else if (cause != null) {
                            result.completeExceptionally(cause);
                        } else {
                            awaitEnd(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                        }
                    });
        }

        private void awaitEnd(Duration left) {
            var phaseEnd = NodeWatch.awaitAsync(
                    client, path, snapshot -> State.of(snapshot).phase() > phase, false);
            // When the client begins to remove the arrival, the phase can end without it.
            AtomicBoolean decided = new AtomicBoolean();
            phaseEnd.whenComplete((open, error) -> {
                if (decided.compareAndSet(false, true)) {
                    RecipeUtils.forward(phaseEnd.thenApply(ended -> phase), result);
                }
            });
            Runnable leave = () -> {
                if (decided.compareAndSet(false, true)) {
                    phaseEnd.cancel(false);
                    remove(true);
                }
            };
            RecipeUtils.onTimeout(result, left, leave);
            result.whenComplete((ended, error) -> leave.run());
        }

        /**
         * Removes the arrival, unless the phase has ended with it.
         *
         * @param stored whether the client knows that the ensemble has stored the arrival
         */
        private void remove(boolean stored) {
            certain = stored;
            NodeUpdate.Change removal = snapshot -> {
                State state = State.of(snapshot);
                if (!state.arrived().contains(id)) {
                    // The client may still create the parents and then arrive late. An existing znode prevents that.
                    return stored || snapshot.exists() ? null : state.bytes();
                }
                certain = false; // an attempt whose reply was lost can have succeeded
                return state.without(id).bytes();
            };
            NodeUpdate.runAsync(client, "leave", path, removal, NodeUpdate.WriteIdentity.REPEATABLE, REMOVAL_TIMEOUT)
                    .whenComplete((settled, error) -> {
                        Boolean met = settled == null
                                ? null
                                : State.of(settled.after()).hasEndedWith(id, phase, certain);
                        if (met != null && met) {
                            result.complete(phase);
                        } else if (met != null) {
                            timeOut("not all parties have arrived");
                        } else if (error != null && RecipeUtils.isFinal(CallbackFuture.unwrapped(error))) {
                            result.completeExceptionally(CallbackFuture.unwrapped(error));
                        } else {
                            result.completeExceptionally(new OutcomeUnknownException(
                                    RecipeUtils.context("await barrier", path, client),
                                    "the client could not remove its arrival"));
                        }
                    });
        }

        private void timeOut(String missing) {
            result.completeExceptionally(RecipeUtils.waitedTooLong("await barrier", path, client, missing, timeout));
        }
    }

    @Override
    public String toString() {
        return "DistributedCyclicBarrier[" + path + ", " + parties + " parties]";
    }
}
