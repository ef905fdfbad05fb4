package dev.baton.spring.test;

import dev.baton.testing.RunningServers;
import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Closes the application context just before the test's server stops. Until then the context stays in Spring's cache.
 */
final class BatonTestListener implements TestExecutionListener, Ordered {
    /** Returns the highest precedence, so that this listener runs last after a test class. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterTestClass(TestContext test) {
        if (AnnotatedClass.of(test.getTestClass()) != null) {
            RunningServers.beforeStop(
                    test.getTestClass(), () -> test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
        }
    }
}
