package dev.baton.spring.lock;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.intercept.ApplicationScheduler;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ReactiveCalls;
import dev.baton.spring.intercept.Transactions;
import dev.baton.spring.intercept.UseCount;
import io.micrometer.observation.Observation;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.reactive.TransactionContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Holds a lock from the time a publisher is subscribed to until it terminates. Spring turns a call of a Kotlin suspend
 * function into such a publisher. No thread blocks on the lock. If the lock is lost, the publisher is cancelled, and a
 * reactive transaction rolls back. Requires Reactor.
 */
final class ReactiveLock {
    private final BatonClient client;
    private final Mutex mutex;
    private final LockRequest request;
    private final LockObservations observations;
    private final GuardedCall call;
    private final @Nullable LeaseScope caller = LeaseScope.current();

    /** Creates the lock for one call, on the caller's thread. */
    ReactiveLock(
            BatonClient client, Mutex mutex, LockRequest request, LockObservations observations, GuardedCall call) {
        this.client = client;
        this.mutex = mutex;
        this.request = request;
        this.observations = observations;
        this.call = call;
    }

    /** Returns a publisher that calls the method under the lock, adapted to the method's return type. */
    Object call() {
        Flux<Object> locked = Flux.deferContextual(context -> {
            if (Transactions.areAvailable() && ReactiveTransaction.canCommitChanges(context)) {
                request.requireOwnTransaction(call);
            }
            // Let usingWhen manage the acquisition attempt rather than the lock itself. If the lock were acquired
            // during a cancellation, usingWhen would drop it without releasing it.
            return Flux.usingWhen(Mono.just(new Attempt(context)), Attempt::run, Attempt::end);
        });
        return ReactiveCalls.resultOf(call.method(), locked);
    }

    /** One subscription, which acquires the lock and calls the method. */
    private final class Attempt {
        private final @Nullable LeaseScope outer;
        private final CompletableFuture<?> acquisition;

        /** The acquired lock. Completes with null if the acquisition is cancelled. */
        private final CompletableFuture<@Nullable Hold> hold;

        private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();

        /**
         * A reference count for the subscription and for any user code that is still running, since cancellation does
         * not stop that code.
         */
        private final UseCount users = new UseCount(this::release);

        Attempt(ContextView context) {
            outer = context.getOrDefault(LeaseScope.class, null);
            Hold joined = Hold.join(outer, client, request.path());
            if (joined == null) {
                joined = Hold.join(caller, client, request.path());
            }
            if (joined != null) {
                hold = CompletableFuture.completedFuture(joined);
                acquisition = hold;
                return;
            }
            Observation parent = context.getOrDefault(ReactiveCalls.OBSERVATION, observations.current());
            Observation wait = observations.startWait(request.path(), parent);
            CompletableFuture<Optional<LockHandle>> outcome;
            if (request.timeout().isZero()) {
                outcome = Hold.previousDeletion(client, request.path()).thenCompose(gone -> mutex.tryAcquireAsync());
                // Keep only a copy of the future for cancellation. Cancelling the composed future itself could leave
                // the lock acquired with nobody to release it, and tryAcquireAsync completes soon anyway.
                acquisition = outcome.copy();
            } else {
                CompletableFuture<LockHandle> waiting = mutex.acquireAsync(request.timeout());
                outcome = waiting.thenApply(Optional::of);
                acquisition = waiting;
            }
            hold = outcome.handle(
                    (handle, error) -> error == null ? acquired(handle, wait, parent) : notAcquired(error, wait));
        }

        private Hold acquired(Optional<LockHandle> outcome, Observation wait, @Nullable Observation parent) {
            LockObservations.endWait(wait, outcome.isPresent());
            LockHandle handle = outcome.orElseThrow(request::busy);
            return new Hold(client, request.path(), handle, observations.startHold(request.path(), handle, parent));
        }

        private @Nullable Hold notAcquired(Throwable error, Observation wait) {
            Throwable cause =
                    error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
            if (cause instanceof CancellationException) {
                LockObservations.endWait(wait, false);
                return null;
            }
            LockObservations.endWait(wait.error(cause), false);
            throw request.failed(client, cause);
        }

        Flux<Object> run() {
            return Mono.fromFuture(hold, true).flatMapMany(this::runWith);
        }

        private Flux<Object> runWith(Hold held) {
            LockHandle handle = held.handle();
            LeaseScope scope = new LeaseScope(handle, held, outer);
            return ReactiveCalls.untilLost(call, scope, users, handle.lost(), ApplicationScheduler.of(client))
                    .contextWrite(Context.of(ReactiveCalls.OBSERVATION, held.observation()));
        }

        /**
         * Cleans up after the subscription. The caller gets the terminal signal when the returned publisher completes.
         */
        Mono<Void> end() {
            users.release();
            return Mono.fromFuture(released, true).publishOn(ApplicationScheduler.of(client));
        }

        private void release() {
            acquisition.cancel(false);
            var unused = hold.whenComplete((held, error) -> {
                if (held != null) {
                    held.release();
                }
                released.complete(null);
            });
        }
    }

    /** Isolated in a separate class because spring-tx is optional at run time. */
    private static final class ReactiveTransaction {
        static boolean canCommitChanges(ContextView context) {
            return context.<TransactionContext>getOrEmpty(TransactionContext.class)
                    .filter(transaction ->
                            transaction.isActualTransactionActive() && !transaction.isCurrentTransactionReadOnly())
                    .isPresent();
        }
    }
}
