package dev.baton.recipes.internal.node;

import dev.baton.client.internal.recipe.RecipeContext;

/**
 * Counts the bytes in the paths of the ephemeral znodes that a client's locks, elections and queues have. Apache
 * ZooKeeper lists them all in the transaction that closes the session. If that exceeds twice {@code jute.maxbuffer}, its
 * servers can read it neither from the leader nor from their logs, and the ensemble stops. Baton's server has no such
 * limit, but a client cannot tell which kind will lead the ensemble then. Confined to the event loop.
 */
public final class SessionBudget {
    private static final int DEFAULT_MAX_BUFFER = 0xfffff;

    private final long bytesMax;
    private long bytes;

    /** @param frameBytes stands for the servers' {@code jute.maxbuffer}, if it is above the default */
    public SessionBudget(int frameBytes) {
        // Leave a sixteenth to the znodes that are not counted, such as receipts and service instances.
        this.bytesMax = 2L * Math.max(frameBytes, DEFAULT_MAX_BUFFER) / 16 * 15;
    }

    public static SessionBudget of(RecipeContext context) {
        return context.shared(SessionBudget.class, () -> new SessionBudget(context.maxFrameBytes()));
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long bytesLeft() {
        return bytesMax - bytes;
    }

    /** Counts more bytes, or fewer if the number is negative. */
    public void add(long change) {
        bytes += change;
    }
}
