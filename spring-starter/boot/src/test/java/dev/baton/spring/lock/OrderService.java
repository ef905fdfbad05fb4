package dev.baton.spring.lock;

import dev.baton.recipes.FencedLease;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A service with one method for each rule of {@link ClusterLock}. */
public class OrderService {
    private final JdbcTemplate database;

    OrderService(JdbcTemplate database) {
        this.database = database;
    }

    @Transactional
    @ClusterLock(name = "counter", timeout = "60s")
    public long addOne() {
        database.update("update counter set amount = ?", amount() + 1);
        return CurrentLease.fencingToken();
    }

    /** Increments the counter, and then runs the test's action in the same transaction. */
    @Transactional
    @ClusterLock(name = "counter", timeout = "60s")
    public void addOneAnd(Runnable rest) {
        database.update("update counter set amount = ?", amount() + 1);
        rest.run();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @ClusterLock(name = "counter", timeout = "60s")
    public void addOneInANewTransaction() {
        database.update("update counter set amount = ?", amount() + 1);
    }

    public int amount() {
        return Objects.requireNonNull(database.queryForObject("select amount from counter", Integer.class));
    }

    @ClusterLock(name = "${shop.region}-orders", key = "#id", timeout = "${shop.patience}")
    public <T> T withOrder(long id, Callable<T> work) throws Exception {
        return work.call();
    }

    @ClusterLock(name = "orders", key = "#root.methodName + #p0", timeout = "60s")
    public FencedLease withRoot(String part) {
        return CurrentLease.get();
    }

    @ClusterLock(name = "orders", key = "#id")
    public void withNullKey(Long id) {
        throw new AssertionError("must not run");
    }

    @ClusterLock(name = "later", timeout = "${shop.patience}")
    public CompletableFuture<String> later(Supplier<CompletableFuture<String>> work) {
        return work.get();
    }

    @ClusterLock(name = "later", timeout = "${shop.patience}")
    public CompletionStage<String> stage(Supplier<CompletableFuture<String>> work) {
        return work.get();
    }

    @Async
    @ClusterLock(name = "async", timeout = "60s")
    public CompletableFuture<Long> async() {
        return CompletableFuture.completedFuture(CurrentLease.fencingToken());
    }

    @ClusterLock(name = "later", timeout = "${shop.patience}")
    public Mono<String> mono(Supplier<Mono<String>> work) {
        return work.get();
    }

    @ClusterLock(name = "later", timeout = "${shop.patience}")
    public Flux<String> flux(Supplier<Flux<String>> work) {
        return work.get();
    }
}
