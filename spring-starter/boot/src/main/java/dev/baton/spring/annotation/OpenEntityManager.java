package dev.baton.spring.annotation;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds the entity manager that {@code spring.jpa.open-in-view} keeps open for a request. Requires spring-orm. */
final class OpenEntityManager {
    private OpenEntityManager() {}

    /** Returns its connection, or null if this thread has no such entity manager or it is in a transaction. */
    static @Nullable Connection idleConnection(TransactionManager manager) throws SQLException {
        if (manager instanceof JpaTransactionManager jpa
                && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                        instanceof EntityManagerHolder holder
                && !holder.getEntityManager().getTransaction().isActive()) {
            ConnectionHandle handle = jpa.getJpaDialect().getJdbcConnection(holder.getEntityManager(), false);
            return handle == null ? null : handle.getConnection();
        }
        return null;
    }
}
