package dev.baton.spring.compose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.TlsFront;
import dev.baton.spring.compose.DockerComposeTest.Service;
import dev.baton.spring.versions.TlsSuite;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Connects to a Docker Compose service with TLS, in the way that this version of Spring Boot offers. */
class DockerComposeTlsTest extends TlsSuite {
    @Test
    @DisabledIfSystemProperty(named = VERSION, matches = BOOT_3_4)
    void theLabelsEnableTls() {
        with(front.port(), sslLabels()).run(context -> assertConnects(context));
    }

    @Test
    @DisabledIfSystemProperty(named = VERSION, matches = BOOT_3_4)
    void aServiceWithoutLabelsIgnoresTheProperties() {
        with(server.clientPort(), Map.of()).withPropertyValues(sslProperties()).run(context -> assertConnects(context));
    }

    @Test
    @EnabledIfSystemProperty(named = VERSION, matches = BOOT_3_4)
    void thePropertiesEnableTls() {
        with(front.port(), Map.of()).withPropertyValues(sslProperties()).run(context -> assertConnects(context));
        with(front.port(), sslLabels()).withPropertyValues(sslProperties()).run(context -> assertConnects(context));
    }

    @Test
    @EnabledIfSystemProperty(named = VERSION, matches = BOOT_3_4)
    void refusesPlainTextIfTheLabelsAskForTls() {
        with(server.clientPort(), sslLabels())
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("baton.ssl.bundle", "asks for TLS"));
    }

    private Map<String, String> sslLabels() {
        return Map.of(
                "org.springframework.boot.sslbundle.jks.truststore.location",
                front.keyStore().toString(),
                "org.springframework.boot.sslbundle.jks.truststore.password",
                TlsFront.PASSWORD);
    }

    private static ApplicationContextRunner with(int port, Map<String, String> labels) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class,
                        BatonDockerComposeAutoConfiguration.class,
                        BatonAutoConfiguration.class))
                .withInitializer(context ->
                        DockerComposeTest.report(context, List.of(new Service("coordination", "baton", port, labels))));
    }
}
