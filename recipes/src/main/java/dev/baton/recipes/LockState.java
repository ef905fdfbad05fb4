package dev.baton.recipes;

/**
 * The state of a lock and of other leases.
 *
 * <pre>
 * HELD &lt;-&gt; SUSPENDED
 *   \         \
 *    +---------+--&gt; LOST or RELEASED, both final
 * </pre>
 */
public enum LockState {
    /** The client holds the lock, as far as it knows. */
    HELD,
    /**
     * The connection is lost, or the session lease is about to expire. The client may still hold the lock, but returns
     * to {@link #HELD} only after it has re-read its znode.
     */
    SUSPENDED,
    /** The lock has been lost, or the client must assume that it has. */
    LOST,
    /** The client has released the lock. */
    RELEASED
}
