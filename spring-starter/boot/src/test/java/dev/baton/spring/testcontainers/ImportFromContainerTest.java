package dev.baton.spring.testcontainers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.config.BatonConfigAutoConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;

/** Tests that a test's config import reads from its container, although the properties name other servers. */
class ImportFromContainerTest {
    private static TestServer server;
    private static String previousAddress;

    @BeforeAll
    static void start(@TempDir Path dir) {
        server = TestServer.start(dir);
        previousAddress = StandIn.address;
        StandIn.address = server.connectString();
        try (BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/config/application/db", "test-db".getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
        }
    }

    @AfterAll
    static void stop() {
        StandIn.address = previousAddress;
        server.close();
    }

    record Database(String url) {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonConfigAutoConfiguration.class})
    static class Application {
        @Bean
        Database database(@Value("${db}") String url) {
            return new Database(url);
        }
    }

    @SpringBootTest(
            classes = Application.class,
            webEnvironment = SpringBootTest.WebEnvironment.NONE,
            properties = {"spring.config.import=baton:", "baton.connect-string=127.0.0.1:1"})
    @DirtiesContext
    abstract static class ImportingTest {
        @Test
        void beansAreCreatedFromTheConfigurationInTheContainer(@Autowired Database database) {
            assertThat(database.url()).isEqualTo("test-db");
        }
    }

    @Nested
    class WithBatonsContainer extends ImportingTest {
        @ServiceConnection
        static final ServiceConnectionFieldTest.BatonStandIn SERVER = new ServiceConnectionFieldTest.BatonStandIn();
    }

    @Nested
    class WithAZooKeeperImage extends ImportingTest {
        @ServiceConnection
        static final StandIn SERVER = new StandIn("registry.example.com/bitnami/zookeeper:3.9");

        @Nested
        class InTheEnclosingClass extends ImportingTest {}
    }

    interface Containers {
        @ServiceConnection(name = "zookeeper")
        StandIn SERVER = new StandIn("ours:1");
    }

    @Nested
    class WithAnInheritedField extends ImportingTest implements Containers {}
}
