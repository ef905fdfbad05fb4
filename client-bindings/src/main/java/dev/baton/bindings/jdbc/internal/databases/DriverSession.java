package dev.baton.bindings.jdbc.internal.databases;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a driver knows about the physical connection behind any pools and proxies.
 *
 * @param key an object of the driver that belongs to one physical connection, and is equal only to itself
 * @param catalog the catalog that the driver has last selected, if it keeps track of one
 */
record DriverSession(Object key, @Nullable Object catalog) {
    /** The getters of each type by name. They are needed around each statement under a lease. */
    private static final ClassValue<Map<String, Method>> GETTERS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /**
     * Unwraps a connection to a type of its driver. {@code Connection} would not do: some wrappers return themselves for
     * it, and lead to another physical connection later.
     *
     * @param toKey the getters that lead from that type to the key
     * @param toCatalog the getters that lead to the catalog, if any. {@code getCatalog()} may send a statement
     * @return null for another driver, or if a wrapper hides it
     */
    static @Nullable DriverSession find(
            Connection connection, String typeName, List<String> toKey, List<String> toCatalog) {
        try {
            ClassLoader loader = connection.unwrap(Connection.class).getClass().getClassLoader();
            Class<?> type = Class.forName(typeName, false, loader);
            Object physical = type.cast(connection.unwrap(type));
            Object key = follow(physical, type, toKey);
            Object catalog = toCatalog.isEmpty() ? null : follow(physical, type, toCatalog);
            return key == null ? null : new DriverSession(key, catalog);
        } catch (SQLException | ReflectiveOperationException | RuntimeException e) {
            return null; // the caller asks the database instead
        }
    }

    private static @Nullable Object follow(Object start, Class<?> startType, List<String> getters)
            throws ReflectiveOperationException {
        Object object = start;
        Class<?> type = startType;
        for (int i = 0; i < getters.size() && object != null; i++) {
            Method getter = GETTERS.get(type).get(getters.get(i));
            if (getter == null) {
                getter = type.getMethod(getters.get(i));
                GETTERS.get(type).put(getters.get(i), getter);
            }
            object = getter.invoke(object);
            type = getter.getReturnType();
        }
        return object;
    }
}
