package dev.baton.recipes.internal.starter;

import java.util.function.Consumer;

/**
 * Implemented by a job's task or a queue's item handler that runs in a trace, as those of the Spring Boot starter do.
 * The recipe calls this interface instead of the public one, so that it can log a failure with the trace ID.
 */
@FunctionalInterface
public interface TracedHandler {
    /**
     * Does the work.
     *
     * @param work the {@code JobContext} or the {@code WorkItem}
     * @param onFailure called on this thread if the work fails, before the trace is closed and the exception is thrown
     */
    void handleInTrace(Object work, Consumer<Throwable> onFailure) throws Exception;
}
