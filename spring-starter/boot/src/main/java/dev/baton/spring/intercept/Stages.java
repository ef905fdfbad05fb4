package dev.baton.spring.intercept;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Tracks and cancels the futures that annotated methods return. */
public final class Stages {
    private Stages() {}

    /**
     * Returns a future that completes with the stage's outcome after running an action. Unlike with a dependent stage,
     * the action runs even if the caller cancels or completes the returned future.
     */
    public static CompletableFuture<@Nullable Object> after(CompletionStage<?> stage, Runnable action) {
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        stage.whenComplete((value, error) -> {
            action.run();
            if (error == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    /** Waits for a stage and throws its error. An interrupt cancels the stage. */
    public static void await(CompletionStage<?> stage) throws Throwable {
        try {
            after(stage, () -> {}).get();
        } catch (ExecutionException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        } catch (InterruptedException e) {
            cancel(stage);
            throw e;
        }
    }

    public static void cancel(CompletionStage<?> stage) {
        try {
            stage.toCompletableFuture().cancel(true);
        } catch (UnsupportedOperationException e) {
            // A stage need not support cancellation. Its work then continues, and only a fence can stop it.
        }
    }
}
