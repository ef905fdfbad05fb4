package dev.baton.recipes.discovery;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.starter.ConnectFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client-side load balancer that chooses a service instance for each call and learns from the results. It is
 * thread-safe and sends no requests to the ensemble.
 *
 * <pre>{@code
 * LoadBalancer payments = discovery.loadBalancer("payments");
 * String reply = payments.call(instance -> http.get(instance.uri()));
 * }</pre>
 *
 * <p>The balancer uses a {@link LoadBalancingPolicy} to choose among the instances that are {@link InstanceState#UP}.
 * It temporarily ejects instances that fail repeatedly (see {@link OutlierOptions}), and immediately ejects an instance
 * that does not accept connections. If that would eject too many instances, it keeps using those whose ejection ends
 * first.
 */
public final class LoadBalancer implements AutoCloseable {
    private static final Duration FIRST_EJECTION = Duration.ofSeconds(10);
    private static final Duration EJECTION_MAX = Duration.ofMinutes(5);

    private final Supplier<List<ServiceInstance>> source;
    private final LoadBalancingPolicy policy;
    private final OutlierOptions outliers;
    private final LongSupplier clock;
    private final Supplier<NoInstanceException> noInstance;
    private final Runnable closeView;

    // guarded by this
    private final Map<String, CallStats> statistics = new HashMap<>();

    private record Call(ServiceInstance instance, long startNanos) {}

    LoadBalancer(
            Supplier<List<ServiceInstance>> source,
            LoadBalancingPolicy policy,
            OutlierOptions outliers,
            LongSupplier clock,
            Supplier<NoInstanceException> noInstance,
            Runnable closeView) {
        this.source = source;
        this.policy = policy;
        this.outliers = outliers;
        this.clock = clock;
        this.noInstance = noInstance;
        this.closeView = closeView;
    }

    static List<ServiceInstance> filtered(List<ServiceInstance> up, Predicate<ServiceInstance> filter) {
        return up.stream().filter(filter).toList();
    }

    /**
     * Chooses an instance and passes it to a task. A normal return counts as a success for the instance, and an
     * exception as a failure. An {@link InterruptedException} or {@link CancellationException} counts as neither, since
     * the caller aborted the call.
     *
     * @param task receives the instance; runs on the calling thread
     * @return the task's result
     * @throws NoInstanceException if no instance is available
     * @throws E if the task throws it
     */
    public <T extends @Nullable Object, E extends Exception> T call(InstanceTask<T, E> task) throws E {
        Objects.requireNonNull(task, "task");
        Call call = begin();
        try {
            T result = task.run(call.instance());
            end(call, null);
            return result;
        } catch (Throwable e) {
            end(call, e);
            throw e;
        }
    }

    /**
     * Like {@link #call}, but for a task that returns a future. The call is over when the returned future completes, so
     * a timeout set with {@link CompletableFuture#orTimeout} counts as a failure, while a cancellation counts as
     * neither a success nor a failure.
     *
     * @param task receives the instance; runs on the calling thread and must not block
     * @return a future that completes with the result of the task's future, or fails with {@link NoInstanceException}.
     *     Cancelling it does not cancel the task's future
     */
    @CheckReturnValue
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(
            Function<ServiceInstance, ? extends CompletionStage<T>> task) {
        Objects.requireNonNull(task, "task");
        Call call;
        try {
            call = begin();
        } catch (NoInstanceException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        result.whenComplete((value, error) -> end(call, error));
        try {
            task.apply(call.instance()).whenComplete((value, error) -> {
                if (error == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(CallbackFuture.unwrapped(error));
                }
            });
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    private synchronized Call begin() {
        ServiceInstance chosen = choose();
        statsOf(chosen.id()).begin();
        return new Call(chosen, clock.getAsLong());
    }

    /**
     * Chooses an instance. Unlike {@link #call}, this does not tell the balancer whether the instance fails.
     *
     * @throws NoInstanceException if no instance is available
     */
    public synchronized ServiceInstance choose() {
        List<ServiceInstance> up = source.get();
        if (up.isEmpty()) {
            throw Failures.withStackTrace(noInstance.get());
        }
        long now = clock.getAsLong();
        Set<String> ejected = ejected(up, now);
        double fastestNanos = statistics.values().stream()
                .mapToDouble(CallStats::averageNanos)
                .filter(nanos -> nanos > 0)
                .min()
                .orElse(1);
        List<LoadBalancingCandidate> candidates = new ArrayList<>(up.size());
        for (ServiceInstance instance : up) {
            if (!ejected.contains(instance.id())) {
                CallStats stats = statsOf(instance.id());
                candidates.add(new LoadBalancingCandidate(instance, stats.inFlight(), stats.cost(fastestNanos, now)));
            }
        }
        return policy.choose(candidates).instance();
    }

    private synchronized void end(Call call, @Nullable Throwable error) {
        CallStats stats = statistics.get(call.instance().id());
        if (stats == null) {
            return;
        }
        long now = clock.getAsLong();
        long callNanos = Math.max(0, now - call.startNanos());
        if (error == null) {
            stats.succeed(callNanos, now);
        } else if (error instanceof InterruptedException
                || error instanceof RequestInterruptedException
                || error instanceof CancellationException) {
            stats.end();
        } else {
            int failures = ConnectFailures.isUnreachable(error) ? Math.max(1, outliers.consecutiveFailures()) : 1;
            if (stats.fail(callNanos, now, failures)) {
                ejectIfNecessary(stats, now);
            }
        }
    }

    /** Returns the sorted ids of the instances that are currently ejected because of failures. */
    public synchronized List<String> ejectedIds() {
        return ejected(source.get(), clock.getAsLong()).stream().sorted().toList();
    }

    /**
     * Closes the underlying view if this balancer came from {@link ServiceDiscovery#loadBalancer}. A view that you
     * opened yourself stays open.
     */
    @Override
    public void close() {
        closeView.run();
    }

    private void ejectIfNecessary(CallStats stats, long now) {
        if (outliers.consecutiveFailures() == 0 || stats.consecutiveFailures() < outliers.consecutiveFailures()) {
            return;
        }
        List<ServiceInstance> up = source.get();
        if (ejected(up, now).size() < ejectedMax(up)) {
            stats.eject(now, FIRST_EJECTION.toNanos(), EJECTION_MAX.toNanos());
        }
    }

    /**
     * Returns the ejected instances. If there are more than the options allow, returns those whose ejection ends last.
     */
    private Set<String> ejected(List<ServiceInstance> up, long now) {
        forgetOthers(up);
        return up.stream()
                .map(ServiceInstance::id)
                .filter(id -> statsOf(id).isEjected(now))
                .sorted(Comparator.comparingLong((String id) -> statsOf(id).ejectedNanos(now))
                        .reversed())
                .limit(ejectedMax(up))
                .collect(Collectors.toSet());
    }

    private int ejectedMax(List<ServiceInstance> up) {
        return Math.max(0, Math.min((int) (outliers.maxEjectedFraction() * up.size()), up.size() - 1));
    }

    private CallStats statsOf(String id) {
        return statistics.computeIfAbsent(id, unknown -> new CallStats());
    }

    private void forgetOthers(List<ServiceInstance> up) {
        if (statistics.size() > up.size()) {
            Set<String> ids = new HashSet<>();
            up.forEach(instance -> ids.add(instance.id()));
            statistics.keySet().retainAll(ids);
        }
    }
}
