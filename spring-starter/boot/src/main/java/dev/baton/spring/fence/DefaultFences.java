package dev.baton.spring.fence;

import dev.baton.bindings.jdbc.internal.fence.AdvisoryFence;
import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.transaction.Fence;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the fences of an application that does not set {@code baton.fence.enabled}, and decides what happens where
 * there can be none. Locks and leaders promise exclusion, so they are refused. Jobs and listeners run without.
 */
final class DefaultFences implements Fence.Factory {
    private static final Logger LOG = LoggerFactory.getLogger(DefaultFences.class);
    private static final String EMBEDDED_SERVER_BEAN = "embeddedBatonServer";
    private static final String REMEDY = "Set " + Fence.ENABLED + "=true to fence in a table, if this is a JDBC or JPA"
            + " transaction manager for PostgreSQL, MySQL, MariaDB or H2. Otherwise list the managers to fence in "
            + BatonFenceProperties.MANAGERS + ", or set " + Fence.ENABLED + "=false. Without a fence, a former holder"
            + " can overwrite its successor's update, unless you check its fencing token yourself.";

    private final ListableBeanFactory beans;
    private final BatonFenceProperties properties;
    private final AdvisoryFence fence;

    /** By the bean name of the manager. */
    private final Map<String, Fence> fences = new ConcurrentSkipListMap<>();

    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checked = new AtomicBoolean();
    private volatile boolean required;
    private volatile boolean initialized;

    DefaultFences(ListableBeanFactory beans, BatonFenceProperties properties) {
        this.beans = beans;
        this.properties = properties;
        SingletonSupplier<BatonClient> client = SingletonSupplier.of(() -> beans.getBean(BatonClient.class));
        // A developer's own server knows nothing about the holders that share the database.
        boolean endsSessions = properties.endSessions() && !beans.containsBean(EMBEDDED_SERVER_BEAN);
        this.fence = BatonConfigurationException.checked(
                "baton.fence.timeout",
                properties.timeout(),
                () -> new AdvisoryFence(() -> client.obtain().sessionTimeout(), properties.timeout(), endsSessions));
    }

    @Override
    public @Nullable Fence fenceOf(TransactionManager manager, String name) {
        if (!properties.selects(name)) {
            return null;
        }
        ManagedDataSource managed = ManagedDataSource.of(manager);
        String problem = managed == null ? ConnectionHandling.problemWithoutDataSource(manager) : null;
        Fence created = managed != null
                ? new DefaultFence(this, fence, name, managed)
                : problem == null ? null : new Unfenceable(this, name, problem);
        if (created != null) {
            fences.put(name, created);
        }
        return created;
    }

    /** Stands in for the fence of a manager whose connections are out of reach. */
    private record Unfenceable(DefaultFences fences, String name, String problem) implements Fence {
        @Override
        public void takeOver(TransactionExecution transaction) {
            if (!DefaultFence.realLeases().isEmpty()) {
                fences.refuseIfRequired(name, problem, null);
            }
        }

        @Override
        public Raised raise(DefaultTransactionStatus transaction) {
            return Raised.NONE;
        }
    }

    @Override
    public void require() {
        required = true;
        checkOnce();
    }

    @Override
    public void initialize() {
        if (!properties.transactionManagers().isEmpty()) {
            properties.requireFenced(beans.getBeansOfType(TransactionManager.class), fences.keySet());
        }
        initialized = true;
        checkOnce();
    }

    /**
     * The annotations of lazy beans can be found before or after {@link #initialize}. A lazy manager stays lazy, and is
     * checked at its first transaction.
     */
    private void checkOnce() {
        if (required
                && initialized
                && !checked.getAndSet(true)
                && beans.getBeanNamesForType(BatonClient.class).length > 0) {
            fences.forEach(this::check);
        }
    }

    private void check(String name, Fence candidate) {
        if (candidate instanceof Unfenceable unfenceable) {
            throw new BatonConfigurationException(Fence.ENABLED, null, reason(name, unfenceable.problem()), REMEDY);
        }
        try {
            ((DefaultFence) candidate).check();
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof SQLFeatureNotSupportedException refusal) {
                throw new BatonConfigurationException(
                        Fence.ENABLED, null, reason(name, refusal.getMessage()), REMEDY, refusal);
            }
            // The database may be down, or a router may need a tenant.
            String cause = e instanceof TimeoutException ? "the database does not answer" : e.getMessage();
            LOG.info("cannot check the fence of {} yet; will check at its first use: {}", name, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the transactions in a scope must not run without a fence. */
    private boolean isRequiredIn(@Nullable LeaseScope innermost) {
        for (LeaseScope scope = innermost; scope != null; scope = scope.outer()) {
            if (required || (scope.holder() != null && scope.holder().isTask())) {
                return true;
            }
        }
        return false;
    }

    /** Fails the transaction that this thread is beginning on a manager without a fence, if its leases require one. */
    void refuseIfRequired(String name, String problem, @Nullable SQLException cause) {
        if (isRequiredIn(LeaseScope.current())) {
            String message = reason(name, problem) + ". " + REMEDY;
            throw cause == null
                    ? new CannotCreateTransactionException(message)
                    : new CannotCreateTransactionException(message, cause);
        }
        if (reported.add(name)) {
            LOG.info("jobs and listeners run without a fence: {}", reason(name, problem));
        }
    }

    private static String reason(String name, @Nullable String problem) {
        return "the transactions of " + name + " cannot be fenced: " + problem;
    }
}
