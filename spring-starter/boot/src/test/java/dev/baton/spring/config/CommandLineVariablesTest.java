package dev.baton.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonProperties;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Starts applications in an environment that is set up for Baton's tools. */
@BatonTest
@Timeout(180)
class CommandLineVariablesTest {
    /** The variables of the command line, the scripts and the image, and Kubernetes's for a service named baton. */
    private static final String VARIABLES = """
            BATON_CONFIG=/etc/baton/cli.config
            BATON_AUTH=digest:operator:secret
            BATON_CONNECT=127.0.0.1:1
            BATON_ADMIN=http://{host}:8080
            BATON_TLS=true
            BATON_TLS_TRUST=ca.pem
            BATON_TLS_TRUST_PASSWORD=secret
            BATON_TLS_CERTIFICATE=operator.pem
            BATON_TLS_KEY=operator.key
            BATON_TLS_PASSWORD=secret
            BATON_ALLOW_STALE=true
            BATON_ACTUATOR=http://127.0.0.1:1/actuator/baton
            BATON_ACTUATOR_AUTH=basic:operator:secret
            BATON_OUTPUT=json
            BATON_TIMEOUT=3
            BATON_FENCING_TOKEN=42
            BATON_JAVA_OPTS=-Xmx1g
            BATON_JAR=baton.jar
            BATON_PORT=tcp://127.0.0.1:1
            BATON_PORT_2181_TCP=tcp://127.0.0.1:1
            BATON_PORT_2181_TCP_PORT=2181
            BATON_SERVICE_HOST=127.0.0.1
            BATON_SERVICE_PORT=2181
            BATON_SERVICE_PORT_CLIENT=2181
            BATON_HEADLESS_PORT=tcp://127.0.0.1:1
            """;

    private static final String IMPORT = "spring.config.import=optional:baton:";

    private final String servers;

    CommandLineVariablesTest(@ConnectString String servers) {
        this.servers = servers;
    }

    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonConfigAutoConfiguration.class,
        BatonJobAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonQueueAutoConfiguration.class
    })
    static class Application {}

    private ConfigurableApplicationContext start(String variables, String... properties) {
        Map<String, Object> exported = new HashMap<>();
        variables.lines().map(line -> line.split("=", 2)).forEach(pair -> exported.put(pair[0], pair[1]));
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, exported));
        return new SpringApplicationBuilder(Application.class)
                .environment(environment)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties("baton.connect-string=" + servers)
                .properties(properties)
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.application.name=shop", IMPORT})
    void theVariablesOfTheToolsChangeNothing(String property) {
        try (var plain = start("", property);
                var exported = start(VARIABLES, property)) {
            assertThat(exported.getBean(BatonProperties.class)).isEqualTo(plain.getBean(BatonProperties.class));
            assertThat(exported.getBeansOfType(BatonConfigProperties.class))
                    .isEqualTo(plain.getBeansOfType(BatonConfigProperties.class));
        }
    }

    @Test
    void theApplicationKeepsItsOwnSettingsAndCanReferToTheVariables() {
        try (var context = start(
                VARIABLES + "BATON_CONFIG_ROOT=/settings",
                IMPORT,
                "baton.auth[0].credentials=shop:secret",
                "tool=${BATON_AUTH} ${BATON_CONFIG}")) {
            assertThat(context.getBean(BatonProperties.class).auth())
                    .containsExactly(new BatonProperties.Auth("digest", "shop:secret"));
            assertThat(context.getBean(BatonConfigProperties.class).root()).isEqualTo("/settings");
            assertThat(context.getEnvironment().getProperty("tool"))
                    .isEqualTo("digest:operator:secret /etc/baton/cli.config");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"baton.auth", "baton.config"})
    void theSameMistakeInTheApplicationsPropertiesIsReported(String name) {
        assertThatThrownBy(() -> start(VARIABLES, IMPORT, name + "=mistake").close())
                .hasStackTraceContaining("Failed to bind properties under '" + name + "'");
    }
}
