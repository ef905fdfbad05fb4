package dev.baton.bindings.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.recipes.lock.LockHandle;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
}
