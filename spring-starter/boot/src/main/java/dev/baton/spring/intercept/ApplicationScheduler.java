package dev.baton.spring.intercept;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs tasks on Reactor's {@code boundedElastic} scheduler with an application's context class loader. Applications
 * that share Reactor's jar also share those threads, which keep the loader of whoever started them.
 */
public record ApplicationScheduler(@Nullable ClassLoader loader) implements Scheduler {
    public static ApplicationScheduler of(BatonClient client) {
        return new ApplicationScheduler(RecipeContext.of(client).classLoader());
    }

    /** Returns a scheduler with new platform threads. Those of {@code boundedElastic} can be virtual, and all be busy. */
    Scheduler forCancellations() {
        return Schedulers.fromExecutor(
                task -> Thread.ofPlatform().name("baton-cancel").daemon().start(withLoader(task)));
    }

    @Override
    public Disposable schedule(Runnable task) {
        return Schedulers.boundedElastic().schedule(withLoader(task));
    }

    @Override
    public Worker createWorker() {
        Worker worker = Schedulers.boundedElastic().createWorker();
        return new Worker() {
            @Override
            public Disposable schedule(Runnable task) {
                return worker.schedule(withLoader(task));
            }

            @Override
            public void dispose() {
                worker.dispose();
            }

            @Override
            public boolean isDisposed() {
                return worker.isDisposed();
            }
        };
    }

    private Runnable withLoader(Runnable task) {
        return () -> {
            Thread thread = Thread.currentThread();
            ClassLoader previous = thread.getContextClassLoader();
            thread.setContextClassLoader(loader);
            try {
                task.run();
            } finally {
                thread.setContextClassLoader(previous);
            }
        };
    }
}
