package dev.baton.benchmarks.clients;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Baton's client, as applications use it. */
public record BatonBenchClient(BatonClient client) implements BenchClient {
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(30);
    private static final Duration ACQUIRE_WITHIN = Duration.ofSeconds(30);
    private static final int CACHE_WITHIN_SECONDS = 120;

    static BatonBenchClient connected(int port) throws InterruptedException {
        BatonClient client = BatonClient.connect("127.0.0.1:" + port);
        if (!client.awaitConnected(CONNECT_WITHIN)) {
            client.close();
            throw new IllegalStateException("cannot establish a session: " + client.diagnostics());
        }
        return new BatonBenchClient(client);
    }

    @Override
    public void getData(String path, Done done) {
        client.getDataAsync(path).whenComplete((data, failure) -> done.done(failure));
    }

    @Override
    public void setData(String path, byte[] data, Done done) {
        client.setDataAsync(path, data).whenComplete((stat, failure) -> done.done(failure));
    }

    @Override
    public void getDataAndWait(String path) {
        client.getData(path);
    }

    @Override
    public AutoCloseable warmCache(String root, int nodes) throws Exception {
        TreeCache cache = TreeCache.on(client, root).start();
        cache.ready().get(CACHE_WITHIN_SECONDS, TimeUnit.SECONDS);
        int found = cache.snapshot().size();
        if (found <= nodes) {
            throw new IllegalStateException("the cache has " + found + " nodes, expected more than " + nodes);
        }
        return cache;
    }

    @Override
    public Lock lock(String path) {
        return lock(Mutex.on(client, path));
    }

    /** Adapts any Baton lock. */
    public static Lock lock(FencedLock mutex) {
        return new Lock() {
            private @Nullable LockHandle handle;

            @Override
            public void acquire() throws InterruptedException {
                handle = mutex.acquire(ACQUIRE_WITHIN);
            }

            @Override
            public void release() {
                Objects.requireNonNull(handle).release();
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
