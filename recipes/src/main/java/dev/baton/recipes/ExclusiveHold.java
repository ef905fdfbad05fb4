package dev.baton.recipes;

/**
 * One holder's exclusive ownership of a lock, a leadership or a queue item. A fence in another system, such as a
 * database, stores the {@linkplain #fencingToken() token} under the {@linkplain #serverPath() path}. Thread-safe.
 *
 * @see DistributedLease#exclusiveHolds()
 */
public interface ExclusiveHold {
    /**
     * Returns the path of the lock, election or queue item on the server, including the client's chroot and namespace.
     * It is the same for all holders of the recipe.
     */
    String serverPath();

    /** Returns the fencing token, which is larger than the tokens of all earlier holders of this path. */
    long fencingToken();

    /**
     * Asks the ensemble whether the holder's znode still exists. A result of true proves that no later holder had been
     * admitted when the call began. Unlike {@link DistributedLease#isHeld()}, this does not depend on clocks or watch
     * events. It costs as much as one write.
     *
     * @throws dev.baton.client.error.BatonException if the client is closed, or if the ensemble does not reply before
     *     the lease runs out. If it had already run out, the client's operation timeout applies
     */
    boolean confirm();
}
