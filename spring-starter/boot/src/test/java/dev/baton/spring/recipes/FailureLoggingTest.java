package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

@BatonTest
class FailureLoggingTest {
    static class Failing {
        @ClusterScheduled(name = "blocking", fixedDelayString = "3650d", maxAttempts = "2", backoff = "0s")
        public void blocking() {
            throw new IllegalStateException("blocking");
        }

        @ClusterScheduled(name = "reactive", fixedDelayString = "3650d")
        public Mono<Void> reactive() {
            return Mono.error(new IllegalStateException("reactive"));
        }

        @QueueListener(value = "failing", maxAttempts = "2", backoff = "0s")
        public CompletableFuture<Void> listener(String item) {
            return CompletableFuture.failedFuture(new IllegalStateException("listener"));
        }
    }

    @Test
    void eachExceptionIsLoggedOnceInItsTraceAndTheLastIsAnError(@ConnectString String servers) {
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(context -> true);
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getThrowableProxy() != null
                        && event.getFormattedMessage().contains("/failing")) {
                    lines.add(event.getLevel() + " " + event.getThrowableProxy().getMessage()
                            + (observations.getCurrentObservation() == null ? " outside the trace" : ""));
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger("dev.baton");
        logger.addAppender(appender);
        try {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            BatonAutoConfiguration.class,
                            BatonJobAutoConfiguration.class,
                            BatonLockAutoConfiguration.class,
                            BatonQueueAutoConfiguration.class))
                    .withPropertyValues("baton.connect-string=" + servers, "baton.scope=failing")
                    .withBean(ObservationRegistry.class, () -> observations)
                    .withBean(Failing.class)
                    .run(context -> {
                        context.getBean(BatonJobRegistry.class).all().forEach(job -> job.runNow());
                        context.getBean(QueueTemplate.class).put("failing", "item");
                        await().atMost(Duration.ofSeconds(60)).until(() -> lines.size() >= 5);
                    });
        } finally {
            logger.detachAppender(appender);
        }

        assertThat(lines)
                .containsExactlyInAnyOrder(
                        "WARN blocking", "ERROR blocking", "ERROR reactive", "WARN listener", "ERROR listener");
    }
}
