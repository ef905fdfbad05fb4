package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.spring.TestServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Uses service discovery and live configuration with the matching version of Spring Cloud. */
@Timeout(120)
class SpringCloudTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A bean that Spring Cloud recreates after a change. */
    static class Greeting {
        private final String text;

        Greeting() {
            this("");
        }

        Greeting(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        @RefreshScope
        Greeting greeting(Environment environment) {
            return new Greeting(environment.getProperty("greeting", ""));
        }
    }

    @Test
    void findsItselfAndFollowsItsConfiguration(@TempDir Path dir) throws Exception {
        try (TestServer server = TestServer.start(dir);
                BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/config/orders/greeting", bytes("Hello"), CreateOptions.DEFAULT.withParents());
            try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .run(
                            "--spring.config.import=baton:",
                            "--spring.application.name=orders",
                            "--baton.discovery.enabled=true",
                            "--baton.discovery.address=10.0.0.7",
                            "--baton.discovery.port=8080",
                            "--baton.connect-string=" + server.connectString())) {
                Greeting greeting = context.getBean(Greeting.class);
                assertThat(greeting.text()).isEqualTo("Hello");
                client.setData("/config/orders/greeting", bytes("Bye"));
                await().atMost(PATIENCE).until(() -> greeting.text().equals("Bye"));
                DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
                await().atMost(PATIENCE)
                        .until(() -> discovery.getInstances("orders").size() == 1);
                assertThat(discovery.getInstances("orders").get(0).getUri()).hasToString("http://10.0.0.7:8080");
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
