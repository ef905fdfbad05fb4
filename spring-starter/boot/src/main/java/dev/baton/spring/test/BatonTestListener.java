package dev.baton.spring.test;

import dev.baton.spring.autoconfigure.StartupClient;
import dev.baton.testing.RunningServers;
import org.jspecify.annotations.Nullable;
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
        connect(AnnotatedClass.of(test.getTestClass()));
    }

    /** Selects the server for applications started on this thread; null means that the properties apply. */
    static void connect(@Nullable Class<?> owner) {
        StartupClient.useOnThisThread(owner == null ? null : new TestConnectionDetails(owner));
    }

    @Override
    public void afterTestClass(TestContext test) {
        connect(null);
        Class<?> owner = AnnotatedClass.of(test.getTestClass());
        if (owner != null) {
            RunningServers.beforeStop(owner, () -> test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
        }
    }
}
