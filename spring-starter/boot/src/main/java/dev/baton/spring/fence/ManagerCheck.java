package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.internal.databases.Databases;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.Fence;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Makes sure that a manager's connections have the default fence. It fences nothing itself.
 *
 * @param wrapped whether its data source is known to lead through one of the {@link DataSourceProxies}
 */
record ManagerCheck(DefaultFences fences, String name, DataSource source, boolean wrapped)
        implements Fence, Fence.Raised {
    private static final long STARTUP_WAIT_SECONDS = 10;

    /** Tells the manager's data source to act. A JDBC manager gets a proxy if it has none. */
    static ManagerCheck of(DefaultFences fences, String name, ManagedDataSource managed) {
        DataSource source = managed.source();
        DataSourceProxies.Fenced bean = findProxy(source, /* asks= */ !fences.selectsAll());
        if (bean != null) {
            fences.source(bean.getFencedName()).manager = name;
        }
        if (managed.manager() instanceof DataSourceTransactionManager jdbc && DataSourceProxies.needsProxy(source)) {
            FencedSource own = fences.source("of " + name);
            own.manager = name;
            DataSource proxy = DataSourceProxies.wrap(source, own, /* orInterfaces= */ true);
            jdbc.setDataSource(proxy);
            return new ManagerCheck(fences, name, proxy, true);
        }
        return new ManagerCheck(fences, name, source, bean != null);
    }

    /** Looks behind the wrappers of other post-processors, such as the one for lazy connections. */
    private static DataSourceProxies.@Nullable Fenced findProxy(@Nullable DataSource source, boolean asks) {
        try {
            return switch (source) {
                case null -> null;
                case DataSourceProxies.Fenced fenced -> fenced;
                case DelegatingDataSource wrapper -> findProxy(wrapper.getTargetDataSource(), asks);
                default ->
                    asks && source.isWrapperFor(DataSourceProxies.Fenced.class)
                            ? source.unwrap(DataSourceProxies.Fenced.class)
                            : null;
            };
        } catch (SQLException | RuntimeException e) {
            return null; // a router asks its current target, and may have none
        }
    }

    /** Checks the database at startup. It gives up after a while, which a pool that is starting would not. */
    void check() throws ExecutionException, InterruptedException, TimeoutException {
        AtomicBoolean awaited = new AtomicBoolean(true);
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            Connection connection = source.getConnection();
            try {
                if (!Databases.isEmbedded(connection)) {
                    fences.fence.check(connection, awaited::get);
                    requireFence(connection);
                }
            } finally {
                DataSourceUtils.doCloseConnection(connection, source);
            }
            return true;
        });
        Thread.ofPlatform().name("baton-fence-check").daemon().start(task);
        try {
            task.get(STARTUP_WAIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            awaited.set(false); // do not interrupt: that would close the files of an H2 database
        }
    }

    private void requireFence(Connection connection) throws SQLException {
        ConnectionFence fence = ConnectionFence.find(connection);
        SQLException refusal = fence == null ? null : fence.refusal();
        if (refusal != null) {
            throw new SQLFeatureNotSupportedException(refusal.getMessage(), refusal);
        }
        if (fence == null && !Databases.isEmbedded(connection)) {
            throw new SQLFeatureNotSupportedException(fences.whyNotWrapped());
        }
    }

    @Override
    public Raised raise(DefaultTransactionStatus transaction) {
        return this;
    }

    /** Only now has the transaction chosen its connection. A lazy one is not asked, because it may have none. */
    @Override
    public void beforeCommit() {
        if (!DefaultFences.hasLease(LeaseScope.current())) {
            return;
        }
        try {
            if (TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder) {
                if (!(wrapped && holder.getConnection() instanceof ConnectionProxy)) {
                    requireFence(holder.getConnection());
                }
            } else if (!wrapped) {
                throw new SQLFeatureNotSupportedException(fences.whyNotWrapped());
            }
        } catch (SQLFeatureNotSupportedException e) {
            // Neither is a TransactionException, after which Spring would not roll back.
            if (fences.refusalOf(name, e.getMessage()) instanceof String message) {
                throw new InvalidDataAccessApiUsageException(message, e);
            }
        } catch (SQLException e) {
            throw new UncategorizedSQLException("checking the fence of " + name, null, e);
        }
    }
}
