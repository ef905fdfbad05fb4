package dev.baton.spring.fence;

import dev.baton.spring.intercept.LeaseScope.Call;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Shows the calls of a connection, and of the objects that lead back to it, to a {@link ConnectionFence}. */
final class ConnectionProxies {
    /** For each class of a target, the constructor of its proxies. That is faster than looking up their class each time. */
    private static final ClassValue<Constructor<?>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
            Object sample = Proxy.newProxyInstance(type.getClassLoader(), interfacesOf(type), (_, _, _) -> null);
            return sample.getClass().getConstructors()[0];
        }
    };

    private ConnectionProxies() {}

    /** Returns the interfaces of a class that a proxy can have. */
    static Class<?>[] interfacesOf(Class<?> type) {
        return ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                .flatMap(ConnectionProxies::accessible)
                .distinct()
                .toArray(Class<?>[]::new);
    }

    /** Returns an interface if a proxy can have it, and otherwise those that it extends. */
    private static Stream<Class<?>> accessible(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                        && !type.isSealed()
                        && type.getModule().isExported(type.getPackageName())
                ? Stream.of(type)
                : Stream.of(type.getInterfaces()).flatMap(ConnectionProxies::accessible);
    }

    /**
     * Wraps a connection.
     *
     * @param type what the caller expects. It is a class with Druid, whose {@code getConnection} returns its own
     */
    static Object around(Connection connection, Class<?> type, FencedSource source)
            throws ReflectiveOperationException {
        OfConnection handler = new OfConnection(new ConnectionFence(connection, source));
        if (type.isInterface()) {
            return proxy(connection, type, handler);
        }
        ProxyFactory subclass = new ProxyFactory(connection);
        subclass.setProxyTargetClass(true);
        subclass.addAdvice((MethodInterceptor) call ->
                handler.invoke(((ProxyMethodInvocation) call).getProxy(), call.getMethod(), call.getArguments()));
        return subclass.getProxy(type.getClassLoader());
    }

    /** A native image has only the proxies that were known at build time. */
    private static Object proxy(Object target, Class<?> type, InvocationHandler handler)
            throws ReflectiveOperationException {
        return NativeDetector.inNativeImage()
                ? Proxy.newProxyInstance(target.getClass().getClassLoader(), new Class<?>[] {type}, handler)
                : CONSTRUCTORS.get(target.getClass()).newInstance(handler);
    }

    private static @Nullable Object firstOf(@Nullable Object @Nullable [] arguments) {
        return arguments == null || arguments.length == 0 ? null : arguments[0];
    }

    private static @Nullable Object call(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            if (!Modifier.isPublic(method.getModifiers())) {
                ReflectionUtils.makeAccessible(method); // only a subclass has such methods
            }
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private record OfConnection(ConnectionFence fence) implements InvocationHandler {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            String name = method.getName();
            Object first = firstOf(arguments);
            if (first == ConnectionFence.class) {
                return name.equals("unwrap") ? fence : true;
            }
            Call call = () -> call(fence.connection, method, arguments);
            if (ConnectionFence.isFencing()) {
                return call.run();
            }
            return switch (name) {
                case "equals" -> self == first;
                case "commit" -> fence.commit(call);
                case "rollback" -> first == null ? fence.rollback(call) : fence.rollbackToSavepoint(call);
                case "setAutoCommit" -> fence.setAutoCommit(Boolean.TRUE.equals(first), call);
                case "setSavepoint" -> fence.execute(SqlText.SETTING, null, call);
                case "unwrap", "getCopyAPI", "getLargeObjectAPI" -> fence.expose(call);
                case "setReadOnly" -> {
                    call.run();
                    fence.readOnly = Boolean.TRUE.equals(first);
                    yield null;
                }
                case "setTransactionIsolation" -> {
                    call.run();
                    fence.isolation = (Integer) first;
                    yield null;
                }
                case "close" -> {
                    fence.beforeClose();
                    yield call.run();
                }
                case "getMetaData" -> {
                    Object data = call.run();
                    yield data == null ? null : proxy(data, DatabaseMetaData.class, new OfMetaData(self, data));
                }
                default -> {
                    Object result = call.run();
                    if (result instanceof Statement statement
                            && method.getReturnType().isInterface()) {
                        SqlText prepared = first instanceof String sql ? SqlText.of(sql) : SqlText.QUERY;
                        yield proxy(
                                statement, method.getReturnType(), new OfStatement(fence, self, statement, prepared));
                    }
                    yield result;
                }
            };
        }
    }

    private static final class OfStatement implements InvocationHandler {
        private final ConnectionFence fence;
        private final Object connection;
        private final Statement statement;
        private final SqlText prepared;

        /** The texts that were added to the batch, if any. */
        private @Nullable SqlText batch;

        OfStatement(ConnectionFence fence, Object connection, Statement statement, SqlText prepared) {
            this.fence = fence;
            this.connection = connection;
            this.statement = statement;
            this.prepared = prepared;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            Object first = firstOf(arguments);
            Call call = () -> call(statement, method, arguments);
            return switch (method.getName()) {
                case "equals" -> self == first;
                case "getConnection" -> method.getReturnType().isInstance(connection) ? connection : call.run();
                case "unwrap" -> fence.expose(call);
                case "execute", "executeQuery", "executeUpdate", "executeLargeUpdate" ->
                    rowsOf(
                            self,
                            fence.execute(first instanceof String sql ? SqlText.of(sql) : prepared, statement, call));
                case "getResultSet", "getGeneratedKeys" -> rowsOf(self, call.run());
                case "executeBatch", "executeLargeBatch" ->
                    fence.execute(batch == null ? prepared : batch, statement, () -> {
                        batch = null;
                        return call.run();
                    });
                case "addBatch" -> {
                    call.run();
                    if (first instanceof String sql) {
                        batch = batch == null ? SqlText.of(sql) : batch.then(SqlText.of(sql));
                    }
                    yield null;
                }
                case "clearBatch" -> {
                    batch = null;
                    yield call.run();
                }
                case "close" -> {
                    call.run();
                    fence.afterClosingStatement();
                    yield null;
                }
                default -> call.run();
            };
        }

        private @Nullable Object rowsOf(Object self, @Nullable Object result) throws ReflectiveOperationException {
            return result instanceof ResultSet rows
                    ? proxy(rows, ResultSet.class, new OfRows(fence, self, statement, rows))
                    : result;
        }
    }

    /** Cleanup code often reaches the connection through {@code getStatement}. */
    private record OfRows(ConnectionFence fence, Object proxy, Statement statement, ResultSet rows)
            implements InvocationHandler {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            return switch (method.getName()) {
                case "equals" -> self == firstOf(arguments);
                case "getStatement" -> proxy;
                case "insertRow", "updateRow", "deleteRow" ->
                    fence.execute(SqlText.WRITE, statement, () -> call(rows, method, arguments));
                default -> call(rows, method, arguments);
            };
        }
    }

    private record OfMetaData(Object connection, Object data) implements InvocationHandler {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            return switch (method.getName()) {
                case "equals" -> self == firstOf(arguments);
                case "getConnection" -> connection;
                default -> call(data, method, arguments);
            };
        }
    }
}
