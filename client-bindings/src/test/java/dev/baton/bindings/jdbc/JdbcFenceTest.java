package dev.baton.bindings.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the fence with each kind of lease. The starter's {@code FenceSuite} covers races and the other databases. */
@Timeout(120)
class JdbcFenceTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final JdbcFence FENCE = JdbcFence.DEFAULT;

    @TempDir
    private static Path directory;

    private static BatonServer server;

    private final JdbcDataSource database = new JdbcDataSource();
    private final String root = "/" + UUID.randomUUID();
    private final List<BatonClient> clients = new ArrayList<>();

    @BeforeAll
    static void startServer() {
        startServerOn(0);
    }

    private static void startServerOn(int port) {
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(directory)
                .withClientPort(port)
                .with(OptionTable.FORCE_SYNC, false)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1"));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void createTable() throws SQLException {
        database.setURL("jdbc:h2:mem:" + root + ";DB_CLOSE_DELAY=-1");
        FENCE.createTable(database);
    }

    @AfterEach
    void close() throws SQLException {
        clients.forEach(BatonClient::close);
        execute("SHUTDOWN");
    }

    enum Kind {
        MUTEX,
        WRITE_LOCK,
        COHORT_LOCK,
        MULTI_LOCK,
        LEADERSHIP,
        PARTITION,
        JOB_RUN,
        QUEUE_ITEM
    }

    private DistributedLease acquire(Kind kind, BatonClient client) throws Exception {
        CompletableFuture<DistributedLease> lease = new CompletableFuture<>();
        switch (kind) {
            case MUTEX -> lease.complete(Mutex.on(client, root).acquire(PATIENCE));
            case WRITE_LOCK ->
                lease.complete(
                        DistributedReadWriteLock.on(client, root).writeLock().acquire(PATIENCE));
            case COHORT_LOCK ->
                lease.complete(CohortLock.of(Mutex.on(client, root), 3).acquire(PATIENCE));
            case MULTI_LOCK ->
                lease.complete(MultiLock.of(List.of(Mutex.on(client, root + "/a"), Mutex.on(client, root + "/b")))
                        .acquire(PATIENCE));
            case LEADERSHIP -> LeaderLatch.on(client, root).start().elected().thenAccept(lease::complete);
            case PARTITION ->
                PartitionAssigner.join(
                        client,
                        root,
                        List.of("only"),
                        PartitionAssignerOptions.of("member-" + clients.size()),
                        completing(lease));
            case JOB_RUN ->
                DistributedScheduler.on(client, root, "instance").schedule("job", Duration.ofSeconds(1), run -> {
                    lease.complete(run);
                    new CountDownLatch(1).await(); // block until the run is cancelled
                });
            case QUEUE_ITEM -> {
                WorkQueue<String> queue = WorkQueue.on(client, root, DataCodec.utf8());
                if (queue.size() == 0) {
                    queue.put("item");
                }
                lease.complete(queue.take(PATIENCE));
            }
        }
        return lease.get();
    }

    private static PartitionListener completing(CompletableFuture<DistributedLease> lease) {
        return new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {
                lease.complete(partition);
            }

            @Override
            public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    @ParameterizedTest
    @EnumSource
    void rejectsAFormerHolder(Kind kind) throws Exception {
        BatonClient first = connect("");
        DistributedLease former = acquire(kind, first);
        raise(former);
        raise(former);
        server.expireSession(first.sessionId());
        first.close(); // otherwise its recipes would compete again in a new session

        DistributedLease current = acquire(kind, connect(""));
        raise(current);

        assertThat(tokens()).hasSize(kind == Kind.MULTI_LOCK ? 2 : 1);
        assertThatThrownBy(() -> raise(former))
                .isInstanceOf(LockLostException.class)
                .hasMessageContainingAll(root, "is stale", "has the newer token", "acquire it again");
    }

    @ParameterizedTest
    @EnumSource
    void acceptsAHolderWhileTheServerRestarts(Kind kind) throws Exception {
        BatonClient client = connect("");
        DistributedLease lease = acquire(kind, client);
        raise(lease);
        FutureTask<Void> withoutRow = new FutureTask<>(() -> {
            raise(lease);
            return null;
        });

        int port = server.clientPort();
        server.close();
        try {
            await().atMost(PATIENCE).until(() -> !client.state().isConnected());
            raise(lease);
            execute("DELETE FROM baton_fence"); // the next transaction has to ask the ensemble
            new Thread(withoutRow).start();
        } finally {
            startServerOn(port);
        }

        withoutRow.get();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    @Tag("extended")
    void waitsForTheEnsembleUntilTheLeaseEnds(int operationTimeoutSeconds) throws Exception {
        int port = server.clientPort();
        try (BatonClient client = BatonClient.connect(ClientOptions.of("127.0.0.1:" + port)
                .withSessionTimeout(Duration.ofSeconds(6))
                .withOperationTimeout(Duration.ofSeconds(operationTimeoutSeconds)))) {
            DistributedLease lease = acquire(Kind.MUTEX, client);
            server.close();
            try {
                assertTimeout(
                        Duration.ofSeconds(30),
                        () -> assertThatThrownBy(() -> raise(lease)).isInstanceOf(LockLostException.class));
            } finally {
                startServerOn(port);
            }
        }
    }

    @Test
    void eachPartOfAMultiLockSharesItsRowWithTheSingleLock() throws Exception {
        BatonClient client = connect("");
        MultiLockHandle both = (MultiLockHandle) acquire(Kind.MULTI_LOCK, client);
        raise(both);
        assertThat(tokens())
                .isEqualTo(Map.of(
                        root + "/a", both.fencingToken(root + "/a"), root + "/b", both.fencingToken(root + "/b")));
        both.release();

        raise(Mutex.on(client, root + "/b").acquire(PATIENCE));

        assertThatThrownBy(() -> raise(both)).isInstanceOf(LockLostException.class);
    }

    @Test
    void theKeyIsThePathOnTheServer() throws Exception {
        BatonClient plain = connect("");
        try (LockHandle lock = Mutex.on(plain, root + "/app/lock").acquire(PATIENCE)) {
            raise(lock);
        }
        try (LockHandle lock =
                Mutex.on(connect(root).namespace("/app"), "/lock").acquire(PATIENCE)) {
            raise(lock);
            assertThat(tokens()).isEqualTo(Map.of(root + "/app/lock", lock.fencingToken()));
        }
    }

    @Test
    void rejectsLeasesThatAreNotExclusive() throws Exception {
        BatonClient client = connect("");
        DistributedReadWriteLock downgraded = DistributedReadWriteLock.on(client, root + "/downgraded");
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, root + "/permits", 3);
        DistributedReadWriteLock shared = DistributedReadWriteLock.on(client, root + "/shared");
        for (DistributedLease lease : List.of(
                shared.readLock().acquire(PATIENCE),
                downgraded.downgrade(downgraded.writeLock().acquire(PATIENCE)),
                semaphore.acquire(PATIENCE),
                semaphore.acquire(2, PATIENCE),
                MultiLock.of(List.of(Mutex.on(client, root + "/mutex"), shared.readLock()))
                        .acquire(PATIENCE))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> raise(lease))
                    .withMessageContainingAll(root, "read lock or a semaphore permit", "Use a mutex");
        }
    }

    @Test
    void rejectsAFormerHolderWhoseSuccessorsStoreNoNewerToken() throws Exception {
        BatonClient client = connect("");
        CohortLock cohort = CohortLock.of(Mutex.on(client, root + "/cohort"), 3);
        LockHandle member = cohort.acquire(PATIENCE);
        CompletableFuture<LockHandle> next = cohort.acquireAsync(PATIENCE);
        raise(member);
        member.release();
        raise(next.join());

        DistributedReadWriteLock shared = DistributedReadWriteLock.on(client, root + "/shared");
        LockHandle writer = shared.writeLock().acquire(PATIENCE);
        raise(writer);
        assertThat(shared.downgrade(writer).isHeld()).isTrue();

        assertThat(List.of(member, writer))
                .allSatisfy(former -> assertThatThrownBy(() -> raise(former)).isInstanceOf(LockLostException.class));
    }

    @Test
    void rejectsAConnectionInAutoCommitMode() throws Exception {
        DistributedLease lock = acquire(Kind.MUTEX, connect(""));
        try (Connection connection = database.getConnection()) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> FENCE.raise(connection, lock))
                    .withMessageContaining("setAutoCommit(false)");
        }
    }

    @Test
    void aFormerHolderThatResumesAfterItsRowWasRemovedIsRejected() throws Exception {
        BatonClient client = connect("");
        LockHandle former = Mutex.on(client, root).acquire(PATIENCE);
        raise(former);
        connect("").delete(former.participantPath());
        try (LockHandle next = Mutex.on(connect(""), root).acquire(PATIENCE)) {
            raise(next);
        }
        execute("DELETE FROM baton_fence");
        assertThat(tokens()).isEmpty();

        assertThatThrownBy(() -> raise(former))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("its znode no longer exists");
    }

    @Test
    void aLeaderWithAnOldTokenContinuesAfterAllRowsWereRemoved() throws Exception {
        BatonClient client = connect("");
        Leadership leader = (Leadership) acquire(Kind.LEADERSHIP, client);
        raise(leader);
        raise(Mutex.on(client, root + "-newer").acquire(PATIENCE));
        execute("DELETE FROM baton_fence");

        raise(leader);

        assertThat(tokens()).isEqualTo(Map.of(root, leader.fencingToken()));
    }

    @Test
    void removesAllOldRowsAndKeepsRecentOnes() throws Exception {
        raise(acquire(Kind.MUTEX, connect("")));
        execute("INSERT INTO baton_fence SELECT x, 0, x, 1, 1 FROM SYSTEM_RANGE(1, 1100)");

        FENCE.removeUnused(database, Duration.ofHours(1));
        FENCE.removeUnused(database, ChronoUnit.FOREVER.getDuration());

        assertThat(tokens()).containsOnlyKeys(root);
    }

    @Test
    void rejectsAnAgeAtWhichATransactionMayStillWaitForTheRow() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FENCE.removeUnused(database, Duration.ZERO))
                .withMessageContaining("it must be at least 2m");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FENCE.withTimeout(Duration.ofHours(1)).removeUnused(database, Duration.ofHours(1)));
    }

    @Test
    void negativeNestingLevelsAreRejected() throws Exception {
        DistributedLease lease = acquire(Kind.MUTEX, connect(""));

        assertThatIllegalArgumentException().isThrownBy(() -> FENCE.prepareNested(database, lease, -1));
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            assertThatIllegalArgumentException().isThrownBy(() -> FENCE.raise(connection, lease, -1));
        }
    }

    @Test
    void recognizesARebuiltEnsembleAndNamesARemedyThatWorks() throws Exception {
        DistributedLease lock = acquire(Kind.MUTEX, connect(""));
        raise(lock);
        execute("UPDATE baton_fence SET token = 4000000000000"); // a token from a previous ensemble

        assertThatThrownBy(() -> raise(lock))
                .isInstanceOf(TokensRestartedException.class)
                .hasMessageContainingAll(root, "4000000000000", "rebuilt", "DELETE FROM baton_fence");

        execute("DELETE FROM baton_fence");
        raise(lock);
    }

    @Test
    void usesAnotherTable() throws Exception {
        execute("CREATE SCHEMA shop");
        JdbcFence other = FENCE.withTable("shop.fences");
        other.createTable(database);
        other.createTable(database);
        other.takeOver(database, acquire(Kind.MUTEX, connect("")));

        assertThat(tokens()).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> FENCE.withTable("a; DROP TABLE b"));
    }

    @Test
    void theDocumentedExampleWorks() throws Exception {
        execute("CREATE TABLE stock (item VARCHAR, quantity INT) AS VALUES ('tea', 1)");
        BatonClient client = connect("");
        assertThat(sell(client, database)).isTrue();
        assertThat(sell(client, database)).isFalse();
    }

    // tag::page[]
    static boolean sell(BatonClient client, DataSource database) throws SQLException, InterruptedException {
        try (LockHandle lock = Mutex.on(client, "/locks/tea").acquire(Duration.ofSeconds(10));
                Connection connection = database.getConnection();
                var sql = connection.createStatement()) {
            connection.setAutoCommit(false);
            try {
                JdbcFence.DEFAULT.raise(connection, lock); // before the first read
                ResultSet tea = sql.executeQuery("select quantity from stock where item = 'tea'");
                boolean available = tea.next() && tea.getInt(1) > 0;
                if (available) {
                    sql.executeUpdate("update stock set quantity = quantity - 1 where item = 'tea'");
                }
                JdbcFence.DEFAULT.checkBeforeCommit(connection, lock);
                connection.commit();
                return available;
            } finally {
                connection.rollback(); // has no effect after the commit
            }
        }
    }
    // end::page[]

    private BatonClient connect(String chroot) {
        BatonClient client = BatonClient.connect(server.connectString() + chroot);
        clients.add(client);
        return client;
    }

    private void raise(DistributedLease lease) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            FENCE.raise(connection, lease);
            connection.commit();
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute(sql);
        }
    }

    private Map<String, Long> tokens() throws SQLException {
        Map<String, Long> tokens = new TreeMap<>();
        try (Connection connection = database.getConnection()) {
            ResultSet rows = connection.createStatement().executeQuery("SELECT recipe_path, token FROM baton_fence");
            while (rows.next()) {
                tokens.put(rows.getString(1), rows.getLong(2));
            }
        }
        return tokens;
    }
}
