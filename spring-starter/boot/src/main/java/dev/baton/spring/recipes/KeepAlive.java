package dev.baton.spring.recipes;

import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.ScheduledJob;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.DisposableBean;

/**
 * Keeps the JVM alive from the start of the first job or queue consumer until the context is closed, as Spring's
 * scheduler and listener containers do. All of the client's threads are daemons, so an application without a web server
 * would otherwise exit before it has done any work.
 */
final class KeepAlive implements RecipeListener, DisposableBean {
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Boolean> destroyed = new CompletableFuture<>();

    @Override
    public void onStarted(Object recipe) {
        if ((recipe instanceof ScheduledJob || recipe instanceof WorkQueueConsumer)
                && started.compareAndSet(false, true)) {
            Thread thread = new Thread(destroyed::join, "baton-keep-alive");
            thread.setDaemon(false); // a thread inherits its creator's daemon status by default
            thread.start();
        }
    }

    @Override
    public void destroy() {
        destroyed.complete(true);
    }
}
