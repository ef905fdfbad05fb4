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
import dev.baton.spring.transaction.EmptyTransaction;
import dev.baton.spring.transaction.OpenInView;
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

/** Acquires locks, calls a method or a task, and releases the locks when the result is complete. */
final class LockedCalls implements CallLocks, RecipeSource {
    private static final Duration DELETION_WAIT = Duration.ofSeconds(5);

    private final BeanFactory factory;
    private final LockObservations observations;
    private final ActiveLocks active = new ActiveLocks();

    /** Released locks whose znodes are still being deleted, by path. */
    private final Map<String, CompletableFuture<Void>> deletions = new ConcurrentHashMap<>();

    private record Beans(BatonClient client, LockOptions options) {}

    private volatile @Nullable Beans beans;
    private volatile boolean openInViewChecked;

    /** Looks up the beans only when a method is first called, because post-processors depend on this one. */
    LockedCalls(BeanFactory factory) {
        this.factory = factory;
        this.observations = LockObservations.of(factory.getBeanProvider(ObservationRegistry.class));
    }

    @Override
    public @Nullable Object invoke(GuardedCall call, List<String> paths, String adviceIfBusy) throws Throwable {
        return invoke(call, request(call.describe(), paths, null, LockOptions.Layout.CURATOR, adviceIfBusy));
    }

    /** Invokes a method under locks. The timeout is for all of them together, or null for the default. */
    @Nullable
    Object invoke(GuardedCall call, List<String> paths, @Nullable Duration timeout, LockOptions.Layout layout)
            throws Throwable {
        return paths.isEmpty() ? call.proceed() : invoke(call, request(call.describe(), paths, timeout, layout, ""));
    }

    private @Nullable Object invoke(GuardedCall call, LockRequest request) throws Throwable {
        if (!call.isReactive()) {
            Class<?> type = call.method().getReturnType();
            return invokeOnThisThread(request, CallKind.CLUSTER_LOCK, TransactionState.checkedFor(call), type, () -> {
                Object result = call.proceed();
                if (type == Object.class && !(result instanceof CompletionStage)) {
                    ResultCheck.checkValue(call.describe(), result);
                }
                return result;
            });
        }
        TransactionState state = TransactionState.outsideTests();
        if (state != TransactionState.NONE && !TransactionState.isBegunBy(call)) {
            request.check(CallKind.REACTIVE_LOCK, state, request.paths().get(0));
        }
        return new ReactiveLock(this, call, request, observations).call();
    }

    /** Runs a task of {@link LockTemplate}, which has no signature or annotations to read. */
    @Nullable
    Object invokeTask(LeaseScope.Call task, List<String> paths, @Nullable Duration timeout, LockOptions.Layout layout)
            throws Throwable {
        // Check at the first call, because every application has the template, whether it uses it or not.
        if (!openInViewChecked) {
            OpenInView.requireExplicitAtCall(factory);
            openInViewChecked = true;
        }
        if (paths.isEmpty()) {
            return task.run();
        }
        LockRequest request = request("the task", paths, timeout, layout, "");
        TransactionState transaction = TransactionState.outsideTests();
        request.check(CallKind.NESTED_TASK, transaction, request.paths().get(0));
        return invokeOnThisThread(request, CallKind.TASK, transaction, null, task);
    }

    private LockRequest request(
            String subject,
            List<String> paths,
            @Nullable Duration timeout,
            LockOptions.Layout layout,
            String adviceIfBusy) {
        Beans found = beans;
        if (found == null) {
            found = findBeans(); // without a lock, which could deadlock with the bean factory's during startup
            beans = found;
        }
        // All callers acquire in the same order, so they cannot deadlock.
        List<String> ordered = List.copyOf(new TreeSet<>(paths));
        return new LockRequest(
                subject,
                found.client(),
                ordered,
                timeout != null ? timeout : DefaultTimeout.of(found.client()),
                found.options().withLayout(layout),
                adviceIfBusy);
    }

    private Beans findBeans() {
        BatonClient client = factory.getBeanProvider(BatonClient.class).getIfAvailable();
        if (client == null) {
            throw new IllegalStateException(
                    "there is no BatonClient, so no lock can be acquired. Set baton.enabled=true, or"
                            + " define a BatonClient bean.");
        }
        LockListener unique = factory.getBeanProvider(LockListener.class).getIfUnique();
        return new Beans(client, unique == null ? LockOptions.DEFAULT : LockOptions.DEFAULT.withListener(unique));
    }

    /**
     * Acquires the locks and runs the body.
     *
     * @param kind decides whether a lock may be acquired in the transaction
     * @param resultType the declared type of the result, or null if the caller may expect the result's own class
     */
    private @Nullable Object invokeOnThisThread(
            LockRequest request,
            CallKind kind,
            TransactionState transaction,
            @Nullable Class<?> resultType,
            LeaseScope.Call body)
            throws Throwable {
        long startNanos = System.nanoTime();
        Holds holds = new Holds(new ArrayList<>());
        Observation parent = Observation.NOOP;
        boolean acquired = false;
        boolean pending = false;
        try {
            for (String path : request.paths()) {
                // A lock that an enclosing method holds needs no further check: the caller's transaction began
                // under the lock, is fenced, and completes before the release.
                Hold hold = Hold.join(LeaseScope.current(), request.client(), path);
                if (hold == null) {
                    request.check(kind, transaction, path);
                    hold = acquire(request, path, startNanos, kind == CallKind.TASK);
                    parent = hold.observation();
                    acquired = true;
                }
                holds.all().add(hold);
            }
            holds.requireNotLost(); // a lock can be lost during the wait for the next one
            Object result = proceed(acquired ? () -> EmptyTransaction.runOutside(body) : body, holds, parent);
            if (result instanceof CompletionStage<?> stage) {
                pending = true;
                CompletableFuture<@Nullable Object> released = holds.releaseAfter(stage);
                Class<?> expected = resultType != null ? resultType : result.getClass();
                return expected.isAssignableFrom(CompletableFuture.class) ? released : result;
            }
            holds.requireNotLost();
            return result;
        } finally {
            if (!pending) {
                holds.release();
            }
        }
    }

    /** Runs the body under its locks, with the given parent for any observations that it creates. */
    private static @Nullable Object proceed(LeaseScope.Call body, Holds holds, Observation parent) throws Throwable {
        LeaseScope previous = LeaseScope.swap(holds.scopeInside(LeaseScope.current()));
        try (Observation.Scope scope = parent == Observation.NOOP ? Observation.Scope.NOOP : parent.openScope()) {
            SecondLevelCache.bypassIfLocked(); // in a read-only transaction of the caller
            return body.run();
        } catch (Throwable e) {
            parent.error(e);
            throw e;
        } finally {
            LeaseScope.swap(previous);
        }
    }

    private Hold acquire(LockRequest request, String path, long startNanos, boolean task) {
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
            return hold(request.client(), path, handle, null, task);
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
    Hold hold(BatonClient client, String path, LockHandle handle, @Nullable Observation parent, boolean task) {
        Observation observation = observations.startHold(path, handle, parent);
        active.held(path, handle, observation);
        CompletableFuture<@Nullable Void> freed = new CompletableFuture<>();
        RecipeContext.of(client).keepSessionUntil(freed);
        return new Hold(client, path, handle, observation, task, () -> {
            freed.complete(null);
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
