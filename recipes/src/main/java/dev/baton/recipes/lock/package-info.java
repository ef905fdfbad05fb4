/**
 * Locks and the semaphore.
 * Begin with {@link dev.baton.recipes.lock.Mutex}, and hold it with a {@link dev.baton.recipes.lock.LockHandle}.
 *
 * <pre>{@code
 * Mutex mutex = Mutex.on(client, "/locks/ledger");
 * try (LockHandle lock = mutex.acquire(Duration.ofSeconds(10))) {
 *     ledger.write(lock.fencingToken(), entry);   // the ledger rejects tokens of earlier holders
 * }
 * }</pre>
 *
 * <p><b>No lock can stop a paused process.</b> A process can pause for longer than its session lives. Then the ensemble
 * admits the next participant, and the first holder notices that only after its pause.
 * {@link dev.baton.recipes.FencedLease} describes the three means against that. Code that does not pass on the fencing
 * token is correct only if no pause is longer than the session timeout.
 */
@NullMarked
package dev.baton.recipes.lock;

import org.jspecify.annotations.NullMarked;
