package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Adds the tests that wait for the lock timeouts of a database server. */
abstract class ServerSchemaSuite extends SchemaSuite {
    /** Returns a query for the sessions that wait for a table. */
    String waitingSessions() {
        return "SELECT id FROM information_schema.processlist WHERE state = 'Waiting for table metadata lock'";
    }

    private Connection openWriter() throws SQLException {
        database.execute(FIRST_NOTES);
        Connection writer = database.connect();
        writer.setAutoCommit(false);
        NOTES.table().execute(writer, "INSERT INTO baton_notes (id) VALUES (1)");
        return writer;
    }

    @Test
    void aStepThatWaitsForOneWriterLetsTheOthersPass() throws Exception {
        try (Connection paused = openWriter()) {
            Future<?> upgrade = threads.submit(() -> {
                NOTES.create(source);
                return null;
            });
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> !database.rows(waitingSessions()).isEmpty());

            // Half of the time for which the step keeps trying.
            threads.submit(() -> {
                        database.execute("INSERT INTO baton_notes (id) VALUES (2)");
                        return null;
                    })
                    .get(30, TimeUnit.SECONDS);

            paused.commit();
            upgrade.get();
        }
        assertThat(database.rows("SELECT id FROM baton_notes")).containsExactlyInAnyOrder("1", "2");
        assertNotesEqualFreshOnes();
    }

    @Test
    void aStepThatNeverGetsTheTableNamesItsScript() throws Exception {
        Schema impatient = new Schema(NOTES.table().withTimeoutSeconds(2), NOTES.suffixes(), NOTES.steps());
        try (Connection paused = openWriter()) {
            assertThatExceptionOfType(Schema.Outdated.class)
                    .isThrownBy(() -> impatient.create(source))
                    .withMessageContaining("-1-to-2.sql");
        }
    }
}
