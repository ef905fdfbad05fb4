package dev.baton.spring.fence;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.function.ThrowingConsumer;

/** Runs the calling thread's action before and after each statement and each commit. */
final class PausableDataSource extends DelegatingDataSource {
    static final ThreadLocal<Runnable> AT_EACH_POINT = ThreadLocal.withInitial(() -> () -> {});

    /** How many connections the calling thread has requested. */
    static final ThreadLocal<Integer> CONNECTIONS = ThreadLocal.withInitial(() -> 0);

    /** Whether the calling thread gets no connection. */
    static final ThreadLocal<Boolean> EXHAUSTED = ThreadLocal.withInitial(() -> false);

    /** Prepares the calling thread's connections. */
    static final ThreadLocal<ThrowingConsumer<Connection>> SETTINGS = ThreadLocal.withInitial(() -> connection -> {});

    /** Where the calling thread's next connection comes from, if not from the usual place. */
    static final ThreadLocal<DataSource> NEXT_ROUTE = new ThreadLocal<>();

    private static final ThreadLocal<DataSource> ROUTE = new ThreadLocal<>();

    /** What is added to the database's clock, as if the application's had stood still for so many milliseconds. */
    final AtomicLong stoppedMillis = new AtomicLong();

    PausableDataSource(DataSource target) {
        super(target);
    }

    /** Runs an action while the calling thread's connections come from another data source. */
    static void routed(DataSource route, Runnable action) {
        ROUTE.set(route);
        try {
            action.run();
        } finally {
            ROUTE.remove();
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        if (EXHAUSTED.get()) {
            throw new SQLTransientConnectionException("the pool is exhausted");
        }
        CONNECTIONS.set(CONNECTIONS.get() + 1);
        DataSource route = NEXT_ROUTE.get() == null ? ROUTE.get() : NEXT_ROUTE.get();
        NEXT_ROUTE.remove();
        Connection connection = route == null ? super.getConnection() : route.getConnection();
        SETTINGS.get().accept(connection);
        return (Connection) wrap(Connection.class, connection, "");
    }

    private Object wrap(Class<?> type, Object target, String sql) {
        return Proxy.newProxyInstance(
                PausableDataSource.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return proxy == arguments[0];
                    }
                    Runnable point =
                            name.startsWith("execute") || name.equals("commit") ? AT_EACH_POINT.get() : () -> {};
                    point.run();
                    long stopped = stoppedMillis.get();
                    Object result = invoke(method, target, arguments);
                    point.run();
                    if (result instanceof ResultSet row && sql.matches(".*(clock_timestamp|SYSDATE).*")) {
                        return withLaterClock(row, stopped);
                    }
                    return result instanceof Statement
                            ? wrap(method.getReturnType(), result, arguments == null ? "" : arguments[0].toString())
                            : result;
                });
    }

    /** The fence's statements have the clock in their second column. */
    private static Object withLaterClock(ResultSet row, long millis) {
        return Proxy.newProxyInstance(
                PausableDataSource.class.getClassLoader(),
                new Class<?>[] {ResultSet.class},
                (proxy, method, arguments) -> method.getName().equals("getLong") && arguments[0].equals(2)
                        ? (Object) (row.getLong(2) + millis)
                        : invoke(method, row, arguments));
    }

    private static Object invoke(Method method, Object target, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
