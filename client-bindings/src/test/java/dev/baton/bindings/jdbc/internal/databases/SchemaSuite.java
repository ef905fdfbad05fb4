package dev.baton.bindings.jdbc.internal.databases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutdatedTableException;
import dev.baton.bindings.jdbc.TaskQuery;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.bindings.jdbc.TokensRestartedException;
import dev.baton.bindings.jdbc.WaitingTask;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.EmbeddedBaton;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens and upgrades the tables that released builds have written. Each subclass provides a database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SchemaSuite {
    static final String FIRST = "47ee8a3e1";
    static final String SECOND = "1fd94510a";
    static final String THIRD = "897a96352";
    static final String UPGRADE = "outbox-*-1-to-2.sql";
    static final String UPGRADE_TO_3 = "outbox-*-2-to-3.sql";
    static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A table of the tests with a step that only adds, and can be made to fail. */
    static final Schema NOTES =
            new Schema(Table.of("notes"), List.of(""), List.of(new Schema.Step(1, "", "author", true)));

    static final String FIRST_NOTES = "CREATE TABLE baton_notes (id INT PRIMARY KEY, title VARCHAR(20))";

    private static final String QUEUE = "/queues/mails";
    private static final String TRACE = "traceparent=00-17";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private Path directory;
    private BatonClient client;
    private BatonClient shop;
    final ExecutorService threads = Executors.newCachedThreadPool();
    TestDatabase database;
    DataSource source;
    JdbcOutbox outbox;

    /** Starts the database and returns its URL. Aborts the test if the server is not installed. */
    abstract String startDatabase(Path dir) throws Exception;

    <T extends AutoCloseable> T closeAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    @BeforeAll
    void rememberDirectory(@TempDir Path dir) {
        directory = dir;
    }

    /** Starts the database here, so that JUnit reports each test as not run if it is missing. */
    @BeforeEach
    void startWithoutTables() throws Exception {
        if (outbox == null) {
            database = new TestDatabase(startDatabase(directory));
            source = database.source();
            client = closeAtEnd(
                    BatonClient.connect(closeAtEnd(EmbeddedBaton.start()).connectString()));
            assertThat(client.awaitConnected(PATIENCE)).isTrue();
            shop = client.namespace("/shop");
            outbox = JdbcOutbox.on(client, source);
        }
        dropTables();
    }

    private void dropTables() throws SQLException {
        database.execute("DROP TABLE IF EXISTS baton_outbox, baton_outbox_tasks, baton_fence, baton_notes");
    }

    @AfterAll
    void closeAll() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    void loadVersion1() throws Exception {
        database.execute(database.script("/released/" + FIRST + "/outbox-*.sql"));
        database.load(FIRST, "baton_outbox");
    }

    void loadVersion2() throws Exception {
        database.execute(database.script("/released/" + SECOND + "/outbox-*.sql"));
        database.load(SECOND, "baton_outbox");
        database.load(SECOND, "baton_outbox_tasks");
    }

    @Test
    void eachRowOfVersion1ArrivesOnceAndNotEarly() throws Exception {
        loadVersion1();
        database.execute("UPDATE baton_outbox SET created_at = " + (System.currentTimeMillis() - 3_600_000));
        database.execute(database.script(UPGRADE));
        outbox.createTables();
        try (Connection connection = database.connect()) {
            outbox.put(connection, QUEUE, "new put".getBytes(UTF_8));
            outbox.schedule(connection, QUEUE, "key", "new task".getBytes(UTF_8), Instant.EPOCH);
        }

        assertThat(relay(client))
                .containsExactlyInAnyOrder("plain", "traced " + TRACE, "in a minute", "new put", "new task");
        assertThat(relay(shop)).containsExactly("shop");

        database.execute("UPDATE baton_outbox_tasks SET due_at = due_at - 86400000");
        assertThat(relay(client)).containsExactly("in a day " + TRACE, "in a day " + TRACE);
        assertThat(relay(shop)).containsExactly("shop in a day");
        assertThat(database.rows("SELECT payload FROM baton_outbox_tasks")).containsExactly("never");
        assertTablesEqualFreshOnes();
    }

    /** Except on PostgreSQL, each statement commits by itself, also in a migration tool. */
    @Test
    void theUpgradeKeepsEachDueTimeWhereverItIsInterrupted() throws Exception {
        List<String> upgrade = database.script(UPGRADE);
        for (int done = 0; done < upgrade.size(); done++) {
            dropTables();
            loadVersion1();
            database.execute(upgrade.subList(0, done));
            assertThatExceptionOfType(OutdatedTableException.class).isThrownBy(outbox::createTables);

            database.execute(upgrade);

            assertThat(database.rows("SELECT payload FROM baton_outbox"))
                    .containsExactlyInAnyOrder("plain", "traced", "shop");
            assertThat(database.rows("SELECT payload, due_at FROM baton_outbox_tasks"))
                    .containsExactlyInAnyOrder(
                            "in a minute," + (1799161955934L + 60_000),
                            "in a day," + (1799161955934L + 86_400_000),
                            "in a day," + (1799161955936L + 86_400_000),
                            "shop in a day," + (1799161955938L + 86_400_000),
                            "never," + Long.MAX_VALUE);
        }
    }

    /** By default, psql goes on after an error, such as a missing privilege to create the table of the tasks. */
    @Test
    void theUpgradeKeepsTheDelaysIfItsErrorsAreIgnored() throws Exception {
        loadVersion1();
        List<String> rows = database.rows("SELECT * FROM baton_outbox ORDER BY id");

        List<SQLException> errors = new ArrayList<>();
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : database.script(UPGRADE)) {
                try {
                    statement.execute(sql.replace("CREATE TABLE", "denied"));
                } catch (SQLException e) {
                    errors.add(e);
                }
            }
        }

        assertThat(errors).isNotEmpty();
        assertThat(database.rows("SELECT * FROM baton_outbox ORDER BY id")).isEqualTo(rows);
        assertThatExceptionOfType(OutdatedTableException.class).isThrownBy(outbox::createTables);
    }

    /** The second build adds its table to version 1 and accepts tasks. Its users may have given the column a default. */
    @Test
    void theUpgradeKeepsTheTasksThatTheSecondBuildCouldNotMove() throws Exception {
        loadVersion1();
        database.execute(database.script("/released/" + SECOND + "/outbox-*.sql"));
        database.load(SECOND, "baton_outbox_tasks");
        database.execute("ALTER TABLE baton_outbox ALTER COLUMN delay_millis SET DEFAULT 0");
        List<String> tasks = database.rows("SELECT task_key, payload, due_at FROM baton_outbox_tasks");
        assertThatExceptionOfType(OutdatedTableException.class).isThrownBy(outbox::createTables);

        database.execute(database.script(UPGRADE));

        assertThat(database.rows("SELECT task_key, payload, due_at FROM baton_outbox_tasks"))
                .containsAll(tasks)
                .hasSize(tasks.size() + 5);
        database.execute(database.script(UPGRADE_TO_3));
        assertTablesEqualFreshOnes();
    }

    @Test
    void version1IsRefusedWithTheNameOfTheScriptAndStaysUntouched() throws Exception {
        loadVersion1();
        List<String> rows = database.rows("SELECT * FROM baton_outbox ORDER BY id");
        String script = UPGRADE.replace("*", database.dialect());

        assertThatExceptionOfType(OutdatedTableException.class)
                .isThrownBy(outbox::createTables)
                .withMessageContainingAll("baton_outbox has version 1", "Stop the instances", script, "2-to-3");
        assertThatIllegalStateException().isThrownBy(outbox::startRelay).withMessageContaining(script);

        assertThat(database.rows("SELECT * FROM baton_outbox ORDER BY id")).isEqualTo(rows);
        assertThat(drain(client)).isEmpty();
    }

    @Test
    void aRelayThatFindsVersion1AfterItsStartWaitsForTheUpgrade() throws Exception {
        try (OutboxRelay relay = outbox.withPollInterval(Duration.ofDays(1)).startRelay()) {
            loadVersion1();
        } // with a last round
        assertThat(drain(client)).isEmpty();
        dropTables();

        try (OutboxRelay relay = outbox.withPollInterval(Duration.ofMillis(20)).startRelay()) {
            loadVersion1();
            database.execute("UPDATE baton_outbox SET created_at = " + (System.currentTimeMillis() - 3_600_000));
            database.execute(database.script(UPGRADE));
            database.execute(database.script(UPGRADE_TO_3));
            awaitNothingDue("/");
        }
        assertThat(drain(client)).containsExactlyInAnyOrder("plain", "traced " + TRACE, "in a minute");
    }

    @Test
    void theTasksOfVersion2AreFoundByTheirKeysAndEachRowArrivesOnce() throws Exception {
        loadVersion2();
        outbox.createTables();
        try (Connection connection = database.connect()) {
            assertThat(outbox.listTasks(connection, QUEUE, TaskQuery.byKeyPrefix("Zoë"))
                            .tasks())
                    .extracting(WaitingTask::key)
                    .containsExactly("Zoë 注文 😀");
            assertThat(outbox.findTask(connection, QUEUE, "order-42")).isPresent();
            assertThat(outbox.cancel(connection, QUEUE, "Zoë 注文 😀")).isTrue();
            JdbcOutbox.on(shop, source)
                    .schedule(connection, QUEUE, "order-42", "replaced".getBytes(UTF_8), Instant.MAX);
        }
        database.execute("UPDATE baton_outbox_tasks SET due_at = 1");

        assertThat(relay(client))
                .containsExactlyInAnyOrder(
                        "plain",
                        "traced " + TRACE,
                        "in a minute",
                        "in a day " + TRACE,
                        "in a day " + TRACE,
                        "never",
                        "task");
        assertThat(relay(shop)).containsExactlyInAnyOrder("shop", "shop in a day", "replaced");
        assertTablesEqualFreshOnes();
    }

    @Test
    void version2IsRefusedWithTheNameOfTheScriptUntilInstancesUpgradeItTogether() throws Exception {
        loadVersion2();
        assertThatIllegalStateException()
                .isThrownBy(outbox::startRelay)
                .withMessageContainingAll("has version 2", "Run " + UPGRADE_TO_3.replace("*", database.dialect()));

        together(outbox::createTables);

        assertThat(relay(shop)).contains("shop");
        assertTablesEqualFreshOnes();
    }

    @Test
    void theUpgradeToVersion3IsFinishedWhereverItWasInterrupted() throws Exception {
        List<String> upgrade = database.script(UPGRADE_TO_3);
        for (int done = 0; done <= upgrade.size(); done++) {
            dropTables();
            loadVersion2();
            database.execute(upgrade.subList(0, done));
            outbox.createTables();
            assertTablesEqualFreshOnes();
        }
    }

    @Test
    void theRowsThatVersion2WritesIntoUpgradedTablesArrive() throws Exception {
        outbox.createTables();
        database.load(SECOND, "baton_outbox");
        database.load(SECOND, "baton_outbox_tasks");
        database.execute("UPDATE baton_outbox_tasks SET due_at = 1");

        assertThat(relay(shop)).containsExactlyInAnyOrder("shop", "shop in a day", "shop task");
    }

    @Test
    void theRowsOfVersion3KeepTheirKeysMarksAndExactTimes() throws Exception {
        database.execute(database.script("/released/" + THIRD + "/outbox-*.sql"));
        database.load(THIRD, "baton_outbox");
        database.load(THIRD, "baton_outbox_tasks");
        outbox.createTables();
        Instant due = Instant.parse("2200-01-01T00:00:00.000123456Z");
        try (Connection connection = database.connect()) {
            assertThat(outbox.findTask(connection, QUEUE, "Zoë 注文 😀").map(WaitingTask::dueAt))
                    .contains(due);
            assertThat(outbox.withMark("embedded")
                            .findTask(connection, QUEUE, "order-42")
                            .map(WaitingTask::payload))
                    .contains("marked task".getBytes(UTF_8));
        }
        database.execute("UPDATE baton_outbox_tasks SET due_at = 1");

        assertThat(relay(client))
                .containsExactlyInAnyOrder(
                        "lined up",
                        "moved task " + TRACE,
                        "plain",
                        "traced " + TRACE,
                        "in a day " + TRACE,
                        "task",
                        "unicode task");
        assertThat(relay(shop)).containsExactlyInAnyOrder("shop", "shop task");
        assertThat(database.rows("SELECT payload FROM baton_outbox")).containsExactly("marked");
        assertTablesEqualFreshOnes();
    }

    @Test
    void theColumnsOfALaterReleaseAreKept() throws Exception {
        loadVersion2();
        database.execute(database.script(UPGRADE_TO_3));
        database.execute("ALTER TABLE baton_outbox ADD later INT", "ALTER TABLE baton_outbox_tasks ADD later INT");
        List<String> later = database.describe("baton_outbox", "baton_outbox_tasks");

        outbox.createTables();
        database.execute("UPDATE baton_outbox_tasks SET due_at = 1");

        assertThat(relay(shop)).containsExactlyInAnyOrder("shop", "shop in a day", "shop task");
        assertThat(database.describe("baton_outbox", "baton_outbox_tasks")).isEqualTo(later);
    }

    @Test
    void theFenceFindsTheRowsOfVersion1() throws Exception {
        database.execute(database.script("/released/" + FIRST + "/fence-*.sql"));
        database.load(FIRST, "baton_fence");
        JdbcFence.DEFAULT.createTable(source);
        // Only a holder that finds the row of its lock can notice a token that this ensemble has not issued.
        database.execute("UPDATE baton_fence SET token = " + Long.MAX_VALUE);

        for (BatonClient holder : List.of(client, shop)) {
            for (String path : List.of("/locks/stock", "/locks/Zoë 注文")) {
                try (LockHandle lock = Mutex.on(holder, path).acquire(PATIENCE)) {
                    assertThatExceptionOfType(TokensRestartedException.class)
                            .isThrownBy(() -> JdbcFence.DEFAULT.takeOver(source, lock));
                }
            }
        }

        List<String> released = database.describe("baton_fence");
        dropTables();
        JdbcFence.DEFAULT.createTable(source);
        assertThat(released).isEqualTo(database.describe("baton_fence"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void instancesThatStartTogetherCreateWhatIsMissing(boolean onlyTasks) throws Exception {
        if (onlyTasks) {
            loadVersion1();
            database.execute("ALTER TABLE baton_outbox DROP COLUMN delay_millis");
        }
        together(outbox::createTables);
        assertTablesEqualFreshOnes();
    }

    @Test
    void instancesThatStartTogetherApplyAStepThatOnlyAdds() throws Exception {
        database.execute(FIRST_NOTES, "INSERT INTO baton_notes VALUES (1, 'kept')");
        assertThatExceptionOfType(Schema.Outdated.class)
                .isThrownBy(() -> Table.inTransaction(source, NOTES::check))
                .withMessageContaining("Run notes-" + database.dialect() + "-1-to-2.sql");

        together(() -> NOTES.create(source));

        assertThat(database.rows("SELECT title, author FROM baton_notes")).containsExactly("kept,null");
        assertNotesEqualFreshOnes();
    }

    @Test
    void aStepThatWasInterruptedIsFinished() throws Exception {
        database.execute(FIRST_NOTES, database.script("notes-*-1-to-2.sql").get(0));
        NOTES.upgrade(source);
        assertNotesEqualFreshOnes();
    }

    @Test
    void aStepFollowsTheNameAndTheSchemaOfItsTable() throws Exception {
        database.execute("CREATE SCHEMA crm", FIRST_NOTES.replace("baton_notes", "crm.memos"));
        new Schema(NOTES.table().withName("crm.memos"), NOTES.suffixes(), NOTES.steps()).create(source);
        assertThat(database.rows("SELECT author FROM crm.memos")).isEmpty();
    }

    @Test
    void aStepThatFailsNamesItsScript() throws Exception {
        database.execute("CREATE TABLE baton_notes (id INT PRIMARY KEY)");
        assertThatExceptionOfType(Schema.Outdated.class)
                .isThrownBy(() -> NOTES.create(source))
                .withMessageContainingAll("-1-to-2.sql", "The automatic upgrade failed")
                .withCauseInstanceOf(SQLException.class);
    }

    @Test
    void creatingTablesThatExistWaitsForNoWriter() throws Exception {
        outbox.createTables();
        JdbcFence.DEFAULT.createTable(source);
        try (Connection writer = database.connect();
                LockHandle lock = Mutex.on(client, "/locks/writer").acquire(PATIENCE)) {
            writer.setAutoCommit(false);
            JdbcFence.DEFAULT.raise(writer, lock);
            outbox.put(writer, QUEUE, new byte[0]);
            outbox.schedule(writer, QUEUE, "key", new byte[0], Instant.MAX);

            outbox.createTables();
            JdbcFence.DEFAULT.createTable(source);

            writer.commit();
        }
        assertThat(database.rows("SELECT task_key FROM baton_outbox_tasks")).containsExactly("key");
    }

    interface Start {
        void run() throws SQLException;
    }

    void together(Start start) throws Exception {
        CyclicBarrier barrier = new CyclicBarrier(8);
        Callable<Void> instance = () -> {
            barrier.await();
            start.run();
            return null;
        };
        for (Future<Void> result : threads.invokeAll(Collections.nCopies(barrier.getParties(), instance))) {
            result.get();
        }
    }

    private void assertTablesEqualFreshOnes() throws SQLException {
        List<String> upgraded = database.describe("baton_outbox", "baton_outbox_tasks");
        dropTables();
        outbox.createTables();
        assertThat(upgraded).isNotEmpty().isEqualTo(database.describe("baton_outbox", "baton_outbox_tasks"));
    }

    void assertNotesEqualFreshOnes() throws SQLException {
        List<String> upgraded = database.describe("baton_notes");
        dropTables();
        NOTES.create(source);
        assertThat(upgraded).isNotEmpty().isEqualTo(database.describe("baton_notes"));
    }

    /** Relays what is due for a client's namespace, and returns the items that have arrived. */
    private List<String> relay(BatonClient owner) {
        try (OutboxRelay relay = JdbcOutbox.on(owner, source)
                .withPollInterval(Duration.ofMillis(20))
                .startRelay()) {
            awaitNothingDue(owner == shop ? "/shop" : "/");
        }
        return drain(owner);
    }

    /** Asks for the tasks first, because rows move from there to the outbox. */
    private void awaitNothingDue(String chroot) {
        String owned = " WHERE chroot = '" + chroot + "'";
        String dueTasks = "SELECT due_at FROM baton_outbox_tasks" + owned + " AND due_at <= ";
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> database.rows(dueTasks + System.currentTimeMillis())
                                .isEmpty()
                        && database.rows("SELECT id FROM baton_outbox" + owned).isEmpty());
    }

    /** Takes all items, and returns each with its trace context. */
    private static List<String> drain(BatonClient owner) {
        List<String> values = new ArrayList<>();
        try (WorkQueue<String> queue = WorkQueue.on(owner, QUEUE, DataCodec.utf8())) {
            for (Optional<WorkItem<String>> item = queue.poll(); item.isPresent(); item = queue.poll()) {
                values.add((item.get().value() + " " + item.get().traceContext().orElse("")).strip());
                item.get().ack();
            }
        }
        return values;
    }
}
