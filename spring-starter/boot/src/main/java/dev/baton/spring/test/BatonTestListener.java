package dev.baton.spring.test;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.autoconfigure.StartupClient;
import dev.baton.spring.testcontainers.ServiceConnectionField;
import dev.baton.testing.RunningServers;
import java.util.Objects;
import java.util.Optional;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.util.ClassUtils;

/**
 * Lets {@code spring.config.import=baton:} read from the test's server. Closes the application context just before
 * that server stops. Until then the context stays in Spring's cache.
 */
final class BatonTestListener implements TestExecutionListener, Ordered {
    private static final boolean HAS_CONTAINERS = ClassUtils.isPresent(
            "org.springframework.boot.testcontainers.service.connection.ServiceConnection",
            BatonTestListener.class.getClassLoader());

    /** Returns the highest precedence, so that this listener runs first before a test and last after a test class. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /**
     * Selects the server again, because parallel tests may run on a different thread than the one that set up their
     * class.
     */
    @Override
    public void prepareTestInstance(TestContext test) {
        connect(test.getTestClass());
    }

    /**
     * Makes applications started on this thread connect to the test class's server. If the class has no server, they
     * use their connection properties.
     */
    static void connect(Class<?> testClass) {
        StartupClient.useOnThisThread(() -> serverOf(testClass));
    }

    private static Optional<BatonConnectionDetails> serverOf(Class<?> testClass) {
        if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            return Optional.empty(); // no server runs at build time
        }
        if (AnnotatedClass.of(testClass) != null) {
            return Optional.of(new TestConnectionDetails(testClass));
        }
        BatonConnectionDetails container = HAS_CONTAINERS ? ServiceConnectionField.find(testClass) : null;
        return container == null && TestContextAnnotationUtils.searchEnclosingClass(testClass)
                ? serverOf(Objects.requireNonNull(testClass.getEnclosingClass()))
                : Optional.ofNullable(container);
    }

    @Override
    public void afterTestClass(TestContext test) {
        StartupClient.useOnThisThread(null);
        if (AnnotatedClass.of(test.getTestClass()) != null) {
            RunningServers.beforeStop(
                    test.getTestClass(), () -> test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
        }
    }
}
