package dev.baton.spring.annotation;

import dev.baton.client.error.BatonException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.spring.metrics.LockObservations;
import io.micrometer.observation.Observation;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Holds a lock from the subscription to a publisher until its end. No thread waits. If the lock is lost, it cancels the
 * publisher, and a reactive transaction rolls back. The class needs Reactor.
 */
final class ReactiveLock {
    /** The key of the current observation in Reactor's context, from Micrometer's ObservationThreadLocalAccessor. */
    private static final String OBSERVATION = "micrometer.observation";

    private final LockRequest request;
    private final Supplier<CompletableFuture<LockHandle>> lock;
    private final LockObservations observations;

    /** A lock that one subscription holds. */
    private record Held(LockHandle handle, Observation observation) {
        Mono<Void> release() {
            LockObservations.endHold(observation, handle);
            return Mono.fromFuture(handle.releaseAsync());
        }

        /** Returns a publisher that fails when the lock is lost, and otherwise never ends. */
        Mono<Object> loss() {
            return Mono.fromFuture(handle.lost()).flatMap(reason -> Mono.fromRunnable(handle::requireHeld));
        }
    }

    /**
     * Creates the lock of one call.
     *
     * @param lock begins an acquisition
     */
    ReactiveLock(LockRequest request, Supplier<CompletableFuture<LockHandle>> lock, LockObservations observations) {
        this.request = request;
        this.lock = lock;
        this.observations = observations;
    }

    Object call(ReactiveAdapter adapter, MethodInvocation invocation) {
        Mono<Held> acquired = Mono.deferContextual(this::acquire);
        Publisher<?> result = adapter.isMultiValue()
                ? Flux.usingWhen(
                        acquired,
                        held -> Flux.from(publisher(adapter, held, invocation))
                                .takeUntilOther(held.loss())
                                .contextWrite(context -> context.put(OBSERVATION, held.observation())),
                        Held::release)
                : Mono.usingWhen(
                        acquired,
                        held -> Mono.from(publisher(adapter, held, invocation))
                                .takeUntilOther(held.loss())
                                .contextWrite(context -> context.put(OBSERVATION, held.observation())),
                        Held::release);
        return adapter.fromPublisher(result);
    }

    private Mono<Held> acquire(ContextView context) {
        Observation parent = context.getOrDefault(OBSERVATION, observations.current());
        Observation wait = observations.startWait(request.path(), parent);
        // The wait must end before the next operator has the lock, because that operator calls the method at once.
        return Mono.fromFuture(lock)
                .doOnError(wait::error)
                .doOnError(e -> LockObservations.endWait(wait, false))
                .doOnCancel(() -> LockObservations.endWait(wait, false))
                .doOnSuccess(handle -> LockObservations.endWait(wait, true))
                .map(handle -> new Held(handle, observations.startHold(request.path(), handle, parent)))
                .onErrorMap(
                        BatonException.class, e -> new LockNotAcquiredException(request.method(), request.path(), e));
    }

    /** Calls the method. Each subscription needs its own copy of the invocation. */
    private static Publisher<Object> publisher(ReactiveAdapter adapter, Held held, MethodInvocation invocation) {
        MethodInvocation once = ((ProxyMethodInvocation) invocation).invocableClone();
        try {
            Object result = CurrentLease.call(held.handle(), null, once::proceed);
            return adapter.toPublisher(result);
        } catch (Throwable e) {
            return Mono.error(e);
        }
    }
}
