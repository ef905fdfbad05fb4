package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the znode of a lock that another process held with the same session, and acquires the lock with it.
 *
 * <p>It reads all participants, and not the ephemeral znodes of the session. Servers before 3.6 cannot list these, and
 * later ones return no creation zxids.
 */
final class LockResumption {
    private final Mutex mutex;
    private final BatonClient client;
    private final long token;
    private final long deadlineNanos;
    private final CompletableFuture<LockHandle> result = new CompletableFuture<>();

    private LockResumption(Mutex mutex, BatonClient client, long token, long nanos) {
        this.mutex = mutex;
        this.client = client;
        this.token = token;
        this.deadlineNanos = System.nanoTime() + nanos;
    }

    static CompletableFuture<LockHandle> begin(Mutex mutex, BatonClient client, long token, Duration timeout) {
        long nanos = RecipeTimer.boundedNanos(RecipeUtils.positive(timeout));
        LockResumption attempt = new LockResumption(mutex, client, token, nanos);
        RecipeUtils.onTimeout(
                attempt.result,
                timeout,
                () -> attempt.result.completeExceptionally(
                        new LockTimeoutException(attempt.context(), timeout, RecipeUtils.describeState(client))));
        RecipeUtils.retry(Duration.ofNanos(nanos), () -> LockParticipants.list(client, mutex.path()))
                .whenComplete((participants, error) -> {
                    if (error != null) {
                        attempt.result.completeExceptionally(CallbackFuture.unwrapped(error));
                    } else {
                        attempt.listed(participants);
                    }
                });
        return attempt.result;
    }

    private void listed(List<LockParticipant> participants) {
        Optional<LockParticipant> former = participants.stream()
                .filter(participant -> participant.fencingToken() == token)
                .findFirst();
        if (former.isEmpty()) {
            result.completeExceptionally(new LockLostException(context(), "no participant has this token"));
        } else if (!result.isDone()) {
            proceed(ZnodePath.name(former.get().path()));
        }
    }

    private void proceed(String name) {
        Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
        CompletableFuture<LockHandle> taken =
                mutex.contend(() -> mutex.spec(false, left).withExisting(new ContentionSpec.ExistingNode(name, token)));
        taken.whenComplete((handle, error) -> {
            if (error != null) {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            } else if (!result.complete(handle)) {
                handle.release();
            }
        });
        result.whenComplete((handle, error) -> {
            if (error != null) {
                taken.cancel(false);
            }
        });
    }

    private ErrorContext context() {
        return new ErrorContext("lock", mutex.path(), client.lastZxid());
    }
}
