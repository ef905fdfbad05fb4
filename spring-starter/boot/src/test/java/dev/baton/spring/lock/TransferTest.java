package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** Runs the guide's transfer and locked queue listener on two instances, with the fence on. */
@Timeout(180)
class TransferTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int TRANSFERS = 10;
    private static final DataSource SOURCE = new DriverManagerDataSource("jdbc:h2:mem:transfers;DB_CLOSE_DELAY=-1");
    private static final JdbcTemplate DATABASE = new JdbcTemplate(SOURCE);

    @TempDir
    static Path dir;

    private static TestServer server;
    private static ConfigurableApplicationContext first;
    private static ConfigurableApplicationContext second;

    @EnableTransactionManagement(proxyTargetClass = true)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonFenceAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonQueueAutoConfiguration.class
    })
    static class Bank {
        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(SOURCE);
        }

        @Bean
        ObjectMapper mapper() {
            return new ObjectMapper();
        }

        @Bean
        DocumentedTransfers accounts() {
            return new DocumentedTransfers(DATABASE);
        }
    }

    private static ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(Bank.class)
                .web(WebApplicationType.NONE)
                .run("--baton.connect-string=" + server.connectString(), "--baton.fence.enabled=true");
    }

    @BeforeAll
    static void open() {
        DATABASE.execute("create table accounts (id bigint primary key, balance bigint)");
        DATABASE.update("insert into accounts values (1, 1000), (2, 1000), (3, 0)");
        server = TestServer.start(dir);
        first = start();
        second = start();
    }

    @AfterAll
    static void close() {
        first.close();
        second.close();
        server.close();
    }

    private static List<String> fencedLocks() {
        return DATABASE.queryForList("select recipe_path from baton_fence", String.class);
    }

    @Test
    void oppositeTransfersNeitherDeadlockNorChangeTheTotal() throws Exception {
        DocumentedTransfers here = first.getBean(DocumentedTransfers.class);
        DocumentedTransfers there = second.getBean(DocumentedTransfers.class);
        List<Runnable> transfers = List.of(
                () -> here.transfer(1, 2, 1),
                () -> here.transfer(2, 1, 2),
                () -> there.transfer(1, 2, 4),
                () -> there.transfer(2, 1, 8));
        ExecutorService threads = Executors.newFixedThreadPool(transfers.size());
        try {
            CompletableFuture.allOf(transfers.stream()
                            .map(transfer -> CompletableFuture.runAsync(
                                    () -> Collections.nCopies(TRANSFERS, transfer)
                                            .forEach(Runnable::run),
                                    threads))
                            .toArray(CompletableFuture[]::new))
                    .get();
        } finally {
            threads.shutdownNow();
        }

        assertThat(DATABASE.queryForList("select balance from accounts where id < 3 order by id", Integer.class))
                .containsExactly(1000 + 5 * TRANSFERS, 1000 - 5 * TRANSFERS);
        assertThat(fencedLocks()).contains("/locks/accounts:1", "/locks/accounts:2");
    }

    @Test
    void aListenerWaitsForTheLockOfItsItem() throws InterruptedException {
        Mutex account = Mutex.on(first.getBean(BatonClient.class), "/locks/accounts:3");
        Supplier<List<Long>> open = () -> DATABASE.queryForList("select id from accounts where id = 3", Long.class);
        LockHandle transfer = account.acquire(PATIENCE);

        first.getBean(QueueTemplate.class).put("closures", new DocumentedTransfers.Closure(3));
        await("the listener")
                .atMost(PATIENCE)
                .until(() -> account.participants().size() == 2);
        assertThat(open.get()).isNotEmpty();
        transfer.release();

        await("the commit").atMost(PATIENCE).until(() -> open.get().isEmpty());
        assertThat(fencedLocks()).contains("/locks/accounts:3");
    }
}
