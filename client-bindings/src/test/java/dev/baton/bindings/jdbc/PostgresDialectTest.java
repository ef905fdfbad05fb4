package dev.baton.bindings.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.testing.harness.DatabaseServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class PostgresDialectTest extends ServerDialectSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    boolean truncateCommits() {
        return false;
    }

    /** Picks the server from a property instead of the URL, as the Cloud SQL connector does. */
    public static final class Connector extends SocketFactory {
        private final int port;

        public Connector(Properties properties) {
            port = Integer.parseInt(properties.getProperty("instance"));
        }

        @Override
        public Socket createSocket() throws IOException {
            return new Socket(InetAddress.getLoopbackAddress(), port);
        }

        @Override
        public Socket createSocket(String host, int ignored) throws IOException {
            return createSocket();
        }

        @Override
        public Socket createSocket(InetAddress host, int ignored) throws IOException {
            return createSocket();
        }

        @Override
        public Socket createSocket(String host, int ignored, InetAddress local, int localPort) throws IOException {
            return createSocket();
        }

        @Override
        public Socket createSocket(InetAddress host, int ignored, InetAddress local, int localPort) throws IOException {
            return createSocket();
        }
    }

    @Test
    void aPutFailsOnAnotherServerWithTheSameUrl(@TempDir Path dir) throws Exception {
        String otherUrl = closeAfterTest(DatabaseServer.startPostgres(dir)).url();
        JdbcOutbox.on(client, new TestDatabase(otherUrl).source()).createTables();
        Properties properties = new Properties();
        properties.setProperty("socketFactory", Connector.class.getName());
        properties.setProperty(
                "instance",
                "" + URI.create(otherUrl.substring("jdbc:".length())).getPort());
        Connection other = closeAfterTest(DriverManager.getConnection(database.url(), properties));
        JdbcOutbox outbox =
                JdbcOutbox.on(client, proxy(DataSource.class, (proxy, method, arguments) -> database.connect()));
        closeAfterTest(outbox.startRelay());

        assertThatIllegalStateException()
                .isThrownBy(() -> outbox.put(other, path, new byte[1]))
                .withMessageContaining("another database");
    }

    /** The driver's connections stay the same, as they do behind a pooler, but their statements go elsewhere. */
    @Test
    void putsWorkAfterAFailoverThatConnectionsSurvive() throws Exception {
        database.execute("CREATE DATABASE standby");
        TestDatabase standby = new TestDatabase(database.url().replace("/postgres?", "/standby?"));
        JdbcOutbox.on(client, standby.source()).createTables();
        AtomicReference<TestDatabase> primary = new AtomicReference<>(database);
        Connection ofRelay = closeAfterTest(database.connect());
        JdbcOutbox outbox = JdbcOutbox.on(
                        client, proxy(DataSource.class, (proxy, method, arguments) -> pooled(ofRelay, primary.get())))
                .withPollInterval(Duration.ofMillis(20));
        Connection ofProducer = closeAfterTest(database.connect());
        Connection early = closeAfterTest(pooled(ofProducer, database));
        closeAfterTest(outbox.startRelay());
        outbox.put(early, path, new byte[1]);
        awaitItems(1);

        primary.set(standby);
        Connection survivor = closeAfterTest(pooled(ofProducer, standby));
        outbox.put(survivor, path, new byte[1]);
        outbox.put(closeAfterTest(standby.connect()), path, new byte[1]);
        outbox.put(survivor, path, new byte[1]);
        statements.set(0);
        outbox.put(wrapper(() -> survivor), path, new byte[1]);

        assertThat(statements).hasValue(1);
        awaitItems(5);
    }

    private static Connection pooled(Connection identity, TestDatabase target) throws Exception {
        Connection server = target.connect();
        return proxy(
                Connection.class,
                (proxy, method, arguments) ->
                        method.invoke(method.getName().matches("unwrap|getMetaData") ? identity : server, arguments));
    }

    @Test
    void theIdDoesNotDependOnTheSettingsOfTheSession() throws Exception {
        Connection connection = begin(source);
        DatabaseId id = DatabaseId.query(connection);
        execute(connection, "SET TIME ZONE 'Asia/Tokyo'; SET extra_float_digits = -10");
        assertThat(DatabaseId.query(connection)).isEqualTo(id);
    }
}
