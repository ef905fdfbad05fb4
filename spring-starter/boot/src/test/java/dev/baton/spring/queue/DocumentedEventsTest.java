package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.queue.DocumentedEvents.Broker;
import dev.baton.spring.queue.DocumentedEvents.OrderPlaced;
import dev.baton.testing.EmbeddedBaton;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(180)
class DocumentedEventsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int CONCURRENCY = 100;

    @AutoClose
    private final EmbeddedBaton server = EmbeddedBaton.start();

    private final DataSource source =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTransactionManager manager = new JdbcTransactionManager(source);
    private final BlockingQueue<Send> sends = new LinkedBlockingQueue<>();

    private record Send(Object event, CompletableFuture<Boolean> reply) {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class WithTransactions {}

    private ApplicationContextRunner application() {
        JdbcClient database = JdbcClient.create(source);
        database.sql("create table orders (id varchar(20) primary key)").update();
        Broker broker = (topic, key, event) -> {
            Send send = new Send(event, new CompletableFuture<>());
            sends.add(send);
            return send.reply();
        };
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonQueueAutoConfiguration.class,
                        BatonOutboxAutoConfiguration.class))
                .withPropertyValues(
                        "baton.connect-string=" + server.connectString(),
                        "baton.outbox.enabled=true",
                        "spring.threads.virtual.enabled=true")
                .withUserConfiguration(WithTransactions.class)
                .withBean(ObjectMapper.class, ObjectMapper::new)
                .withBean(DataSource.class, () -> source)
                .withBean(JdbcTransactionManager.class, () -> manager)
                .withBean(JdbcClient.class, () -> database)
                .withBean(Broker.class, () -> broker)
                .withBean(DocumentedEvents.class);
    }

    @Test
    void aCommittedEventIsSentUntilTheBrokerConfirmsIt() {
        application().run(context -> {
            DocumentedEvents orders = context.getBean(DocumentedEvents.class);
            WorkQueue<byte[]> queue = context.getBean(QueueTemplate.class).queue("order-events");
            new TransactionTemplate(manager).executeWithoutResult(transaction -> {
                orders.place(new OrderPlaced("coffee"));
                transaction.setRollbackOnly();
            });
            orders.place(new OrderPlaced("tea"));

            Send first = sends.take();
            first.reply().completeExceptionally(new IOException("the broker is unavailable"));
            Send second = sends.take();
            assertThat(second.event()).isEqualTo(first.event()).isEqualTo(new OrderPlaced("tea"));
            assertThat(queue.size()).isOne();

            second.reply().complete(true);
            await().atMost(LIMIT).until(() -> queue.size() == 0);
            assertThat(sends).isEmpty();
        });
    }

    @Test
    void theConcurrencyBoundsTheSendsInFlight() {
        application().run(context -> {
            DocumentedEvents orders = context.getBean(DocumentedEvents.class);
            WorkQueue<byte[]> queue = context.getBean(QueueTemplate.class).queue("order-events");
            int events = CONCURRENCY + 10;
            new TransactionTemplate(manager)
                    .executeWithoutResult(transaction ->
                            IntStream.range(0, events).forEach(i -> orders.place(new OrderPlaced("o" + i))));

            await().atMost(LIMIT).until(() -> queue.size() == events && sends.size() >= CONCURRENCY);
            assertThat(sends).hasSize(CONCURRENCY);

            for (int i = 0; i < events; i++) {
                sends.take().reply().complete(true);
            }
            await().atMost(LIMIT).until(() -> queue.size() == 0);
        });
    }
}
