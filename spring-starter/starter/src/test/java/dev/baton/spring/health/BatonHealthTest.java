package dev.baton.spring.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.event.ConnectionState;
import dev.baton.data.Acl;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.recipes.RecipeSource;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Checks that the health status follows the connection state, and the conditions under which the indicator is
 * configured.
 */
class BatonHealthTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(BatonAutoConfiguration.class, BatonHealthContributorAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    @Test
    void createsAContributor() {
        runner.run(context ->
                assertThat(context.getBean("batonHealthContributor")).isInstanceOf(BatonHealthIndicator.class));
    }

    @Test
    void needsHealthOnTheClassPath() {
        runner.withClassLoader(new FilteredClassLoader(ConditionalOnEnabledHealthIndicator.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(BatonClient.class)
                        .doesNotHaveBean("batonHealthContributor"));
    }

    @Test
    void needsTheClientOnTheClassPath() {
        runner.withClassLoader(new FilteredClassLoader(BatonClient.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("batonHealthContributor"));
    }

    @Test
    void needsAClientInTheContext() {
        runner.withPropertyValues("baton.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("batonHealthContributor"));
    }

    @Test
    void canBeDisabled() {
        runner.withPropertyValues("management.health.baton.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("batonHealthContributor"));
        runner.withPropertyValues("management.health.defaults.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("batonHealthContributor"));
    }

    @Test
    void backsOffForTheUsersIndicator() {
        HealthIndicator own = () -> Health.unknown().build();
        runner.withBean("batonHealthIndicator", HealthIndicator.class, () -> own)
                .run(context -> assertThat(context)
                        .doesNotHaveBean("batonHealthContributor")
                        .getBean(HealthContributor.class)
                        .isSameAs(own));
    }

    @Test
    void reportsSeveralClientsSeparately() {
        runner.withUserConfiguration(TwoClients.class).run(context -> {
            CompositeHealthContributor both =
                    context.getBean("batonHealthContributor", CompositeHealthContributor.class);
            assertThat(both.stream().map(CompositeHealthContributor.Entry::name))
                    .containsExactlyInAnyOrder("left", "right");
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoClients {
        @Bean
        BatonClient left() {
            return BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)));
        }

        @Bean
        BatonClient right() {
            return BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)));
        }
    }

    @Test
    void healthFollowsTheConnection(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(ClientOptions.of(server.connectString())
                        .withSessionTimeout(Duration.ofSeconds(30))
                        .withCloseTimeout(Duration.ofMillis(100)))) {
            BatonHealthIndicator indicator = new BatonHealthIndicator(client, Stream::empty);
            Health up = become(indicator, Status.UP);
            assertThat(up.getDetails())
                    .containsEntry("state", "CONNECTED")
                    .containsEntry("sessionId", "0x" + Long.toHexString(client.sessionId()))
                    .containsEntry("sessionTimeout", "PT30S")
                    .containsKeys("since", "reason");
            client.create("/seen", null);
            assertThat(indicator.health().getDetails())
                    .containsEntry("lastZxid", "0x" + Long.toHexString(client.lastZxid()));
            long session = client.sessionId();

            server.stop();
            await().atMost(PATIENCE).until(() -> client.state() == ConnectionState.SUSPENDED);
            Health reconnecting = indicator.health();
            assertThat(reconnecting.getStatus()).isEqualTo(Status.UP);
            assertThat(reconnecting.getDetails()).containsEntry("state", "SUSPENDED");

            server.restart();
            await().atMost(PATIENCE).until(() -> client.state().isConnected());
            Health again = become(indicator, Status.UP);
            assertThat(again.getDetails()).containsEntry("sessionId", "0x" + Long.toHexString(session));
            await("the listener runs after the state has changed")
                    .atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(indicator.health().getDetails()).containsEntry("reason", "SESSION_RESUMED"));
        }
    }

    /**
     * The details must show the time and reason of the last state change even if it happened before the indicator was
     * created, as is usual with Spring.
     */
    @Test
    void theDetailsSaySinceWhenAndWhyEvenIfNothingHasChangedSince(@TempDir Path dir) throws InterruptedException {
        Instant before = Instant.now();
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(server.connectString())) {
            assertThat(client.awaitConnected(PATIENCE)).isTrue();
            Map<String, Object> up =
                    new BatonHealthIndicator(client, Stream::empty).health().getDetails();
            assertThat(up).containsEntry("reason", "SESSION_OPENED");
            assertThat(Instant.parse(up.get("since").toString())).isBetween(before, Instant.now());
        }
        try (BatonClient client =
                BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)))) {
            Map<String, Object> down =
                    new BatonHealthIndicator(client, Stream::empty).health().getDetails();
            assertThat(down).containsEntry("reason", "NEW_SESSION_SOUGHT");
            // The operating system words the cause in its own language.
            String refusal =
                    catchThrowable(() -> new Socket("127.0.0.1", 1).close()).getMessage();
            await("the address and the cause")
                    .atMost(PATIENCE)
                    .until(() -> new BatonHealthIndicator(client, Stream::empty)
                            .health()
                            .getDetails()
                            .get("lastEvent")
                            .toString()
                            .contains(refusal));
            assertThat(Instant.parse(down.get("since").toString())).isBetween(before, Instant.now());
        }
    }

    @Test
    void aRefusedRegistrationIsDown(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/services", null, CreateOptions.DEFAULT.withAcl(Acl.READ_ONLY));
            ServiceRegistration registration = ServiceDiscovery.on(client, "/services")
                    .register(ServiceInstance.of("shop", "shop-1", "10.0.0.1", 80));
            RecipeSource source = () -> Stream.of(registration);
            Health down = become(new BatonHealthIndicator(client, () -> Stream.of(source)), Status.DOWN);
            assertThat(down.getDetails().get("refusedRegistrations"))
                    .asString()
                    .contains("/services/shop/shop-1", "NoAuthException");
            assertThat(down.getDetails()).containsEntry("state", "CONNECTED");
            registration.close();
        }
    }

    @Test
    void anOutageThatOutlastsTheSessionIsDown(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(ClientOptions.of(server.connectString())
                        .withSessionTimeout(Duration.ofSeconds(1))
                        .withCloseTimeout(Duration.ofMillis(100)))) {
            BatonHealthIndicator indicator = new BatonHealthIndicator(client, Stream::empty);
            become(indicator, Status.UP);
            server.stop();
            become(indicator, Status.DOWN);
        }
    }

    @Test
    void aClosedClientIsDown() {
        BatonClient client =
                BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)));
        BatonHealthIndicator indicator = new BatonHealthIndicator(client, Stream::empty);
        assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
        client.close();
        assertThat(indicator.health().getDetails()).containsEntry("state", "CLOSED");
    }

    private static Health become(BatonHealthIndicator indicator, Status status) {
        await("health " + status)
                .atMost(PATIENCE)
                .until(() -> indicator.health().getStatus().equals(status));
        return indicator.health();
    }
}
