package dev.baton.spring.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.testing.EmbeddedEnsemble;
import dev.baton.testing.TestEnsemble;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.testcontainers.lifecycle.Startable;

/** Connects applications to the container ensemble type, backed here by embedded members. */
class EnsembleContainerTest {
    interface StartableEnsemble extends TestEnsemble, Startable {
        @Override
        void close();
    }

    private static EnsembleContainer newContainer() {
        EmbeddedEnsemble[] running = new EmbeddedEnsemble[1];
        Object ensemble = Proxy.newProxyInstance(
                EnsembleContainerTest.class.getClassLoader(),
                new Class<?>[] {StartableEnsemble.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "start" -> running[0] = running[0] == null ? EmbeddedEnsemble.start(3) : running[0];
                    case "stop" -> {
                        running[0].close();
                        yield null;
                    }
                    default -> method.invoke(running[0], arguments);
                });
        return new EnsembleContainer((StartableEnsemble) ensemble);
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({ServiceConnectionAutoConfiguration.class, BatonAutoConfiguration.class})
    static class Application {}

    @Nested
    @SpringJUnitConfig(Application.class)
    class AsAField {
        @ServiceConnection
        static final EnsembleContainer SERVERS = newContainer();

        @Test
        void connectsToAllMembers(@Autowired BatonConnectionDetails details, @Autowired BatonClient client) {
            assertThat(details.getConnectString().split(",")).hasSize(3);
            client.create("/x", null);
            assertThat(SERVERS.ensemble().members()).hasSize(3);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithBean extends Application {
        @Bean
        @ServiceConnection
        EnsembleContainer servers() {
            return newContainer();
        }
    }

    @Nested
    @SpringJUnitConfig(WithBean.class)
    class AsABean {
        @Test
        void connectsToAllMembers(@Autowired BatonConnectionDetails details, @Autowired BatonClient client) {
            assertThat(details.getConnectString().split(",")).hasSize(3);
            client.create("/x", null);
        }
    }
}
