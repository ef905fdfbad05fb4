package dev.baton.spring.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.spring.versions.TlsSuite;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.testcontainers.context.ImportTestcontainers;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks that {@code baton.ssl} applies to a container only if Spring Boot has no SSL annotations. */
class SslPropertiesTest extends TlsSuite {
    @EnableAutoConfiguration
    @ImportTestcontainers
    static class Application {
        @ServiceConnection(name = "zookeeper")
        static final StandIn SERVER = new StandIn("zookeeper:3.9.5");
    }

    @Test
    @EnabledIfSystemProperty(named = VERSION, matches = BOOT_3_4)
    void thePropertiesEnableTls() {
        importsAndConnects(front.port());
    }

    @Test
    @DisabledIfSystemProperty(named = VERSION, matches = BOOT_3_4)
    void aContainerWithoutAnnotationsIgnoresTheProperties() {
        importsAndConnects(server.clientPort());
    }

    private void importsAndConnects(int port) {
        try (BatonClient client = BatonClient.connect(server.connectString())) {
            client.create(
                    "/config/orders/greeting",
                    "Hello".getBytes(StandardCharsets.UTF_8),
                    CreateOptions.DEFAULT.withParents());
        }
        StandIn.address = "127.0.0.1:" + port;
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .main(Application.class)
                .web(WebApplicationType.NONE)
                .properties(sslProperties())
                .run("--spring.config.import=baton:", "--spring.application.name=orders")) {
            assertThat(context.getEnvironment().getProperty("greeting")).isEqualTo("Hello");
            assertConnects(context);
        }
    }
}
