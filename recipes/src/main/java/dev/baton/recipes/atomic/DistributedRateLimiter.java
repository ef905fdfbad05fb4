package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Incubating;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeCleaner;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A rate limiter shared by all clients that use the same path. It is thread-safe and does not need to be closed.
 *
 * <pre>{@code
 * DistributedRateLimiter mails = DistributedRateLimiter.on(client, "/rates/mails", Rate.perSecond(100));
 * mails.acquire(Duration.ofSeconds(2));
 * send(mail);
 * }</pre>
 *
 * <p>Each process reserves a batch of permits with one write and hands them out to its callers. Unused permits expire
 * after one period.
 *
 * <ul>
 *   <li><b>Guarantee:</b> in any time span, all processes together reserve at most {@code rate * time + burst} permits
 *       from the ensemble. Each process can hand out one batch later than it was reserved.
 *   <li><b>Clocks:</b> the limiter uses the leader's clock, which it estimates from the timestamps of writes, and the
 *       process's monotonic clock. The local wall clock has no effect. If the leader's clock jumps, or a new leader has
 *       a different clock, each process can take one extra burst, once, and no caller waits longer.
 *   <li><b>If the connection is lost</b>, the process hands out the rest of its batch, and further calls wait for the
 *       reconnection. A batch whose reply is lost is discarded.
 *   <li><b>If a waiting call is interrupted or cancelled</b>, the permit reserved for it is not returned to the
 *       ensemble, so all clients wait as if it had been used. A call reserves no further ahead than its timeout, so
 *       prefer a short timeout to cancelling.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException} once the
 *       batch is used up.
 *   <li><b>If the limiter is idle</b> until a full burst is available again, the client that wrote last deletes the
 *       znode a few seconds later, provided that a limiter created it. If that client exits first, the server removes
 *       the znode if it supports TTL nodes.
 * </ul>
 */
@Incubating
public final class DistributedRateLimiter {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    /** The minimum time that a connected client waits for a reply, even if the call's timeout is shorter. */
    private static final long REPLY_MICROS_MIN = 1_000_000;

