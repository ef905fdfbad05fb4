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
    /** How long a callback may block, which is longer than the session timeout of the test. */
    private static final long LONG_MILLIS = 3_000;

    private final CountDownLatch over = new CountDownLatch(1);
    private final AtomicLong callbacks = new AtomicLong();
    private final Set<String> libraryThreads = Collections.synchronizedSet(new TreeSet<>());

    /** Runs one misbehaving callback on behalf of the given client. */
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
                // In the remaining cases the callback behaves well.
            }
        }
    }

    /** Makes a blocking call, which the client allows on every thread but its event loop. */
    private static void callAndWait(BatonClient client) {
        try {
            client.getData("/");
        } catch (RequestInterruptedException e) {
            // The test is over, and the interrupt status is still set.
        }
    }

    private void block(long millis) {
        try {
            boolean unused = over.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases all blocked callbacks, and keeps later ones from blocking. */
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
