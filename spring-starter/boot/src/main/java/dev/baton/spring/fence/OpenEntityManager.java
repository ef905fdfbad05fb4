package dev.baton.spring.fence;

import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaDialect;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The entity manager that {@code spring.jpa.open-in-view} keeps open for a request. Requires spring-orm. */
record OpenEntityManager(EntityManager entities, JpaDialect dialect) {
    /** Returns this thread's open-in-view entity manager, or null if there is none or it is in a transaction. */
    static @Nullable OpenEntityManager find(TransactionManager manager) {
        if (manager instanceof JpaTransactionManager jpa
                && TransactionSynchronizationManager.getResource(jpa.getResourceFactory())
                        instanceof EntityManagerHolder holder
                && !holder.getEntityManager().getTransaction().isActive()) {
            return new OpenEntityManager(holder.getEntityManager(), jpa.getJpaDialect());
        }
        return null;
    }

    /**
     * Returns a data source for the connection that the request keeps between transactions, or the pool if it keeps
     * none. Reusing it avoids a pool deadlock when many requests each wait for a second connection.
     */
    DataSource connectionOr(DataSource pool) throws SQLException {
        ConnectionHandle handle = dialect.getJdbcConnection(entities, /* readOnly= */ false);
        Connection held = handle == null ? null : handle.getConnection();
        return held == null ? pool : new SingleConnectionDataSource(held, /* suppressClose= */ true);
    }

    /** Discards pending changes as a rollback does, so that the request's next transaction does not flush them. */
    void discardChanges() {
        entities.clear();
    }
}