    private final RecipeContext context;
    private final BatchedNodeUpdater updater;
    private final Rate rate;
    private final LeaderClock clock = new LeaderClock(() -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()));
    private final Gcra gcra;

    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private long permits;
    private long validFromMicros;
    private long validUntilMicros;
    private boolean requesting;

    /** A call that is waiting for a permit. All times are from the monotonic clock. */
    private record Waiter(long sinceMicros, long deadlineMicros, CompletableFuture<Void> result) {
        long endMicros(boolean connected) {
            return connected ? Math.max(deadlineMicros, sinceMicros + REPLY_MICROS_MIN) : deadlineMicros;
        }
    }

    /** A rate limit. Immutable. All clients of a path must use the same rate. */
    @Incubating
    public static final class Rate {
        private final int permits;
        private final Duration period;

        private Rate(int permits, Duration period) {
            Arguments.between("period", period, Duration.ofMillis(1), Duration.ofDays(10_000));
            Arguments.atLeast("permits", permits, 1);
            this.permits = permits;
            this.period = period;
        }

        /**
         * Returns a rate of the given number of permits per period. This number is also the burst size, which is how
         * many permits clients can take at once after being idle. A process reserves a tenth of them per write, as one
         * batch.
         */
        public static Rate of(int permits, Duration period) {
            return new Rate(permits, period);
        }

        /** Returns a rate of the given number of permits per second. See {@link #of}. */
        public static Rate perSecond(int permits) {
            return of(permits, Duration.ofSeconds(1));
        }

        Duration period() {
            return period;
        }

        int burst() {
            return permits;
        }

        int batchSize() {
            return Math.max(1, permits / 10);
        }

        double microsPerPermit() {
            return (double) TimeUnit.NANOSECONDS.toMicros(period.toNanos()) / permits;
        }

        @Override
        public String toString() {
            return permits + " per " + Durations.format(period);
        }
    }

    private DistributedRateLimiter(BatchedNodeUpdater updater, Rate rate) {
        this.context = updater.context();
        this.updater = updater;
        this.rate = rate;
        this.gcra = new Gcra(rate, clock);
    }

    /** Returns the limiter at a path. Sends no request. */
    public static DistributedRateLimiter on(BatonClient client, String path, Rate rate) {
        Objects.requireNonNull(rate, "rate");
        return new DistributedRateLimiter(new BatchedNodeUpdater(client, path), rate);
    }

    /**
     * Acquires a permit, waiting if necessary.
     *
     * @param timeout the maximum time to wait for a permit; zero to take one only if it is available now. A connected
     *     client waits up to one second for the ensemble's reply, even if the timeout is shorter
     * @throws RateExceededException immediately, if no permit will become available before the timeout
     * @throws DeadlineExceededException if the ensemble did not reply in time
     */
    public void acquire(Duration timeout) throws InterruptedException {
        context.await(() -> acquireAsync(timeout));
    }

    /** Asynchronous version of {@link #acquire}. */
    @CheckReturnValue
    public CompletableFuture<Void> acquireAsync(Duration timeout) {
        Arguments.notNegative("timeout", timeout);
        long since = clock.monotonicMicros();
        long deadline = since + TimeUnit.NANOSECONDS.toMicros(RecipeContext.nanos(timeout));
        return context.call(() -> {
            Waiter waiter = new Waiter(since, deadline, new CompletableFuture<>());
            waiters.add(waiter);
            serve();
            endIfExpired(waiter);
            // Remove the waiter in a separate task, because waiters are completed while the list is being iterated.
            waiter.result().whenComplete((done, error) -> context.execute(() -> waiters.remove(waiter)));
            return waiter.result();
        });
    }

    private void serve() {
        if (permits > 0 && clock.monotonicMicros() >= validUntilMicros) {
            permits = 0;
        }
        while (permits > 0 && !waiters.isEmpty()) {
            Waiter first = waiters.iterator().next();
            waiters.remove(first);
            grant(first);
        }
        if (!waiters.isEmpty() && !requesting) {
            requestBatch();
        }
    }

    /**
     * Fails a call that is waiting for permits to be reserved if it has timed out. Otherwise sets a timer to check
     * again.
     */
    private void endIfExpired(Waiter waiter) {
        if (!waiters.contains(waiter)) {
            return;
        }
        BatonClient client = updater.client();
        long leftMicros = waiter.endMicros(client.state() == ConnectionState.CONNECTED) - clock.monotonicMicros();
        if (leftMicros > 0) {
            context.onTimeout(waiter.result(), Duration.of(leftMicros, ChronoUnit.MICROS), () -> endIfExpired(waiter));
        } else {
            waiters.remove(waiter);
            waiter.result()
                    .completeExceptionally(
                            Failures.deadlineExceeded(Failures.context("acquire", updater.path(), client), client));
        }
    }

    private void grant(Waiter waiter) {
        long now = clock.monotonicMicros();
        long waitMicros = Math.max(0, validFromMicros - now);
        if (waitMicros > 0 && validFromMicros > waiter.deadlineMicros()) {
            fail(waitMicros, waiter);
            return;
        }
        permits--;
        if (waitMicros > 0) {
            grantLater(waiter.result(), waitMicros);
        } else if (!waiter.result().complete(null)) {
            permits++;
        }
    }

    /** Completes a call when its permit becomes valid, unless it is cancelled or the client is closed first. */
    private void grantLater(CompletableFuture<Void> result, long waitMicros) {
        BatonClient client = updater.client();
        long batch = validFromMicros;
        var due = context.scheduleNanos(TimeUnit.MICROSECONDS.toNanos(waitMicros), () -> result.complete(null));
        Runnable failIfClosed = () -> {
            if (client.state().isFinal()) {
                result.completeExceptionally(
                        new ClientClosedException(Failures.context("acquire", updater.path(), client), Applied.NO));
            }
        };
        var states = context.addStateListener(change -> failIfClosed.run());
        failIfClosed.run();
        result.whenComplete((done, error) -> {
            due.cancel();
            states.close();
            if (result.isCancelled()) {
                context.execute(() -> {
                    // Reuse the cancelled call's permit only if it belongs to the current batch of reserved permits.
                    // Adding it to a later batch would exceed the burst size.
                    if (validFromMicros == batch && !requesting) {
                        permits++;
                        serve();
                    }
                });
            }
        });
    }

    private void fail(long waitMicros, Waiter waiter) {
        waiter.result()
                .completeExceptionally(new RateExceededException(
                        Failures.context("acquire", updater.path(), updater.client()),
                        Duration.ofNanos(waitMicros * 1_000)));
    }

    /** Reserves the next batch from the ensemble, unless it would come too late for all waiting calls. */
    private void requestBatch() {
        requesting = true;
        long[] from = new long[1];
        boolean[] unwanted = new boolean[1];
        long begun = clock.monotonicMicros();
        boolean learning = !clock.isKnown();
        long latest = waiters.stream().mapToLong(Waiter::deadlineMicros).max().orElse(begun);
        NodeUpdate.Change take = new NodeUpdate.Change() {
            @Override
            public byte @Nullable [] apply(NodeSnapshot snapshot) {
                // If every call has been cancelled or has timed out, reserving more permits would only hold up other
                // clients.
                unwanted[0] = waiters.isEmpty();
                if (unwanted[0]) {
                    return null;
                }
                return learning ? gcra.unchanged(snapshot) : advance(snapshot, latest, from);
            }

            @Override
            public boolean noOpHoldsForLaterStates() {
                // a later state can only have fewer permits left, so denying permits based on a stale read is still
                // correct
                return true;
            }

            @Override
            public Duration timeToLive() {
                return gcra.timeToLive();
            }
        };
        updater.change("acquire", take, NodeUpdate.WriteIdentity.REPEATABLE, REQUEST_TIMEOUT)
                .thenCompose(outcome -> learning ? CompletableFuture.completedFuture(outcome) : outlastTtl(outcome))
                .whenComplete((outcome, error) -> context.execute(() -> batchReceived(
                        outcome, error, new BatchRequest(learning, unwanted[0], latest, begun, from[0]))));
    }

    /**
     * Creates a child to keep the limiter's znode from expiring while reserved permits are outstanding. A reservation
     * can outlast the znode's TTL after a long wait or a change of rate. The TTL cannot be changed, but the server does
     * not remove a znode that has a child.
     */
    private CompletableFuture<BatchedNodeUpdater.Outcome> outlastTtl(BatchedNodeUpdater.Outcome outcome) {
        Duration ttl = Gcra.timeToLiveOf(outcome.node());
        Duration needed = Gcra.cappedTimeToLive(gcra.timeUntilExpiry(outcome.node()));
        if (!outcome.written() || ttl == null || needed.compareTo(ttl) <= 0) {
            return CompletableFuture.completedFuture(outcome);
        }
        CreateOptions options =
                CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL).withTtl(needed);
        return Requests.retry(
                        updater.client(),
                        REQUEST_TIMEOUT,
                        () -> updater.client().createAsync(ZnodePath.child(updater.path(), "reserved-"), null, options))
                .handle((created, error) -> {
                    if (error != null) {
                        // Ignore a server without TTL support: the limiter's znode then has no TTL and cannot expire.
                        Failures.ignoring(UnimplementedException.class, error);
                    }
                    return outcome;
                });
    }

    /** A snapshot of the limiter's state at the time it asked the ensemble for a batch of permits. */
    private record BatchRequest(
            boolean learning, boolean unwanted, long latestMicros, long begunMicros, long fromMicros) {}

    private byte @Nullable [] advance(NodeSnapshot snapshot, long latestMicros, long[] from) {
        Gcra.Step step = gcra.advance(snapshot, latestMicros);
        from[0] = step.fromMicros();
        return step.bytes();
    }

    private void batchReceived(
            BatchedNodeUpdater.@Nullable Outcome outcome, @Nullable Throwable error, BatchRequest request) {
        requesting = false;
        if (outcome == null) {
            failed(
                    error == null
                            ? new IllegalStateException("the ensemble did not reply")
                            : CallbackFuture.unwrapped(error));
            return;
        }
        if (outcome.written()) {
            clock.learn(request.begunMicros(), outcome.node().mtimeMillis());
            deleteOnExpiry(outcome.node());
        }
        if (!request.learning() && outcome.written()) {
            // Use the reserved permits only if the write went to the same znode that was read. If the znode expired and
            // was recreated in between, the write has overwritten another client's reservation, and using the permits
            // would exceed the rate.
            if (!outcome.before().exists()
                    || outcome.before().czxid() == outcome.node().czxid()) {
                addBatch(request.fromMicros());
            }
        } else if (!request.learning() && !request.unwanted()) {
            long wait = Math.max(0, request.fromMicros() - clock.monotonicMicros());
            waiters.removeIf(waiter -> {
                boolean refused = waiter.deadlineMicros() <= request.latestMicros();
                if (refused) {
                    fail(wait, waiter);
                }
                return refused;
            });
        }
        serve();
    }

    /**
     * Schedules the limiter's znode to be deleted when it expires, unless it is written again before then. The client
     * deletes the znode itself because Apache ZooKeeper disables TTL znodes by default.
     */
    private void deleteOnExpiry(NodeSnapshot node) {
        if (Gcra.timeToLiveOf(node) != null) {
            long leftNanos = RecipeContext.nanos(gcra.timeUntilExpiry(node));
            NodeCleaner.of(context)
                    .deleteLater(context.serverPath(updater.path()), NodeCleaner.Fingerprint.of(node), leftNanos);
        }
    }

    /** Handles a failed request. If the failure is transient, calls that have time left keep waiting. */
    private void failed(Throwable cause) {
        if (!(cause instanceof DeadlineExceededException) && !(cause instanceof OutcomeUnknownException)) {
            waiters.forEach(waiter -> waiter.result().completeExceptionally(cause));
            waiters.clear();
        }
        serve();
    }

    private void addBatch(long fromMicros) {
        long start = Math.max(fromMicros, clock.monotonicMicros());
        permits += rate.batchSize();
        validFromMicros = fromMicros;
        validUntilMicros = start + TimeUnit.NANOSECONDS.toMicros(rate.period().toNanos());
    }

    @Override
    public String toString() {
        return "DistributedRateLimiter[" + updater.path() + ", " + rate + "]";
    }
}
