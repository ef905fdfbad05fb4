package dev.baton.samples.recipes;

import java.util.ArrayList;
import java.util.List;

// tag::fencedStore[]
/** A resource that rejects requests from earlier lock holders. */
final class FencedStore {
    private final List<String> entries = new ArrayList<>();
    private long newestToken;

    /** Reading raises the fence too, so no earlier holder can change what the caller has read. */
    synchronized List<String> read(long token) {
        raiseFence(token);
        return List.copyOf(entries);
    }

    synchronized void write(long token, String entry) {
        raiseFence(token);
        entries.add(entry);
    }

    private void raiseFence(long token) {
        if (token < newestToken) {
            throw new IllegalStateException("token " + token + " is older than " + newestToken);
        }
        newestToken = token;
    }
    // end::fencedStore[]

    private volatile boolean reachable = true;

    synchronized List<String> read() {
        return List.copyOf(entries);
    }

    boolean isReachable() {
        return reachable;
    }

    void becomeUnreachable() {
        reachable = false;
    }
}
