package dev.baton.spring.test;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.testing.RunningServers;

/**
 * The server of a test class with {@code @BatonTest}.
 *
 * @param testClass the running class, rather than the annotated one, which may be an abstract base class
 */
record TestConnectionDetails(Class<?> testClass) implements BatonConnectionDetails {
    @Override
    public String getConnectString() {
        return RunningServers.of(testClass)
                .orElseThrow(() -> new IllegalStateException("@BatonTest on " + testClass.getName()
                        + " starts a server for each test, but all tests of the class share one application context."
                        + " Use @BatonTest with scope = CLASS."))
                .connectString();
    }

    @Override
    public String describeSource() {
        return "@BatonTest on " + testClass.getName();
    }
}
