package dev.baton.spring.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.server.BatonServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;

class BatonEmbeddedAutoConfigurationTest {
    private static final MapPropertySource CONNECT_STRING =
            new MapPropertySource("ensemble", Map.of("baton.connect-string", "127.0.0.1:1"));

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(BatonAutoConfiguration.class, BatonEmbeddedAutoConfiguration.class))
            // Like a profile, the properties of each test take precedence over this connect string.
            .withInitializer(
                    context -> context.getEnvironment().getPropertySources().addLast(CONNECT_STRING))
            .withPropertyValues("baton.close-timeout=100ms", "baton.startup-timeout=60s");

    private final ApplicationContextRunner enabled =
            runner.withPropertyValues("baton.embedded.enabled=true", "baton.startup=wait");

    @Test
    void isDisabledByDefault() {
        runner.run(context -> assertThat(context)
                .hasSingleBean(BatonClient.class)
                .doesNotHaveBean(BatonEmbeddedAutoConfiguration.class)
                .doesNotHaveBean(EmbeddedBatonServer.class));
    }

    @Test
    void servesTheApplicationsClient() {
        BatonServer[] server = new BatonServer[1];
        enabled.run(context -> {
            assertThat(context).hasNotFailed().hasSingleBean(BatonConnectionDetails.class);
            server[0] = context.getBean(EmbeddedBatonServer.class).server();
            BatonClient client = context.getBean(BatonClient.class);
            assertThat(client.create("/here", null).path()).isEqualTo("/here");
            assertThat(server[0].sessionCount()).isOne();
        });
        assertThat(server[0].terminated()).isCompletedWithValue("closed");
        assertThat(server[0].options().dataDir()).as("the temporary directory").doesNotExist();
    }

    @Test
    void storesItsDataInTheConfiguredDirectory(@TempDir Path dir) {
        ApplicationContextRunner keeping = enabled.withPropertyValues("baton.embedded.data-dir=" + dir);
        keeping.run(context -> context.getBean(BatonClient.class).create("/kept", null));
        keeping.run(context ->
                assertThat(context.getBean(BatonClient.class).exists("/kept")).isPresent());
    }

    @Test
    void fencingTokensGrowFromOneStartToTheNext() {
        List<Long> tokens = new ArrayList<>();
        for (int start = 0; start < 2; start++) {
            enabled.run(context -> {
                BatonClient client = context.getBean(BatonClient.class);
                client.create("/holder", null);
                tokens.add(client.exists("/holder").orElseThrow().czxid());
            });
        }
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    void fencingTokensGrowWithANewDataDirectory(@TempDir Path dir) {
        List<Long> tokens = new ArrayList<>();
        for (String name : List.of("first", "second")) {
            enabled.withPropertyValues("baton.embedded.data-dir=" + dir.resolve(name))
                    .run(context -> tokens.add(context.getBean(BatonClient.class)
                            .setData("/", null)
                            .mzxid()));
        }
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    void isDisabledWithTheClient() {
        enabled.withPropertyValues("baton.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(EmbeddedBatonServer.class));
    }

    @Test
    void needsTheClientOnTheClassPath() {
        enabled.withClassLoader(new FilteredClassLoader(BatonClient.class))
                .run(context -> assertThat(context).doesNotHaveBean(EmbeddedBatonServer.class));
    }

    @Test
    void doesNotIgnoreAConnectStringOfEqualOrHigherPrecedence() {
        enabled.withPropertyValues("baton.connect-string=zk1:2181")
                .run(context -> assertThat(mistake(context)).hasMessageContaining("baton.connect-string is set too"));
        enabled.withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(CONNECT_STRING))
                .run(context -> assertThat(mistake(context)).hasMessageContaining("baton.connect-string is set too"));
    }

    @Test
    void backsOffForTheUsersConnectionDetails() {
        runner.withPropertyValues("baton.embedded.enabled=true")
                .withBean(BatonConnectionDetails.class, () -> () -> "127.0.0.1:1")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(EmbeddedBatonServer.class));
    }

    @Test
    void backsOffForTheUsersClient() {
        runner.withPropertyValues("baton.embedded.enabled=true")
                .withBean(
                        BatonClient.class,
                        () -> BatonClient.connect(
                                ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100))))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(EmbeddedBatonServer.class));
    }

    @Test
    void failsWithoutTheServerOnTheClassPath() {
        enabled.withClassLoader(new FilteredClassLoader(BatonServer.class))
                .run(context -> assertThat(mistake(context))
                        .hasMessage("baton.embedded.enabled=true: the server is not on the class path"));
    }

    @Test
    void failsWithAProductionProfile() {
        for (String profile : List.of("prod", "production")) {
            enabled.withPropertyValues("spring.profiles.active=" + profile)
                    .run(context ->
                            assertThat(mistake(context)).hasMessageContaining("a production profile is active"));
        }
    }

    @Test
    void reportsThePropertyOfAWrongPort() {
        enabled.withPropertyValues("baton.embedded.port=70000")
                .run(context -> assertThat(mistake(context)).hasMessageContaining("baton.embedded.port=70000"));
    }

    private static Throwable mistake(AssertableApplicationContext context) {
        assertThat(context).hasFailed();
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = context.getStartupFailure(); cause != null; cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes.stream()
                .filter(BatonConfigurationException.class::isInstance)
                .findFirst()
                .orElseThrow(() -> new AssertionError("another failure", context.getStartupFailure()));
    }
}
