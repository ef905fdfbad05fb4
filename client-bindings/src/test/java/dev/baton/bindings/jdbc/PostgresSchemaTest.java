package dev.baton.bindings.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("extended")
class PostgresSchemaTest extends ServerSchemaSuite {
    @Override
    String startDatabase(Path dir) throws Exception {
        return closeAtEnd(DatabaseServer.startPostgres(dir)).url();
    }

    @Override
    String waitingSessions() {
        return "SELECT pid FROM pg_locks WHERE NOT granted";
    }

    /** Without auto-commit, HikariCP sets the schema of a new connection in a transaction that it leaves open. */
    @Test
    void instancesThatStartTogetherKeepTheSchemaThatTheirPoolHasSet() throws Exception {
        database.execute("CREATE SCHEMA billing");
        PGSimpleDataSource pool = new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = database.connect();
                connection.setAutoCommit(false);
                connection.setSchema("billing");
                return connection;
            }
        };

        together(() -> JdbcFence.DEFAULT.createTable(pool));

        assertThat(database.rows("SELECT schemaname FROM pg_tables WHERE tablename = 'baton_fence'"))
                .containsExactly("billing");
    }

    /** By default, psql goes on after an error. Here, the user may not create the table of the tasks. */
    @Test
    void theUpgradeKeepsTheDelaysIfItsErrorsAreIgnored() throws Exception {
        loadVersion1();
        database.execute(
                "REVOKE CREATE ON SCHEMA public FROM PUBLIC",
                "CREATE ROLE owner",
                "ALTER TABLE baton_outbox OWNER TO owner");
        List<String> rows = database.rows("SELECT * FROM baton_outbox ORDER BY id");

        for (String statement : database.script(UPGRADE)) {
            assertThat(catchThrowable(() -> database.execute("SET ROLE owner", statement)))
                    .isNotNull();
        }

        assertThat(database.rows("SELECT * FROM baton_outbox ORDER BY id")).isEqualTo(rows);
        assertThatExceptionOfType(OutdatedTableException.class).isThrownBy(outbox::createTables);
    }
}
