package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.CreateMode;
import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.ContainerEnvironment;
import dev.baton.testing.EmbeddedEnsemble;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configures servers as the image does, and runs on this machine what the kit runs in their containers. */
@Tag("extended")
@Timeout(120)
class ContainerSessionsTest {
    private static final String SECRET = "a-secret-of-these-tésts";

    @TempDir
    Path dir;

    private final Map<String, String> variables = new HashMap<>();
    private final Properties properties = new Properties();

    @BeforeEach
    void chooseDirectories() throws IOException {
        variables.put(
                "ZOO_CONF_DIR", Files.createDirectory(dir.resolve("the conf")).toString());
        variables.put("ZOO_DATA_DIR", dir.resolve("the data").toString());
        variables.put("ZOO_DATA_LOG_DIR", dir.resolve("datalog").toString());
        variables.put("ZOO_ADMINSERVER_ENABLED", "false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "sessionSecret=" + SECRET, "zookeeper.sessionSecret=" + SECRET})
    void expiresASessionOfAStandaloneServer(String option) {
        expiresOnStandaloneServer(option);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileOverridesTheSecret(Charset encoding) throws IOException {
        Path file = Files.writeString(dir.resolve("secret"), "\uFEFF" + SECRET + "\r\n", encoding);

        expiresOnStandaloneServer("sessionSecret=another-secret-of-these-tests sessionSecretPath=" + file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JVMFLAGS", "JAVA_TOOL_OPTIONS", "jvm.options"})
    void aSystemPropertyOverridesTheConfiguration(String source) throws IOException {
        properties.put("baton.sessionSecret", "the-secret-in-a-property");
        String flag = "-Dbaton.sessionSecret=the-secret-in-a-property";
        if (source.equals("jvm.options")) {
            Files.writeString(dir.resolve("the conf/jvm.options"), flag + "\n#" + flag + "-of-last-year\n");
        } else {
            variables.put(source, "-Xmx1g " + flag);
        }

        expiresOnStandaloneServer("sessionSecret=" + SECRET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", SECRET})
    void expiresASessionOfAnEnsemble(String secret) {
        prepare("sessionSecret=" + secret);
        try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3, options -> options.with("sessionSecret", secret))) {
            expires(servers.leader().connectString());
        }
    }

    private Path prepare(String options) {
        variables.put("ZOO_CFG_EXTRA", "clientPort=0 clientPortAddress=127.0.0.1 forceSync=no " + options);
        return ContainerEnvironment.prepare(variables).configFile();
    }

    private void expiresOnStandaloneServer(String options) {
        try (BatonServer server = BatonServer.start(
                ConfigLoader.load(prepare(options), properties, false).options())) {
            expires("127.0.0.1:" + server.clientPort());
        }
    }

    private void expires(String server) {
        ContainerSessions sessions = new ContainerSessions(this::run);
        try (BatonClient owner = BatonClient.connect(server);
                BatonClient other = BatonClient.connect(server)) {
            owner.create("/e", null, CreateOptions.of(CreateMode.EPHEMERAL));
            long id = owner.sessionId();

            assertThat(sessions.expire(server, id)).isTrue();

            other.sync("/");
            assertThat(other.exists("/e")).isEmpty();
            assertThat(sessions.expire(server, id)).isFalse();
        }
    }

    private String run(String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(Redirect.DISCARD);
        builder.environment().putAll(variables);
        return builder.start().inputReader(StandardCharsets.UTF_8).readAllAsString();
    }
}
