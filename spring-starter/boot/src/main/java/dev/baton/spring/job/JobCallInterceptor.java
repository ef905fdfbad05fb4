package dev.baton.spring.job;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.intercept.CallLocks;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ReactiveCalls;
import dev.baton.spring.intercept.ResultCheck;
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
    private final ClusterJobs jobs;
    private final CallLocks locks;

    JobCallInterceptor(ClusterJobs jobs, CallLocks locks) {
        this.jobs = jobs;
        this.locks = locks;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        GuardedCall call = GuardedCall.of(invocation);
        Predicate<@Nullable LeaseScope> isInRun = scope -> jobs.isInRunOf(call.method(), scope);
        LeaseScope caller = LeaseScope.current();
        ReactiveAdapter adapter = ResultCheck.adapterOf(call.method().getReturnType());
        if (adapter == null || !adapter.getDescriptor().isDeferred()) {
            return isInRun.test(caller) ? invocation.proceed() : lock(call);
        }
        // Decide at subscription time whether this call belongs to a scheduled run. A publisher can be subscribed to on
        // any thread, even after the run that created it has finished.
        return isInRun.test(caller) && jobs.claimFirstCall(caller)
                ? invocation.proceed()
                : ReactiveCalls.unlessNested(call, isInRun, adapter, lock(call));
    }

    private @Nullable Object lock(GuardedCall call) throws Throwable {
        // Wait as long as for any other lock. With zero, the call would fail whenever an instance briefly holds the
        // lock to check whether a run is due.
        return locks.invoke(
                call,
                jobs.lockPathsOf(call),
                "The method is a job. To request a run without waiting for the current one, call BatonJobRegistry.get(name).runNow().");
    }
}
