package dev.baton.spring.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.queue.BatonOutboxAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

/**
 * Checks that {@code @ServiceConnection} takes connection details from a container. The containers here have an address
 * but need no Docker engine.
 */
class ServiceConnectionTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ServiceConnectionAutoConfiguration.class, BatonAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    @Test
    void aZookeeperContainerConnectsTheClient(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir)) {
            StandIn.address = server.connectString();
            runner.withUserConfiguration(OfficialImage.class)
                    .withPropertyValues("baton.startup=wait", "baton.startup-timeout=60s")
                    .run(context -> {
                        assertThat(context).hasNotFailed().hasSingleBean(BatonConnectionDetails.class);
                        assertThat(context.getBean(BatonConnectionDetails.class).getConnectString())
                                .isEqualTo(server.connectString());
                        assertThat(context.getBean(BatonClient.class).state()).isEqualTo(ConnectionState.CONNECTED);
                    });
        }
    }

    /**
     * Declares the container as a bean. The annotation then needs a name, because Spring Boot learns the image of a
     * container bean too late.
     */
    @Configuration(proxyBeanMethods = false)
    static class OfficialImage {
        @Bean
        @ServiceConnection(name = "zookeeper")
        StandIn zookeeper() {
            return new StandIn("zookeeper:3.9.5");
        }
    }

    @Test
    void ignoresOtherImages() {
        runner.withUserConfiguration(OtherImage.class).run(context -> {
            assertThat(context).hasFailed();
            assertThat(context.getStartupFailure()).hasStackTraceContaining("No ConnectionDetails found");
        });
    }

    @Configuration(proxyBeanMethods = false)
    static class OtherImage {
        @Bean
        @ServiceConnection(name = "nginx")
        StandIn other() {
            return new StandIn("nginx:1");
        }
    }

    @Test
    void usesThePropertiesWithoutTheAnnotation() {
        runner.withUserConfiguration(NoAnnotation.class)
                .run(context -> assertThat(
                                context.getBean(BatonConnectionDetails.class).getConnectString())
                        .isEqualTo("127.0.0.1:1"));
    }

    @Configuration(proxyBeanMethods = false)
    static class NoAnnotation {
        @Bean
        StandIn zookeeper() {
            return new StandIn("zookeeper:3.9.5");
        }
    }

    @Test
    void theOutboxKeepsItsTasksApartFromThoseOfADeploymentAndOfOtherContainers() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:containers;DB_CLOSE_DELAY=-1");
        ApplicationContextRunner deployment = runner.withConfiguration(
                        AutoConfigurations.of(BatonQueueAutoConfiguration.class, BatonOutboxAutoConfiguration.class))
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
                .withPropertyValues("baton.outbox.enabled=true");
        ApplicationContextRunner test = deployment.withUserConfiguration(OfficialImage.class);

        StandIn.address = "127.0.0.1:1";
        test.run(context -> context.getBean(QueueTemplate.class).schedule("mails", "k", "x", Instant.MAX));

        StandIn.address = "127.0.0.1:2";
        for (ApplicationContextRunner other : List.of(deployment, test)) {
            other.run(context -> assertThat(context.getBean(QueueTemplate.class).countTasks())
                    .isEmpty());
        }
    }
}
