package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the refusals of {@link QueueTemplate} that depend on Spring's transactions and on Jackson 2. */
@Timeout(120)
class QueueRefusalsTest {
    static final class Reminder {
        final String order = "A-7";
    }

    record Ping() {}

    @Test
    void anItemThatCouldBeLostIsRefused(@TempDir Path dir) {
        var manager = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        try (TestServer server = TestServer.start(dir)) {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(BatonAutoConfiguration.class, BatonQueueAutoConfiguration.class))
                    .withPropertyValues("baton.connect-string=" + server.connectString())
                    .withBean(ObjectMapper.class, ObjectMapper::new)
                    .withBean(JdbcTransactionManager.class, () -> manager)
                    .withBean(ReactiveTransactionManager.class, () -> null, bean -> bean.setLazyInit(true))
                    .run(context -> {
                        QueueTemplate queues = context.getBean(QueueTemplate.class);
                        assertThatIllegalStateException()
                                .isThrownBy(() -> new TransactionTemplate(manager)
                                        .executeWithoutResult(status -> queues.putAfterCommit("orders", "x")))
                                .withMessageContaining("baton.outbox.enabled=true");
                        assertThatIllegalStateException()
                                .isThrownBy(() -> queues.putAfterCommit("orders", "x"))
                                .withMessageContaining("reactive transaction manager");
                        assertThatIllegalArgumentException()
                                .isThrownBy(() -> queues.put("orders", new Reminder()))
                                .withMessageContainingAll("Reminder", "add getters");

                        queues.put("orders", new Ping());
                        assertThat(queues.queue("orders").size()).isEqualTo(1);
                    });
        }
    }
}
