package dev.baton.spring.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.LeadershipGainedEvent;
import dev.baton.spring.annotation.LeadershipLostEvent;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.FaultProxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** Checks an outage that outlasts the session lease, but not the session. */
@Tag("extended")
@Timeout(180)
class LeaderSuspensionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    enum Reaction {
        THROWS,
        RETURNS,
        RESTORES_THE_FLAG
    }

    static class Election {
        @LeaderOnly("reports")
        public void write() {}
    }

    static class Worker {
        final List<String> log = new CopyOnWriteArrayList<>();

        @Value("${reaction}")
        Reaction reaction;

        @EventListener(LeadershipGainedEvent.class)
        void work() throws InterruptedException {
            log.add("gained");
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                log.add("interrupted");
                if (reaction == Reaction.THROWS) {
                    throw e;
                } else if (reaction == Reaction.RESTORES_THE_FLAG) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @EventListener(LeadershipLostEvent.class)
        void lost() {
            log.add("lost");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLeaderAutoConfiguration.class})
    @Import({Election.class, Worker.class})
    static class Shop {}

    @ParameterizedTest
    @EnumSource
    void anInterruptedListenerIsCalledAgain(Reaction reaction) {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                FaultProxy link = FaultProxy.to(server.connectString());
                ConfigurableApplicationContext context = new SpringApplicationBuilder(Shop.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--baton.connect-string=" + link.connectString(),
                                "--baton.scope=shop",
                                "--baton.session-timeout=8s",
                                "--reaction=" + reaction)) {
            List<String> log = context.getBean(Worker.class).log;
            BatonClient client = context.getBean(BatonClient.class);
            await().atMost(PATIENCE).until(() -> log.contains("gained"));
            long session = client.sessionId();

            // A request late in the lease extends only the session, which leaves time to reconnect.
            await().atMost(PATIENCE).until(() -> client.remainingLease().toSeconds() < 4);
            client.sync("/");
            link.refuse();
            link.cut();
            await().atMost(PATIENCE).until(() -> log.contains("interrupted"));
            link.heal();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(log).containsExactly("gained", "interrupted", "lost", "gained"));
            assertThat(client.sessionId()).isEqualTo(session);
        }
    }
}
