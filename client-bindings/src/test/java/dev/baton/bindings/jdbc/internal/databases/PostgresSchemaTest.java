package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.internal.outbox.OutboxTable;
import dev.baton.testing.harness.DatabaseServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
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

    @Test
    void theTablesOfAnotherApplicationOnTheSearchPathAreLeftAlone() throws Exception {
        loadVersion1();
        database.execute("CREATE SCHEMA invoices");
        PGSimpleDataSource invoices = (PGSimpleDataSource) database.source();
        invoices.setCurrentSchema("invoices,public");

        new OutboxTable(Table.of("outbox"), "/").schema().create(invoices);

        assertThat(database.rows("SELECT tablename FROM pg_tables WHERE schemaname = 'invoices'"))
                .containsExactlyInAnyOrder("baton_outbox", "baton_outbox_tasks");
    }
}
