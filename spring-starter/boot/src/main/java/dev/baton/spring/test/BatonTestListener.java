package dev.baton.spring.test;

import dev.baton.spring.autoconfigure.StartupClient;
import dev.baton.testing.RunningServers;
import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Lets {@code spring.config.import=baton:} read from the test's server. Closes the application context just before
 * that server stops. Until then the context stays in Spring's cache.
 */
final class BatonTestListener implements TestExecutionListener, Ordered {
    /** Runs first before a test and last after a test class. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Parallel tests may run on a different thread than the one that set up their class. */
    @Override
    public void prepareTestInstance(TestContext test) {
        connect(test.getTestClass());
    }

    /** Selects the server for applications started on this thread. Without the annotation, the properties apply. */
    static void connect(Class<?> testClass) {
        StartupClient.useOnThisThread(
                AnnotatedClass.of(testClass) == null ? null : new TestConnectionDetails(testClass));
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
