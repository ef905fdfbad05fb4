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
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Acquires the lock of {@link ClusterLock}, calls the method, and releases the lock when the result is complete. */
final class ClusterLockInterceptor implements MethodInterceptor {
    private final Supplier<BatonClient> client;
    private final Supplier<LockOptions> options;
    private final LockObservations observations;
    private final LockRequest.Factory requests;

    /**
     * Creates an interceptor, which needs the client only when a method is called.
     *
     * @param options the lock options, which carry the metrics listener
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
        GuardedCall call = GuardedCall.of(invocation);
        Object target = Objects.requireNonNull(invocation.getThis());
        return invoke(requests.of(call.method(), call.type(), target, call.arguments()), call);
    }

    /** Invokes the method while holding the requested lock. */
    @Nullable
    Object invoke(LockRequest request, GuardedCall call) throws Throwable {
        Method method = call.method();
        Class<?> type = call.type();
        BatonClient holder = client.get();
        if (call.isReactive()) {
            requireOwnTransaction(method, type, request);
            return new ReactiveLock(holder, mutex(holder, request), request, observations, call).call();
        }
        Hold outer = Hold.join(CurrentLease.scope(), holder, request.path());
        if (outer != null) {
            // An enclosing method already holds this lock, so no transaction check is needed: the caller's transaction
            // began under the lock, is fenced, and completes before the release.
            return call(outer, request, method.getReturnType(), call::proceed);
        }
        requireOwnTransaction(method, type, request);
        Hold hold = acquire(holder, request);
        return call(hold, request, method.getReturnType(), () -> hold.observe(call::proceed));
    }

    private static void requireOwnTransaction(Method method, Class<?> type, LockRequest request) {
        if (TransactionCheck.isBeforeCommit()) {
            OwnTransaction.require(method, type, request);
        }
    }

    private Mutex mutex(BatonClient holder, LockRequest request) {
        return Mutex.on(holder, request.path(), options.get());
    }

    @SuppressWarnings("try") // the resources are never referenced, only closed
    private Hold acquire(BatonClient holder, LockRequest request) {
        String path = request.path();
        Mutex mutex = mutex(holder, request);
        Duration timeout = request.timeout();
        // Suspend the general check for locks inside a transaction, since requireOwnTransaction has covered this call.
        try (TransactionCheck.Suspension suspension = TransactionCheck.suspend();
                ActiveLock.Wait wait = ActiveLock.await(path)) {
            if (timeout.isZero()) {
                Hold.previousDeletion(holder, path).join();
            }
            Optional<LockHandle> acquired = observations.acquire(
                    path,
                    () -> timeout.isZero() ? mutex.tryAcquire() : Optional.of(mutex.acquire(timeout)),
                    Optional::isPresent);
            LockHandle handle = acquired.orElseThrow(request::busy);
            return new Hold(holder, path, handle, observations.startHold(path, handle, null));
        } catch (BatonException e) {
            throw request.failed(holder, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw request.failed(holder, e);
        }
    }

    private static @Nullable Object call(Hold hold, LockRequest request, Class<?> resultType, CurrentLease.Call method)
            throws Throwable {
        boolean pending = false;
        try {
            Object result = CurrentLease.call(hold.handle(), hold, method);
            if (result instanceof CompletionStage<?> stage) {
                pending = true;
                CompletableFuture<@Nullable Object> released = hold.releaseAfter(stage);
                return resultType.isAssignableFrom(CompletableFuture.class) ? released : result;
            }
            if (resultType == Object.class) {
                ResultCheck.checkValue(request.method(), result);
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
