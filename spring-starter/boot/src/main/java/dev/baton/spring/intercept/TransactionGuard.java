package dev.baton.spring.intercept;

import jakarta.persistence.FlushModeType;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Prevents a transaction from committing unless the client can prove that it still holds the leases of the annotated
 * methods on this thread. Registers itself with all transaction managers.
 */
final class TransactionGuard implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(new Listener(manager));
        }
        return bean;
    }

    private record Listener(TransactionManager manager) implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure != null || !TransactionSynchronizationManager.isSynchronizationActive()) {
                return;
            }
            for (LeaseScope scope = LeaseScope.current(); scope != null; scope = scope.outer()) {
                TransactionSynchronizationManager.registerSynchronization(new CommitCheck(scope));
            }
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
