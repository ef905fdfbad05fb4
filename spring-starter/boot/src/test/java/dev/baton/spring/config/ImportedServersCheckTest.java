package dev.baton.spring.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/** Tests applications whose properties name the production servers while a bean connects them to other servers. */
@Timeout(120)
class ImportedServersCheckTest {
    private static TestServer server;

    /** The databases that beans have been created for. */
    private final List<String> opened = new ArrayList<>();

    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonConfigAutoConfiguration.class})
    static class Shop {}

    @BeforeAll
    static void start(@TempDir Path dir) {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        server = TestServer.start(dir);
        try (BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/prod/config/shop/db", "prod-db".getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
        }
    }

    @AfterAll
    static void stop() {
        server.close();
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"127.0.0.1:PORT/test", "127.0.0.1:PORT", "127.0.0.1:1/prod", "dns-srv://_zk._tcp.invalid/prod"})
    void otherConnectionDetailsFailStartupBeforeAnyBeanUsesTheConfiguration(String address) {
        assertThatThrownBy(() -> runWithDetails(address))
                .hasMessageContaining("BatonConnectionDetails")
                .hasMessageContaining(server.connectString() + "/prod");
        assertThat(opened).isEmpty();
    }

    @Test
    void aClientBeanWithAnotherAddressFailsStartupToo() {
        assertThatThrownBy(() -> run(BatonClient.class, () -> BatonClient.connect(server.connectString() + "/test")))
                .hasMessageContaining("BatonClient bean");
        assertThat(opened).isEmpty();

        run(BatonClient.class, () -> BatonClient.connect(server.connectString() + "/prod"));
        assertThat(opened).containsExactly("prod-db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:PORT/prod", "zookeeper://127.0.0.1:1, 127.0.0.1:PORT/prod"})
    void anotherSpellingOfTheSameEnsembleIsAccepted(String address) {
        runWithDetails(address);

        assertThat(opened).containsExactly("prod-db");
    }

    /**
     * A manual refresh must not connect to the servers named in the application's files. Spring Cloud repeats the
     * import in a new environment, which has none of the properties that a test has added.
     */
    @Test
    void aManualRefreshDoesNotFallBackToTheServersInTheFiles() {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of("baton.connect-string=" + server.connectString()).applyTo(environment);
        try (var shop = application()
                .sources(RefreshAutoConfiguration.class)
                .environment(environment)
                .run()) {
            shop.getBean(ContextRefresher.class).refresh();

            assertThat(environment.getProperty("db")).isNull();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void encryptedCredentialsOfTheImportCauseAWarning(CapturedOutput output) {
        application()
                .run(
                        "--baton.auth[0].scheme=digest",
                        "--baton.auth[0].credentials={cipher}0123",
                        "--spring.cloud.decrypt-environment-post-processor.enabled=false")
                .close();

        assertThat(output).contains("cannot decrypt [baton.auth[0].credentials]");
    }

    @Test
    void aTestCanTurnTheImportOff() {
        runWithDetails("127.0.0.1:PORT/test", "--baton.config.enabled=false");

        assertThat(opened).containsExactly("default");
    }

    @Test
    void anImportThatReachesNoServerSaysThatConnectionDetailsDoNotApply() {
        assertThatThrownBy(() -> runWithDetails(
                        "127.0.0.1:PORT", "--baton.connect-string=127.0.0.1:1", "--baton.config.read-timeout=100ms"))
                .hasMessageContaining("BatonConnectionDetails");
    }

    @Test
    void anOptionalImportThatHasReadNothingAllowsOtherServers() {
        runWithDetails(
                "127.0.0.1:PORT/test",
                "--spring.config.import=optional:baton:",
                "--baton.connect-string=127.0.0.1:1",
                "--baton.close-timeout=100ms",
                "--baton.config.read-timeout=100ms");
        assertThat(opened).containsExactly("default");
    }

    private void runWithDetails(String address, String... arguments) {
        BatonConnectionDetails details = () -> address.replace("PORT", String.valueOf(server.clientPort()));
        run(BatonConnectionDetails.class, () -> details, arguments);
    }

    private static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.application.name=shop",
                        "spring.config.import=baton:",
                        "baton.connect-string=" + server.connectString() + "/prod");
    }

    private <T> void run(Class<T> type, Supplier<T> bean, String... arguments) {
        application()
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(
                            Boolean.class,
                            () -> opened.add(context.getEnvironment().getProperty("db", "default")));
                    context.registerBean(type, bean);
                })
                .run(arguments)
                .close();
    }
}
