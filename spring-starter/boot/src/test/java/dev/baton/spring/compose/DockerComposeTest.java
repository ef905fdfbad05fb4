package dev.baton.spring.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.queue.BatonOutboxAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.spring.queue.QueueTemplate;
import java.lang.reflect.Constructor;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.lifecycle.DockerComposeServicesReadyEvent;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Reports running services to Spring Boot as its Docker Compose support does, so that no Docker engine is needed. */
class DockerComposeTest {
    private static final int UNPUBLISHED = 0;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(BatonDockerComposeAutoConfiguration.class, BatonAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    /** A service that Docker Compose has started. */
    record Service(String name, String imageName, int port, Map<String, String> labels) implements RunningService {
        Service(String name, String imageName, int port) {
            this(name, imageName, port, Map.of());
        }

        @Override
        public ImageReference image() {
            return ImageReference.of(imageName);
        }

        @Override
        public String host() {
            return "127.0.0.1";
        }

        @Override
        public Map<String, String> env() {
            return Map.of();
        }

        @Override
        public ConnectionPorts ports() {
            return new ConnectionPorts() {
                @Override
                @SuppressWarnings("removal")
                public int get(int containerPort) {
                    return get(containerPort, "tcp");
                }

                @SuppressWarnings({"MissingOverride", "UnusedMethod"}) // also compiled with Spring Boot before 4.2
                public int get(int containerPort, String protocol) {
                    assertThat(containerPort).isEqualTo(2181);
                    Assert.state(port != UNPUBLISHED, "No host port mapping found");
                    return port;
                }

                @Override
                public List<Integer> getAll() {
                    return List.of(port);
                }

                @Override
                public List<Integer> getAll(String protocol) {
                    return List.of(port);
                }
            };
        }
    }

    private ApplicationContextRunner with(RunningService... services) {
        return runner.withInitializer(context -> report(context, List.of(services)));
    }

    /** Uses reflection, because the event and its listener are not public. */
    @SuppressWarnings("unchecked")
    static void report(ConfigurableApplicationContext context, List<RunningService> services) {
        try {
            Constructor<DockerComposeServicesReadyEvent> event =
                    DockerComposeServicesReadyEvent.class.getDeclaredConstructor(ApplicationContext.class, List.class);
            event.setAccessible(true);
            Constructor<?> listener = ClassUtils.forName(
                            "org.springframework.boot.docker.compose.service.connection"
                                    + ".DockerComposeServiceConnectionsApplicationListener",
                            null)
                    .getDeclaredConstructor();
            listener.setAccessible(true);
            ((ApplicationListener<DockerComposeServicesReadyEvent>) listener.newInstance())
                    .onApplicationEvent(event.newInstance(context, services));
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void connectsToOneService() {
        for (String image : new String[] {
            "zookeeper:3.9", "bitnami/zookeeper:3.9", "baton:latest", "registry.example/owner/baton:0.1.0"
        }) {
            with(new Service("coordination", image, 32_001)).run(context -> {
                BatonConnectionDetails details = context.getBean(BatonConnectionDetails.class);
                assertThat(details.getConnectString()).isEqualTo("127.0.0.1:32001");
                assertThat(details.describeSource()).isEqualTo("the service coordination of the Docker Compose file");
                assertThat(context).hasSingleBean(BatonClient.class);
            });
        }
    }

    @Test
    void severalServicesAreOneEnsemble() {
        with(
                        new Service("a", "baton:latest", 32_001),
                        new Service(
                                "b",
                                "custom",
                                32_002,
                                Map.of("org.springframework.boot.service-connection", "zookeeper")),
                        new Service("c", "owner/baton", 32_003),
                        new Service("for-kafka", "zookeeper", 32_005),
                        new Service("proxy", "nginx", 32_004))
                .run(context -> assertThat(
                                context.getBean(BatonConnectionDetails.class).getConnectString())
                        .isEqualTo("127.0.0.1:32001,127.0.0.1:32002,127.0.0.1:32003"));
    }

    @Test
    void severalZooKeepersAreOneEnsemble() {
        with(new Service("a", "zookeeper", 32_001), new Service("b", "zookeeper", 32_002))
                .run(context -> assertThat(
                                context.getBean(BatonConnectionDetails.class).getConnectString())
                        .isEqualTo("127.0.0.1:32001,127.0.0.1:32002"));
    }

    /** Otherwise a developer's machine would connect to the servers in the properties, perhaps those of production. */
    @Test
    void aBatonServiceMustPublishItsPort() {
        with(new Service("a", "baton", UNPUBLISHED))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("No host port"));
    }

    @Test
    void otherServicesHaveNoEffect() {
        with(
                        new Service("proxy", "nginx", 32_001),
                        new Service("app", "owner/uses-baton", 32_002),
                        new Service("for-kafka", "zookeeper", UNPUBLISHED))
                .run(context -> assertThat(
                                context.getBean(BatonConnectionDetails.class).getConnectString())
                        .isEqualTo("127.0.0.1:1"));
    }

    @Test
    void needsTheDockerComposeSupportOnTheClassPath() {
        runner.withClassLoader(new FilteredClassLoader(DockerComposeConnectionDetailsFactory.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(BatonClient.class)
                        .doesNotHaveBean(BatonDockerComposeAutoConfiguration.class));
    }

    @Test
    void theOutboxKeepsItsTasksApartFromThoseOfADeploymentAlsoAfterARestartOnAnotherPort() {
        DataSource database = new DriverManagerDataSource("jdbc:h2:mem:compose;DB_CLOSE_DELAY=-1");
        UnaryOperator<ApplicationContextRunner> withOutbox = application -> application
                .withConfiguration(
                        AutoConfigurations.of(BatonQueueAutoConfiguration.class, BatonOutboxAutoConfiguration.class))
                .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
                .withPropertyValues("baton.outbox.enabled=true");

        withOutbox
                .apply(with(new Service("a", "baton", 1)))
                .run(context -> context.getBean(QueueTemplate.class).schedule("mails", "k", "x", Instant.MAX));

        withOutbox
                .apply(runner)
                .run(context -> assertThat(context.getBean(QueueTemplate.class).countTasks())
                        .isEmpty());
        withOutbox
                .apply(with(new Service("a", "baton", 2)))
                .run(context -> assertThat(context.getBean(QueueTemplate.class).countTasks())
                        .containsKey("mails"));
    }
}
