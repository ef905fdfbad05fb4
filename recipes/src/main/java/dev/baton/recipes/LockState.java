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
    /** The client holds the lock, as far as the ensemble has reported. */
    HELD,
    /**
     * The connection is broken, or the session lease is about to end. The client can still hold the lock. It returns to
     * {@link #HELD} only after it has read its znode again.
     */
    SUSPENDED,
    /** The lock is lost, or the client must assume so. */
    LOST,
    /** The client has released the lock. */
    RELEASED
}
