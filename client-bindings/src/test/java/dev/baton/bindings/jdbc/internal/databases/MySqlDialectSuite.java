package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.recipes.lock.LockHandle;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Adds the cases that MySQL and MariaDB share. */
abstract class MySqlDialectSuite extends ServerDialectSuite {
    @Test
    void theIdFollowsTheCatalog() throws Exception {
        database.execute("CREATE DATABASE tenant");
        Connection connection = begin(source);
        DatabaseId shop = DatabaseId.of(connection);
        assertThat(shop.catalog()).isEqualTo("shop");

        connection.setCatalog("tenant");

        assertThat(DatabaseId.of(connection)).isEqualTo(new DatabaseId(shop.server(), shop.start(), "tenant"));
    }

    @Test
    void aPutSendsOneStatementAfterAChangeOfCatalog() throws Exception {
        JdbcOutbox outbox = JdbcOutbox.on(client, source);
        closeAfterTest(outbox.startRelay());
        Connection connection = closeAfterTest(source.getConnection());
        outbox.put(connection, path, new byte[1]);
        connection.setCatalog("information_schema");

        statements.set(0);
        outbox.put(wrapper(() -> connection), path, new byte[1]);

        assertThat(statements).hasValue(1);
        awaitItems(2);
    }

    @Test
    void theOutboxWorksWithSafeUpdates() throws Exception {
        useEachStatementOfTheOutbox(new TestDatabase(database.url() + "&sessionVariables=sql_safe_updates=1").source());
    }

    /** MariaDB's driver searches the class path each time. */
    @Test
    void eachPhysicalConnectionIsAskedOnceForItsUrl() throws Exception {
        Connection physical = begin(source);
        AtomicInteger asked = new AtomicInteger();
        DatabaseMetaData metadata = proxy(DatabaseMetaData.class, (proxy, method, arguments) -> {
            asked.addAndGet(method.getName().equals("getURL") ? 1 : 0);
            return method.invoke(physical.getMetaData(), arguments);
        });
        LockHandle lock = lock();
        for (int i = 0; i < 3; i++) {
            Connection borrowed = proxy(
                    Connection.class,
                    (proxy, method, arguments) ->
                            method.getName().equals("getMetaData") ? metadata : method.invoke(physical, arguments));
            assertThat(Databases.isEmbedded(borrowed)).isFalse();
            DatabaseLocks.of(borrowed, /* afresh= */ false, /* empty= */ true);
            FENCE.raise(borrowed, lock);
        }
        assertThat(asked).hasValue(1);
    }
}
