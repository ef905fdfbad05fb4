package dev.baton.benchmarks.clients;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Baton's client, as applications use it. */
public record BatonBenchClient(BatonClient client) implements BenchClient {
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(30);
    private static final Duration ACQUIRE_WITHIN = Duration.ofSeconds(30);

    static BatonBenchClient connected(int port) throws InterruptedException {
        BatonClient client = BatonClient.connect("127.0.0.1:" + port);
        if (!client.awaitConnected(CONNECT_WITHIN)) {
            client.close();
            throw new IllegalStateException("cannot establish a session: " + client.diagnostics());
        }
        return new BatonBenchClient(client);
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
