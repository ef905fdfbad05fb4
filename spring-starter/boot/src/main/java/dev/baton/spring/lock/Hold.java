package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.UseCount;
import io.micrometer.observation.Observation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A lock shared by a method and its nested calls that need the same lock. The last one to finish releases it. */
final class Hold implements LeaseScope.Holder {
    private static final Duration DELETION_WAIT = Duration.ofSeconds(5);

    /** Released locks whose znodes are still being deleted. */
    private static final Map<Key, CompletableFuture<Void>> DELETIONS = new ConcurrentHashMap<>();

    private record Key(BatonClient client, String path) {}

    private final BatonClient client;
    private final String path;
    private final LockHandle handle;
    private final Observation observation;
    private final UseCount users;
    private volatile boolean committed;

    /**
     * Wraps a lock that has just been acquired.
     *
     * @param observation the observation to stop when the lock is released
     */
    Hold(BatonClient client, String path, LockHandle handle, Observation observation) {
        this.client = client;
        this.path = path;
        this.handle = handle;
        this.observation = observation;
        this.users = new UseCount(this::free);
        ActiveLock.held(path, handle, observation);
    }

    /**
     * Shares the lock that an enclosing method already holds at this path. The caller must release the result.
     *
     * @return null if no enclosing method holds the lock
     */
    static @Nullable Hold join(@Nullable LeaseScope innermost, BatonClient client, String path) {
        for (LeaseScope scope = innermost; scope != null; scope = scope.outer()) {
            if (scope.holder() instanceof Hold hold
                    && hold.client == client
                    && hold.path.equals(path)
                    && hold.users.retain()) {
                return hold;
            }
        }
        return null;
    }

    Observation observation() {
        return observation;
    }

    LockHandle handle() {
        return handle;
    }

    /** Calls a method on this thread, with the lock's observation as the parent of any that it creates. */
    @Nullable
    Object observe(LeaseScope.Call method) throws Throwable {
        AtomicReference<@Nullable Object> result = new AtomicReference<>();
        observation.scopedChecked(() -> result.set(method.run()));
        return result.get();
    }

    void release() {
        users.release();
    }

    private void free() {
        ActiveLock.released(handle);
        Key key = new Key(client, path);
        CompletableFuture<Void> deletion = handle.releaseAsync();
        DELETIONS.put(key, deletion);
        deletion.thenRun(() -> DELETIONS.remove(key, deletion));
    }

    /**
     * Returns a future that completes when the znode from this client's previous release of the lock is deleted, or
     * after a few seconds. A call with a zero timeout must wait for it, or it would mistake that znode for another
     * holder.
     */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    static CompletableFuture<Void> previousDeletion(BatonClient client, String path) {
        CompletableFuture<Void> deletion = DELETIONS.get(new Key(client, path));
        if (deletion == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> result = deletion.copy();
        RecipeContext.Timer timer =
                RecipeContext.of(client).scheduleOffLoop(DELETION_WAIT.toNanos(), () -> result.complete(null));
        result.thenRun(timer::cancel);
        return result;
    }

    /**
     * Records that a transaction has committed while the client could prove that it held the lock, so that a later loss
     * is not reported as an error.
     */
    @Override
    public void committed() {
        committed = true;
    }

    /** Throws if the lock was lost while the method ran, unless its transaction had already committed. */
    void requireNotLost() {
        if (!committed && handle.state() == LockState.LOST) {
            handle.requireHeld();
        }
    }

    /** Releases the lock when a stage completes. The returned future completes after the release. */
    CompletableFuture<@Nullable Object> releaseAfter(CompletionStage<?> stage) {
        // Give the caller a separate future rather than a dependent stage. If the caller cancelled a dependent stage,
        // or completed it with orTimeout, that stage's action would be skipped and the lock would never be released.
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        stage.whenComplete((value, error) -> {
            Throwable failure = error;
            try {
                if (failure == null) {
                    requireNotLost();
                }
            } catch (RuntimeException lost) {
                failure = lost;
            }
            release();
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(
                        failure instanceof CompletionException ? failure : new CompletionException(failure));
            }
        });
        return result;
    }
}
