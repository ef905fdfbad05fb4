package dev.baton.spring.queue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The database as seen by a process that dies at a chosen point. There is a point before and after each statement and
 * each commit, on any thread. The crash closes all connections, which rolls back their transactions.
 */
final class CrashingDataSource extends DriverManagerDataSource {
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final AtomicInteger pointsLeft = new AtomicInteger(Integer.MAX_VALUE);
    private final AtomicInteger executions = new AtomicInteger();
    private volatile Runnable onCrash = () -> {};
    private volatile boolean crashed;

    CrashingDataSource(String url) {
        super(url);
    }

    /** Crashes at the given point from now, counting from 1, and then runs the rest of the crash. */
    void crashAt(int point, Runnable rest) {
        onCrash = rest;
        pointsLeft.set(point);
    }

    /** Returns the number of statements and batches so far. */
    int executions() {
        return executions.get();
    }

    boolean hasCrashed() {
        return crashed;
    }

    @Override
    public Connection getConnection() throws SQLException {
        requireAlive();
        Connection connection = super.getConnection();
        connections.add(connection);
        return (Connection) wrap(Connection.class, connection);
    }

    private Object wrap(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("equals")) {
                        return proxy == arguments[0];
                    }
                    if (name.startsWith("execute")) {
                        executions.incrementAndGet();
                    }
                    boolean isPoint = name.startsWith("execute") || name.equals("commit");
                    passIf(isPoint);
                    try {
                        Object result = method.invoke(target, arguments);
                        // A driver has returned from a commit when the application dies, so the application sees no
                        // error.
                        if (name.equals("commit")) {
                            countPoint();
                        } else {
                            passIf(isPoint);
                        }
                        return result instanceof Statement ? wrap(method.getReturnType(), result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void passIf(boolean isPoint) throws SQLException {
        if (isPoint) {
            countPoint();
            requireAlive();
        }
    }

    private void countPoint() throws SQLException {
        if (pointsLeft.decrementAndGet() == 0) {
            crashed = true;
            onCrash.run();
            for (Connection connection : connections) {
                connection.close();
            }
        }
    }

    private void requireAlive() throws SQLException {
        if (crashed) {
            throw new SQLException("the process has crashed");
        }
    }
}
