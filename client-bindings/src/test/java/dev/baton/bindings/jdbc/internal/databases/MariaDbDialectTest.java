package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Instant;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class MariaDbDialectTest extends MySqlDialectSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startMariaDb(dir)).url();
    }

    @ParameterizedTest
    @CsvSource({
        "&transactionReplay=true, unused",
        "&TRANSACTIONREPLAY=TRUE, unused",
        "&transactionReplay=1, unused",
        "&transactionReplay, unused",
        "'', transactionReplay",
        "'', transactionreplay"
    })
    void theFenceRefusesTransactionReplay(String option, String property) throws Exception {
        Properties properties = new Properties();
        properties.setProperty(property, "True");
        String url = database.url().replace("mariadb:", "mariadb:sequential:") + option;
        DataSource replaying =
                proxy(DataSource.class, (proxy, method, arguments) -> DriverManager.getConnection(url, properties));
        Connection connection = begin(replaying);
        LockHandle lock = lock();

        assertThatThrownBy(() -> FENCE.raise(connection, lock))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining("transactionReplay");
        assertThatThrownBy(() -> FENCE.takeOver(replaying, lock)).isInstanceOf(SQLFeatureNotSupportedException.class);
    }

    @Test
    void theFenceAcceptsAReplayThatIsTurnedOff() throws Exception {
        FENCE.raise(begin(new TestDatabase(database.url() + "&transactionReplay=false").source()), lock());
    }

    @ParameterizedTest
    @CsvSource({"--binlog-format=STATEMENT, binlog_format ROW or MIXED", "--version=8.0.11-TiDB-v8.5.6, SKIP LOCKED"})
    void aRelayDoesNotStartWhereItCannotWork(String option, String remedy, @TempDir Path dir) throws Exception {
        String url = closeAfterTest(DatabaseServer.startMariaDb(dir, "--log-bin=changes", option))
                .url();
        JdbcOutbox outbox = JdbcOutbox.on(client, new TestDatabase(url).source());
        outbox.createTables();

        assertThatIllegalStateException().isThrownBy(outbox::startRelay).withMessageContaining(remedy);
    }

    @Test
    void theOutboxWorksWithTheDefaultFormatOfTheBinaryLog(@TempDir Path dir) throws Exception {
        String url = closeAfterTest(DatabaseServer.startMariaDb(dir, "--log-bin=changes"))
                .url();
        DataSource logged = new TestDatabase(url).source();
        JdbcOutbox outbox = JdbcOutbox.on(client, logged);
        outbox.createTables();
        outbox.schedule(closeAfterTest(logged.getConnection()), path, "key", new byte[1], Instant.now());

        closeAfterTest(outbox.startRelay());
        awaitItems(1);
    }
}
