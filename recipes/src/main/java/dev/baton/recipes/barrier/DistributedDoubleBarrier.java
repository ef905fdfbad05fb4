package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A barrier that lets a fixed number of clients start and finish a computation together. It is thread-safe and does not
 * need to be closed.
 *
 * <pre>{@code
 * DistributedDoubleBarrier race = DistributedDoubleBarrier.on(client, "/barriers/race", 4);
 * try (DoubleBarrierEntry entry = race.enter(Duration.ofMinutes(1))) {
 *     run();
 *     entry.leave(Duration.ofMinutes(5));
 * }
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> {@code enter} returns only if, at some point since the call, all participants were present at
 *       the same time.
 *   <li><b>If the connection is lost</b>, waiting continues. <b>If the session expires</b>, the client recreates its
 *       znode in the next session.
 *   <li><b>If the timeout expires or the caller cancels the future</b>, the client removes its znode. Other
 *       participants that have already counted it may have entered.
 *   <li><b>If a reply is lost, or someone deletes the znode</b>, the client looks for the znode and recreates it if
 *       necessary.
 *   <li><b>If the client is closed</b>, calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>The znode layout is that of Curator's {@code DistributedDoubleBarrier}: each participant has a uniquely named
 * ephemeral znode under the barrier's path. The last participant to arrive creates the znode {@code ready}, which lets
 * the others enter. {@code ready} stores the zxid up to which participants were counted, so that it does not admit a
 * participant that arrives later.
 */
public final class DistributedDoubleBarrier {
    private final BatonClient client;
    private final String path;
    private final int participants;

    private DistributedDoubleBarrier(BatonClient client, String path, int participants) {
        this.client = client;
        this.path = path;
        this.participants = participants;
    }

    /**
     * Returns the barrier at a path. Sends no request.
     *
     * @param participants the number of participants, at least 1. All clients must use the same number
     */
    public static DistributedDoubleBarrier on(BatonClient client, String path, int participants) {
        Objects.requireNonNull(client, "client");
        Arguments.atLeast("participants", participants, 1);
        return new DistributedDoubleBarrier(client, Arguments.path(path), participants);
    }

    /**
     * Enters the barrier and waits until all participants have entered. An interrupt withdraws the entry.
     *
     * @throws DeadlineExceededException if a participant is still missing when the timeout expires
     */
    @CheckReturnValue
    public DoubleBarrierEntry enter(Duration timeout) throws InterruptedException {
        return RecipeContext.of(client).await(() -> enterAsync(timeout));
    }

    /** Asynchronous version of {@link #enter}. */
    @CheckReturnValue
    public CompletableFuture<DoubleBarrierEntry> enterAsync(Duration timeout) {
        Arguments.positive(timeout);
        RecipeContext context = RecipeContext.of(client);
        Supplier<DoubleBarrierEntry> noRoom = () -> {
            throw new DeadlineExceededException(
                    Failures.context("enter barrier", path, client), context.describeBacklog());
        };
        return context.callNow(
                () -> Waits.whenRoom(
                        context, timeout, left -> DoubleBarrierEntry.enter(client, path, participants, left), noRoom),
                DoubleBarrierEntry::close);
    }

    @Override
    public String toString() {
        return "DistributedDoubleBarrier[" + path + ", " + participants + " participants]";
    }
}
