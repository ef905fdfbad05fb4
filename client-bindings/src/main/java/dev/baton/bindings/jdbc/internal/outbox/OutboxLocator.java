package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.bindings.jdbc.internal.databases.NetworkTimeout;
import dev.baton.bindings.jdbc.internal.databases.Schema;
import dev.baton.bindings.jdbc.internal.databases.SqlErrors;
import dev.baton.bindings.jdbc.internal.databases.Table;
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

    public final DataSource database;

    /** The table by the name that the application has given. */
    public final OutboxTable named;

    /** Runs one lookup at a time, and has a thread only meanwhile. Producers add only {@link #nextLookup}. */
    private final Executor lookups = new ThreadPoolExecutor(
            0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> newThread(task, "baton-outbox-lookup"));

    /** The lookup that has not begun yet, which all waiting threads share. */
    private final AtomicReference<@Nullable Lookup> nextLookup = new AtomicReference<>();

    /** Null until the table has been found. */
    private volatile @Nullable OutboxLocation location;

    /** Whether a relay reads from the data source, or is about to. Without one, there is nothing to compare with. */
    private volatile boolean hasRelay;

    /** A request to check where the data source leads now. */
    private record Lookup(CompletableFuture<OutboxLocation> result, long deadlineNanos) {
        Lookup() {
            this(new CompletableFuture<>(), System.nanoTime() + LOOKUP_WAIT_NANOS);
        }
    }

    public OutboxLocator(DataSource database, OutboxTable named) {
        this.database = database;
        this.named = named;
    }

    /** Creates a daemon thread that inherits no tenant from the current one. */
    static Thread newThread(Runnable task, String name) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }

    /** Takes note that a relay is about to start, and looks for its database unless that is known. */
    public void expectRelay() {
        hasRelay = true;
        if (location == null) {
            var unused = await(requestLookup());
        }
    }

    /**
     * Looks for the table before a relay starts. An outage or a missing table is no reason not to start.
     *
     * @throws IllegalStateException if the relay could never work
     */
    public void requireUsable() {
        hasRelay = true;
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
        return (known != null && !known.stale && known.isReachedBy(connection) ? known : find(connection)).outbox;
    }

    /** Takes note of a failed statement, so that a relay checks again before it puts any more items. */
    void failed(Throwable failure) {
        OutboxLocation known = location;
        if (known != null && failure instanceof SQLException e && SqlErrors.isRefusal(e)) {
            known.stale = true; // the table may have moved to another schema, or a privilege may be gone
        }
    }

    /**
     * Returns the table into which a producer's connection must write for the relay to find the row.
     *
     * @throws IllegalStateException if the connection leads to another database, or if that cannot be checked
     */
    public OutboxTable forProducer(Connection connection, String queue) throws SQLException {
        OutboxLocation known = location;
        if (!hasRelay) {
            return named;
        }
        if (known != null && known.isReachedBy(connection)) {
            return known.stale ? named : known.outbox;
        }
        // After a failover, a producer can reach the new database before the relay does.
        OutboxLocation current = await(requestLookup());
        if (current != null) {
            if (current.isReachedBy(connection)) {
                return current.outbox;
            }
            throw new IllegalStateException("cannot use the outbox for " + queue + ", because the connection leads to"
                    + " another database than the one in which the relay reads " + named.table() + ". The likely cause"
                    + " is a routing data source, for tenants or read replicas. Make the call in a read-write"
                    + " transaction on the default database, or do without the outbox");
        }
        // This may be a failover too, but any data source can be a router, and no relay would find the row then.
        throw new IllegalStateException("cannot use the outbox for " + queue + ", because the connection may lead to a"
                + " database in which no relay reads " + named.table()
                + ", and the data source's default database cannot"
                + " be checked now. Retry once that is available, and has the tables and a free connection");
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
                found.set(
                        known != null && !known.stale && known.isConfirmedBy(transaction) ? known : find(transaction));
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
                    "the outbox has rows that this instance leaves alone, because an instance with an embedded server, or"
                            + " one from Testcontainers or Docker Compose, marks its rows, and relays only those. "
                            + remedy + " path={}",
                    named.table());
        }
        location = found;
        return found;
    }
}
