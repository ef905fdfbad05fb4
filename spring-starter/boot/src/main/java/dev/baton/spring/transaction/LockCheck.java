package dev.baton.spring.transaction;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refuses a commit unless the client can prove that it holds a lock of the {@code LockRegistry} or of ShedLock. It
 * applies to the transactions of the thread that acquired the lock. Requires spring-tx.
 */
public final class LockCheck implements TransactionSynchronization {
    /**
     * The key of a thread's checks. Another thread can remove a check, but cannot unbind the queue. So the key and the
     * queue are plain JDK objects, and the thread unbinds an empty queue in its next transaction.
     */
    private static final String KEY = LockCheck.class.getName();

    private final Object owner;
    private final BatonClient client;
    private final LockHandle handle;

    private LockCheck(Object owner, BatonClient client, LockHandle handle) {
        this.owner = owner;
        this.client = client;
        this.handle = handle;
    }

    /**
     * Checks a lock in this thread's open and future transactions.
     *
     * @param owner identifies the check for {@link #stop}
     * @return an action that stops the check as that method does, but on any thread
     */
    public static Runnable start(Object owner, BatonClient client, LockHandle handle) {
        LockCheck check = new LockCheck(owner, client, handle);
        Queue<LockCheck> checks = queue();
        checks.add(check);
        TransactionSynchronizationManager.unbindResourceIfPossible(KEY);
        TransactionSynchronizationManager.bindResource(KEY, checks);
        if (CallKind.RELEASE.isDeferredIn(TransactionState.current())) {
            TransactionCallbacks.current().forEach(transaction -> transaction.add(check));
        }
        return () -> {
            checks.remove(check);
            unbindIfEmpty();
        };
    }

    /** Stops a check for this thread's future transactions. The open ones keep it, because they relied on the lock. */
    static void stop(Object owner) {
        queue().removeIf(check -> check.owner.equals(owner));
        unbindIfEmpty();
    }

    /** Returns the checks of the current transaction, including locks that were acquired while it was suspended. */
    static List<LockCheck> ofTransaction(ConfigurableBeanFactory beans) {
        addToTransaction(beans);
        return new TransactionCallbacks(null).ofType(LockCheck.class).toList();
    }

    /** Adds this thread's checks to the current transaction, which ignores those that it already has. */
    static void addToTransaction(ConfigurableBeanFactory beans) {
        ofThread(beans).forEach(TransactionSynchronizationManager::registerSynchronization);
    }

    /** Returns the checks of the locks that this thread holds. */
    public static Collection<LockCheck> ofThread(ConfigurableBeanFactory beans) {
        if (!TransactionSynchronizationManager.hasResource(KEY)) {
            return List.of();
        }
        // A lock that was never unlocked must not fail the thread's next application, as in a test suite. But a task
        // that goes on while its own application shuts down has lost its lock.
        Queue<LockCheck> checks = queue();
        checks.removeIf(check -> !isOpen(check.client) && !hasClosedClient(beans));
        unbindIfEmpty();
        return checks;
    }

    public LockHandle handle() {
        return handle;
    }

    /** Returns false for ShedLock's lock. */
    public boolean isOfRegistry() {
        return owner instanceof ThreadLock;
    }

    private static boolean hasClosedClient(ConfigurableBeanFactory beans) {
        return beans instanceof ListableBeanFactory all
                && Stream.of(all.getBeanNamesForType(BatonClient.class, false, false))
                        .anyMatch(name -> !isOpen(beans.getSingleton(name))); // null once it has been destroyed
    }

    private static boolean isOpen(@Nullable Object bean) {
        return bean instanceof BatonClient client && client.state() != ConnectionState.CLOSED;
    }

    @SuppressWarnings("unchecked") // only this class binds the key
    private static Queue<LockCheck> queue() {
        Object bound = TransactionSynchronizationManager.getResource(KEY);
        return bound == null ? new ConcurrentLinkedQueue<>() : (Queue<LockCheck>) bound;
    }

    private static void unbindIfEmpty() {
        if (queue().isEmpty()) {
            TransactionSynchronizationManager.unbindResourceIfPossible(KEY);
        }
    }

    /**
     * Called by the guard after JPA's flush and all callbacks, so a {@link DeferredRelease} can first report a loss with
     * the registry's own exception.
     */
    void requireHeld() {
        try {
            handle.requireHeld();
        } catch (LockLostException e) {
            // A release, as by lockAtMostFor, is intended. A lost lock stays lost even if it is released afterwards.
            if (handle.state() != LockState.RELEASED) {
                throw e;
            }
        }
    }
}
