package dev.baton.client.internal;

/** Lets the test kit stop clients from sharing their event loops. */
public final class SharedThreads {
    private static volatile boolean separate;

    private SharedThreads() {}

    /** Gives every client created from now on its own event loop, so that a test can pause a single client. */
    public static void separate() {
        separate = true;
    }

    /** Returns whether each new client gets a separate event loop. */
    public static boolean isSeparate() {
        return separate;
    }
}
