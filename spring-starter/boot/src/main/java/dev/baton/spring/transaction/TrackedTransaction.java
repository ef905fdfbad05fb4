package dev.baton.spring.transaction;

import dev.baton.recipes.FencedLease;
import dev.baton.spring.intercept.LeaseScope;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.StringUtils;

/**
 * A transaction of a transaction manager bean, from its beginning until its callbacks have run. Confined to its thread.
 * Requires spring-tx.
 */
public final class TrackedTransaction implements TransactionSynchronization {
    /** The key of the thread-bound list of transactions. */
    private static final Object KEY = TrackedTransaction.class;

    private final ConfigurableTransactionManager manager;
    private final DefaultTransactionStatus status;
    private final ConfigurableBeanFactory beans;
    private final @Nullable Fence fence;
    private final Fence.Raised raised;

    /** What the manager has bound to the thread, such as a connection. It unbinds that to suspend the transaction. */
    private final @Nullable Object resourceHolder;

    /** The annotated methods in which the transaction began. */
    private final @Nullable LeaseScope scope = LeaseScope.current();

    /** Baton's callbacks. Spring knows the first {@link #registered} of them. */
    private final List<TransactionSynchronization> callbacks = new ArrayList<>();

    private int registered;

    /** The leaderships whose methods have joined the transaction. */
    private final Set<FencedLease> leaderships = new LinkedHashSet<>();

    /** The registry and ShedLock locks that it has relied on. Null until it is about to commit. */
    private @Nullable List<LockCheck> lockChecks;

    /** Whether Spring has set the callbacks aside, which it does for any inner transaction of any manager. */
    private boolean callbacksSuspended;

    private boolean ended;
    private volatile boolean committed;
    private Runnable afterCommit = () -> {};

    TrackedTransaction(
            ConfigurableTransactionManager manager,
            DefaultTransactionStatus status,
            ConfigurableBeanFactory beans,
            @Nullable Fence fence,
            Fence.Raised raised) {
        this.manager = manager;
        this.status = status;
        this.beans = beans;
        this.fence = fence;
        this.raised = raised;
        this.resourceHolder = resourceHolderOf(manager);
    }

    static @Nullable Object resourceHolderOf(TransactionManager manager) {
        return manager instanceof ResourceTransactionManager single
                ? TransactionSynchronizationManager.getResource(single.getResourceFactory())
                : null;
    }

    void begin() {
        List<TrackedTransaction> all = all();
        all.add(0, this);
        store(all);
        if (status.isNewSynchronization()) {
            TransactionSynchronizationManager.registerSynchronization(this);
        }
    }

    /** Lets the fence of a transaction veto its commit, and shows the locks that it has relied on to its connection. */
    static void beforeCommit(TransactionExecution execution, List<LockCheck> locks) {
        for (TrackedTransaction one : all()) {
            if (one.status == execution) {
                one.raised.beforeCommit();
                one.lockChecks = locks;
            }
        }
    }

    /** Returns the innermost transaction if Spring is committing it, and otherwise null. */
    public static @Nullable TrackedTransaction committing() {
        List<TrackedTransaction> all = all();
        return all.isEmpty() || all.getFirst().lockChecks == null || all.getFirst().ended ? null : all.getFirst();
    }

    public List<LockCheck> lockChecks() {
        return lockChecks == null ? List.of() : lockChecks;
    }

    public Set<FencedLease> leaderships() {
        return leaderships;
    }

    /** Notes that a leader's method joins this thread's transactions. */
    public static void join(FencedLease leadership) {
        bound().forEach(transaction -> transaction.leaderships.add(leadership));
    }

