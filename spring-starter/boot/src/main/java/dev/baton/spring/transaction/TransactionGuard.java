package dev.baton.spring.transaction;

import dev.baton.spring.intercept.LeaseScope;
import jakarta.persistence.FlushModeType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Registers itself with all transaction managers, and {@linkplain TrackedTransaction tracks} their transactions. Under
 * the leases of annotated methods, a transaction bypasses the {@link SecondLevelCache}, and commits only if the client
 * can prove that it still holds them.
 */
public final class TransactionGuard implements BeanPostProcessor {
    private final ConfigurableBeanFactory beans;

    TransactionGuard(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Object target = bean instanceof TransactionManager ? AopProxyUtils.getSingletonTarget(bean) : null;
        if (target != null) {
            postProcessAfterInitialization(target, name);
        } else if (bean instanceof ConfigurableTransactionManager manager) {
            addListenerOnce(manager, new Listener(manager, beans));
        }
        return bean;
    }

    /** Adds a listener unless the manager has one of its class, since a manager can have several bean names. */
    public static void addListenerOnce(ConfigurableTransactionManager manager, TransactionExecutionListener listener) {
        // Copy the application's list, which may be immutable or shared with another manager.
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        if (listeners.stream().noneMatch(listener.getClass()::isInstance)) {
            listeners.add(listener);
            manager.setTransactionExecutionListeners(listeners);
        }
    }

    private record Listener(ConfigurableTransactionManager manager, ConfigurableBeanFactory beans)
            implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null
                    && transaction instanceof DefaultTransactionStatus status
                    && status.isNewTransaction()) {
                TrackedTransaction.begin(manager, status, beans);
                SecondLevelCache.bypassIfLocked();
            }
            if (failure != null || !TransactionSynchronizationManager.isSynchronizationActive()) {
                return;
            }
            for (LeaseScope scope = LeaseScope.current(); scope != null; scope = scope.outer()) {
                TransactionSynchronizationManager.registerSynchronization(new CommitCheck(scope));
            }
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            TrackedTransaction.forget(transaction, /* committed= */ failure == null);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            TrackedTransaction.forget(transaction, /* committed= */ false);
        }

        /** Repeats the checks after the application's synchronizations and JPA's updates, which can both take long. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (!(transaction instanceof TransactionStatus status)
                    || !status.isNewTransaction()
                    || !TransactionSynchronizationManager.isSynchronizationActive()) {
                return;
            }
            List<TransactionSynchronization> checks = TransactionSynchronizationManager.getSynchronizations().stream()
                    .filter(CommitCheck.class::isInstance)
                    .toList();
            if (!checks.isEmpty() && Transactions.hasJpa() && Jpa.flushesAutomatically(manager)) {
                status.flush();
            }
            checks.forEach(check -> check.beforeCommit(status.isReadOnly()));
        }
    }

    private record CommitCheck(LeaseScope scope) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            scope.lease().requireHeld();
        }

        @Override
        public void afterCommit() {
            if (scope.holder() != null) {
                scope.holder().committed();
            }
        }
    }

    /** Isolated in a separate class because JPA is optional at run time. */
    private static final class Jpa {
        /** Excludes {@code COMMIT}, because Hibernate also reports it for {@code MANUAL}, which must not be flushed. */
        static boolean flushesAutomatically(TransactionManager manager) {
            return manager instanceof JpaTransactionManager jpa
                    && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                            instanceof EntityManagerHolder holder
                    && holder.getEntityManager().getFlushMode() == FlushModeType.AUTO;
        }
    }
}
