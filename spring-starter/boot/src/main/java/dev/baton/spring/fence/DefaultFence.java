package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.internal.databases.Databases;
import dev.baton.bindings.jdbc.internal.fence.AdvisoryFence;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.annotation.TestLease;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.jdbc.ManagedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.util.function.SingletonSupplier;

/** Applies the {@link AdvisoryFence} to the transactions of one manager. Thread-safe. */
final class DefaultFence extends ManagerFence {
    private static final long STARTUP_WAIT_SECONDS = 10;

    private final DefaultFences fences;
    private final AdvisoryFence fence;
    private final String name;

    /** Looked up at the first use, because that waits for an entity manager factory that starts in the background. */
    private final SingletonSupplier<Handling> handling;

    private record Handling(@Nullable DataSource lazyRouter, boolean keepsConnection) {}

    /** Set from {@link #takeOver} until {@link #raise} if the thread's transaction goes without a fence. */
    @SuppressWarnings("ThreadLocalUsage") // each manager has its own transaction
    private final ThreadLocal<Boolean> unfenced = new ThreadLocal<>();

    DefaultFence(DefaultFences fences, AdvisoryFence fence, String name, ManagedDataSource managed) {
        super(managed);
        this.fences = fences;
        this.fence = fence;
        this.name = name;
        this.handling = SingletonSupplier.of(() -> new Handling(
                ConnectionHandling.lazyRouterOf(managed), ConnectionHandling.keepsConnectionAfterCommit(manager)));
    }

    @Override
    List<FencedLease> leases() {
        return realLeases();
    }

    static List<FencedLease> realLeases() {
        List<FencedLease> leases = LeaseScope.leases(LeaseScope.current());
        leases.removeIf(TestLease.class::isInstance);
        return leases;
    }

    /** Checks the database at startup. It gives up after a while, which a pool that is starting would not. */
    void check() throws ExecutionException, InterruptedException, TimeoutException {
        AtomicBoolean awaited = new AtomicBoolean(true);
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            onConnection(source, connection -> fence.check(connection, awaited::get));
            return true;
        });
        Thread thread = new Thread(task, "baton-fence-check");
        thread.setDaemon(true);
        thread.start();
        try {
            task.get(STARTUP_WAIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            awaited.set(false); // do not interrupt: that would close the files of an H2 database
        }
    }

    @Override
    void takeOver(DataSource connections, List<FencedLease> leases, boolean readOnly) throws SQLException {
        unfenced.remove();
        try {
            onConnection(connections, connection -> fence.pass(connection, leases));
        } catch (SQLFeatureNotSupportedException e) {
            refuseIfRequired(e);
            unfenced.set(true);
        }
    }

    @FunctionalInterface
    private interface Use {
        void accept(Connection connection) throws SQLException;
    }

    private void onConnection(DataSource connections, Use use) throws SQLException {
        DataSource router = handling.obtain().lazyRouter();
        if (router != null) {
            throw new SQLFeatureNotSupportedException(router.getClass().getName() + " may choose the database at the"
                    + " first statement, but the fence needs the connection before the method runs. For read replicas,"
                    + " replace it with LazyConnectionDataSourceProxy.setReadOnlyDataSource. For tenants, choose one"
                    + " before the transaction begins, and remove the LazyConnectionDataSourceProxy or Hibernate's"
                    + " provider_disables_autocommit");
        }
        Connection connection = connections.getConnection();
        try {
            if (needsFence(connection)) {
                use.accept(connection);
            }
        } finally {
            DataSourceUtils.doCloseConnection(connection, connections);
        }
    }

    @Override
    Raised raise(List<FencedLease> leases, boolean readOnly) throws SQLException {
        if (unfenced.get() != null) {
            unfenced.remove();
            return Raised.NONE;
        }
        try {
            Connection connection = connection();
            if (needsFence(connection)) {
                return new Shared(fence.raise(connection, leases, readOnly));
            }
        } catch (SQLFeatureNotSupportedException e) {
            refuseIfRequired(e);
        }
        return Raised.NONE;
    }

    private record Shared(AdvisoryFence.Share share) implements Raised {
        @Override
        public void release() {
            share.release();
        }
    }

    /** Returns false for an embedded database, which no other instance uses. */
    private boolean needsFence(Connection connection) throws SQLException {
        if (!handling.obtain().keepsConnection() && Databases.hasSessionLocks(connection)) {
            throw new SQLFeatureNotSupportedException("the JPA provider returns its connection at the commit, before"
                    + " Baton can release the database's lock. Hibernate keeps it unless"
                    + " hibernate.connection.handling_mode is set");
        }
        return !Databases.isEmbedded(connection);
    }

    private void refuseIfRequired(SQLFeatureNotSupportedException problem) {
        fences.refuseIfRequired(name, String.valueOf(problem.getMessage()), problem);
    }
}
