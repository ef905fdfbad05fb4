package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.intercept.ApplicationScheduler;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ReactiveCalls;
import dev.baton.spring.intercept.UseCount;
import dev.baton.spring.transaction.CallKind;
import dev.baton.spring.transaction.TransactionState;
import dev.baton.spring.transaction.Transactions;
import io.micrometer.observation.Observation;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.reactive.TransactionContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Holds the locks of a call from the time a publisher is subscribed to until it terminates. Spring turns a call of a
 * Kotlin suspend function into such a publisher. No thread blocks on a lock. If a lock is lost, the publisher is
 * cancelled, and a reactive transaction rolls back. Requires Reactor.
 */
final class ReactiveLock {
    private final LockedCalls locks;
    private final GuardedCall call;
    private final LockRequest request;
    private final BatonClient client;
    private final LockObservations observations;
    private final @Nullable LeaseScope caller = LeaseScope.current();

    /** Creates the lock for one call, on the caller's thread. */
    ReactiveLock(LockedCalls locks, GuardedCall call, LockRequest request, LockObservations observations) {
        this.locks = locks;
        this.call = call;
        this.request = request;
        this.client = request.client();
        this.observations = observations;
    }

    /** Returns a publisher that calls the method under the locks, adapted to the method's return type. */
    Object call() {
        Flux<Object> locked = Flux.deferContextual(context -> {
            if (Transactions.areAvailable()) {
                ReactiveTransaction.check(context, call, request);
            }
            // Let usingWhen manage the attempt rather than the locks themselves. If a lock were acquired during a
            // cancellation, usingWhen would drop it without releasing it.
            return Flux.usingWhen(Mono.just(new Attempt(context)), Attempt::run, Attempt::end);
        });
        return ReactiveCalls.resultOf(call.method(), locked);
    }

    /**
     * The acquisition of one lock.
     *
     * @param waiting the future to cancel in order to stop waiting
     * @param hold the acquired lock; completes with null if the wait is cancelled
     */
    private record Acquisition(CompletableFuture<?> waiting, CompletableFuture<@Nullable Hold> hold) {
        /** Releases the lock, now or as soon as it is acquired. The result never fails. */
        CompletableFuture<?> release() {
            waiting.cancel(false);
            return hold.handle((held, error) -> {
                if (held != null) {
                    held.release();
                }
                return true;
            });
        }
    }

    /** One subscription, which acquires the locks and calls the method. */
    private final class Attempt {
        private final long startNanos = System.nanoTime();
        private final @Nullable LeaseScope outer;
        private final @Nullable Observation parent;
        private final Queue<Acquisition> acquisitions = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();

        /**
         * A reference count for the subscription and for any user code that is still running, since cancellation does
         * not stop that code.
         */
        private final UseCount users = new UseCount(this::release);

        Attempt(ContextView context) {
            outer = context.getOrDefault(LeaseScope.class, null);
            parent = context.getOrDefault(ReactiveCalls.OBSERVATION, observations.current());
        }

        Flux<Object> run() {
            return Flux.fromIterable(request.paths())
                    .concatMap(this::acquire)
                    .collectList()
                    .map(Holds::new)
                    .flatMapMany(this::runWith);
        }

        private Mono<Hold> acquire(String path) {
            // Count as a user, so that a concurrent cancellation cannot miss the new acquisition.
            if (!users.retain()) {
                return Mono.never();
            }
            try {
                Acquisition acquisition = joinOrStart(path);
                acquisitions.add(acquisition);
                // After a cancelled wait, do not go on without this lock.
                return Mono.fromFuture(acquisition.hold(), true).switchIfEmpty(Mono.never());
            } finally {
                users.release();
            }
        }

        private Acquisition joinOrStart(String path) {
            Hold joined = Hold.join(outer, client, path);
            if (joined == null) {
                joined = Hold.join(caller, client, path);
            }
            if (joined != null) {
                CompletableFuture<@Nullable Hold> hold = CompletableFuture.completedFuture(joined);
                return new Acquisition(hold, hold);
            }
            Mutex mutex = request.mutex(path);
            Observation wait = observations.startWait(path, parent);
            CompletableFuture<?> waiting;
            CompletableFuture<Optional<LockHandle>> outcome;
            if (request.timeout().isZero()) {
                outcome = locks.previousDeletion(client, path).thenCompose(gone -> mutex.tryAcquireAsync());
                // Keep only a copy of the future for cancellation. Cancelling the composed future itself could leave
                // the lock acquired with nobody to release it, and tryAcquireAsync completes soon anyway.
                waiting = outcome.copy();
            } else {
                CompletableFuture<LockHandle> handle = mutex.acquireAsync(request.timeLeft(path, startNanos));
                outcome = handle.thenApply(Optional::of);
                waiting = handle;
            }
            return new Acquisition(
                    waiting,
                    outcome.handle((handle, error) ->
                            error == null ? acquired(path, handle, wait) : notAcquired(path, error, wait)));
        }

        private Hold acquired(String path, Optional<LockHandle> outcome, Observation wait) {
            LockObservations.endWait(wait, outcome.isPresent());
            return locks.hold(client, path, outcome.orElseThrow(() -> request.busy(path)), parent, /* task= */ false);
        }

        private @Nullable Hold notAcquired(String path, Throwable error, Observation wait) {
            Throwable cause =
                    error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
            if (cause instanceof CancellationException) {
                LockObservations.endWait(wait, false);
                return null;
            }
            LockObservations.endWait(wait.error(cause), false);
            throw request.failed(path, cause);
        }

        private Flux<Object> runWith(Holds holds) {
            holds.requireNotLost(); // a lock can be lost during the wait for the next one
            return ReactiveCalls.untilLost(
                            call, holds.scopeInside(outer), users, holds.lost(), ApplicationScheduler.of(client))
                    .contextWrite(
                            Context.of(ReactiveCalls.OBSERVATION, holds.last().observation()));
        }

        /**
         * Cleans up after the subscription. The caller gets the terminal signal when the returned publisher completes.
         */
        Mono<Void> end() {
            users.release();
            return Mono.fromFuture(released, true).publishOn(ApplicationScheduler.of(client));
        }

        private void release() {
            var unused = CompletableFuture.allOf(
                            acquisitions.stream().map(Acquisition::release).toArray(CompletableFuture[]::new))
                    .thenRun(() -> released.complete(null));
        }
    }

    /** Isolated in a separate class because spring-tx is optional at run time. */
    private static final class ReactiveTransaction {
        static void check(ContextView context, GuardedCall call, LockRequest request) {
            TransactionContext transaction = context.getOrDefault(TransactionContext.class, null);
            if (transaction == null || !transaction.isActualTransactionActive() || TransactionState.isBegunBy(call)) {
                return;
            }
            TransactionState state =
                    transaction.isCurrentTransactionReadOnly() ? TransactionState.READ_ONLY : TransactionState.OPEN;
            request.check(CallKind.REACTIVE_LOCK, state, request.paths().get(0));
            if (TransactionState.isJoinedForWritesBy(call)) {
                CallKind.JOIN.check(state, call.describe());
            }
        }
    }
}
