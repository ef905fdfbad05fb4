/**
 * Distributed locks and semaphores. Start with {@link dev.baton.recipes.lock.Mutex}, which you hold through a
 * {@link dev.baton.recipes.lock.LockHandle}.
 *
 * <pre>{@code
 * Mutex mutex = Mutex.on(client, "/locks/ledger");
 * try (LockHandle lock = mutex.acquire(Duration.ofSeconds(10))) {
 *     ledger.write(lock.fencingToken(), entry);   // the ledger rejects tokens of earlier holders
 * }
 * }</pre>
 *
 * <p><b>No lock can stop a paused process.</b> If a process pauses until its session expires, the ensemble admits the
 * next participant, and the former holder finds out only after it resumes. {@link dev.baton.recipes.FencedLease}
 * describes three ways to guard against this. Code that does not pass on the fencing token is correct only if no pause
 * is longer than the session timeout.
 */
@NullMarked
package dev.baton.recipes.lock;

import org.jspecify.annotations.NullMarked;
