package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.fence.BatonFenceAutoConfiguration;
import dev.baton.testing.EmbeddedBaton;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks a listener that settles its item in a transaction: its work commits exactly once, and the item goes. */
@Timeout(180)
class ListenerTransactionTest {
    private static EmbeddedBaton server;

    private final DataSource source =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate database = new JdbcTemplate(source);
    private final JdbcTransactionManager manager = new JdbcTransactionManager(source);

    @BeforeAll
    static void start() {
        server = EmbeddedBaton.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** What the first delivery does. Any other one just commits. */
    enum Listener {
        ACKS(1),
        WAITS_FOR_THE_ACK(1),
        ACKS_AND_CLOSES(1),
        ACKS_IN_AN_INNER_TRANSACTION(1),
        ACKS_WHILE_SUSPENDED(1),
        ACKS_AND_COMMITS_AGAIN(1),
        ACKS_COMMITS_AND_THROWS(1),
        ACKS_AGAIN_AFTER_A_ROLLBACK(1),
        ACKS_AFTER_THE_COMMIT(1),
        ACKS_AND_THROWS(2),
        ACKS_AND_ROLLS_BACK(2),
        FAILS(2),
        RELEASES(2),
        POSTPONES(2);

        final int deliveries;

        Listener(int deliveries) {
            this.deliveries = deliveries;
        }
    }

    public static class Shipping {
        final AtomicInteger deliveries = new AtomicInteger();
        volatile Consumer<WorkItem<String>> first;
        volatile Runnable later;

        @QueueListener(value = "${queue}", backoff = "1ms")
        public void ship(WorkItem<String> item) {
            if (deliveries.incrementAndGet() == 1) {
                first.accept(item);
            } else {
                later.run();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theItemIsRemovedOnlyIfTheWorkCommits(boolean fence) {
        String queue = UUID.randomUUID().toString();
        database.execute("create table shipped (id int)");
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonQueueAutoConfiguration.class,
                        BatonFenceAutoConfiguration.class))
                .withPropertyValues(
                        "baton.connect-string=" + server.connectString(),
                        "baton.fence.enabled=" + fence,
                        "queue=" + queue)
                .withBean(JdbcTransactionManager.class, () -> manager)
                .withBean(Shipping.class)
                .run(context -> {
                    Shipping shipping = context.getBean(Shipping.class);
                    WorkQueue<byte[]> items =
                            context.getBean(QueueTemplate.class).queue(queue);
                    shipping.later = () -> ship(status -> {});
                    for (Listener listener : Listener.values()) {
                        database.update("delete from shipped");
                        shipping.deliveries.set(0);
                        shipping.first = item -> run(listener, item);

                        items.put(new byte[0]);

                        await(listener.name())
                                .atMost(Duration.ofSeconds(60))
                                .pollInterval(Duration.ofMillis(5))
                                .until(() -> items.size() == 0);
                        assertThat(database.queryForObject("select count(*) from shipped", int.class))
                                .as(listener.name())
                                .isOne();
                        assertThat(shipping.deliveries).as(listener.name()).hasValue(listener.deliveries);
                    }
                    assertThat(items.deadLetters()).isEmpty();
                });
    }

    private void run(Listener listener, WorkItem<String> item) {
        switch (listener) {
            case ACKS -> ship(status -> item.ack());
            case WAITS_FOR_THE_ACK -> ship(status -> item.ackAsync().join());
            case ACKS_AND_CLOSES ->
                ship(status -> {
                    try (item) {
                        item.ack();
                    }
                });
            case ACKS_IN_AN_INNER_TRANSACTION ->
                ship(status -> with(TransactionDefinition.PROPAGATION_REQUIRES_NEW, inner -> item.ack()));
            case ACKS_WHILE_SUSPENDED ->
                ship(status -> with(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, none -> item.ack()));
            case ACKS_AND_COMMITS_AGAIN -> {
                with(TransactionDefinition.PROPAGATION_REQUIRED, status -> item.ack());
                ship(status -> {});
            }
            case ACKS_COMMITS_AND_THROWS -> {
                ship(status -> item.ack());
                throw new IllegalStateException("after the commit");
            }
            case ACKS_AGAIN_AFTER_A_ROLLBACK -> {
                run(Listener.ACKS_AND_ROLLS_BACK, item);
                run(Listener.ACKS, item);
            }
            case ACKS_AFTER_THE_COMMIT -> {
                ship(status -> {});
                item.ack();
                if (item.isHeld()) {
                    ship(status -> {}); // fails the test, since the acknowledgment must not wait here
                }
            }
            case ACKS_AND_THROWS ->
                ship(status -> {
                    item.ack();
                    throw new IllegalStateException("before the commit");
                });
            case ACKS_AND_ROLLS_BACK ->
                ship(status -> {
                    item.ack();
                    status.setRollbackOnly();
                });
            case FAILS -> ship(status -> item.fail(new IllegalStateException("gave up")));
            case RELEASES -> ship(status -> item.release());
            case POSTPONES -> ship(status -> item.postpone("later", Instant.now())); // throws in a listener's queue
        }
    }

    private void ship(Consumer<TransactionStatus> rest) {
        with(TransactionDefinition.PROPAGATION_REQUIRED, status -> {
            database.update("insert into shipped values (1)");
            rest.accept(status);
        });
    }

    private void with(int propagation, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(work);
    }
}
