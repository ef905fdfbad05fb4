package dev.baton.spring.queue;

import static dev.baton.spring.queue.OutboxSuite.awaitFast;
import static dev.baton.spring.queue.OutboxSuite.queues;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.embedded.BatonEmbeddedAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.EmbeddedBaton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** One database has the rows of this test's application, of a laptop with an embedded server, and of a deployment. */
@BatonTest
@SpringJUnitConfig
@TestPropertySource(
        properties = {"baton.outbox.enabled=true", "baton.outbox.table-name=shared", "baton.outbox.poll-interval=20ms"})
class SharedDatabaseTest {
    private static final DataSource SOURCE = new DriverManagerDataSource("jdbc:h2:mem:shared;DB_CLOSE_DELAY=-1");
    private static final JdbcTemplate DATABASE = new JdbcTemplate(SOURCE);

    private final ApplicationContextRunner laptop = new ApplicationContextRunner()
            .withUserConfiguration(Application.class)
            .withConfiguration(AutoConfigurations.of(BatonEmbeddedAutoConfiguration.class))
            .withPropertyValues(
                    "baton.embedded.enabled=true",
                    "baton.outbox.enabled=true",
                    "baton.outbox.table-name=shared",
                    "baton.outbox.poll-interval=20ms");

    private JdbcOutbox deployment;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonQueueAutoConfiguration.class,
        BatonOutboxAutoConfiguration.class
    })
    static class Application {
        @Bean
        JdbcTransactionManager transactions() {
            return new JdbcTransactionManager(SOURCE);
        }
    }

    @BeforeEach
    void leaveRowsOfTheDeployment(BatonClient client) throws SQLException {
        DATABASE.update("delete from shared");
        DATABASE.update("delete from shared_tasks");
        deployment = JdbcOutbox.on(client, SOURCE).withTable("shared");
        try (Connection connection = SOURCE.getConnection()) {
            deployment.put(connection, "/queues/mails", new byte[1]);
            deployment.schedule(connection, "/queues/mails", "key", new byte[1], Instant.MIN);
        }
    }

    @Test
    void eachSideTakesOnlyItsOwnRowsAndKeys(@Autowired QueueTemplate ofTest) {
        ofTest.schedule("mails", "key", "test", Instant.MAX);
        laptop.run(context -> {
            assertThat(queues(context).cancel("mails", "key")).isFalse();
            queues(context).schedule("mails", "key", "laptop", Instant.MIN);
            awaitFast().until(() -> queues(context).queue("mails").size() > 0);
            context.getBean(TransactionalOutbox.class).stop();
            assertThat(queues(context).queue("mails").size()).isOne();
            queues(context).putAfterCommit("mails", "laptop");
        });
        assertThat(ofTest.cancel("mails", "key")).isTrue();
        assertThat(ofTest.queue("mails").size()).isZero();

        deployment.startRelay().close();
        assertThat(ofTest.queue("mails").size()).isEqualTo(2);
        assertThat(chroots()).containsExactly("embedded:/");
    }

    /** Spring keeps the context of a class with the scope RUN running, and its clock is the real one. */
    @Test
    void theCachedContextOfAnotherTestServerTakesNoTasks(@Autowired QueueTemplate ofTest) {
        ofTest.schedule("mails", "later", "test", Instant.MAX);
        try (EmbeddedBaton other = EmbeddedBaton.start()) {
            laptop.withPropertyValues("baton.embedded.enabled=false")
                    .withBean("batonTestConnectionDetails", BatonConnectionDetails.class, () -> other::connectString)
                    .run(context ->
                            assertThat(queues(context).runNow("mails", "later")).isFalse());
        }
    }

    @Test
    void aWarningNamesThePropertyWithWhichAnEmbeddedServerGetsUnmarkedRows() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(OutboxRelay.class.getPackageName());
        logger.addAppender(log);
        try {
            laptop.run(context -> assertThat(context).hasNotFailed());
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.endsWith("path=shared"))
                .singleElement()
                .asString()
                .contains("baton.outbox.mark-embedded-rows");

        laptop.withPropertyValues("baton.outbox.mark-embedded-rows=false")
                .run(context ->
                        awaitFast().until(() -> queues(context).queue("mails").size() == 2));
    }

    private static List<String> chroots() {
        return DATABASE.queryForList(
                "select chroot from shared union all select chroot from shared_tasks", String.class);
    }
}
