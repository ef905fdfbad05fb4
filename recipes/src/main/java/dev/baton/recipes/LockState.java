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
     * The session lease is about to expire, or has expired. The lock returns to {@link #HELD} if the client renews the
     * lease and finds its znode unchanged. A lost connection alone does not suspend a lock.
     */
    SUSPENDED,
    /** The lock has been lost, or the client must assume that it has. */
    LOST,
    /** The client has released the lock. */
    RELEASED
}
