package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;

/** Tests that migrating from Spring Cloud Zookeeper changes no property value, because all sources keep their order. */
@BatonTest
@Timeout(300)
class ConfigPrecedenceTest {
    private static final List<String> ZNODES = List.of(
            "/config/application",
            "/config/application,default",
            "/config/application,prod",
            "/config/application,eu",
            "/config/shop",
            "/config/shop,default",
            "/config/shop,prod",
            "/config/shop,eu",
            "/config/renamed",
            "/config/renamed,prod",
            "/shared/mysql",
            "/shared/kafka");
    private static final List<String> FILES =
            List.of("application", "application-default", "application-prod", "application-eu", "extra", "extra-prod");

    @TempDir
    private Path dir;

    @BeforeAll
    static void createZnodes(BatonClient client) {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        for (String path : ZNODES) {
            client.create(path + "/origin", path.getBytes(StandardCharsets.UTF_8), CreateOptions.DEFAULT.withParents());
        }
    }

    @AfterAll
    static void forgetLogConfiguration() {
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    /** An application without beans. None are needed, since the import happens before beans exist. */
    static class Application {}

    /** REMOTE is a placeholder for the library's import prefix, and EXTRA for a local file. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "application      | REMOTE                            | ''      | ''",
                "application      | REMOTE                            | prod    | ''",
                "application      | REMOTE                            | prod,eu | ''",
                "application      | optional:REMOTE                   | eu,prod | ''",
                "application      | REMOTE                            | prod    | renamed",
                "application      | REMOTE,EXTRA                      | prod,eu | ''",
                "application      | EXTRA,REMOTE                      | prod,eu | ''",
                "application-prod | REMOTE                            | prod,eu | ''",
                "command line     | REMOTE                            | prod,eu | ''",
                "application      | REMOTE/shared/mysql;/shared/kafka | prod    | ''",
                "application      | REMOTE/shared/mysql,EXTRA         | prod    | ''",
            })
    void theSourcesHaveTheSameOrder(
            String place, String imports, String profiles, String name, @ConnectString String servers)
            throws IOException {
        String located =
                imports.replace("EXTRA", dir.resolve("extra.properties").toUri().toString());
        // Spring Cloud Zookeeper requires the connect string in an import that has a path.
        String theirPrefix = imports.contains("REMOTE/") ? "zookeeper:" + servers : "zookeeper:";

        List<String> theirs = origins(place, located.replace("REMOTE", theirPrefix), profiles, name, servers);
        List<String> ours = origins(place, located.replace("REMOTE", "baton:"), profiles, name, servers);

        assertThat(theirs).containsAnyElementsOf(ZNODES).contains("application");
        assertThat(ours).isEqualTo(theirs);
    }

    /** Returns the sources of an application, from the highest precedence to the lowest. */
    private List<String> origins(String place, String imports, String profiles, String name, String servers)
            throws IOException {
        String line = "spring.config.import=" + imports;
        for (String file : FILES) {
            Files.write(dir.resolve(file + ".properties"), List.of("origin=" + file, file.equals(place) ? line : ""));
        }
        List<String> arguments = new ArrayList<>(List.of(
                "--origin=command line",
                "--spring.config.location=" + dir.toUri(),
                "--spring.application.name=shop",
                "--spring.profiles.active=" + profiles,
                "--spring.cloud.zookeeper.connect-string=" + servers,
                "--spring.cloud.zookeeper.config.name=" + name,
                "--spring.cloud.zookeeper.config.import-check.enabled=false",
                "--baton.connect-string=" + servers,
                "--baton.config.name=" + name,
                "--baton.config.read-timeout=60s"));
        if (!FILES.contains(place)) {
            arguments.add("--" + line);
        }
        try (ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .run(arguments.toArray(String[]::new))) {
            application.getBeanProvider(CuratorFramework.class).ifAvailable(CuratorFramework::close);
            return application.getEnvironment().getPropertySources().stream()
                    .filter(source -> source instanceof EnumerablePropertySource && source.containsProperty("origin"))
                    .map(source -> String.valueOf(source.getProperty("origin")))
                    .toList();
        }
    }
}
