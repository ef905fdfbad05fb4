package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ResultCheck;
import dev.baton.spring.intercept.Transactions;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Role;

/** Acquires locks, calls a method, and releases the locks when the result is complete. Jobs use it for direct calls. */
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public final class LockedCalls {
    private final ObjectProvider<BatonClient> client;
    private final ObjectProvider<LockListener> listener;
    private final LockObservations observations;

    /** Looks up the beans only when a method is called, because post-processors depend on this one. */
    LockedCalls(
            ObjectProvider<BatonClient> client,
            ObjectProvider<LockListener> listener,
            ObjectProvider<ObservationRegistry> observations) {
        this.client = client;
        this.listener = listener;
        this.observations = LockObservations.of(observations);
    }

    /** Invokes a method while holding the locks at the given paths, which are acquired in the order of the list. */
    public @Nullable Object invoke(GuardedCall call, List<String> paths, Duration timeout, LockOptions.Layout layout)
            throws Throwable {
        if (paths.isEmpty()) {
            return call.proceed();
        }
        List<String> inner = paths.subList(1, paths.size());
        return invoke(
                new LockRequest(call.describe(), paths.get(0), timeout, layout),
                call.with(
                        call.arguments(),
                        arguments -> invoke(call.with(arguments, call.body()), inner, timeout, layout)));
    }

    private @Nullable Object invoke(LockRequest request, GuardedCall call) throws Throwable {
        Method method = call.method();
        BatonClient holder = client.getIfAvailable();
        if (holder == null) {
            throw new IllegalStateException(
                    "there is no BatonClient, so methods with @ClusterLock cannot run. Set baton.enabled=true, or"
                            + " define a BatonClient bean.");
        }
        if (call.isReactive()) {
            requireOwnTransaction(call, request);
            return new ReactiveLock(holder, mutex(holder, request), request, observations, call).call();
        }
        Hold outer = Hold.join(LeaseScope.current(), holder, request.path());
        if (outer != null) {
            // An enclosing method already holds this lock, so no transaction check is needed: the caller's transaction
            // began under the lock, is fenced, and completes before the release.
            return call(outer, request, method.getReturnType(), call::proceed);
        }
        requireOwnTransaction(call, request);
        Hold hold = acquire(holder, request);
        return call(hold, request, method.getReturnType(), () -> hold.observe(call::proceed));
    }

    private static void requireOwnTransaction(GuardedCall call, LockRequest request) {
        if (Transactions.isBeforeCommit()) {
            request.requireOwnTransaction(call);
        }
    }

    private Mutex mutex(BatonClient holder, LockRequest request) {
        LockOptions options = LockOptions.DEFAULT.withLayout(request.layout());
        LockListener unique = listener.getIfUnique();
        return Mutex.on(holder, request.path(), unique == null ? options : options.withListener(unique));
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

    private static @Nullable Object call(Hold hold, LockRequest request, Class<?> resultType, LeaseScope.Call method)
            throws Throwable {
        boolean pending = false;
        try {
            Object result = LeaseScope.call(hold.handle(), hold, method);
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