    static void forget(TransactionExecution execution, boolean committed) {
        List<TrackedTransaction> all = all();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).status == execution) {
                TrackedTransaction ended = all.remove(i);
                ended.committed = committed;
                break;
            }
        }
        store(all);
    }

    /** Returns a new list of this thread's transactions, innermost first, including those that are suspended. */
    public static List<TrackedTransaction> all() {
        List<TrackedTransaction> all = new ArrayList<>();
        if (TransactionSynchronizationManager.getResource(KEY) instanceof TrackedTransaction[] stored) {
            all.addAll(List.of(stored));
        }
        // Spring does not tell us about the end if an earlier listener throws.
        all.removeIf(one -> one.status.isCompleted());
        return all;
    }

    private static void store(List<TrackedTransaction> all) {
        TransactionSynchronizationManager.unbindResourceIfPossible(KEY);
        if (!all.isEmpty()) {
            TransactionSynchronizationManager.bindResource(KEY, all.toArray(TrackedTransaction[]::new));
        }
    }

    /** Returns the transactions that a method could join, innermost first. There is at most one for each resource. */
    public static List<TrackedTransaction> bound() {
        List<TrackedTransaction> bound = all();
        bound.removeIf(one -> !one.status.isNewSynchronization() // without callbacks, we cannot see it end
                || one.resourceHolder == null
                || one.resourceHolder != resourceHolderOf(one.manager));
        return bound;
    }

    /** Returns the innermost transaction that a method could join, or null if there is none or it is not tracked. */
    public static @Nullable TrackedTransaction innermost() {
        List<TrackedTransaction> bound = bound();
        return bound.isEmpty() || bound.get(0).enclosesUntracked() ? null : bound.get(0);
    }

    /**
     * Returns whether Spring's callbacks belong to an inner transaction that {@link #bound} misses, such as one of JTA. In a
     * messaging transaction, they belong at most to a method that has joined this one.
     */
    private boolean enclosesUntracked() {
        return !ended
                && callbacksSuspended
                && TransactionSynchronizationManager.isActualTransactionActive()
                && all().get(0).status.isNewSynchronization();
    }

    /**
     * Returns the state of a manager's transaction on this thread.
     *
     * @param qualifier as in {@code @Transactional}
     * @param type the bean's class, whose {@code @Qualifier} can also select the manager
     * @param ifUnknown the result if the manager cannot be determined
     */
    static TransactionState stateOf(@Nullable String qualifier, Class<?> type, TransactionState ifUnknown) {
        TrackedTransaction innermost = innermost();
        if (innermost == null
                || !(innermost.findManager(qualifier, type) instanceof ResourceTransactionManager manager)) {
            return ifUnknown;
        }
        Object holder = resourceHolderOf(manager);
        return bound().stream()
                .filter(one -> one.resourceHolder == holder)
                .map(TrackedTransaction::state)
                .findFirst()
                .orElse(TransactionState.NONE);
    }

    /** Returns whether a manager, selected as for {@link #stateOf}, is one for messaging. */
    static boolean isMessaging(@Nullable String qualifier, Class<?> type) {
        TrackedTransaction innermost = innermost();
        return innermost != null
                && innermost.findManager(qualifier, type) instanceof AbstractPlatformTransactionManager manager
                && manager.getTransactionSynchronization() == AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER;
    }

    private @Nullable TransactionManager findManager(@Nullable String qualifier, Class<?> type) {
        String text = StringUtils.hasLength(qualifier) ? qualifier : BeanFactoryAnnotationUtils.getQualifierValue(type);
        String name = text == null ? null : beans.resolveEmbeddedValue(text);
        try {
            if (StringUtils.hasLength(name)) {
                return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TransactionManager.class, name);
            }
            // The interceptor has a manager of its own only if a TransactionManagementConfigurer has chosen one.
            TransactionAspectSupport interceptor =
                    beans.getBeanProvider(TransactionAspectSupport.class).getIfUnique();
            TransactionManager chosen = interceptor == null ? null : interceptor.getTransactionManager();
            return chosen == null ? beans.getBean(TransactionManager.class) : chosen;
        } catch (BeansException e) {
            return null; // for example, a child context provides it
        }
    }

    /**
     * Returns a check of whether the transactions that are now open or suspended on this thread have all committed, or
     * null if there are none. Any thread may run the check.
     */
    public static @Nullable BooleanSupplier pendingCommit() {
        List<TrackedTransaction> pending = all();
        pending.removeIf(one -> one.ended);
        return pending.isEmpty() ? null : () -> pending.stream().allMatch(one -> one.committed);
    }

    /** Returns whether the innermost transaction with a fence table began without the fence of a leadership. */
    public static boolean isUnfenced(FencedLease lease) {
        return all().stream()
                .filter(one -> one.fence != null && !one.isReadOnly() && one.fence.refusesLateLeader())
                .limit(1)
                .anyMatch(one -> !one.beganUnder(lease));
    }

    /** Returns null if the transaction is read-only, or its manager has no fence. */
    public @Nullable Fence fence() {
        return isReadOnly() ? null : fence;
    }

    public ConfigurableTransactionManager manager() {
        return manager;
    }

    public TransactionState state() {
        if (ended) {
            return TransactionState.ENDED;
        }
        return isReadOnly() ? TransactionState.READ_ONLY : TransactionState.OPEN;
    }

    /** Adds a callback to this transaction, even if another one hides it. It must not have ended. */
    void register(TransactionSynchronization callback) {
        callbacks.add(callback);
        if (!callbacksSuspended) {
            resume();
        }
    }

    List<TransactionSynchronization> callbacks() {
        return callbacks;
    }

    public boolean beganUnder(FencedLease lease) {
        return LeaseScope.leases(scope).contains(lease);
    }

    public boolean isReadOnly() {
        return status.isReadOnly();
    }

    /** Sets the action to run if the transaction commits. */
    public void runAfterCommit(Runnable action) {
        afterCommit = action;
    }

    /** Goes first, so that the application's callbacks find the transaction ended. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
        callbacksSuspended = true;
    }

    @Override
    public void resume() {
        callbacksSuspended = false;
        while (registered < callbacks.size()) {
            TransactionSynchronizationManager.registerSynchronization(callbacks.get(registered++));
        }
    }

    @Override
    public void afterCommit() {
        ended = true;
        afterCommit.run();
    }

    @Override
    public void afterCompletion(int outcome) {
        ended = true;
    }
}
