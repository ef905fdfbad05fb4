package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.recipes.FencedLease;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** Adds the timeouts that the documentation recommends for database servers. */
@Tag("extended")
abstract class ServerFenceSuite extends TableFenceSuite {
    /** Returns the statement that makes the server abort this session's transaction after a second without a statement. */
    abstract String idleTimeout();

    @Test
    void theIdleTimeoutOfTheDatabaseLetsTheSuccessorOfAPausedHolderContinue() {
        assertThatThrownBy(() -> first.stock().sellWithJdbc(() -> {
                    database.execute(idleTimeout());
                    inAnotherThread(() -> {
                        revokeLock();
                        second.stock().sellWithJdbc(() -> {});
                        return null;
                    });
                }))
                .isInstanceOf(RuntimeException.class);
        assertThat(quantity()).isEqualTo(9);
    }

    @Test
    void theTimeoutOfTheFenceLimitsTheWaitForAPausedHolder() {
        Instance impatient = start(kind(), List.of(), "baton.fence.timeout=1s");
        assertThatThrownBy(() -> first.stock()
                        .sellWithJdbc(() -> inAnotherThread(() -> {
                            revokeLock();
                            impatient.stock().sellWithJdbc(() -> {});
                            return null;
                        })))
                .hasMessageContaining("a paused holder");
    }

    @Test
    void instancesThatStartTogetherCanAllCreateTheTable() throws Exception {
        for (int round = 0; round < 40; round++) {
            JdbcFence fence = JdbcFence.DEFAULT.withTable("fence_" + round);
            concurrently(4, thread -> fence.createTable(database.getDataSource()));
        }
    }

    @Test
    void theTableCanBeInAnotherSchema() throws Exception {
        database.execute("create schema locks");
        DataSource source = database.getDataSource();
        JdbcFence fence = JdbcFence.DEFAULT.withTable("locks.fences");
        fence.createTable(source);
        Supplier<FencedLease> holders = holdersOf(Recipe.LOCK);
        FencedLease former = holders.get();
        fence.takeOver(source, former);
        fence.prepareNested(source, former, 1);

        fence.takeOver(source, holders.get());

        assertThatThrownBy(() -> fence.takeOver(source, former)).hasMessageContaining("has the newer token");
    }

    @Test
    void theCleanUpFailsNoTransaction() throws Exception {
        TransactionTemplate transactions = first.transactions("jdbc");
        concurrently(6, thread -> {
            for (int i = 0; i < 300; i++) {
                if (thread < 2) {
                    removeAllUnusedRows();
                } else {
                    first.stock()
                            .withItem("item" + (thread * i) % 20, () -> transactions.execute(status -> quantity()));
                }
            }
        });
    }

    private static void concurrently(int threads, ThrowingConsumer<Integer> work) throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            List<Callable<Object>> tasks = IntStream.range(0, threads)
                    .mapToObj(thread -> Executors.callable(() -> work.accept(thread)))
                    .toList();
            for (Future<Object> result : executor.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            executor.shutdown();
        }
    }
}
