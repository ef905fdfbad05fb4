package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodClassKey;

/**
 * Chooses how long a call without an explicit timeout waits for its locks. A crashed instance blocks a lock until its
 * session expires, so work that nobody would retry must wait longer than that. Thread-safe.
 */
final class DefaultTimeout {
    static final Duration WITH_CALLER = Duration.ofSeconds(10);

    /** The annotations of methods whose exceptions Spring only logs. */
    private static final List<String> UNATTENDED = List.of(
            "org.springframework.scheduling.annotation.Async",
            "org.springframework.scheduling.annotation.Scheduled",
            "org.springframework.transaction.event.TransactionalEventListener");

    private final Map<MethodClassKey, Boolean> unattended = new ConcurrentHashMap<>();

    /** Returns the timeout for a call on this thread, which is null for a task of {@link LockTemplate}. */
    Duration of(@Nullable GuardedCall call, BatonClient client) {
        boolean inJob = LeaseScope.leases(LeaseScope.current()).stream().anyMatch(JobContext.class::isInstance);
        if (!inJob && (call == null || !isUnattended(call))) {
            return WITH_CALLER;
        }
        Duration twoSessions = client.sessionTimeout().multipliedBy(2);
        return twoSessions.compareTo(WITH_CALLER) > 0 ? twoSessions : WITH_CALLER;
    }

    private boolean isUnattended(GuardedCall call) {
        return unattended.computeIfAbsent(
                new MethodClassKey(call.method(), call.type()),
                absent -> UNATTENDED.stream()
                        .anyMatch(name ->
                                Annotated.find(call.type(), call.method(), name).isPresent()));
    }
}
