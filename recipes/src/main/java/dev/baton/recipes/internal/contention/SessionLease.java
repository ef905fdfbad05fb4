package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;

/**
 * The lease of one session, which proves that the session's ephemeral znodes have not expired. Locks, leaderships and
 * queue items all rely on it to decide whether they are held. Thread-safe, and independent of the event loop.
 */
public final class SessionLease {
    private static final int RENEWALS_PER_TIMEOUT = 6;
    private static final long MARGIN_NANOS_MAX = 500_000_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final long sessionId;

    /** Creates the lease of the session that owns a holder's znode. */
    public SessionLease(RecipeContext context, long sessionId) {
        this.context = context;
        this.client = context.client();
        this.sessionId = sessionId;
    }

    /** Returns how often a recipe that holds or waits for something must call {@link RecipeContext#renewLease}. */
    public static long renewalPeriodNanos(BatonClient client) {
        return Math.max(1, client.sessionTimeout().toNanos() / RENEWALS_PER_TIMEOUT);
    }

    /** Returns whether the client can prove that the session is alive, which needs no connection. */
    public boolean isProven() {
        return remainingNanos() > 0;
    }

    /** Returns whether enough of the lease remains to start or resume work. */
    public boolean isSufficient() {
        return isSufficient(remainingNanos(), client.sessionTimeout().toNanos());
    }

    static boolean isSufficient(long leaseNanos, long sessionTimeoutNanos) {
        return leaseNanos >= sessionTimeoutNanos / 6;
    }

    /**
     * Returns how long before the end of the lease a holder is told to stop: a twelfth of the session timeout, but at
     * most 500 ms. That is at most half of a {@linkplain #isSufficient() sufficient} lease, which leaves a new holder the
     * other half for its first renewal.
     */
    long marginNanos() {
        return Math.min(client.sessionTimeout().toNanos() / 12, MARGIN_NANOS_MAX);
    }

    /** Returns how long the session is guaranteed to stay alive, or 0 if there is no guarantee. */
    public long remainingNanos() {
        // Read the session id both before and after the lease, because the lease would belong to a different session
        // if the client opened a new one in between.
        if (client.sessionId() != sessionId) {
            return 0;
        }
        long remaining = context.leaseExpiryNanos() - System.nanoTime();
        return client.sessionId() == sessionId ? Math.max(0, remaining) : 0;
    }
}
