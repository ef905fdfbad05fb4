package dev.baton.client.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Tells the process-wide thread pools whether any client is open. When the last client closes, idle threads exit
 * immediately, so that an application server can unload the application.
 */
public final class SharedThreads {
    /** A pool that all clients share. */
    @FunctionalInterface
    public interface Pool {
        /** Sets whether idle threads may wait for more work. Must be fast and must never block. */
        void keepIdle(boolean keep);
    }

    // guarded by the class
    private static final List<Pool> POOLS = new ArrayList<>();
    private static int clients;
    private static boolean separate;

    private SharedThreads() {}

    /** Adds a pool and tells it the current state. */
    public static synchronized void add(Pool pool) {
        POOLS.add(pool);
        pool.keepIdle(clients > 0);
    }

    /** Gives every client created from now on its own event loop, so that a test can pause a single client. */
    public static synchronized void separate() {
        separate = true;
    }

    /** Returns whether each new client gets a separate event loop. */
    public static synchronized boolean isSeparate() {
        return separate;
    }

    /** Records that a client has been created. */
    public static synchronized void opened() {
        clients++;
        if (clients == 1) {
            POOLS.forEach(pool -> pool.keepIdle(true));
        }
    }

    /** Records that a client has been closed. */
    public static synchronized void closed() {
        clients--;
        if (clients == 0) {
            POOLS.forEach(pool -> pool.keepIdle(false));
        }
    }
}
