package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.testing.harness.DatabaseServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({
        "UPDATE, baton_outbox",
        "DELETE, baton_outbox",
        "INSERT, baton_outbox",
        "SELECT, baton_outbox_tasks",
        "UPDATE, baton_outbox_tasks",
        "DELETE, baton_outbox_tasks"
    })
    void aRelayDoesNotStartWithoutAPrivilege(String privilege, String table) throws Exception {
        String user = (privilege + table).toLowerCase(Locale.ROOT);
        database.execute(
                "CREATE USER " + user,
                "GRANT SELECT, INSERT, UPDATE, DELETE ON baton_outbox, baton_outbox_tasks TO " + user);
        DataSource limited = new TestDatabase(database.url().replace("user=test", "user=" + user)).source();
        JdbcOutbox outbox = JdbcOutbox.on(client, limited);
        outbox.startRelay().close();

        database.execute("REVOKE " + privilege + " ON " + table + " FROM " + user);

        assertThatIllegalStateException()
                .isThrownBy(outbox::startRelay)
                .withMessageContainingAll("permission denied for table " + table, "It needs SELECT, INSERT, UPDATE");
    }

    /** A failover may still make it the primary. */
    @Test
    void aRelayStartsOnAReadOnlyDatabase() throws Exception {
        String url = database.url() + "&options=-c%20default_transaction_read_only=on";
        try (OutboxRelay relay =
                JdbcOutbox.on(client, new TestDatabase(url).source()).startRelay()) {
            assertThat(relay.lastKnownStatus()).isEmpty();
        }
    }

    @Test
    void aRelayWorksOnConnectionsWhoseTestQueryHasLeftATransactionOpen() throws Exception {
        DataSource pool = proxy(DataSource.class, (proxy, method, arguments) -> {
            Connection connection = database.connect();
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            execute(connection, "SELECT 1");
            return connection;
        });
        JdbcOutbox outbox = JdbcOutbox.on(client, pool);
        outbox.schedule(closeAfterTest(source.getConnection()), path, "key", new byte[1], Instant.now());

        closeAfterTest(outbox.startRelay());
        awaitItems(1);
    }

    @ParameterizedTest
    @CsvSource({"SQL_ASCII, \u4e2d, 166, \u4e2d", "LATIN1, \u00e9, 498, \u4e2d", "WIN1252, \u20ac, 498, \u4e2d"})
    void aTextThatTheEncodingCannotHoldLeavesTheTransactionUsable(String encoding, String letter, int fit, String last)
            throws Exception {
        String name = encoding.toLowerCase(Locale.ROOT);
        database.execute("CREATE DATABASE " + name + " ENCODING '" + encoding + "' TEMPLATE template0 LOCALE 'C'");
        DataSource encoded = new TestDatabase(database.url().replace("/postgres?", "/" + name + "?")).source();
        JdbcOutbox outbox = JdbcOutbox.on(client, encoded);
        outbox.createTables();
        Connection connection = begin(encoded);
        String longest = letter.repeat(fit);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> outbox.schedule(connection, path, longest + last, new byte[1], Instant.MAX))
                .withMessageContainingAll("key", encoding);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> outbox.put(connection, "/" + longest + last, new byte[1]))
                .withMessageContainingAll("path", encoding);

        statements.set(0);
        outbox.schedule(wrapper(() -> connection), path, longest, new byte[1], Instant.MAX);
        assertThat(statements).hasValue(1);
        assertThat(outbox.cancel(connection, path, longest)).isTrue();
    }
}
