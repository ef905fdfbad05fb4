package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.alibaba.druid.pool.DruidDataSource;
import dev.baton.bindings.jdbc.TestDatabase;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.bindings.jdbc.internal.databases.Table;
import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import dev.baton.testing.harness.DatabaseServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks each step of the fence on a database server, with leases that the test controls. The starter's
 * {@code DefaultFenceSuite} races real holders.
 */
@Tag("extended")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AdvisoryFenceSuite {
    static final Duration LONG = Duration.ofSeconds(60);
    static final Duration SHORT = Duration.ofSeconds(1);

    private final Map<String, Lease> holders = new ConcurrentHashMap<>();
    private final Deque<Connection> connections = new ArrayDeque<>();
    private Path directory;
    private AutoCloseable server;
    TestDatabase database;

    /** Another database on the same server. */
    TestDatabase other;

    String path;

    /** Waits for as long as it takes. */
    AdvisoryFence patient;

    /** Ends a session as soon as it is in the way. */
    AdvisoryFence impatient;

    abstract DatabaseServer startServer(Path dir) throws Exception;

    /** Returns the query for the number of sessions that wait for a lock. */
    abstract String countWaiters();

    /** Returns the query that selects this connection's number. */
    abstract String selectSession();

    /** Returns the statement that limits this session's statements to a fraction of a second. */
    abstract String limitStatements();

    /** Returns a query that takes a minute. */
    abstract String longQuery();

    /** Returns the query for the number of sessions that have been in their current state for two seconds. */
    abstract String countOldStates(String session);

    @BeforeAll
    void rememberDirectory(@TempDir Path dir) {
        directory = dir;
    }

    /** Starts the database here, so that JUnit reports each test as not run if it is missing. */
    @BeforeEach
    void start() throws Exception {
        if (server == null) {
            var started = startServer(directory);
            server = started;
            database = new TestDatabase(started.url());
            database.execute("CREATE TABLE scratch (n INT)", "CREATE DATABASE other");
            other = new TestDatabase(started.url().replaceFirst("/(shop|postgres)\\?", "/other?"));
        }
        path = "/" + UUID.randomUUID();
        patient = checked(new AdvisoryFence(() -> LONG, LONG.multipliedBy(2), true));
        impatient = checked(new AdvisoryFence(() -> Duration.ZERO, LONG, true));
    }

    AdvisoryFence checked(AdvisoryFence fence) throws SQLException {
        try (Connection connection = database.connect()) {
            fence.check(connection, () -> true);
        }
        return fence;
    }

    @AfterEach
    void closeConnections() throws SQLException {
        while (!connections.isEmpty()) {
            connections.pop().abort(Runnable::run);
        }
    }

    @AfterAll
    void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    Connection connect() throws SQLException {
        return connect(database);
    }

    Connection connect(TestDatabase to) throws SQLException {
        Connection connection = to.connect();
        connections.push(connection);
        return connection;
    }

    /** The new holder of a path. It does not notice its successor, as if its clock had stopped. */
    class Lease implements DistributedLease, ExclusiveHold {
        private final String serverPath;
        final AtomicInteger confirmations = new AtomicInteger();
        volatile boolean held = true;
        volatile Executable aroundConfirm = () -> {};

        Lease() {
            this(path);
        }

        Lease(String serverPath) {
            this.serverPath = serverPath;
            holders.put(serverPath, this);
        }

        @Override
        public boolean confirm() {
            confirmations.incrementAndGet();
            assertThat(catchThrowable(aroundConfirm::execute)).isNull();
            boolean holder = holders.get(serverPath) == this;
            assertThat(catchThrowable(aroundConfirm::execute)).isNull();
            return holder;
        }

        @Override
        public void requireHeld() {
            if (!held) {
                throw new LockLostException(new ErrorContext("lock", serverPath, 0), "the lease has run out");
            }
        }

        @Override
        public boolean isHeld() {
            return held;
        }

        @Override
        public Duration remainingLease() {
            return held ? LONG : Duration.ZERO;
        }

        @Override
        public String serverPath() {
            return serverPath;
        }

        @Override
        public long fencingToken() {
            return 1;
        }

        @Override
        public List<ExclusiveHold> exclusiveHolds() {
            return List.of(this);
        }

        @Override
        public Transaction fence(Transaction transaction) {
            throw new UnsupportedOperationException();
        }
    }

    record Open(Connection connection, AdvisoryFence.Share share) {
        /** Fails if the session has been ended. */
        void commit() throws SQLException {
            execute(connection, "INSERT INTO scratch VALUES (1)");
            connection.commit();
            share.release();
            connection.setAutoCommit(true);
        }
    }

    /** A connection that is not in auto-commit mode stands for a transaction in which the application has sent something. */
    static Open begin(AdvisoryFence fence, Connection connection, DistributedLease... leases) throws SQLException {
        Progress progress = new Progress(connection.getAutoCommit(), OptionalLong.empty());
        connection.setAutoCommit(false);
        return new Open(connection, fence.share(connection, List.of(leases), progress));
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    String sessionOf(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(selectSession())) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }

    static <T> FutureTask<T> inBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    boolean hasWaiter() throws SQLException {
        return !database.rows(countWaiters()).get(0).equals("0");
    }

    void awaitWaiter() {
        await().atMost(LONG).until(this::hasWaiter);
    }

    /** Runs an action before and after each call that reaches the database. */
    static Connection observed(Connection connection, Executable point) {
        return (Connection) observe(Connection.class, connection, point);
    }

    private static Object observe(Class<?> type, Object target, Executable point) {
        Set<String> calls = Set.of("execute", "executeQuery", "commit", "rollback", "setSavepoint");
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Executable around = calls.contains(method.getName()) ? point : () -> {};
            around.execute();
            try {
                Object result = method.invoke(target, arguments);
                around.execute();
                return result instanceof Statement ? observe(method.getReturnType(), result, point) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    /** Fails if any session has one of the path's locks. */
    void assertThatNoLockIsHeld() throws SQLException {
        DatabaseLocks locks = DatabaseLocks.of(connect(), false, true);
        // The server may take a moment to notice a closed connection.
        await().atMost(Duration.ofSeconds(10))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(locks.blockersOfPass(List.of(DatabaseLocks.keyOf(path))))
                        .isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPassWaitsForAFormerHolderDespiteTheTimeoutsOfTheDatabase(boolean autoCommit) throws Exception {
        Open former = begin(patient, connect(), new Lease());
        Connection connection = connect();
        execute(connection, limitStatements());
        connection.setAutoCommit(autoCommit);
        AtomicInteger points = new AtomicInteger();
        var successor = inBackground(() -> begin(patient, observed(connection, points::incrementAndGet), new Lease()));

        await().atMost(LONG).until(() -> successor.isDone() || points.get() > 40);
        assertThat(successor).isNotDone();
        former.commit();

        successor.get().commit();
        assertThatNoLockIsHeld();
    }

    @Test
    void aPassCountsOnlyForItsOwnDatabase() throws Exception {
        Open former = begin(patient, connect(), new Lease());
        Lease lease = new Lease();
        patient.pass(connect(other), List.of(lease), Progress.NONE);

        var successor = inBackground(() -> begin(patient, connect(), lease));

        awaitWaiter();
        former.commit();
        successor.get().commit();
    }

    @Test
    void aNestedCallPassesOnlyItsNewKeys() throws SQLException {
        Lease outer = new Lease();
        Open open = begin(impatient, connect(), outer);
        begin(impatient, connect(), outer, new Lease(path + "/inner")).commit();
        open.commit();
    }

    @Test
    void aLostLeaseTakesNoLock() throws SQLException {
        Lease lease = new Lease();
        Connection connection = connect();
        begin(patient, connection, lease).commit();
        lease.held = false;
        AtomicInteger points = new AtomicInteger();

        assertThatThrownBy(() -> begin(patient, observed(connection, points::incrementAndGet), lease))
                .isInstanceOf(LockLostException.class);

        assertThat(points).hasValue(0);
    }

    @Test
    void aLeaseThatRunsOutBeforeItsLockIsTakenIsRejected() throws SQLException {
        Lease lease = new Lease();
        Connection connection = connect();
        begin(patient, connection, lease).commit();

        assertThatThrownBy(() -> begin(patient, observed(connection, () -> lease.held = false), lease))
                .isInstanceOf(LockLostException.class);

        connection.rollback();
        assertThatNoLockIsHeld();
    }

    @Test
    void theEnsembleConfirmsOnlyWithoutAnEarlierReadingOfTheClock() throws SQLException {
        Lease lease = new Lease();
        begin(patient, connect(), lease).commit();
        assertThat(lease.confirmations).hasValue(0);

        begin(patient, connect(), new Lease()).commit();
        AdvisoryFence unchecked = new AdvisoryFence(() -> LONG, LONG, true);
        assertThatThrownBy(() -> begin(unchecked, connect(), lease)).hasMessageContaining("is stale");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSessionOfADeadHolderIsEnded(boolean autoCommit) throws SQLException {
        Open elsewhere = begin(patient, connect(other), new Lease());
        Open dead = begin(patient, connect(), new Lease());
        Connection connection = connect();
        connection.setAutoCommit(autoCommit);

        begin(impatient, connection, new Lease()).commit();

        assertThatThrownBy(dead::commit).isInstanceOf(SQLException.class);
        execute(elsewhere.connection(), "SELECT 1");
    }

    @Test
    void theDriversOtherWayOfSendingParametersWorksToo() throws SQLException {
        String option = database.dialect().equals("mysql") ? "useServerPrepStmts=true" : "preferQueryMode=simple";
        begin(patient, connect(), new Lease());
        AdvisoryFence unchecked = new AdvisoryFence(() -> Duration.ZERO, LONG, true);
        begin(unchecked, connect(new TestDatabase(database.url() + "&" + option)), new Lease())
                .commit();
        assertThatNoLockIsHeld();
    }

    @Test
    void aSessionIsEndedAfterHalfOfAShortTimeout() throws SQLException {
        begin(patient, connect(), new Lease());
        begin(new AdvisoryFence(() -> LONG, SHORT, true), connect(), new Lease())
                .commit();
    }

    @Test
    void aFenceThatEndsNoSessionNamesItAfterTheTimeout() throws SQLException {
        Connection connection = connect();
        String session = sessionOf(connection);
        Open former = begin(patient, connection, new Lease());

        assertThatThrownBy(() -> begin(new AdvisoryFence(() -> Duration.ZERO, SHORT, false), connect(), new Lease()))
                .isInstanceOf(SQLTimeoutException.class)
                .hasMessageContainingAll(" " + session + " (user", "ends no sessions");

        former.commit();
        assertThatNoLockIsHeld();
    }

    /** Begins a transaction, and returns once the database has shown it in one state for two seconds. */
    Open aged(Connection connection, Lease lease, boolean inQuery) throws SQLException {
        String session = sessionOf(connection);
        Open open = begin(patient, connection, lease);
        if (inQuery) {
            inBackground(() -> catchThrowable(() -> execute(connection, longQuery())));
        }
        await().atMost(LONG).until(() -> database.rows(countOldStates(session)).equals(List.of("1")));
        return open;
    }

    /** Makes one attempt, with a session timeout of two seconds. An interrupt ends the wait, as a job's timeout does. */
    Throwable passBriefly(Connection connection, Lease lease, boolean endsSessions) {
        AdvisoryFence fence = new AdvisoryFence(() -> Duration.ofSeconds(2), LONG, endsSessions);
        lease.aroundConfirm = Thread.currentThread()::interrupt;
        Throwable failure = catchThrowable(() -> fence.pass(connection, List.of(lease), Progress.NONE));
        boolean unused = Thread.interrupted();
        return failure;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSessionThatHasBeenIdleForASessionTimeoutIsEndedWithoutAWait(boolean autoCommit) throws SQLException {
        Open dead = aged(connect(), new Lease(), /* inQuery= */ false);
        Connection connection = connect();
        connection.setAutoCommit(autoCommit);

        passBriefly(connection, new Lease(), /* endsSessions= */ true);

        assertThatNoLockIsHeld();
        assertThatThrownBy(dead::commit).isInstanceOf(SQLException.class);
    }

    @Test
    void aFormerHolderInALongQueryIsNotEndedEarly() throws SQLException {
        Connection busy = connect();
        String session = sessionOf(busy);
        aged(busy, new Lease(), /* inQuery= */ true);

        assertThat(passBriefly(connect(), new Lease(), /* endsSessions= */ true))
                .hasMessageContaining("interrupted");

        assertThat(database.rows(countOldStates(session))).containsExactly("1");
        impatient.pass(connect(), List.of(new Lease()), Progress.NONE);
    }

    @Test
    void aFormerHolderThatHasJustSentAStatementIsNotEndedEarly() throws SQLException {
        Open former = aged(connect(), new Lease(), /* inQuery= */ false);
        Connection connection = connect();
        Lease lease = new Lease();

        Throwable failure =
                passBriefly(observed(connection, () -> execute(former.connection(), "SELECT 1")), lease, true);

        assertThat(failure).hasMessageContaining("interrupted");
        former.commit();
    }

    @Test
    void anIdleHolderIsEndedNeitherByItsPredecessorNorByAFenceThatEndsNoSessions() throws SQLException {
        Lease replaced = new Lease();
        Open rightful = aged(connect(), new Lease(), /* inQuery= */ false);

        assertThat(passBriefly(connect(), replaced, /* endsSessions= */ true)).isInstanceOf(LockLostException.class);
        assertThat(passBriefly(connect(), new Lease(), /* endsSessions= */ false))
                .hasMessageContaining("interrupted");

        rightful.commit();
    }

    @Test
    void anIdleHolderIsNotEndedByAPredecessorThatTheEnsembleHasConfirmedBefore() throws Exception {
        Connection pooled = connect();
        Open first = begin(patient, pooled, new Lease());
        Lease paused = new Lease();
        List<Open> rightful = new ArrayList<>();
        AtomicInteger points = new AtomicInteger();
        paused.aroundConfirm = () -> {
            if (points.incrementAndGet() == 2) { // after the answer
                first.commit();
                rightful.add(aged(pooled, new Lease(), /* inQuery= */ false));
            }
        };
        AdvisoryFence fence = new AdvisoryFence(() -> Duration.ofSeconds(2), LONG, true);

        assertThatThrownBy(() -> fence.pass(connect(), List.of(paused), Progress.NONE))
                .isInstanceOf(LockLostException.class);

        rightful.get(0).commit();
    }

    /** Replaces each statement of a connection that has a text with a failure. */
    static Connection failing(Connection connection, String text, SQLException failure) {
        return (Connection) Proxy.newProxyInstance(
                AdvisoryFenceSuite.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")
                            && arguments[0].toString().contains(text)) {
                        throw failure;
                    }
                    try {
                        return method.invoke(connection, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void aMereWaiterIsSpared() throws Exception {
        begin(patient, connect(), new Lease());
        Connection waiting = connect();
        Lease replaced = new Lease();
        var waiter = inBackground(() -> catchThrowable(() -> patient.pass(waiting, List.of(replaced), Progress.NONE)));
        awaitWaiter();

        impatient.pass(connect(), List.of(new Lease()), Progress.NONE);

        assertThat(waiter.get()).isNull();
        execute(waiting, "SELECT 1");
    }

    /** The rightful holder uses the very session that the paused one has listed, as it would with a pool. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRightfulHolderIsNeverEndedWhereverItsPredecessorPauses(boolean autoCommit) throws Exception {
        int point = 1;
        while (pauseWhileEnding(point, autoCommit)) {
            point++;
        }
        assertThat(point)
                .as("points in the listing, the confirmation and the ending")
                .isGreaterThan(12);
    }

    private boolean pauseWhileEnding(int point, boolean autoCommit) throws SQLException {
        closeConnections();
        path = "/" + UUID.randomUUID();
        Connection pooled = connect();
        Open first = begin(patient, pooled, new Lease());
        AtomicInteger passed = new AtomicInteger();
        List<Open> rightful = new ArrayList<>();
        Executable pause = () -> {
            if (passed.incrementAndGet() == point) {
                boolean ended = catchThrowable(first::commit) != null;
                rightful.add(begin(impatient, ended ? connect() : pooled, new Lease()));
            }
        };
        Lease paused = new Lease();
        paused.aroundConfirm = pause;
        Connection connection = connect();
        connection.setAutoCommit(autoCommit);

        Throwable failure =
                catchThrowable(() -> impatient.pass(observed(connection, pause), List.of(paused), Progress.NONE));

        if (passed.get() < point) {
            assertThat(failure).isNull();
            return false;
        }
        assertThat(rightful).as("at point %d: %s", point, failure).hasSize(1);
        assertThat(catchThrowable(rightful.get(0)::commit))
                .as("at point %d", point)
                .isNull();
        return true;
    }

    @Test
    void aFormerHolderThatPausesInTheFenceDoesNotBlockItsSuccessor() throws SQLException {
        for (int point = 1; ; point++) {
            int at = point;
            AtomicInteger passed = new AtomicInteger();
            Lease former = new Lease();
            Lease successor = new Lease();
            patient.pass(connect(), List.of(successor), Progress.NONE);
            Connection connection = connect();
            connection.setAutoCommit(false);
            List<Open> begun = new ArrayList<>();
            Executable pause = () -> {
                if (passed.incrementAndGet() == at) {
                    begun.add(begin(impatient, connect(), successor));
                    begun.get(0).commit();
                }
            };
            Throwable failure = catchThrowable(() -> begin(patient, observed(connection, pause), former));
            if (passed.get() < point) {
                assertThat(point)
                        .as("points in the identification, the pass and the share")
                        .isGreaterThan(4);
                return;
            }
            assertThat(begun).as("at point %d: %s", point, failure).hasSize(1);
            connection.abort(Runnable::run);
        }
    }

    @Test
    void noLockIsLeftWhereverACallFails() throws SQLException {
        for (int point = 1; ; point++) {
            int at = point;
            AtomicInteger passed = new AtomicInteger();
            Open dead = begin(patient, connect(), new Lease());
            Connection connection = connect();
            Executable fail = () -> {
                if (passed.incrementAndGet() == at) {
                    throw new SQLException("injected");
                }
            };
            Throwable unused = catchThrowable(() -> {
                Open open = begin(impatient, observed(connection, fail), new Lease());
                connection.rollback();
                open.share().release();
            });
            if (!connection.isClosed() && !connection.getAutoCommit()) {
                connection.rollback();
            }
            dead.connection().abort(Runnable::run);
            assertThatNoLockIsHeld();
            closeConnections();
            if (passed.get() < point) {
                assertThat(point).isGreaterThan(12);
                return;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptEndsTheWaitAndNamesTheBlocker(boolean virtual) throws Exception {
        Connection blocker = connect();
        String session = sessionOf(blocker);
        Open former = begin(patient, blocker, new Lease());
        Connection connection = connect();
        FutureTask<Boolean> successor = new FutureTask<>(() -> {
            assertThatThrownBy(() -> begin(patient, connection, new Lease()))
                    .hasMessageContainingAll("interrupted", " " + session + " (user");
            return Thread.interrupted();
        });
        Thread thread = (virtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(successor);
        awaitWaiter();

        thread.interrupt();

        assertThat(successor.get()).as("still interrupted").isTrue();
        former.commit();
        assertThatNoLockIsHeld();
    }

    @Test
    void threadsThatBeginTogetherUnderOneLeaseDoNotWaitForEachOther() throws Exception {
        Lease lease = new Lease();
        List<FutureTask<Open>> threads = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            Connection connection = connect();
            threads.add(new FutureTask<>(() -> begin(impatient, connection, lease)));
        }
        threads.forEach(task -> new Thread(task).start());
        for (FutureTask<Open> thread : threads) {
            thread.get();
        }
        for (FutureTask<Open> thread : threads) {
            thread.get().commit();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPassLeavesNoExclusiveLock(boolean empty) throws Exception {
        Open former = begin(patient, connect(), new Lease());
        Lease lease = new Lease();
        Connection connection = connect();
        connection.setAutoCommit(empty);
        var late = inBackground(() -> begin(patient, connection, lease));
        awaitWaiter();
        former.commit();
        Open open = late.get();

        begin(patient, connect(), lease).commit();
        open.commit();
    }

    /** On PostgreSQL, the first attempt of each takes the shared lock although its pass fails. */
    @Test
    void twoWaitersDoNotBlockEachOther() throws Exception {
        Open former = begin(patient, connect(), new Lease());
        Lease lease = new Lease();
        Lease twin = new Lease(path) {
            @Override
            public boolean confirm() {
                return true;
            }
        };
        holders.put(path, lease);
        List<FutureTask<Boolean>> waiters = new ArrayList<>();
        for (Lease one : List.of(lease, twin)) {
            Connection connection = connect();
            waiters.add(inBackground(() -> {
                begin(patient, connection, one).commit();
                return true;
            }));
        }
        await().atMost(LONG).until(() -> database.rows(countWaiters()).equals(List.of("2")));

        former.commit();

        for (FutureTask<Boolean> waiter : waiters) {
            assertThat(waiter.get(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    void anEmptyTransactionSeesWhatItHasWaitedFor(int isolation) throws Exception {
        database.execute("DELETE FROM scratch");
        Open former = begin(patient, connect(), new Lease());
        Connection connection = connect();
        connection.setTransactionIsolation(isolation);
        var successor = inBackground(() -> begin(patient, connection, new Lease()));
        awaitWaiter();
        former.commit();
        successor.get();

        assertThat(Table.of("test").query(connection, "SELECT n FROM scratch", row -> row.getInt(1)))
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    void aTransactionThatHasReadFailsOnlyIfItCannotSeeWhatItHasWaitedFor(int isolation) throws Exception {
        Connection connection = connect();
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
        Progress hasRead = new Progress(false, OptionalLong.of(System.nanoTime()));
        execute(connection, "SELECT n FROM scratch");
        patient.pass(connection, List.of(new Lease()), hasRead);
        Open former = begin(patient, connect(), new Lease());
        var successor =
                inBackground(() -> catchThrowable(() -> patient.share(connection, List.of(new Lease()), hasRead)));
        awaitWaiter();

        former.commit();

        assertThat(successor.get() instanceof SQLTransientException)
                .isEqualTo(isolation == Connection.TRANSACTION_REPEATABLE_READ);
    }

    @Test
    void aTransactionDoesNotWaitForItsOwnShareOfAnEarlierLease() throws SQLException {
        Connection connection = connect();
        Open earlier = begin(patient, connection, new Lease());
        begin(new AdvisoryFence(() -> LONG, SHORT, true), connection, new Lease())
                .commit();
        earlier.share().release();
        assertThatNoLockIsHeld();
    }

    @Test
    void aThousandKeysFitIntoOneCall() throws SQLException {
        Lease[] leases =
                IntStream.range(0, 1_000).mapToObj(i -> new Lease(path + i)).toArray(Lease[]::new);
        begin(patient, connect(), new Lease(path + 999));
        leases[999] = new Lease(path + 999);
        begin(impatient, connect(), leases).commit();
    }

    @Test
    void druidsWallAcceptsTheStatements() throws SQLException {
        try (DruidDataSource pool = new DruidDataSource()) {
            pool.setUrl(database.url());
            pool.setFilters("wall");
            Open former = begin(patient, connect(), new Lease());
            try (Connection connection = pool.getConnection()) {
                AdvisoryFence fence = new AdvisoryFence(() -> Duration.ZERO, SHORT, true);
                Lease lease = new Lease();
                if (database.dialect().equals("mysql")) {
                    // The wall allows no KILL in any form, unless it is configured to.
                    assertThatThrownBy(() -> fence.pass(connection, List.of(lease), Progress.NONE))
                            .hasMessageContainingAll("could not end it", "MySqlKillStatement not allow");
                    former.commit();
                }
                begin(fence, connection, lease).commit();
                begin(fence, connection, new Lease()).commit();
                connection.setAutoCommit(false);
                begin(fence, connection, new Lease()).commit();
                assertThat(connection.isClosed()).isFalse();
            }
            assertThatNoLockIsHeld();
        }
    }
}
