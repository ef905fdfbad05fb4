package dev.baton.recipes.barrier;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier with which a number of clients begin together and end together. Thread-safe. It needs no closing.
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
 *   <li><b>Guarantee:</b> {@code enter} returns only after all members were present at one moment since the call.
 *   <li><b>The connection breaks:</b> waiting continues. <b>The session is lost:</b> the client creates its znode again
 *       in the next session.
 *   <li><b>The timeout ends, or the caller cancels the future:</b> the client removes its znode. Other members that
 *       have counted it may have entered.
 *   <li><b>A reply is lost, or a person deletes the znode:</b> the client looks for the znode and creates it again if
 *       necessary.
 *   <li><b>The client is closed:</b> calls fail with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>The znodes are those of Curator's {@code DistributedDoubleBarrier}: each member has an ephemeral znode with a
 * unique name below the barrier's path. When the last member arrives, it creates the znode {@code ready}, and the
 * others enter. The data of {@code ready} say up to which zxid the members were counted, so that a later member does
 * not enter by it.
 */
public final class DistributedDoubleBarrier {
    private final BatonClient client;
    private final String path;
    private final int members;

    private DistributedDoubleBarrier(BatonClient client, String path, int members) {
        this.client = client;
        this.path = path;
        this.members = members;
    }

    /**
     * Returns the barrier at a path. Sends no request.
     *
     * @param members the number of members, at least 1. All clients must use the same number
     */
    public static DistributedDoubleBarrier on(BatonClient client, String path, int members) {
        if (members < 1) {
            throw new IllegalArgumentException("members is " + members + "; it must be at least 1");
        }
        return new DistributedDoubleBarrier(client, RecipeUtils.path(path), members);
    }

    /**
     * Enters the barrier and waits until all members have entered. An interrupt removes the entry.
     *
     * @throws DeadlineExceededException if a member is missing after the timeout
     */
    @CheckReturnValue
    public DoubleBarrierEntry enter(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> enterAsync(timeout), DoubleBarrierEntry::close);
    }

    /** Does the same as {@link #enter} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<DoubleBarrierEntry> enterAsync(Duration timeout) {
        return Callbacks.of(client)
                .result(
                        DoubleBarrierEntry.enter(client, path, members, RecipeUtils.positive(timeout)),
                        DoubleBarrierEntry::close);
    }

    @Override
    public String toString() {
        return "DistributedDoubleBarrier[" + path + ", " + members + " members]";
    }
}
