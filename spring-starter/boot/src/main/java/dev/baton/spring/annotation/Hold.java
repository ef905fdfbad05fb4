package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.spring.lock.ActiveLock;
import io.micrometer.observation.Observation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A lock that a method holds, with all nested calls that need the same lock. The last one releases it. */
final class Hold {
    private final BatonClient client;
    private final String path;
    private final LockHandle handle;
    private final Observation observation;
    private final AtomicInteger users = new AtomicInteger(1);
    private volatile boolean committed;

    /**
     * Creates the hold.
     *
     * @param observation lasts until the release
     */
    Hold(BatonClient client, String path, LockHandle handle, Observation observation) {
        this.client = client;
        this.path = path;
        this.handle = handle;
        this.observation = observation;
        ActiveLock.held(path, handle, observation);
    }

    /** Returns whether this is the lock of a client at a path. */
    boolean isOf(BatonClient otherClient, String otherPath) {
        return client == otherClient && path.equals(otherPath);
    }

    LockHandle handle() {
        return handle;
    }

    /** Calls a method on this thread. Observations that it creates are part of that of the lock. */
    @Nullable
    Object observe(CurrentLease.Call method) throws Throwable {
        AtomicReference<@Nullable Object> result = new AtomicReference<>();
        observation.scopedChecked(() -> result.set(method.run()));
        return result.get();
    }

    Hold share() {
        users.incrementAndGet();
        return this;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            ActiveLock.released(handle);
            handle.release();
        }
    }

    /** Remembers that a transaction has committed while the client could prove that it held the lock. */
    void committed() {
        committed = true;
    }

    /** Throws an exception if the lock was lost while the method ran, unless its transaction has committed before. */
    void requireNotLost() {
        if (!committed && handle.state() == LockState.LOST) {
            handle.requireHeld();
        }
    }

    /** Releases the lock when a stage completes. The result completes after that. */
    CompletableFuture<@Nullable Object> releaseAfter(CompletionStage<?> stage) {
        return stage.toCompletableFuture().handle((value, error) -> {
            try {
                if (error != null) {
                    throw error instanceof CompletionException wrapped ? wrapped : new CompletionException(error);
                }
                requireNotLost();
                return value;
            } finally {
                release();
            }
        });
    }
}
