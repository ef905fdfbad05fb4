package dev.baton.spring.fence;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Runs the calling thread's action before and after each statement and each commit. */
final class PausableDataSource extends DelegatingDataSource {
    static final ThreadLocal<Runnable> AT_EACH_POINT = ThreadLocal.withInitial(() -> () -> {});

    /** How many connections the calling thread has requested. */
    static final ThreadLocal<Integer> CONNECTIONS = ThreadLocal.withInitial(() -> 0);

    /** Whether the calling thread gets no connection. */
    static final ThreadLocal<Boolean> EXHAUSTED = ThreadLocal.withInitial(() -> false);

    PausableDataSource(DataSource target) {
        super(target);
    }

    @Override
    public Connection getConnection() throws SQLException {
        if (EXHAUSTED.get()) {
            throw new SQLTransientConnectionException("the pool is exhausted");
        }
        CONNECTIONS.set(CONNECTIONS.get() + 1);
        return (Connection) wrap(Connection.class, super.getConnection());
    }

    private static Object wrap(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                PausableDataSource.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return proxy == arguments[0];
                    }
                    Runnable point =
                            name.startsWith("execute") || name.equals("commit") ? AT_EACH_POINT.get() : () -> {};
                    point.run();
                    try {
                        Object result = method.invoke(target, arguments);
                        point.run();
                        return result instanceof Statement ? wrap(method.getReturnType(), result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
