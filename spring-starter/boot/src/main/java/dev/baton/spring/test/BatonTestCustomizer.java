package dev.baton.spring.test;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Adds the connection details of the test's server to the application context. It is part of the key of Spring's
 * context cache, so classes can share a context if and only if they share their servers.
 */
final class BatonTestCustomizer implements ContextCustomizer {
    private final Class<?> testClass;
    private final Object servers;

    /**
     * Creates a customizer for a test class.
     *
     * @param servers a key that is equal for classes that share the same servers
     */
    BatonTestCustomizer(Class<?> testClass, Object servers) {
        this.testClass = testClass;
        this.servers = servers;
    }

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        TestConnectionDetails details = new TestConnectionDetails(testClass);
        // Resolve the connect string now, because Spring's cache can keep the context after this test class has
        // finished.
        context.getBeanFactory()
                .registerSingleton(
                        "batonTestConnectionDetails",
                        new Resolved(details.getConnectString(), details.describeSource()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BatonTestCustomizer that && servers.equals(that.servers);
    }

    @Override
    public int hashCode() {
        return servers.hashCode();
    }

    private record Resolved(String getConnectString, String describeSource) implements BatonConnectionDetails {}
}
