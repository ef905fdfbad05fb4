package dev.baton.spring.intercept;

import dev.baton.recipes.FencedLease;
import dev.baton.recipes.scheduler.JobContext;
import io.micrometer.observation.Observation;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.util.ClassUtils;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Runs reactive methods and Kotlin suspend functions under a lease. Requires Reactor.
 *
 * <p>The client reports a lost lease on a thread that all users of that lease share. Each such signal moves to a thread of
 * its own before it reaches user code, which could otherwise stall the others.
 */
public final class ReactiveCalls {
    /** The key of the current observation in Reactor's context, from Micrometer's ObservationThreadLocalAccessor. */
    public static final String OBSERVATION = "micrometer.observation";

    private ReactiveCalls() {}

    /**
     * Adapts a publisher to the method's return type. For a suspend function, the result is a publisher that Spring's
     * proxy awaits.
     */
    public static Object resultOf(Method method, Flux<Object> work) {
        ReactiveAdapter adapter = ResultCheck.adapterOf(method.getReturnType());
        if (adapter == null) {
            String result = new MethodParameter(method, -1).getParameterType().getName();
            if (result.equals(Object.class.getName())) {
                return work.singleOrEmpty()
                        .doOnNext(value -> ResultCheck.checkValue(ClassUtils.getQualifiedMethodName(method), value));
            }
            return result.equals(ResultCheck.FLOW) ? work : work.singleOrEmpty();
        }
        return adapter.fromPublisher(adapter.isMultiValue() ? work : work.singleOrEmpty());
    }

    /**
     * Returns a publisher that makes a call, and cancels it with a {@code LockLostException} if the lease is lost.
     *
     * @param users the lease's reference count, which is retained while user code is still running, since cancellation
     *     does not stop it
     */
    public static Flux<Object> untilLost(
            GuardedCall call,
            LeaseScope scope,
            UseCount users,
            CompletableFuture<?> loss,
            ApplicationScheduler scheduler) {
        AtomicBoolean lost = new AtomicBoolean();
        return Flux.<Object>from(subscriber -> subscribe(() -> proceed(call, scope, users), scope, users, subscriber))
                .subscribeOn(scheduler, false)
                // Signal the loss as a value: takeUntilOther would propagate an error without cancelling the work.
                .takeUntilOther(Mono.fromFuture(loss)
                        .publishOn(scheduler.forCancellations())
                        .doOnNext(reason -> lost.set(true)))
                .concatWith(Mono.fromRunnable(() -> {
                    if (lost.get()) {
                        scope.whole().requireHeld();
                    }
                }))
                // Switch threads, so that the caller's downstream operators never run inside subscribe(), where they
                // would see this method's lease as the current one.
                .publishOn(scheduler)
                .contextWrite(contextOf(scope));
    }

    private static Context contextOf(LeaseScope scope) {
        return Context.of(FencedLease.class, scope.whole(), LeaseScope.class, scope);
    }

    /** Creates a publisher and subscribes to it, which runs all operators up to the first asynchronous one. */
    private static void subscribe(
            Supplier<Publisher<?>> work, LeaseScope scope, UseCount users, Subscriber<Object> subscriber) {
        if (!users.retain()) {
            // The subscription was cancelled and the lease is already released, so do not call the method.
            Operators.complete(subscriber);
            return;
        }
        LeaseScope previous = LeaseScope.swap(scope);
        try {
            work.get().subscribe(subscriber);
        } catch (Throwable e) {
            // Reactor throws fatal errors such as NoClassDefFoundError instead of signaling them. Without a terminal
            // signal, the lease would never be released.
            subscriber.onError(e);
        } finally {
            LeaseScope.swap(previous);
            users.release();
        }
    }

    private static Publisher<?> proceed(GuardedCall call, LeaseScope scope, UseCount users) {
        try {
            ReactiveAdapter adapter = ResultCheck.adapterOf(call.method().getReturnType());
            if (adapter != null) {
                return publisherOf(adapter, call.proceed(), scope, users);
            }
            Object result = call.body().proceed(Coroutines.withLease(call.arguments(), scope, users));
            // Spring normally returns a publisher for a suspend function, but another interceptor may return a plain
            // value instead.
            return result instanceof Publisher<?> publisher ? publisher : Mono.justOrEmpty(result);
        } catch (Throwable e) {
            return Mono.error(e);
        }
    }

    private static Publisher<?> publisherOf(
            ReactiveAdapter adapter, @Nullable Object result, LeaseScope scope, UseCount users) {
        return adapter.toPublisher(
                result != null && adapter.getReactiveType().getName().equals(ResultCheck.FLOW)
                        ? Coroutines.flowWithLease(result, scope, users)
                        : result);
    }

    /**
     * Returns a publisher that acquires the lock and calls the method. If its subscriber or its creator already holds
     * the lock at subscription time, it calls the method directly instead.
     */
    public static Object unlessNested(
            GuardedCall call,
            Predicate<@Nullable LeaseScope> holdsLock,
            ReactiveAdapter adapter,
            @Nullable Object locked) {
        LeaseScope creator = LeaseScope.current();
        return resultOf(call.method(), Flux.deferContextual(context -> {
            LeaseScope subscribing = context.getOrDefault(LeaseScope.class, null);
            LeaseScope scope = holdsLock.test(subscribing) ? subscribing : creator;
            if (scope == null || !holdsLock.test(scope)) {
                return adapter.toPublisher(locked);
            }
            UseCount users = new UseCount(() -> {}); // nothing to release: the enclosing scope owns the lock
            return subscriber -> subscribe(() -> proceed(call, scope, users), scope, users, subscriber);
        }));
    }

    /** Subscribes to the reactive result of a job on this thread, and waits until it terminates. */
    public static void await(ReactiveAdapter adapter, Object result, JobContext run, Observation observation)
            throws Throwable {
        await((scope, users) -> publisherOf(adapter, result, scope, users), run, observation);
    }

    /** Starts a job's suspend function on this thread, and waits for its coroutine to complete, even after an interrupt. */
    public static void awaitSuspending(
            Method method, Object bean, Object[] arguments, JobContext run, Observation observation) throws Throwable {
        await((scope, users) -> Coroutines.invoke(method, bean, arguments, scope, users), run, observation);
    }

    private static void await(
            BiFunction<LeaseScope, UseCount, Publisher<?>> work, JobContext run, Observation observation)
            throws Throwable {
        LeaseScope scope = Objects.requireNonNull(LeaseScope.current());
        CompletableFuture<Boolean> idle = new CompletableFuture<>();
        UseCount users = new UseCount(() -> idle.complete(true));
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Disposable subscribed = Flux.<Object>from(
                        subscriber -> subscribe(() -> work.apply(scope, users), scope, users, subscriber))
                // This thread cannot cancel the work in time: a synchronous publisher keeps it inside subscribe(), and
                // a virtual thread may have to wait for a carrier.
                .doOnSubscribe(subscription -> run.onCancel(() -> {
                    subscription.cancel();
                    done.cancel(false); // the work may consume the interrupt that follows
                }))
                .contextWrite(contextOf(scope).put(OBSERVATION, observation))
                .subscribe(null, done::completeExceptionally, () -> done.complete(true));
        try {
            done.get();
        } catch (ExecutionException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        } finally {
            subscribed.dispose(); // after an interrupt
            users.release();
            // Keep the run open until a coroutine has completed, including its finally blocks after a cancellation.
            idle.join();
        }
    }
}
