package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockListener;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.intercept.CallLocks;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ResultCheck;
import dev.baton.spring.recipes.RecipeSource;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.SecondLevelCache;
import dev.baton.spring.transaction.TransactionState;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Acquires locks, calls a method, and releases the locks when the result is complete. */
final class LockedCalls implements CallLocks, RecipeSource {
    private static final Duration DELETION_WAIT = Duration.ofSeconds(5);

    private final ObjectProvider<BatonClient> clients;
    private final ObjectProvider<LockListener> listener;
    private final LockObservations observations;
    private final ActiveLocks active = new ActiveLocks();

    /** Released locks whose znodes are still being deleted, by path. */
    private final Map<String, CompletableFuture<Void>> deletions = new ConcurrentHashMap<>();

    private record Beans(BatonClient client, LockOptions options) {}

    private volatile @Nullable Beans beans;

    /** Looks up the beans only when a method is first called, because post-processors depend on this one. */
    LockedCalls(BeanFactory factory) {
        this.clients = factory.getBeanProvider(BatonClient.class);
        this.listener = factory.getBeanProvider(LockListener.class);
        this.observations = LockObservations.of(factory.getBeanProvider(ObservationRegistry.class));
    }

    @Override
    public @Nullable Object invoke(GuardedCall call, List<String> paths, Duration timeout, LockOptions.Layout layout)
            throws Throwable {
        if (paths.isEmpty()) {
            return call.proceed();
        }
        Beans found = beans;
        if (found == null) {
            found = findBeans(); // without a lock, which could deadlock with the bean factory's during startup
            beans = found;
        }
        // All callers acquire in the same order, so they cannot deadlock.
        List<String> ordered = List.copyOf(new TreeSet<>(paths));
        LockRequest request = new LockRequest(
                call, found.client(), ordered, timeout, found.options().withLayout(layout));
        if (!call.isReactive()) {
            return invokeOnThisThread(request);
        }
        TransactionState state = TransactionState.outsideTests();
        if (state != TransactionState.NONE && !TransactionState.isBegunBy(call)) {
            request.check(CallKind.REACTIVE_LOCK, state, ordered.get(0));
        }
        return new ReactiveLock(this, request, observations).call();
    }

    private Beans findBeans() {
        BatonClient client = clients.getIfAvailable();
        if (client == null) {
            throw new IllegalStateException(
                    "there is no BatonClient, so methods with @ClusterLock cannot run. Set baton.enabled=true, or"
                            + " define a BatonClient bean.");
        }
        LockListener unique = listener.getIfUnique();
        return new Beans(client, unique == null ? LockOptions.DEFAULT : LockOptions.DEFAULT.withListener(unique));
    }

    private @Nullable Object invokeOnThisThread(LockRequest request) throws Throwable {
        TransactionState transaction = TransactionState.checkedFor(request.call());
        long startNanos = System.nanoTime();
        Holds holds = new Holds(new ArrayList<>());
        Observation parent = Observation.NOOP;
        boolean pending = false;
        try {
            for (String path : request.paths()) {
                // A lock that an enclosing method holds needs no further check: the caller's transaction began
                // under the lock, is fenced, and completes before the release.
                Hold hold = Hold.join(LeaseScope.current(), request.client(), path);
                if (hold == null) {
                    request.check(CallKind.CLUSTER_LOCK, transaction, path);
                    hold = acquire(request, path, startNanos);
                    parent = hold.observation();
                }
                holds.all().add(hold);
            }
            holds.requireNotLost(); // a lock can be lost during the wait for the next one
            Object result = proceed(request.call(), holds, parent);
            Class<?> resultType = request.call().method().getReturnType();
            if (result instanceof CompletionStage<?> stage) {
                pending = true;
                CompletableFuture<@Nullable Object> released = holds.releaseAfter(stage);
                return resultType.isAssignableFrom(CompletableFuture.class) ? released : result;
            }
            if (resultType == Object.class) {
                ResultCheck.checkValue(request.call().describe(), result);
            }
            holds.requireNotLost();
            return result;
        } finally {
            if (!pending) {
                holds.release();
            }
        }
    }

    /** Calls the method under its locks, with the given parent for any observations that it creates. */
    private static @Nullable Object proceed(GuardedCall call, Holds holds, Observation parent) throws Throwable {
        LeaseScope previous = LeaseScope.swap(holds.scopeInside(LeaseScope.current()));
        try (Observation.Scope scope = parent == Observation.NOOP ? Observation.Scope.NOOP : parent.openScope()) {
            SecondLevelCache.bypassIfLocked(); // in a read-only transaction of the caller
            return call.proceed();
        } catch (Throwable e) {
            parent.error(e);
            throw e;
        } finally {
            LeaseScope.swap(previous);
        }
    }

    private Hold acquire(LockRequest request, String path, long startNanos) {
        Mutex mutex = request.mutex(path);
        Observation.CheckedCallable<Optional<LockHandle>, InterruptedException> acquisition = () -> {
            if (request.timeout().isZero()) {
                previousDeletion(request.client(), path).join();
                return mutex.tryAcquire();
            }
            return Optional.of(mutex.acquire(request.timeLeft(path, startNanos)));
        };
        try {
            LockHandle handle = active.waitFor(path, () -> observations.acquire(path, acquisition, Optional::isPresent))
                    .orElseThrow(() -> request.busy(path));
            return hold(request.client(), path, handle, null);
        } catch (BatonException e) {
            throw request.failed(path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw request.failed(path, e);
        }
    }

    /**
     * Takes charge of a lock that has just been acquired.
     *
     * @param parent null for the current observation of this thread
     */
    Hold hold(BatonClient client, String path, LockHandle handle, @Nullable Observation parent) {
        Observation observation = observations.startHold(path, handle, parent);
        active.held(path, handle, observation);
        return new Hold(client, path, handle, observation, () -> {
            active.released(handle);
            CompletableFuture<Void> deletion = RecipeContext.awaited(handle.releaseAsync());
            deletions.put(path, deletion);
            deletion.thenRun(() -> deletions.remove(path, deletion));
        });
    }

    /**
     * Returns a future that completes when the znode from this application's previous release of the lock is deleted,
     * or after a few seconds. A call with a zero timeout must wait for it, or it would mistake that znode for another
     * holder.
     */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    CompletableFuture<Void> previousDeletion(BatonClient client, String path) {
        CompletableFuture<Void> deletion = deletions.get(path);
        if (deletion == null) {
            return CompletableFuture.completedFuture(null);
        }
        RecipeContext threads = RecipeContext.of(client);
        CompletableFuture<Void> result = deletion.thenRunAsync(() -> {}, threads::runOffLoop);
        RecipeContext.Timer timer = threads.scheduleOffLoop(DELETION_WAIT.toNanos(), () -> result.complete(null));
        result.thenRun(timer::cancel);
        return result;
    }

    @Override
    public Stream<ActiveLock> recipes() {
        return active.all();
    }
}
