package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.JdbcOutbox;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.EmbeddedBaton;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what depends on a database's behavior and on its driver. Each subclass provides a database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class DialectSuite {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final JdbcFence FENCE = JdbcFence.DEFAULT;

    private final Deque<AutoCloseable> ofSuite = new ArrayDeque<>();
    private final Deque<AutoCloseable> ofTest = new ArrayDeque<>();
    private Path directory;
    final AtomicInteger statements = new AtomicInteger();
    TestDatabase database;
    DataSource source;
    BatonClient client;
    String path;

    /** Starts the database and returns its URL. Aborts the test if the server is not installed. */
    abstract String startDatabase(Path dir) throws Exception;

    <T extends AutoCloseable> T closeAtEnd(T resource) {
        ofSuite.push(resource);
        return resource;
    }

    <T extends AutoCloseable> T closeAfterTest(T resource) {
        ofTest.push(resource);
        return resource;
    }

    @BeforeAll
    void rememberDirectory(@TempDir Path dir) {
        directory = dir;
    }

    /** Starts the database here, so that JUnit reports each test as not run if it is missing. */
    @BeforeEach
    void start() throws Exception {
        if (client == null) {
            database = new TestDatabase(startDatabase(directory));
            source = database.source();
            client = closeAtEnd(
                    BatonClient.connect(closeAtEnd(EmbeddedBaton.start()).connectString()));
            assertThat(client.awaitConnected(PATIENCE)).isTrue();
            FENCE.createTable(source);
            JdbcOutbox.on(client, source).createTables();
            database.execute("CREATE TABLE scratch (n INT)");
        }
        path = "/" + UUID.randomUUID();
    }

    @AfterEach
    void closeResourcesOfTest() throws Exception {
        while (!ofTest.isEmpty()) {
            ofTest.pop().close();
        }
    }

    @AfterAll
    void closeAll() throws Exception {
        for (AutoCloseable resource : ofSuite) {
            resource.close();
        }
    }

    LockHandle lock() throws InterruptedException {
        return closeAfterTest(Mutex.on(client, path).acquire(PATIENCE));
    }

    Connection begin(DataSource from) throws SQLException {
        Connection connection = closeAfterTest(from.getConnection());
        connection.setAutoCommit(false);
        return connection;
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Counts statements. Like the proxies of Spring and DBCP, it unwraps to itself, and its target can change. */
    Connection wrapper(Callable<Connection> target) {
        return proxy(Connection.class, (proxy, method, arguments) -> {
            if (method.getName().equals("unwrap") && ((Class<?>) arguments[0]).isInstance(proxy)) {
                return proxy;
            }
            if (method.getName().endsWith("Statement")) {
                statements.incrementAndGet();
            }
            try {
                return method.invoke(target.call(), arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(DialectSuite.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    boolean truncateCommits() {
        return true;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSuccessorCannotPassBetweenTheCheckAndTheCommit(int nesting) throws Exception {
        LockHandle former = lock();
        FENCE.takeOver(source, former);
        FENCE.prepareNested(source, former, nesting);
        Connection connection = begin(source);
        FENCE.raise(connection, former, nesting);
        execute(connection, "TRUNCATE TABLE scratch");

        statements.set(0);
        FENCE.checkBeforeCommit(wrapper(() -> connection), former, nesting);
        former.close();

        LockHandle successor = lock();
        assertThatThrownBy(() -> FENCE.withTimeout(Duration.ofSeconds(1)).takeOver(source, successor))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(SqlErrors.isTimeout(e)).as("%s", e).isTrue());
        assertThat(statements).hasValue(truncateCommits() ? 1 : 0);
    }

    @Test
    void theCheckRejectsAHolderWhoseSuccessorHasPassedAfterAnImplicitCommit() throws Exception {
        LockHandle former = lock();
        Connection connection = begin(source);
        FENCE.raise(connection, former);
        execute(connection, "TRUNCATE TABLE scratch");
        if (truncateCommits()) {
            // The holder does not notice that its znode is gone.
            client.delete(path + "/" + client.getChildren(path).names().get(0));
            FENCE.takeOver(source, lock());
        } else {
            former.close();
        }

        assertThatThrownBy(() -> FENCE.checkBeforeCommit(connection, former)).isInstanceOf(LockLostException.class);
    }

    /** The rollback has also undone the token, so a former holder may have written since. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCheckRejectsTheRestOfATransactionThatWasRolledBack(boolean hasOlderRow) throws Exception {
        if (!truncateCommits()) {
            return; // PostgreSQL refuses the rest itself
        }
        if (hasOlderRow) {
            try (LockHandle former = lock()) {
                FENCE.takeOver(source, former);
            }
        }
        LockHandle holder = lock();
        Connection connection = begin(source);
        FENCE.raise(connection, holder);
        connection.rollback(); // as after a deadlock

        assertThatThrownBy(() -> FENCE.checkBeforeCommit(connection, holder))
                .isInstanceOf(SQLTransactionRollbackException.class);
    }

    @Test
    void aConflictAtRepeatableReadIsRetried() throws Exception {
        database.execute("CREATE TABLE counter (id INT PRIMARY KEY, n INT)", "INSERT INTO counter VALUES (1, 0)");
        Connection connection = closeAfterTest(source.getConnection());
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        if (database.url().startsWith("jdbc:mariadb:")) {
            execute(connection, "SET innodb_snapshot_isolation = ON");
        }
        AtomicInteger attempts = new AtomicInteger();

        Table.inTransaction(connection, transaction -> {
            execute(transaction, "SELECT n FROM counter");
            if (attempts.incrementAndGet() == 1) {
                database.execute("UPDATE counter SET n = n + 1");
            }
            Object[] key = {1};
            Table.of("test").executeBatch(transaction, "UPDATE counter SET n = n + 1 WHERE id = ?", List.of(key, key));
        });

        assertThat(database.rows("SELECT n FROM counter")).containsExactly("3");
    }

    @Test
    void eachPhysicalConnectionIsAskedOnceForItsDatabase() throws Exception {
        AtomicReference<Connection> physical = new AtomicReference<>(begin(source));
        statements.set(0);
        DatabaseId id = DatabaseId.of(wrapper(physical::get));
        Connection wrapper = wrapper(physical::get);
        assertThat(DatabaseId.of(wrapper)).isEqualTo(id);
        assertThat(statements).hasValue(1);

        physical.set(begin(source));
        assertThat(DatabaseId.of(wrapper)).isEqualTo(id);
        assertThat(statements).hasValue(2);
        assertThat(DatabaseId.query(wrapper)).isEqualTo(id);
        assertThat(statements).hasValue(3);
        assertThat(database.rows("SELECT " + Dialect.of(wrapper).serverExpression()))
                .containsExactly(id.server());
    }
}
