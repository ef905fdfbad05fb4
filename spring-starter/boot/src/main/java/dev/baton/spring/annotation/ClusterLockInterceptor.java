package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.lock.ActiveLock;
import dev.baton.spring.lock.TransactionCheck;
import dev.baton.spring.metrics.LockObservations;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/** Acquires the lock of {@link ClusterLock}, calls the method, and releases the lock when the result is complete. */
final class ClusterLockInterceptor implements MethodInterceptor {
    private final Supplier<BatonClient> client;
    private final Supplier<LockOptions> options;
    private final LockObservations observations;
    private final LockRequest.Factory requests;

    /**
     * Creates an interceptor, which needs the client only when a method is called.
     *
     * @param options have the listener for metrics
     */
    ClusterLockInterceptor(
            Supplier<BatonClient> client,
            Supplier<LockOptions> options,
            LockObservations observations,
            LockRequest.Factory requests) {
        this.client = client;
        this.options = options;
        this.observations = observations;
        this.requests = requests;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Object target = Objects.requireNonNull(invocation.getThis());
        Class<?> type = AopUtils.getTargetClass(target);
        Method method = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
        LockRequest request = requests.of(method, type, target, invocation.getArguments());
        if (TransactionCheck.isBeforeCommit() && !OwnTransaction.isBegunBy(method, type)) {
            throw new IllegalStateException(request.method() + " is called in a transaction, which would commit after"
                    + " the release of the lock " + request.path() + ". Put @ClusterLock on the method that begins the"
                    + " transaction, or let this method begin its own one with Propagation.REQUIRES_NEW.");
        }
        ReactiveAdapter adapter = reactive(method.getReturnType());
        if (adapter != null) {
            return new ReactiveLock(request, () -> mutex(request).acquireAsync(request.timeout()), observations)
                    .call(adapter, invocation);
        }
        BatonClient holder = client.get();
        Hold outer = outer(holder, request);
        if (outer != null) {
            return call(outer, method.getReturnType(), invocation::proceed);
        }
        Hold hold = acquire(holder, request);
        return call(hold, method.getReturnType(), () -> hold.observe(invocation::proceed));
    }

    private static @Nullable ReactiveAdapter reactive(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type)
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    }

    private Mutex mutex(LockRequest request) {
        return Mutex.on(client.get(), request.path(), options.get());
    }

    /** Returns the lock of an outer method on this thread, if it is the same lock. */
    private static @Nullable Hold outer(BatonClient holder, LockRequest request) {
        for (CurrentLease.Scope outer = CurrentLease.scope(); outer != null; outer = outer.outer()) {
            Hold hold = outer.hold();
            if (hold != null && hold.isOf(holder, request.path())) {
                return hold.share();
            }
        }
        return null;
    }

    @SuppressWarnings("try") // the resources are only closed
    private Hold acquire(BatonClient holder, LockRequest request) {
        String path = request.path();
        // this class has checked the transaction
        try (TransactionCheck.Suspension suspension = TransactionCheck.suspend();
                ActiveLock.Wait wait = ActiveLock.await(path)) {
            LockHandle handle =
                    observations.acquire(path, () -> mutex(request).acquire(request.timeout()), one -> true);
            return new Hold(holder, path, handle, observations.startHold(path, handle, null));
        } catch (BatonException e) {
            throw new LockNotAcquiredException(request.method(), path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockNotAcquiredException(request.method(), path, e);
        }
    }

    private static @Nullable Object call(Hold hold, Class<?> resultType, CurrentLease.Call method) throws Throwable {
        boolean pending = false;
        try {
            Object result = CurrentLease.call(hold.handle(), hold, method);
            if (result instanceof CompletionStage<?> stage) {
                pending = true;
                CompletableFuture<@Nullable Object> released = hold.releaseAfter(stage);
                return resultType.isAssignableFrom(CompletableFuture.class) ? released : result;
            }
            hold.requireNotLost();
            return result;
        } finally {
            if (!pending) {
                hold.release();
            }
        }
    }
}
