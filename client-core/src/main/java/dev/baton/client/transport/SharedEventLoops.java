package dev.baton.client.transport;

import dev.baton.client.internal.SharedThreads;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The event loops that the clients of an application share. Each one exists while it has clients. When an application
 * closes its last client, its idle workers exit immediately too, so that an application server can unload it.
 */
final class SharedEventLoops {
    private static final int LOOPS_MAX = 4;
    private static final long END_SECONDS_MAX = 1;
    private static final AtomicInteger NAMED = new AtomicInteger();
    private static final ReentrantLock LOCK = new ReentrantLock();

    // guarded by LOCK
    private static final List<Shared> RUNNING = new ArrayList<>();

    private static final class Shared {
        final ApplicationThreads application;
        final EventLoop loop;
        int clients;

        Shared(ApplicationThreads application) {
            this.application = application;
            // Initialize Netty on a thread with an empty stack. Netty keeps some exceptions from its initialization
            // forever, and their stack traces would pin the classes of the calling application.
            this.loop = onCleanThread(application, () -> newGroup(task -> newThread(application, task)))
                    .next();
        }
    }

    /** Uses NIO everywhere, because a native library would make the JVM print warnings in each application. */
    private static EventLoopGroup newGroup(ThreadFactory threads) {
        return new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
    }

    /**
     * Creates an event loop thread. Netty's buffer caches require Netty's own thread class, which always inherits
     * thread-locals from the creating thread.
     */
    private static Thread newThread(ApplicationThreads application, Runnable task) {
        String name = "baton-client-loop-" + NAMED.incrementAndGet();
        return onCleanThread(
                application, () -> new FastThreadLocalThread(ApplicationThreads.clearingLoader(task), name));
    }

    /** Runs code on a new thread that has the application's class loader, but no thread-locals and an empty stack. */
    private static <T> T onCleanThread(ApplicationThreads application, Supplier<T> code) {
        Executor thread =
                task -> application.newThread("baton-client-start", task).start();
        try {
            return CompletableFuture.supplyAsync(code, thread).join();
        } catch (CompletionException e) {
            throw new IllegalStateException("cannot start the client's event loop: " + e.getCause(), e.getCause());
        }
    }

    private SharedEventLoops() {}

    /** Returns an event loop for a new client, which must pass it to {@link #release} exactly once. */
    static EventLoop acquire(ApplicationThreads application) {
        LOCK.lock();
        try {
            int loops = Math.max(1, Math.min(LOOPS_MAX, Runtime.getRuntime().availableProcessors() / 2));
            if (loopsOf(application).count() < loops || SharedThreads.isSeparate()) {
                RUNNING.add(new Shared(application));
            }
            Shared chosen = loopsOf(application)
                    .min(Comparator.comparingInt(shared -> shared.clients))
                    .orElseThrow();
            chosen.clients++;
            updateIdleThreads(application);
            return chosen.loop;
        } finally {
            LOCK.unlock();
        }
    }

    /** Releases a client's event loop. The loop shuts down when its last client releases it. */
    static void release(EventLoop loop) {
        LOCK.lock();
        try {
            for (Shared shared : List.copyOf(RUNNING)) {
                if (shared.loop == loop && --shared.clients == 0) {
                    RUNNING.remove(shared);
                    loop.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS);
                    updateIdleThreads(shared.application);
                }
            }
        } finally {
            LOCK.unlock();
        }
    }

    private static Stream<Shared> loopsOf(ApplicationThreads application) {
        return RUNNING.stream().filter(shared -> shared.application == application);
    }

    private static void updateIdleThreads(ApplicationThreads application) {
        application.workers().keepIdle(loopsOf(application).findAny().isPresent());
        BackgroundThreads.keepIdleTimer(!RUNNING.isEmpty());
    }
}
