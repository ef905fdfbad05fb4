package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.NetworkTimeout;
import dev.baton.bindings.jdbc.internal.databases.Schema;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an outbox's producers and its relay on one table: the one to which the data source leads on a thread that
 * belongs to no tenant. Thread-safe.
 */
public final class OutboxLocator {
    /** Longer than the query timeout, so that it ends only the wait for a database that has gone silent. */
    static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(90);

    private static final SafeLogger LOG = SafeLogger.of(OutboxLocator.class);
    private static final long LOOKUP_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final String SPRING_ROUTER = "org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource";

    public final DataSource database;

    /** The table by the name that the application has given. */
    public final OutboxTable named;

    private final FailureLog doubts;

    /** Runs one lookup at a time, and has a thread only meanwhile. Producers add only {@link #nextLookup}. */
    private final Executor lookups = new ThreadPoolExecutor(
            0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> newThread(task, "baton-outbox-lookup"));

    /** The lookup that has not begun yet, which all waiting threads share. */
    private final AtomicReference<@Nullable Lookup> nextLookup = new AtomicReference<>();

    /** Null until the table has been found. */
    private volatile @Nullable OutboxLocation location;

    /** Whether a relay reads from the data source, and that is known to lead to several databases. */
    private volatile boolean routing;

    /** A request to check where the data source leads now. */
    private record Lookup(CompletableFuture<OutboxLocation> result, long deadlineNanos) {
        Lookup() {
            this(new CompletableFuture<>(), System.nanoTime() + LOOKUP_WAIT_NANOS);
        }
    }

    public OutboxLocator(DataSource database, OutboxTable named) {
        this.database = database;
        this.named = named;
        this.doubts = new FailureLog(LOG, named.table().name());
    }

    /** Creates a daemon thread that inherits no tenant from the current one. */
    static Thread newThread(Runnable task, String name) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }

    /** Takes note that a relay reads from the data source, or is about to. */
    public void expectRelay() {
        try {
            routing = database.isWrapperFor(
                    Class.forName(SPRING_ROUTER, false, database.getClass().getClassLoader()));
        } catch (ClassNotFoundException | SQLException | RuntimeException e) {
            routing = false; // any other router shows once a put reaches a second database
        }
    }

    /**
     * Looks for the table before a relay starts. An outage or a missing table is no reason not to start.
     *
     * @throws IllegalStateException if the relay could never work
     */
    public void requireUsable() {
        Lookup lookup = new Lookup();
        lookups.execute(() -> lookUp(lookup, /* known= */ null));
        if (await(lookup) == null) {
            SQLException refusal =
                    lookup.result().handle((found, error) -> refusalIn(error)).getNow(null);
            if (refusal != null) {
                throw new IllegalStateException("cannot start the relay: " + refusal.getMessage(), refusal);
            }
        }
    }

    /** Returns the reason why no relay can work until somebody changes the database, if that is the given failure. */
    static @Nullable SQLException refusalIn(@Nullable Throwable failure) {
        // The starter's data source makes the same checks, and wraps their exceptions.
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Schema.Outdated || cause instanceof SQLFeatureNotSupportedException) {
                return (SQLException) cause;
            }
        }
        return null;
    }

    /**
     * Returns the table for a relay's connection, and keeps to it as long as the database is the same. The schema of the
     * connection does not count, because a tenant may have left its own on it.
     */
    OutboxTable forRelay(Connection connection) throws SQLException {
        OutboxLocation known = location;
        return (known != null && known.isReachedBy(connection) ? known : find(connection)).outbox;
    }

    /** Takes note of a failed statement, so that a relay checks again before it puts any more items. */
    void failed(Throwable failure) {
        if (failure instanceof SQLException e && SqlErrors.isRefusal(e)) {
            location = null; // the table may have moved to another schema, or a privilege may be gone
        }
    }

    /**
     * Returns the table into which a producer's connection must write for the relay to find the row.
     *
     * @throws IllegalStateException if the connection leads to another database, or may do so behind a router
     */
    public OutboxTable forProducer(Connection connection, String queue) throws SQLException {
        OutboxLocation known = location;
        if (known == null && !routing) {
            return named;
        }
        if (known != null && known.isReachedBy(connection)) {
            return known.outbox;
        }
        // After a failover, a producer can reach the new database before the relay does.
        OutboxLocation current = await(requestLookup());
        if (current != null) {
            if (current.isReachedBy(connection)) {
                return current.outbox;
            }
            current.routed = true;
            throw new IllegalStateException("cannot use the outbox for " + queue + ", because the connection leads to"
                    + " another database than the one in which the relay reads " + named.table() + ". The likely cause"
                    + " is a routing data source, for tenants or read replicas. Make the call in a read-write"
                    + " transaction on the default database, or do without the outbox");
        }
        if (known == null || routing || known.routed) {
            throw new IllegalStateException("cannot use the outbox for " + queue + ", because the routing data source"
                    + " may lead to a database in which no relay reads " + named.table() + ", and its default database"
                    + " cannot be checked now. Retry once that is available, and has the tables and a free connection");
        }
        // The lookup may be waiting for the database that has failed.
        doubts.warn("cannot tell whether a put is on the relay's database; its row is relayed only if it is");
        return named;
    }

    private Lookup requestLookup() {
        Lookup created = new Lookup();
        Lookup pending = nextLookup.compareAndExchange(null, created);
        if (pending != null) {
            return pending;
        }
        lookups.execute(() -> {
            nextLookup.set(null);
            lookUp(created, location);
        });
        return created;
    }

    /** Returns null for a failure. The callers share the deadline, so that a lookup that hangs does not delay each. */
    private static @Nullable OutboxLocation await(Lookup lookup) {
        try {
            return lookup.result().get(lookup.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }

    private void lookUp(Lookup lookup, @Nullable OutboxLocation known) {
        AtomicReference<OutboxLocation> found = new AtomicReference<>();
        try (Connection connection = database.getConnection();
                NetworkTimeout _ = NetworkTimeout.set(connection, NETWORK_TIMEOUT)) {
            // The commit keeps the settings that a pool has made in a transaction that it left open.
            Table.inTransaction(connection, transaction -> {
                found.set(known != null && known.isConfirmedBy(transaction) ? known : find(transaction));
            });
        } catch (SQLException | RuntimeException | Error e) {
            failed(e);
            lookup.result().completeExceptionally(e);
            return;
        }
        lookup.result().complete(found.get()); // only now that the connection is free again
    }

    private OutboxLocation find(Connection connection) throws SQLException {
        OutboxLocation found = OutboxLocation.find(connection, named);
        if (found.outbox.hasRowsOfOtherMark(connection)) {
            String remedy = named.chroot().startsWith("/")
                    ? "To deliver them, run that instance again with baton.outbox.mark-embedded-rows=true."
                            + " Otherwise delete the rows whose chroot does not begin with a slash"
                    : "If no other instance uses this database, set baton.outbox.mark-embedded-rows=false to deliver"
                            + " the unmarked ones";
            LOG.warn(
                    "the outbox has rows that this instance leaves alone, because an instance with an embedded server"
                            + " marks its rows, and relays only those. " + remedy + " path={}",
                    named.table());
        }
        location = found;
        return found;
    }
}
