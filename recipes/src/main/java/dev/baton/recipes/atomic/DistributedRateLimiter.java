package dev.baton.recipes.atomic;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.BatchedNodeUpdater;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate of an action for all clients together. Thread-safe. It needs no closing.
 *
 * <pre>{@code
 * DistributedRateLimiter mails = DistributedRateLimiter.on(client, "/rates/mails", Rate.perSecond(100));
 * mails.acquire(Duration.ofSeconds(2));
 * send(mail);
 * }</pre>
 *
 * <p>Each process takes a batch of permits with one write and gives them to its callers. Unused permits expire after a
 * period.
 *
 * <ul>
 *   <li><b>Guarantee:</b> in any span of time, all processes together take at most {@code rate * time + burst} permits
 *       from the ensemble. A process can give out one batch late.
 *   <li><b>Clocks:</b> the limiter uses the leader's clock, which it learns from the times of writes, and the monotonic
 *       clock of the process. The time of day of the process has no effect. If the leader's clock jumps, or another
 *       leader has a different clock, each process can once take one burst more, and no caller waits longer.
 *   <li><b>The connection breaks:</b> the process gives out the rest of its batch. Further calls wait for the
 *       connection. A batch whose reply is lost is not used.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException} when the
 *       batch is used up.
 * </ul>
 */
public final class DistributedRateLimiter {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    /** The time that a connected ensemble has to reply to a call with a shorter timeout. */
    private static final long REPLY_MICROS_MIN = 1_000_000;

    private final BatchedNodeUpdater updater;
    private final Rate rate;
    private final LeaderClock clock = new LeaderClock(() -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()));
    private final Gcra gcra;

    private final SerialExecutor serial = new SerialExecutor();

    // only tasks of serial use these
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long permits;
    private long validFromMicros;
    private long validUntilMicros;
    private boolean requesting;
    private @Nullable ScheduledFuture<?> timer;

    /** A call that waits for a permit. All times are of the monotonic clock. */
    private record Waiter(long sinceMicros, long deadlineMicros, CompletableFuture<Void> result) {
        long endMicros(boolean connected) {
            return connected ? Math.max(deadlineMicros, sinceMicros + REPLY_MICROS_MIN) : deadlineMicros;
        }
    }

    /** A rate limit. Immutable. All clients of a path must use the same rate. */
    public static final class Rate {
        private final int permits;
        private final Duration period;

        private Rate(int permits, Duration period) {
            RecipeUtils.positive(period);
            if (permits < 1) {
                throw new IllegalArgumentException("permits is " + permits + "; it must be positive");
            }
            this.permits = permits;
            this.period = period;
        }

        /**
         * Returns a rate of so many permits for each period. Clients can take as many at once after an idle time: the
         * burst. A process takes a tenth of them with one write: a batch.
         */
        public static Rate of(int permits, Duration period) {
            return new Rate(permits, period);
        }

        /** Returns a rate of so many permits for each second, see {@link #of}. */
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
            return permits + " in " + period;
        }
    }

    private DistributedRateLimiter(BatchedNodeUpdater updater, Rate rate) {
        this.updater = updater;
        this.rate = rate;
        this.gcra = new Gcra(rate, clock);
    }

    /** Returns the limiter at a path. Sends no request. */
    public static DistributedRateLimiter on(BatonClient client, String path, Rate rate) {
        return new DistributedRateLimiter(new BatchedNodeUpdater(client, path), rate);
    }

    /**
     * Takes a permit, as soon as there is one.
     *
     * @param timeout the longest wait for a permit; zero to take only a permit that is free now. A connected client
     *     waits for a reply of the ensemble for up to one second, even if the timeout is shorter
     * @throws RateExceededException at once, if no permit becomes free before the timeout
     * @throws DeadlineExceededException if the ensemble did not reply in time
     */
    public void acquire(Duration timeout) throws InterruptedException {
        RecipeUtils.await(updater.client(), () -> acquireAsync(timeout));
    }

    /** Does the same as {@link #acquire} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Void> acquireAsync(Duration timeout) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        long since = clock.monotonicMicros();
        long deadline = since + TimeUnit.NANOSECONDS.toMicros(RecipeTimer.boundedNanos(timeout));
        serial.execute(() -> {
            waiters.add(new Waiter(since, deadline, result));
            serve();
        });
        return updater.callbacks().result(result);
    }

    private void serve() {
        if (permits > 0 && clock.monotonicMicros() >= validUntilMicros) {
            permits = 0;
        }
        while (permits > 0 && !waiters.isEmpty()) {
            grant(waiters.remove());
        }
        endExpired();
        if (!waiters.isEmpty() && !requesting) {
            requestBatch();
        }
    }

    /** Ends the calls whose timeout has passed, and sets a timer for the next one. */
    private void endExpired() {
        RecipeUtils.cancel(timer);
        timer = null;
        boolean connected = updater.client().state() == ConnectionState.CONNECTED;
        long now = clock.monotonicMicros();
        waiters.removeIf(waiter -> {
            boolean expired = waiter.endMicros(connected) <= now;
            if (expired) {
                waiter.result()
                        .completeExceptionally(RecipeUtils.deadlineExceeded(
                                RecipeUtils.context("acquire", updater.path(), updater.client()), updater.client()));
            }
            return expired;
        });
        waiters.stream()
                .mapToLong(waiter -> waiter.endMicros(connected))
                .min()
                .ifPresent(next -> timer = RecipeTimer.afterNanos(
                        TimeUnit.MICROSECONDS.toNanos(next - now), () -> serial.execute(this::serve)));
    }

    private void grant(Waiter waiter) {
        long now = clock.monotonicMicros();
        long waitMicros = Math.max(0, validFromMicros - now);
        if (waitMicros > 0 && validFromMicros > waiter.deadlineMicros()) {
            fail(waitMicros, waiter);
            return;
        }
        permits--;
        if (waitMicros == 0) {
            waiter.result().complete(null);
        } else {
            var unused = RecipeTimer.afterNanos(
                    TimeUnit.MICROSECONDS.toNanos(waitMicros),
                    () -> waiter.result().complete(null));
        }
    }

    private void fail(long waitMicros, Waiter waiter) {
        waiter.result()
                .completeExceptionally(new RateExceededException(
                        RecipeUtils.context("acquire", updater.path(), updater.client()),
                        Duration.ofNanos(waitMicros * 1_000)));
    }

    /** Takes the next batch from the ensemble, unless it would come too late for all waiting calls. */
    private void requestBatch() {
        requesting = true;
        long[] from = new long[1];
        long begun = clock.monotonicMicros();
        boolean learning = !clock.isKnown();
        long latest = waiters.stream().mapToLong(Waiter::deadlineMicros).max().orElse(begun);
        updater.change(
                        "acquire",
                        snapshot -> learning ? snapshot.bytes() : advance(snapshot, latest, from),
                        NodeUpdate.WriteIdentity.REPEATABLE,
                        REQUEST_TIMEOUT)
                .whenComplete((outcome, error) -> serial.execute(
                        () -> batchReceived(outcome, error, new BatchRequest(learning, latest, begun, from[0]))));
    }

    /** The state of the limiter when it requested a batch. */
    private record BatchRequest(boolean learning, long latestMicros, long begunMicros, long fromMicros) {}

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
        }
        if (!request.learning() && outcome.written()) {
            addBatch(request.fromMicros());
        } else if (!request.learning()) {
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

    /** Calls that have time left continue to wait if the failure is temporary. */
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
