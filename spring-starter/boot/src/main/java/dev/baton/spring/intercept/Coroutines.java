package dev.baton.spring.intercept;

import dev.baton.spring.annotation.CurrentLease;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.CoroutinesUtils;

/** Attaches a lease to the coroutine of a Kotlin suspend function. Requires kotlinx-coroutines-core. */
final class Coroutines {
    private static final CoroutineContext.Key<Lease> KEY = new CoroutineContext.Key<>() {};

    private Coroutines() {}

    /**
     * Returns the arguments of a suspend function, with the lease added to the context of its continuation. Spring
     * starts the coroutine with that context, so {@link CurrentLease} works inside it.
     *
     * @param users the lease's reference count, which is retained until the coroutine completes
     */
    static @Nullable Object[] withLease(@Nullable Object[] arguments, LeaseScope scope, UseCount users) {
        @Nullable Object[] changed = arguments.clone();
        int last = changed.length - 1;
        @SuppressWarnings("unchecked") // a continuation receives a boxed result of any type
        Continuation<Object> caller = (Continuation<Object>) Objects.requireNonNull(changed[last]);
        CoroutineContext context = caller.getContext().plus(new Lease(scope, users));
        changed[last] = new Continuation<Object>() {
            @Override
            public CoroutineContext getContext() {
                return context;
            }

            @Override
            public void resumeWith(Object result) {
                caller.resumeWith(result);
            }
        };
        return changed;
    }

    /** Returns a publisher that calls a suspend function with a lease. */
    static Publisher<?> invoke(Method method, Object bean, Object[] arguments, LeaseScope scope, UseCount users) {
        CoroutineContext context = Dispatchers.getUnconfined().plus(new Lease(scope, users));
        return CoroutinesUtils.invokeSuspendingFunction(context, method, bean, arguments);
    }

    /** Returns a flow that attaches a lease to the coroutine that collects it. */
    static Object flowWithLease(Object flow, LeaseScope scope, UseCount users) {
        // Keep cancellable() here. Without it, Kotlin would fuse this flowOn with a flowOn at the end of the user's
        // flow, and we would track only a child Job instead of the whole coroutine.
        return FlowKt.flowOn(FlowKt.cancellable((Flow<?>) flow), new Lease(scope, users));
    }

    /** Sets the lease on each thread while the coroutine, or one of its children, runs there. */
    private static final class Lease extends AbstractCoroutineContextElement
            implements ThreadContextElement<Optional<LeaseScope>> {
        private final LeaseScope scope;
        private final UseCount users;
        private final Set<Job> counted = ConcurrentHashMap.newKeySet();

        Lease(LeaseScope scope, UseCount users) {
            super(KEY);
            this.scope = scope;
            this.users = users;
        }

        @Override
        public Optional<LeaseScope> updateThreadContext(CoroutineContext context) {
            // Track the coroutine's Job, so that the lease is kept until it completes. A cancelled coroutine keeps
            // running up to its next suspension point and through its finally blocks, after Spring's publisher has
            // terminated. This is the first place where the Job is visible.
            Job job = context.get(Job.Key);
            // A Job waits for its children, so only root Jobs count as users of the lease. A Spring proxy starts the
            // suspend function in a new root Job.
            if (job != null && job.getParent() == null && counted.add(job) && users.retain()) {
                job.invokeOnCompletion(cause -> {
                    counted.remove(job);
                    users.release();
                    return Unit.INSTANCE;
                });
            }
            return Optional.ofNullable(LeaseScope.swap(scope));
        }

        @Override
        public void restoreThreadContext(CoroutineContext context, Optional<LeaseScope> previous) {
            LeaseScope.swap(previous.orElse(null));
        }
    }
}
