package dev.baton.spring.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.annotation.InboundChannelAdapter;
import org.springframework.integration.annotation.Poller;
import org.springframework.integration.annotation.Role;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** Checks the events of Spring Integration with two instances of an application. */
@Timeout(180)
class LeaderEventsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private TestServer server;
    private ConfigurableApplicationContext first;
    private ConfigurableApplicationContext second;

    /** Has an endpoint that runs only on the leader, and records the events. */
    static class Billing {
        final List<AbstractLeaderEvent> events = new CopyOnWriteArrayList<>();
        final AtomicInteger invoices = new AtomicInteger();
        final Map<Integer, Long> sent = new ConcurrentHashMap<>();
        final CountDownLatch cleanedUp = new CountDownLatch(1);

        // tag::page[]
        @Role("billing")
        @InboundChannelAdapter(channel = "invoices", autoStartup = "false", poller = @Poller(fixedDelay = "10"))
        public int nextInvoice() {
            return invoices.incrementAndGet();
        }

        @LeaderOnly("billing")
        @ServiceActivator(inputChannel = "invoices")
        public void sendInvoice(int number) {
            sent.put(number, CurrentLease.fencingToken());
        }
        // end::page[]

        @EventListener
        public void granted(OnGrantedEvent event) {
            events.add(event);
        }

        @EventListener
        public void revoked(OnRevokedEvent event) throws InterruptedException {
            cleanedUp.await();
            events.add(event);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableIntegration
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLeaderAutoConfiguration.class})
    static class Shop {
        @Bean
        Billing billing() {
            return new Billing();
        }
    }

    @BeforeEach
    void open(@TempDir Path dir) {
        server = TestServer.start(dir);
        first = start();
        awaitEvents(first, OnGrantedEvent.class);
        second = start();
        // Wait until the second instance has joined, or the first could give up the leadership and win it again.
        await("the second takes part")
                .atMost(PATIENCE)
                .until(() -> first.getBean(LeaderGates.class)
                        .recipes()
                        .anyMatch(latch -> latch.participants().size() == 2));
    }

    private ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run("--baton.connect-string=" + server.connectString(), "--baton.scope=shop");
    }

    /** Returns the bean behind the proxy, since the proxy does not share its fields. */
    private static Billing billing(ConfigurableApplicationContext context) {
        return (Billing) AopProxyUtils.getSingletonTarget(context.getBean(Billing.class));
    }

    private static void awaitEvents(ConfigurableApplicationContext context, Class<?>... types) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(billing(context).events)
                        .extracting(Object::getClass)
                        .isEqualTo(List.of(types)));
    }

    @AfterEach
    void close() {
        for (ConfigurableApplicationContext context : List.of(first, second)) {
            if (context.isActive()) {
                billing(context).cleanedUp.countDown();
                context.close();
            }
        }
        server.close();
    }

    @Test
    void endpointsWithTheRoleRunOnlyOnTheLeader() {
        AbstractLeaderEvent granted = billing(first).events.get(0);
        assertThat(granted.getRole()).isEqualTo("billing");
        assertThat(granted.getContext().getRole()).isEqualTo("billing");
        assertThat(granted.getContext().isLeader()).isTrue();
        assertThat(granted.getSource())
                .isInstanceOfSatisfying(
                        LeaderLatch.class,
                        latch -> assertThat(latch.leadership().orElseThrow().fencingToken())
                                .isPositive());
        await("invoices").atMost(PATIENCE).until(() -> billing(first).sent.size() > 3);
        assertThat(billing(second).invoices).hasValue(0);

        granted.getContext().yield();
        await("the revocation")
                .atMost(PATIENCE)
                .until(() -> !granted.getContext().isLeader());
        assertThat(billing(second).events)
                .as("the second waits for the listener of the first")
                .isEmpty();
        billing(first).cleanedUp.countDown();
        awaitEvents(first, OnGrantedEvent.class, OnRevokedEvent.class);
        awaitEvents(second, OnGrantedEvent.class);
        await("invoices").atMost(PATIENCE).until(() -> billing(second).sent.size() > 3);
    }

    @Test
    void theEndOfTheApplicationRevokesTheLeadership() {
        Billing old = billing(first);
        old.cleanedUp.countDown();
        first.close();
        assertThat(old.events)
                .extracting(Object::getClass)
                .isEqualTo(List.of(OnGrantedEvent.class, OnRevokedEvent.class));
        awaitEvents(second, OnGrantedEvent.class);
    }

    @Test
    void theEndOfTheSessionRevokesTheLeadership() {
        billing(first).cleanedUp.countDown();
        assertThat(server.expireSession(first.getBean(BatonClient.class).sessionId()))
                .isTrue();
        awaitEvents(second, OnGrantedEvent.class);
        awaitEvents(first, OnGrantedEvent.class, OnRevokedEvent.class);
    }
}
