package dev.baton.simulation.hosted;

import dev.baton.simulation.instrument.SimulatedJdk;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Replacements for the JDK's blocking methods of the same names that wait in virtual time. */
public final class BlockingCalls {
    private BlockingCalls() {}

    private static void await(Future<?> future) throws InterruptedException {
        CooperativeScheduler.here().until(future::isDone, CooperativeScheduler.FOREVER);
    }

    private static void await(Future<?> future, long time, TimeUnit unit)
            throws InterruptedException, TimeoutException {
        if (!CooperativeScheduler.here().until(future::isDone, unit.toNanos(time))) {
            throw new TimeoutException();
        }
    }

    public static Object get(CompletableFuture<?> future) throws InterruptedException, ExecutionException {
        await(future);
        return future.get();
    }

    public static Object get(CompletableFuture<?> future, long time, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(future, time, unit);
        return future.get();
    }

    public static Object get(Future<?> future) throws InterruptedException, ExecutionException {
        await(future);
        return future.get();
    }

    public static Object get(Future<?> future, long time, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(future, time, unit);
        return future.get();
    }

    public static Object join(CompletableFuture<?> future) {
        CooperativeScheduler.here().untilWithoutInterrupt(future::isDone, CooperativeScheduler.FOREVER);
        return future.join();
    }

    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long time, TimeUnit unit) {
        ScheduledFuture<?> timer =
                SimulatedJdk.afterNanos(unit.toNanos(time), () -> future.completeExceptionally(new TimeoutException()));
        future.whenComplete((value, error) -> timer.cancel(false));
        return future;
    }

    public static CompletableFuture<Void> runAsync(Runnable work) {
        return CompletableFuture.runAsync(work, SimulatedExecutor.SHARED);
    }

    public static CompletableFuture<Void> runAsync(Runnable work, Executor executor) {
        return CompletableFuture.runAsync(work, executor);
    }

    public static <T> CompletableFuture<T> supplyAsync(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, SimulatedExecutor.SHARED);
    }

    public static <T> CompletableFuture<T> supplyAsync(Supplier<T> work, Executor executor) {
        return CompletableFuture.supplyAsync(work, executor);
    }

    public static void await(CountDownLatch latch) throws InterruptedException {
        CooperativeScheduler.here().until(() -> latch.getCount() == 0, CooperativeScheduler.FOREVER);
    }

    public static boolean await(CountDownLatch latch, long time, TimeUnit unit) throws InterruptedException {
        return CooperativeScheduler.here().until(() -> latch.getCount() == 0, unit.toNanos(time));
    }

    public static void acquire(Semaphore semaphore) throws InterruptedException {
        CooperativeScheduler.here().until(semaphore::tryAcquire, CooperativeScheduler.FOREVER);
    }

    public static Object take(BlockingQueue<?> queue) throws InterruptedException {
        CooperativeScheduler.here().until(() -> !queue.isEmpty(), CooperativeScheduler.FOREVER);
        return queue.remove();
    }

    public static Object poll(BlockingQueue<?> queue) {
        return queue.poll();
    }

    public static Object poll(BlockingQueue<?> queue, long time, TimeUnit unit) throws InterruptedException {
        CooperativeScheduler.here().until(() -> !queue.isEmpty(), unit.toNanos(time));
        return queue.poll();
    }

    public static void sleep(long millis) throws InterruptedException {
        CooperativeScheduler.here().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    public static void yield() {
        CooperativeScheduler.here().untilWithoutInterrupt(() -> false, 1);
    }

    public static long getId(Thread thread) {
        return thread instanceof CooperativeThread actor ? actor.number : 0;
    }

    public static void join(Thread thread) throws InterruptedException {
        CooperativeScheduler.here().until(() -> ((CooperativeThread) thread).ended, CooperativeScheduler.FOREVER);
    }

    public static void join(Thread thread, long millis) throws InterruptedException {
        CooperativeScheduler.here()
                .until(() -> ((CooperativeThread) thread).ended, TimeUnit.MILLISECONDS.toNanos(millis));
    }

    public static ExecutorService newCachedThreadPool() {
        return new SimulatedExecutor(Integer.MAX_VALUE);
    }

    public static ExecutorService newFixedThreadPool(int size) {
        return new SimulatedExecutor(size);
    }

    /** Replaces the method of the same name in {@link Executors}. */
    public static ExecutorService newSingleThreadExecutor() {
        return new SimulatedExecutor(1);
    }
}
