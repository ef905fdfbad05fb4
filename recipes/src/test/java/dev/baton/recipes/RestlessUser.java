package dev.baton.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.error.RequestInterruptedException;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** User code that misbehaves in callbacks: it blocks, throws, and re-enters the client. */
final class RestlessUser {
    /** Longer than the session timeout of the test. */
    private static final long LONG_MILLIS = 3_000;

    private final CountDownLatch over = new CountDownLatch(1);
    private final AtomicLong callbacks = new AtomicLong();
    private final Set<String> libraryThreads = Collections.synchronizedSet(new TreeSet<>());

    /** A callback. The client is the one that calls it. */
    void callback(BatonClient client) {
        callbacks.incrementAndGet();
        String thread = Thread.currentThread().getName();
        if (thread.startsWith("baton-client-loop") || thread.startsWith("baton-timer")) {
            libraryThreads.add(thread);
        }
        switch (ThreadLocalRandom.current().nextInt(20)) {
            case 0 -> block(LONG_MILLIS);
            case 1, 2, 3, 4 -> block(ThreadLocalRandom.current().nextLong(100));
            case 5, 6 -> throw new IllegalStateException("thrown by the test");
            case 7 -> throw new AssertionError("thrown by the test");
            case 8, 9 -> {
                var unused = client.getDataAsync("/").thenRun(() -> block(10));
            }
            case 10, 11 -> callAndWait(client);
            default -> {
                // a callback as it should be
            }
        }
    }

    /** The client refuses such a call on its callback thread. Other threads may make it. */
    private static void callAndWait(BatonClient client) {
        try {
            client.getData("/");
        } catch (RequestInterruptedException e) {
            // the test is over, and the flag is still set
        }
    }

    private void block(long millis) {
        try {
            boolean unused = over.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends all callbacks that block, and lets later ones pass. */
    void rest() {
        over.countDown();
    }

    long callbackCount() {
        return callbacks.get();
    }

    /** Returns the library threads that have run user code. */
    Set<String> libraryThreads() {
        return libraryThreads;
    }
}
