package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks that an application logs a warning when it loses a lock or a leadership. */
@Timeout(180)
class LossWarningsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<String> warnings = new CopyOnWriteArrayList<>();

    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            if (line.getLevel() == Level.WARN) {
                warnings.add(line.getFormattedMessage());
            }
        }
    };

    @Test
    void everyLostSessionLockAndLeadershipIsAWarning(@TempDir Path dir) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.baton");
        appender.start();
        logger.addAppender(appender);
        try (TestServer server = TestServer.start(dir)) {
            try (BatonClient client = client(server);
                    LeaderLatch latch = LeaderLatch.on(client, "/leaders/reports")) {
                var lock = Mutex.on(client, "/locks/orders").acquire(PATIENCE);
                var permits =
                        DistributedSemaphore.on(client, "/permits/mail", 2).acquire(PATIENCE);
                latch.start().elected().join();
                assertThat(server.expireSession(client.sessionId())).isTrue();
                await("the warnings")
                        .atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(warnings)
                                .anyMatch(line -> line.startsWith("the session is lost"))
                                .anyMatch(
                                        line -> line.startsWith("the lock is lost") && line.contains("/locks/orders/"))
                                .anyMatch(
                                        line -> line.startsWith("the lock is lost") && line.contains("/permits/mail/"))
                                .anyMatch(line -> line.startsWith("the leadership is lost")
                                        && line.contains("/leaders/reports")));
                lock.release();
                permits.release();
            }
            warnings.clear();
            try (BatonClient client = client(server)) {
                var unused = Mutex.on(client, "/locks/orders").acquire(PATIENCE);
                LeaderLatch.on(client, "/leaders/reports").start().elected().join();
            }
            // Match only the relevant lines, since the appender also receives warnings from a slow server and from the
            // clients of cached contexts.
            assertThat(warnings)
                    .as("a client that the application closes")
                    .noneMatch(line -> line.matches("(?s).*( is lost|/locks/orders|/leaders/reports).*"));
        } finally {
            logger.detachAppender(appender);
        }
    }

    @Test
    void aJobBeanThatARestartedContextCannotStartAgainIsAWarning(@TempDir Path dir) {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.baton");
        appender.start();
        logger.addAppender(appender);
        try (TestServer server = TestServer.start(dir);
                BatonClient client = client(server)) {
            DistributedScheduler scheduler = DistributedScheduler.on(client, "/jobs", "instance");
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(BatonRecipesAutoConfiguration.class))
                    .withBean(ScheduledJob.class, () -> scheduler.schedule("once", Duration.ofDays(1), run -> {}))
                    .run(context -> {
                        assertThat(warnings).noneMatch(line -> line.contains("/jobs/once"));
                        context.stop();
                        context.start();
                        assertThat(warnings)
                                .anyMatch(line -> line.contains("/jobs/once") && line.contains("RecipeLifecycle"));
                    });
        } finally {
            logger.detachAppender(appender);
        }
    }

    private static BatonClient client(TestServer server) {
        return BatonClient.connect(ClientOptions.of(server.connectString()).withSessionTimeout(Duration.ofSeconds(30)));
    }
}
