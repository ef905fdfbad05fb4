package dev.baton.testing;

import dev.baton.data.InternalApi;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A registry of the servers of the currently running {@link BatonTest} classes, for test frameworks that cannot use
 * JUnit's parameter resolution.
 */
@InternalApi
public final class RunningServers {
    private static final Map<Class<?>, TestServers> OF_CLASSES = new ConcurrentHashMap<>();

    private RunningServers() {}

    /**
     * Returns the servers that all tests of a class share, or empty if the class is not currently running or each of
     * its tests has its own servers.
     */
    public static Optional<TestEnsemble> of(Class<?> testClass) {
        return Optional.ofNullable(OF_CLASSES.get(testClass)).map(TestServers::recorded);
    }

    /**
     * Registers an action to run just before a class's servers stop, for example to close a cached application context.
     * With {@link BatonTest.Scope#RUN}, that is at the end of the test run. Does nothing if {@link #of} is empty.
     */
    public static void beforeStop(Class<?> testClass, Runnable action) {
        TestServers servers = OF_CLASSES.get(testClass);
        if (servers != null) {
            servers.beforeStop().add(action);
        }
    }

    /** Registers servers until the returned resource is closed. */
    static StoredResource add(Class<?> testClass, TestServers servers) {
        OF_CLASSES.put(testClass, servers);
        return () -> OF_CLASSES.remove(testClass, servers);
    }
}
