package dev.baton.spring.annotation;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;

/**
 * Makes a direct call of a method with {@link ClusterScheduled} take the lock of its job, as {@link ClusterLock} would.
 * The scheduler calls the method through the same proxy, and already holds that lock.
 */
final class JobCallInterceptor implements MethodInterceptor {
    /**
     * How long a direct call waits for the job's lock, the same as the default of {@link ClusterLock}. With zero, the
     * call would fail whenever an instance briefly holds the lock to check whether a run is due.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ClusterJobs jobs;
    private final ClusterLockInterceptor locks;

    JobCallInterceptor(ClusterJobs jobs, ClusterLockInterceptor locks) {
        this.jobs = jobs;
        this.locks = locks;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        GuardedCall call = GuardedCall.of(invocation);
        Predicate<CurrentLease.@Nullable Scope> isInRun = scope -> jobs.isInRunOf(call.method(), scope);
        CurrentLease.Scope caller = CurrentLease.scope();
        ReactiveAdapter adapter = ResultCheck.adapterOf(call.method().getReturnType());
        if (adapter == null || !adapter.getDescriptor().isDeferred()) {
            return isInRun.test(caller) ? invocation.proceed() : lock(jobs.lockPathsOf(call), call);
        }
        // Decide at subscription time whether this call belongs to a scheduled run. A publisher can be subscribed to on
        // any thread, even after the run that created it has finished.
        return isInRun.test(caller) && jobs.claimFirstCall(caller)
                ? invocation.proceed()
                : ReactiveCalls.unlessNested(call, isInRun, adapter, lock(jobs.lockPathsOf(call), call));
    }

    /** Acquires the locks of all of the method's jobs, nested in order. */
    private @Nullable Object lock(List<String> paths, GuardedCall call) throws Throwable {
        if (paths.isEmpty()) {
            return call.proceed();
        }
        List<String> inner = paths.subList(1, paths.size());
        return locks.invoke(
                new LockRequest(call.describe(), paths.get(0), TIMEOUT),
                call.with(call.arguments(), arguments -> lock(inner, call.with(arguments, call.body()))));
    }
}
