package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.intercept.LeaseScope;
import java.time.Duration;
import java.util.List;

/**
 * Chooses how long a call without an explicit timeout waits for its locks. A crashed instance blocks a lock until its
 * session expires, so work that nobody would retry must wait longer than that.
 */
final class DefaultTimeout {
    static final Duration WITH_CALLER = Duration.ofSeconds(10);

    /** The beginnings of the names of the classes that run {@code @Async}, scheduled and after-commit work. */
    private static final List<String> UNATTENDED = List.of(
            "org.springframework.aop.interceptor.AsyncExecutionInterceptor",
            "org.springframework.scheduling.",
            "org.springframework.transaction.event.TransactionalApplicationListenerSynchronization",
            "org.quartz.");

    private DefaultTimeout() {}

    /** Returns the timeout for a call on this thread. */
    static Duration of(BatonClient client) {
        Duration twoSessions = client.sessionTimeout().multipliedBy(2);
        return twoSessions.compareTo(WITH_CALLER) > 0 && isUnattended() ? twoSessions : WITH_CALLER;
    }

    /** Reads the stack, because the lock is often in another bean, and Spring leaves no mark on the thread. */
    private static boolean isUnattended() {
        return LeaseScope.leases(LeaseScope.current()).stream().anyMatch(JobContext.class::isInstance)
                || StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(frame -> startsUnattendedWork(frame.getClassName())));
    }

    private static boolean startsUnattendedWork(String className) {
        return className.startsWith("org.") && UNATTENDED.stream().anyMatch(className::startsWith);
    }
}
