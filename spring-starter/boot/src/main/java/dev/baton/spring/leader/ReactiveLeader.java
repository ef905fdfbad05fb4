package dev.baton.spring.leader;

import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.intercept.ApplicationScheduler;
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.intercept.ReactiveCalls;
import dev.baton.spring.intercept.UseCount;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs reactive methods and Kotlin suspend functions on the leader. Requires Reactor. */
final class ReactiveLeader {
    private ReactiveLeader() {}

    /**
     * Returns the result of a method with {@link LeaderOnly}. Each subscription checks leadership again, because
     * {@code @Scheduled} calls such a method once and subscribes for each run.
     *
     * @param gate returns the gate once its election has a result, or null; it can block
     */
    static Object call(GuardedCall call, @Nullable ClassLoader loader, Callable<@Nullable LeaderGate> gate) {
        ApplicationScheduler scheduler = new ApplicationScheduler(loader);
        Flux<Object> work = Mono.fromCallable(() -> Optional.ofNullable(gate.call()))
                .subscribeOn(scheduler)
                .flatMapMany(found -> Flux.deferContextual(context -> {
                    LeaseScope caller = context.getOrDefault(LeaseScope.class, null);
                    LeaderGate.Visit visit = found.map(one -> one.enter(caller)).orElse(null);
                    if (visit == null) {
                        return Flux.empty();
                    }
                    LeaseScope scope = new LeaseScope(visit.leadership(), null, caller);
                    UseCount users = new UseCount(visit::exit);
                    return ReactiveCalls.untilLost(call, scope, users, visit.lost(), scheduler)
                            .doFinally(signal -> users.release());
                }));
        return ReactiveCalls.resultOf(call.method(), work);
    }
}
