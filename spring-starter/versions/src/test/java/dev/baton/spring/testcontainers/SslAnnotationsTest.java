package dev.baton.spring.testcontainers;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.TlsFront;
import dev.baton.spring.versions.TlsSuite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.testcontainers.service.connection.JksTrustStore;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Connects to a container with the SSL annotations of Spring Boot 3.5 and later. */
class SslAnnotationsTest extends TlsSuite {
    static class Containers {
        @Bean
        @ServiceConnection(name = "zookeeper")
        @JksTrustStore(location = "classpath:container.p12", password = TlsFront.PASSWORD)
        StandIn zookeeper() {
            return new StandIn("zookeeper:3.9.5");
        }
    }

    @Test
    void theAnnotationEnablesTls() throws Exception {
        // The annotation needs a constant location.
        Path classes = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        Files.copy(front.keyStore(), classes.resolve("container.p12"), StandardCopyOption.REPLACE_EXISTING);
        StandIn.address = "127.0.0.1:" + front.port();
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(ServiceConnectionAutoConfiguration.class, BatonAutoConfiguration.class))
                .withUserConfiguration(Containers.class)
                .run(context -> assertConnects(context));
    }
}
