package dev.baton.recipes;

import dev.baton.client.Transaction;
import java.time.Duration;
import java.util.List;

/**
 * Something that a client holds and may lose, such as a lock, semaphore permits, a leadership, a partition or a job
 * run. Every lease is a {@link FencedLease} with one fencing token, except that of a multi-lock, which has one for each
 * part.
 *
 * <p>The client can lose it at any time, for example when its process pauses for longer than the session timeout. There
 * are three ways to protect shared data from a former holder, listed from strongest to weakest:
 *
 * <ol>
 *   <li>Pass the {@linkplain FencedLease#fencingToken() fencing token} to the resource <em>before your first read</em>,
 *       and again with each write. The resource rejects tokens that are smaller than the largest one it has seen. If it
 *       sees the token only with the write, a former holder can still commit between your read and your write. For a
 *       database, {@code JdbcFence} in {@code baton-client-bindings} does this.
 *   <li>For data in the same ensemble, use {@link #fence}. The ensemble rejects the transaction if this client is no
 *       longer the holder.
 *   <li>Call {@link #isHeld()} or {@link #requireHeld()} before each step, and compare {@link #remainingLease()} with
 *       the time that the step takes.
 * </ol>
 *
 * <p>On a healthy connection, the remaining lease varies between about one third and two thirds of the session timeout,
 * so choose a timeout of at least four times the longest pause you expect in the process.
 *
 * <p>The lease counts the time for which the machine sleeps, as the wall clock shows it. Setting that clock forward
 * therefore shortens the lease until the client has renewed it. A pause that stops both clocks, as that of a virtual
 * machine can, goes unnoticed.
 *
 * <p>The lease can be overestimated if the client is connected to an observer behind an observer master
 * ({@code observerMasterPort}) while an Apache ZooKeeper server is the leader. This client may then still consider
 * itself the holder after another has been admitted. The same can happen if an operator kills the session, deletes the
 * holder's znode or lowers the servers' {@code maxSessionTimeout}. A disconnected client does not
 * notice any of this until it reconnects or its lease runs out. The first two techniques are not affected.
 *
 * <p>All methods are thread-safe, send no request and never block.
 */
public interface DistributedLease {
    /**
     * Returns what this lease holds exclusively, for use by a fence in another system. A multi-lock has one element per
     * part, in acquisition order. Every other lease has exactly one.
     *
     * @throws IllegalStateException if the lease is or contains a read lock or semaphore permits. Their holders run
     *     concurrently with different tokens, so a fence would reject valid holders
     */
    List<ExclusiveHold> exclusiveHolds();

    /**
     * Returns whether this client can currently prove that it is the holder. This depends on the session lease, not on
     * the connection. The result becomes false before the ensemble can expire the session and admit another client,
     * except behind an Apache ZooKeeper observer master.
     */
    boolean isHeld();

    /**
     * Throws an exception if {@link #isHeld()} is false.
     *
     * @throws LockLostException if this client cannot prove that it is the holder. This can be temporary: if the
     *     session survives, the client renews the lease
     */
    void requireHeld();

    /**
     * Returns how long the ensemble is guaranteed not to expire this session and admit another client, or zero if the
     * lease has run out. The client keeps renewing the lease while it is connected. The result can be too large behind
     * an Apache ZooKeeper observer master.
     */
    Duration remainingLease();

    /**
     * Fences a transaction, so that the ensemble executes it only if the holder's znode still exists. Otherwise the
     * whole transaction fails with {@link dev.baton.client.error.NoNodeException}. This does not depend on clocks.
     *
     * @return a transaction with the checks followed by the operations of {@code transaction}; note that the checks
     *     shift the result indexes
     */
    Transaction fence(Transaction transaction);
}
