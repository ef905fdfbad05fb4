package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.baton.data.Acl;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.LoadedConfig;
import dev.baton.server.driver.AuditLog;
import dev.baton.server.net.http.AllAnswers;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.op.SetData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Puts a secret into everything that can hold one, and searches everything that the server writes for it. */
@Isolated("It reads the log of all servers.")
@Timeout(120)
class SecretsTest {
    /** A string that all secrets in this test contain, so that a leak is easy to search for. */
    private static final String MARK = "Canary7Fq";

    private static final String SASL = "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

    @TempDir
    Path dir;

    /** Any new option that holds a secret must use a type that hides its value. */
    @Test
    void optionsHideTheirSecrets() {
        List<ServerOption<?>> secrets = OptionTable.rows().stream()
                .filter(option -> option.key().matches("(?i).*(password|secret|digest)$"))
                .toList();
        assertThat(secrets)
                .extracting(ServerOption::key)
                .contains(
                        "sessionSecret",
                        "ssl.keyStore.password",
                        "ssl.trustStore.password",
                        "DigestAuthenticationProvider.superDigest",
                        "SASLAuthenticationProvider.superPassword");
        for (ServerOption<?> option : secrets) {
            String printed = ServerOptions.DEFAULT
                    .with(option.key(), MARK + "0123456789abcdef")
                    .format();
            assertThat(printed).contains(option.key() + "=********\n").doesNotContain(MARK);
        }
        assertThatThrownBy(() -> ServerOptions.DEFAULT.with("sessionSecret", MARK))
                .hasMessageContaining("sessionSecret")
                .hasMessageNotContaining(MARK);
    }

    private LoadedConfig configuration() throws IOException {
        Path jaas = Files.writeString(
                dir.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob=\"" + MARK + "\"; };");
        Path file = Files.write(
                dir.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + dir.resolve("data"),
                        "clientPort=0",
                        "clientPortAddress=127.0.0.1",
                        "preAllocSize=64",
                        "4lw.commands.whitelist=*",
                        "admin.serverPort=0",
                        "audit.enable=true",
                        "sessionSecret=" + MARK + "-session-secret",
                        "ssl.keyStore.password=" + MARK,
                        "ssl.trustStore.password=" + MARK,
                        "DigestAuthenticationProvider.superDigest=super:" + MARK,
                        "SASLAuthenticationProvider.superPassword=" + MARK,
                        "authProvider.1=" + SASL,
                        "java.security.auth.login.config=" + jaas));
        return ConfigLoader.load(file, new Properties(), false);
    }

    @Test
    void noOutputContainsASecret() throws IOException {
        Logger root = (Logger) LoggerFactory.getLogger("dev.baton");
        Level before = root.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        root.addAppender(log);
        Logger audit = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        audit.addAppender(log);
        root.setLevel(Level.TRACE);
        List<String> outputs = new ArrayList<>();
        try {
            LoadedConfig loaded = configuration();
            outputs.add(loaded.options().format());
            outputs.add(loaded.options().toString());
            outputs.addAll(loaded.warnings());
            try (BatonServer server = BatonServer.start(loaded.options());
                    RawClient client = RawClient.session(server.clientPort())) {
                sendSecrets(client);
                sendWrongPassword(server);
                outputs.addAll(AllAnswers.of(server, "Authorization: digest operator:" + MARK));
            }
        } finally {
            root.detachAppender(log);
            audit.detachAppender(log);
            root.setLevel(before);
        }
        log.list.forEach(event -> outputs.add(event.getFormattedMessage()
                + (event.getThrowableProxy() == null
                        ? ""
                        : event.getThrowableProxy().getMessage())));
        assertThat(outputs).hasSizeGreaterThan(60);
        assertThat(outputs).anyMatch(line -> line.contains("operation=create"));
        assertThat(outputs).noneMatch(line -> line.contains(MARK));
    }

    private static void sendSecrets(RawClient client) throws IOException {
        byte[] data = MARK.getBytes(StandardCharsets.UTF_8);
        byte[] user = ("alice:" + MARK).getBytes(StandardCharsets.UTF_8);
        assertThat(client.call(new Auth.Request(0, "digest", user)).header().err())
                .isZero();
        assertThat(client.call(new Create.Request("/secret", data, Acl.CREATOR_ALL, 0))
                        .header()
                        .err())
                .isZero();
        client.call(new SetData.Request("/secret", data, -1));
        client.call(new GetAcl.Request("/secret"));
    }

    private static void sendWrongPassword(BatonServer server) throws IOException {
        try (RawClient client = RawClient.session(server.clientPort())) {
            client.call(new Sasl.Request(new byte[0]));
            client.call(new Sasl.Request(("username=\"bob\"," + MARK).getBytes(StandardCharsets.UTF_8)));
        }
        try (RawClient client = RawClient.session(server.clientPort())) {
            client.call(new Auth.Request(0, "token", MARK.getBytes(StandardCharsets.UTF_8)));
        }
    }
}
