package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.Incubating;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A reusable barrier at which a fixed number of parties wait for each other, phase after phase. It is thread-safe and
 * does not need to be closed.
 *
 * <pre>{@code
 * DistributedCyclicBarrier step = DistributedCyclicBarrier.on(client, "/barriers/step", 3);
 * long phase = step.await(Duration.ofMinutes(1)); // returns when the third party calls it
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> a phase completes when the ensemble has recorded one arrival for each party.
 *   <li><b>If the connection is lost or the session expires</b>, {@code await} continues after reconnecting. An arrival
 *       counts even if its process crashes afterwards.
 *   <li><b>If the reply to an arrival is lost</b>, the client looks for its id in the znode. If two phases have
 *       completed in the meantime, the call fails with {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>If the timeout expires or the caller cancels the future</b>, the client withdraws the arrival, unless the
 *       phase has completed. The arrival counts until then. A call that has timed out waits for the outcome for up to
 *       the {@linkplain BatonClient#withTimeout client's timeout}, and then fails with
 *       {@link dev.baton.client.error.OutcomeUnknownException} while the client keeps trying.
 *   <li><b>If the client is closed</b>, the call fails with {@link dev.baton.client.error.ClientClosedException}. The
 *       arrival still counts, unless the call was cancelled or timed out earlier: closing waits for a withdrawal, up to
 *       the close timeout.
 * </ul>
 *
 * <p>The znode contains one line of text: the phase number, the ids of the arrivals in that phase, a dash, and the ids
 * from the previous phase. The client that completes a phase writes the next one.
 */
@Incubating
public final class DistributedCyclicBarrier {
    private static final Logger LOG = SafeLogger.of(DistributedCyclicBarrier.class);

    /**
     * The timeout for withdrawing an arrival, which is unlimited: an arrival outlives its session, and a leftover one
     * would let the other parties pass too early.
     */
    private static final Duration REMOVAL_TIMEOUT = ChronoUnit.FOREVER.getDuration();

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final int parties;

    /**
     * The contents of the znode. The ids from the previous phase tell a client whose reply was lost whether its arrival
     * was counted.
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

        /**
         * Returns whether an arrival was counted in the given phase, or null if that is unknown because the next phase
         * has also completed.
         */
        @Nullable
        Boolean wasCounted(String id, long itsPhase) {
            if (arrived.contains(id) || before.contains(id)) {
                return true;
            }
            return phase > itsPhase + 1 ? null : false;
        }

        /**
         * Returns whether the given phase has completed and counted the given arrival, or null if the znode's data no
         * longer shows that.
         */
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
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.parties = parties;
    }

    /**
     * Returns the barrier at a path. Sends no request.
     *
     * @param parties the number of parties, from 1 to 1,000. All clients must use the same number
     */
    public static DistributedCyclicBarrier on(BatonClient client, String path, int parties) {
        Arguments.between("parties", parties, 1, 1_000);
        return new DistributedCyclicBarrier(client, Arguments.path(path), parties);
    }

    /**
     * Arrives at the barrier and waits until all parties have arrived.
     *
     * @return the number of the completed phase, starting at 0
     * @throws DeadlineExceededException if a party is still missing when the timeout expires
     */
    public long await(Duration timeout) throws InterruptedException {
        return context.await(() -> awaitAsync(timeout));
    }

    /** Asynchronous version of {@link #await}. */
    @CheckReturnValue
    public CompletableFuture<Long> awaitAsync(Duration timeout) {
        Arrival arrival = new Arrival(Arguments.positive(timeout));
        return context.call(() -> {
            arrival.store();
            return arrival.result;
        });
    }

    /**
     * The state of one call to {@link #await}, which records the arrival, waits for the phase to complete, and
     * withdraws on timeout.
     */
    private final class Arrival implements NodeUpdate.Change {
        private final String id = UUID.randomUUID().toString();
        private final CompletableFuture<Long> result = new CompletableFuture<>();
        private final Duration timeout;

        /**
         * Completes when the client has no more requests to send for this arrival, which may be after the call has
         * returned.
         */
        private final CompletableFuture<Void> finished = new CompletableFuture<>();

        /** The phase in which the client last tried to arrive. */
        private long phase;

        /** Whether the client knows that the ensemble has stored the arrival, and has not tried to remove it. */
        private boolean certain;

        /**
         * Whether the wait is over, because the phase has completed or the client has started to withdraw this arrival.
         */
        private boolean decided;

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
        public @Nullable Boolean isAppliedIn(NodeSnapshot later) {
            return State.of(later).wasCounted(id, phase);
        }

        void store() {
            long deadline = System.nanoTime() + RecipeContext.nanos(timeout);
            Duration limit = Waits.allowingReplies(client, timeout);
            // If the call is cancelled, delay closing the client until its arrival at the barrier has been withdrawn.
            // That may first require the reply to the write that records the arrival.
            result.whenComplete((ended, error) -> context.delayCloseUntil(finished));
            // Do not send the arrival once the call is cancelled, because a late arrival could complete the phase for
            // the other parties.
            BatonClient view = context.clientUntil(result::isCancelled);
            NodeUpdate.runAsync(view, "arrive", path, this, NodeUpdate.WriteIdentity.DISTINCT, limit)
                    .whenComplete((settled, error) -> {
                        Throwable cause = error == null ? null : CallbackFuture.unwrapped(error);
                        if (cause instanceof OutcomeUnknownException) {
                            remove(false);
                        } else if (cause instanceof DeadlineExceededException) {
                            finished.complete(null);
                            timeOut("this client could not register its arrival");
                        } else if (cause != null) {
                            finished.complete(null);
                            result.completeExceptionally(cause);
                        } else {
                            awaitEnd(
                                    settled.after().czxid(),
                                    Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
                        }
                    });
        }

        /**
         * Returns whether the phase has completed with this arrival. Throws if the znode no longer records the arrival.
         */
        private boolean hasEnded(NodeSnapshot snapshot, long czxid) {
            State state = State.of(snapshot);
            // Fail if the znode was recreated or restored from a backup. It then reuses phase numbers, so the phase
            // could complete without this party.
            if (snapshot.czxid() != czxid || Boolean.FALSE.equals(state.wasCounted(id, phase))) {
                throw new OutcomeUnknownException(
                        Failures.context("await barrier", path, client),
                        "the barrier was deleted or restored, and has no record of this arrival");
            }
            return state.phase() > phase;
        }

        private void awaitEnd(long czxid, Duration left) {
            var phaseEnd = NodeWatch.awaitAsync(client, path, snapshot -> hasEnded(snapshot, czxid), false);

            phaseEnd.whenComplete((open, error) -> {
                if (!decided) {
                    decided = true;
                    finished.complete(null);
                    if (error == null) {
                        result.complete(phase);
                    } else {
                        // If the client was closed, the arrival stays in the znode and still counts.
                        Throwable cause = CallbackFuture.unwrapped(error);
                        result.completeExceptionally(
                                Failures.isFinal(cause) ? Failures.afterUnknownWrite(cause) : cause);
                    }
                }
            });
            Runnable leave = () -> {
                if (!decided) {
                    decided = true;
                    phaseEnd.cancel(false);
                    remove(true);
                }
            };
            context.onTimeout(result, left, leave);
            result.whenComplete((ended, error) -> leave.run());
        }

        /**
         * Removes the arrival, unless the phase has already completed with it.
         *
         * @param stored whether the client knows that the ensemble has stored the arrival
         */
        private void remove(boolean stored) {
            certain = stored;
            context.delayCloseUntil(finished);
            context.onTimeout(result, client.operationTimeout(), this::failAsUnknown);
            NodeUpdate.Change removal = snapshot -> {
                State state = State.of(snapshot);
                if (!state.arrived().contains(id)) {
                    // The write that records the arrival may still be applied: it may be waiting for the parent znodes
                    // to be created, or belong to an abandoned session that has not expired yet. Rewrite the znode with
                    // the same data, which changes its version and so makes that write fail.
                    return stored ? null : state.bytes();
                }
                // From here on, the znode may no longer record the arrival, even if the reply to this removal is lost.
                certain = false;
                return state.without(id).bytes();
            };
            NodeUpdate.runAsync(client, "leave", path, removal, NodeUpdate.WriteIdentity.REPEATABLE, REMOVAL_TIMEOUT)
                    .whenComplete((settled, error) -> {
                        finished.complete(null);
                        if (error != null) {
                            LOG.warn(
                                    "cannot withdraw an arrival, so it may still count path={} reason={}",
                                    path,
                                    error.toString());
                        }
                        Boolean met = settled == null
                                ? null
                                : State.of(settled.after()).hasEndedWith(id, phase, certain);
                        if (met != null && met) {
                            result.complete(phase);
                        } else if (met != null) {
                            timeOut("not all parties have arrived");
                        } else if (error != null && Failures.isFinal(CallbackFuture.unwrapped(error))) {
                            result.completeExceptionally(Failures.afterUnknownWrite(CallbackFuture.unwrapped(error)));
                        } else {
                            failAsUnknown();
                        }
                    });
        }

        private void failAsUnknown() {
            result.completeExceptionally(new OutcomeUnknownException(
                    Failures.context("await barrier", path, client), "the client could not withdraw its arrival"));
        }

        private void timeOut(String missing) {
            result.completeExceptionally(Failures.waitedTooLong("await barrier", path, client, missing, timeout));
        }
    }

    @Override
    public String toString() {
        return "DistributedCyclicBarrier[" + path + ", " + parties + " parties]";
    }
}
