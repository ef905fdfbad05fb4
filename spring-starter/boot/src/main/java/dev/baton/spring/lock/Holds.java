package dev.baton.spring.lock;

import dev.baton.recipes.FencedLease;
import dev.baton.spring.intercept.LeaseScope;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The locks that one call holds.
 *
 * @param all the locks in the order of their acquisition
 */
record Holds(List<Hold> all) {
    /** Returns the scope in which the method runs. It has a level for each lock, so that transactions check them all. */
    LeaseScope scopeInside(@Nullable LeaseScope outer) {
        LeaseScope scope = outer;
        FencedLease whole = all.size() == 1
                ? last().handle()
                : new CombinedLease(all.stream().map(Hold::handle).toList());
        for (Hold hold : all) {
            scope = new LeaseScope(hold.handle(), hold, scope, whole);
        }
        return Objects.requireNonNull(scope);
    }

    Hold last() {
        return all.get(all.size() - 1);
    }

    /** Returns a future that completes when any of the locks is lost. */
    CompletableFuture<?> lost() {
        return CompletableFuture.anyOf(
                all.stream().map(hold -> hold.handle().lost()).toArray(CompletableFuture[]::new));
    }

    void requireNotLost() {
        all.forEach(Hold::requireNotLost);
    }

    void release() {
        all.forEach(Hold::release);
    }

    /** Releases the locks when a stage completes. The returned future completes after the release. */
    CompletableFuture<@Nullable Object> releaseAfter(CompletionStage<?> stage) {
        // Give the caller a separate future rather than a dependent stage. If the caller cancelled a dependent stage,
        // or completed it with orTimeout, that stage's action would be skipped and the locks would never be released.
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
