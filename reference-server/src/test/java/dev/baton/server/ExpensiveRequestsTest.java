package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.server.main.BatonServerMain;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.CheckWatches;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.GetAllChildrenNumber;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.GetEphemerals;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.Reconfig;
import dev.baton.wire.op.RemoveWatches;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.SetWatches2;
import dev.baton.wire.op.Sync;
import dev.baton.wire.op.WhoAmI;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the most expensive form of each operation to a server process with a heap of 256 MiB. The server must survive,
 * and the writes of another client must never wait longer than a tick.
 */
@Tag("extended")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated("A new process briefly inherits every socket, which keeps other tests from reusing their ports.")
class ExpensiveRequestsTest {
    private static final Duration TICK = Duration.ofSeconds(2);
    private static final String MEGABYTE = "x".repeat(1_000_000);
    private static final String DEEP_PATH = "/x".repeat(500_000);
    private static final int LONG_NAMES = 17;

    /** The number of connections, nearly as many as {@code maxClientCnxns} allows by default. */
    private static final int MANY = 50;

    /**
     * A long ACL in which only the last entry grants anything to this test's clients, and all other ids have the same
     * hash code.
     */
    private static final List<Acl> LONG_ACL = listOf(
            16_384, i -> new Acl(Perms.ALL, i < 16_383 ? new AclId("digest", colliding(i) + ":x") : AclId.ANYONE));

    /**
     * @param requests what one client sends while it reads the replies
     * @param silentCount the number of further connections that send the same and read nothing
     */
    private record Attack(List<OpRequest> requests, int silentCount) {}

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Process server;
    private Path log;
    private int port;

    /** The longest acceptable wait for a write: a tick, or more on a host that is slow to create the test's znodes. */
    private Duration waitMax;

    /** The scheduler statistics of the server's event loop thread, available only on Linux. */
    private Optional<Path> schedulerStats = Optional.empty();

    @BeforeAll
    void startServer(@TempDir Path dir) throws IOException {
        try (PortReservation reserved = PortReservation.open()) {
            port = reserved.port();
            Path config = Files.writeString(
                    dir.resolve("zoo.cfg"), """
                    dataDir=%s
                    clientPort=%d
                    clientPortAddress=127.0.0.1
                    tickTime=%d
                    maxClientCnxns=0
                    extendedTypesEnabled=true
                    admin.enableServer=false
                    forceSync=no
                    """.formatted(dir.resolve("data"), port, TICK.toMillis()));
            log = dir.resolve("log");
            server = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-cp",
                            System.getProperty("java.class.path"),
                            BatonServerMain.class.getName(),
                            config.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            RawClient.awaitSession(port).close();
        }
        Path tasks = Path.of("/proc", String.valueOf(server.pid()), "task");
        if (Files.isDirectory(tasks)) {
            try (Stream<Path> all = Files.list(tasks)) {
                schedulerStats = all.filter(ExpensiveRequestsTest::isEventLoop)
                        .map(task -> task.resolve("schedstat"))
                        .filter(Files::exists)
                        .findFirst();
            }
        }
        try (RawClient client = RawClient.session(port)) {
            long begin = serverNanos();
            createZnodes(client);
            Duration baseline = Duration.ofNanos(serverNanos() - begin);
            waitMax = Collections.max(List.of(TICK, baseline.multipliedBy(2)));
        }
    }

    private static boolean isEventLoop(Path task) {
        try {
            return Files.readString(task.resolve("comm")).startsWith("baton-node");
        } catch (IOException exited) {
            return false;
        }
    }

    /**
     * Returns a clock that excludes the time that the server's event loop spends waiting for a CPU, so that a busy
     * build machine does not fail the test.
     */
    private long serverNanos() throws IOException {
        long queued = schedulerStats.isEmpty()
                ? 0
                : Long.parseLong(Files.readString(schedulerStats.get()).split(" ", -1)[1]);
        return System.nanoTime() - queued;
    }

    private static void createZnodes(RawClient client) throws IOException {
        List<OpRequest> writes = new ArrayList<>(List.of(
                create("/witness", 0),
                create("/long", 0),
                create("/" + MEGABYTE, 0),
                new Create.Request("/wide", new byte[1_000_000], Acl.OPEN, 0),
                new Create.Request("/acl", null, LONG_ACL, 0)));
        writes.addAll(listOf(LONG_NAMES, i -> create("/long/" + i + MEGABYTE, 0)));
        writes.addAll(listOf(4, batch -> multi(15_000, i -> create("/wide/" + batch + "-" + i, 0))));
        for (OpRequest write : writes) {
            assertThat(client.call(write).header().err()).isZero();
        }
    }

    @AfterAll
    void stopServer() throws InterruptedException {
        threads.shutdownNow();
        server.destroyForcibly().waitFor();
    }

    static Stream<OpCode> operations() {
        return Arrays.stream(OpCode.values()).filter(op -> op.spec().topLevel());
    }

    /**
     * Returns the most expensive use of an operation. The switch has no default branch, so that a new operation does
     * not compile until it is covered here.
     */
    private static Attack attackWith(OpCode op) {
        int sequential = CreateMode.PERSISTENT_SEQUENTIAL.flag();
        return switch (op) {
            case CREATE -> repeat(2, new Create.Request("/wide/n", null, LONG_ACL, sequential), 8);
            case CREATE2 -> repeat(2, new Create2.Request("/wide/n", null, LONG_ACL, sequential), 2);
            case CREATE_CONTAINER ->
                repeat(2, new CreateContainer.Request("/wide/c", null, LONG_ACL, CreateMode.CONTAINER.flag()), 2);
            case CREATE_TTL ->
                repeat(
                        2,
                        new CreateTtl.Request("/wide/t", null, LONG_ACL, CreateMode.PERSISTENT_WITH_TTL.flag(), 1),
                        2);
            case DELETE -> repeat(5, new Delete.Request(DEEP_PATH, -1), 4);
            case CHECK -> repeat(5, new Check.Request(DEEP_PATH, -1), 4);
            case SET_DATA -> repeat(6, new SetData.Request("/wide", new byte[1_000_000], -1), MANY);
            case SET_ACL -> repeat(2, new SetAcl.Request("/acl", LONG_ACL, -1), 4);
            case MULTI ->
                repeat(
                        1,
                        multi(
                                16_000,
                                i -> i < 8_000
                                        ? create("/wide/" + colliding(i), CreateMode.EPHEMERAL.flag())
                                        : new Delete.Request("/wide/" + colliding(i - 8_000), -1)),
                        MANY);
            case RECONFIG -> repeat(2, new Reconfig.Request("1,".repeat(500_000), null, null, -1), 2);
            case CLOSE_SESSION -> withEphemerals(List.of(new CloseSession.Request()));
            case GET_EPHEMERALS -> withEphemerals(Collections.nCopies(3, new GetEphemerals.Request("/")));
            case EXISTS -> new Attack(listOf(60, i -> new Exists.Request("/" + i + MEGABYTE, true)), 0);
            case ADD_WATCH -> new Attack(listOf(60, i -> new AddWatch.Request("/" + i + DEEP_PATH, 1)), 0);
            case GET_DATA -> repeat(100, new GetData.Request("/wide", true), MANY);
            case GET_ACL -> repeat(30, new GetAcl.Request("/acl"), MANY);
            case GET_CHILDREN -> repeat(3, new GetChildren.Request("/long", true), MANY);
            case GET_CHILDREN2 -> repeat(30, new GetChildren2.Request("/wide", true), MANY);
            case GET_ALL_CHILDREN_NUMBER -> repeat(200, new GetAllChildrenNumber.Request("/wide"), MANY);
            case MULTI_READ ->
                new Attack(
                        List.of(
                                multiRead(15, new GetData.Request("/wide", false)),
                                multiRead(2_000, new GetData.Request("/wide", false)),
                                multiRead(50_000, new GetData.Request("/acl", false)),
                                multiRead(50_000, new GetChildren.Request("/wide", false))),
                        MANY);
            case SET_WATCHES ->
                repeat(2, new SetWatches.Request(0, List.of(), listOf(38_000, i -> "/" + colliding(i)), List.of()), 8);
            case SET_WATCHES2 -> {
                // Each of these paths is answered with an event that is six times its size.
                List<String> changed = Collections.nCopies(200_000, "/");
                yield repeat(2, new SetWatches2.Request(-1, changed, List.of(), List.of(), List.of(), List.of()), 20);
            }
            case CHECK_WATCHES -> repeat(5, new CheckWatches.Request(DEEP_PATH, 3), 4);
            case REMOVE_WATCHES -> repeat(5, new RemoveWatches.Request(DEEP_PATH, 3), 4);
            case SYNC -> repeat(6, new Sync.Request("/" + MEGABYTE), MANY);
            case PING -> repeat(20_000, new Ping.Request(), 8);
            case AUTH -> new Attack(listOf(40, i -> digest(i + MEGABYTE)), 4);
            case SASL -> repeat(5, new Sasl.Request(new byte[1_000_000]), 4);
            case WHO_AM_I ->
                new Attack(
                        Stream.<OpRequest>concat(
                                        Stream.of(digest("u".repeat(16_000))),
                                        Collections.nCopies(1_000, new WhoAmI.Request()).stream())
                                .toList(),
                        MANY);
            case CREATE_SESSION, DELETE_CONTAINER -> throw new IllegalArgumentException("clients cannot send " + op);
        };
    }

    /** Begins with ephemeral znodes that are small in the tree, but whose paths would fill the heap. */
    private static Attack withEphemerals(List<OpRequest> last) {
        List<OpRequest> requests = new ArrayList<>(
                Collections.nCopies(150, create("/" + MEGABYTE + "/e", CreateMode.EPHEMERAL_SEQUENTIAL.flag())));
        requests.addAll(last);
        return new Attack(requests, 0);
    }

    @ParameterizedTest
    @MethodSource("operations")
    void theServerSurvivesAndKeepsServingOthers(OpCode op) throws Exception {
        assertHarmless(attackWith(op));
    }

    @Test
    void quotaStatisticsThatAreCountedAgainAndAgain() throws IOException {
        String statistics = "/zookeeper/quota/wide/zookeeper_stats";
        List<OpRequest> requests = new ArrayList<>(List.of(create("/zookeeper/quota/wide", 0)));
        requests.addAll(Collections.nCopies(
                1_000, multi(8, i -> i % 2 == 0 ? create(statistics, 0) : new Delete.Request(statistics, -1))));
        assertHarmless(new Attack(requests, 8));
    }

    @Test
    void aFullTreeTogetherWithWatchesAndLargeReplies() throws IOException {
        List<RawClient> watchers = new ArrayList<>();
        try (RawClient owner = RawClient.session(port)) {
            OpRequest filler =
                    new Create.Request("/filler", new byte[350_000], Acl.OPEN, CreateMode.EPHEMERAL_SEQUENTIAL.flag());
            int err;
            do {
                err = owner.call(filler).header().err();
            } while (err == 0);
            for (int i = 0; i < 32; i++) {
                RawClient watcher = RawClient.session(port);
                watchers.add(watcher);
                // A character beyond Latin-1 doubles the memory of a string.
                send(watcher, encode(watcher, List.of(new Exists.Request("/\u20ac" + i + MEGABYTE, true))), false);
            }
            assertHarmless(new Attack(listOf(6, i -> multiRead(64 >> i, new GetData.Request("/wide", false))), MANY));
            assertHarmless(attackWith(OpCode.SET_DATA));
            assertHarmless(attackWith(OpCode.MULTI));
            owner.call(new CloseSession.Request());
        } finally {
            for (RawClient watcher : watchers) {
                watcher.close();
            }
        }
    }

    private void assertHarmless(Attack attack) throws IOException {
        List<RawClient> attackers = new ArrayList<>();
        try (RawClient witness = RawClient.session(port)) {
            for (int i = 0; i <= attack.silentCount(); i++) {
                attackers.add(RawClient.session(port));
            }
            RawClient reading = attackers.get(0);
            List<byte[]> frames = encode(reading, attack.requests());
            threads.execute(() -> send(reading, frames, true));
            Duration longest = longestWriteUntil(witness, CompletableFuture.runAsync(() -> drain(reading), threads));

            if (attack.silentCount() > 0) {
                attackers.stream().skip(1).forEach(silent -> threads.execute(() -> send(silent, frames, false)));
                // Clients that read nothing never learn how far the server has progressed, so this phase has a fixed
                // duration.
                longest = Collections.max(List.of(longest, longestWriteUntil(witness, after(TICK))));
            }
            // Cleaning up after the attackers takes time too.
            for (RawClient attacker : attackers) {
                attacker.close();
            }
            longest = Collections.max(List.of(longest, longestWriteUntil(witness, after(TICK.dividedBy(10)))));

            assertThat(longest).isLessThan(waitMax);
        } finally {
            for (RawClient attacker : attackers) {
                attacker.close();
            }
            assertThat(Files.readAllLines(log).stream().filter(line -> line.contains(" ERROR ")))
                    .isEmpty();
        }
    }

    @ParameterizedTest(name = "{0} clients, {1} writes of {2} bytes")
    @CsvSource({"1000, 10, 40000", "1500, 1000, 20", "400, 2, 1000000"})
    void aBurstFromManyClientsIsAnsweredInFull(int clients, int writes, int bytes) throws IOException {
        List<RawClient> crowd = new ArrayList<>();
        try (RawClient witness = RawClient.session(port)) {
            ByteArrayOutputStream burst = new ByteArrayOutputStream();
            encode(witness, Collections.nCopies(writes, new SetData.Request("/long", new byte[bytes], -1)))
                    .forEach(burst::writeBytes);
            List<byte[]> frames = List.of(burst.toByteArray());
            for (int i = 0; i < clients; i++) {
                crowd.add(RawClient.session(port));
            }
            Phaser together = new Phaser(clients);
            CompletableFuture<?> answered = CompletableFuture.allOf(crowd.stream()
                    .map(client -> CompletableFuture.runAsync(
                            () -> {
                                together.arriveAndAwaitAdvance();
                                send(client, frames, false);
                                assertSucceed(client, writes);
                            },
                            threads))
                    .toArray(CompletableFuture[]::new));

            assertThat(longestWriteUntil(witness, answered)).isLessThan(waitMax);
            answered.join();
        } finally {
            for (RawClient client : crowd) {
                client.close();
            }
        }
    }

    private static void assertSucceed(RawClient client, int requests) {
        try {
            for (int i = 0; i < requests; i++) {
                assertThat(client.reply().header().err()).isZero();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void manyRequestsThatNeverGetCompleteDoNotFillTheHeap() throws IOException {
        List<RawClient> attackers = new ArrayList<>();
        try (RawClient witness = RawClient.session(port)) {
            byte[] frame = witness.encode(new SetData.Request("/wide", new byte[1_000_000], -1));
            List<byte[]> incomplete = List.of(Arrays.copyOf(frame, frame.length - 1));
            for (int i = 0; i < 300; i++) {
                RawClient attacker = RawClient.session(port);
                attackers.add(attacker);
                threads.execute(() -> send(attacker, incomplete, false));
            }
            assertThat(longestWriteUntil(witness, after(TICK))).isLessThan(waitMax);
        } finally {
            for (RawClient attacker : attackers) {
                attacker.close();
            }
        }
    }

    @Test
    void manyClientsThatCloseWithUnreadRequestsDoNotFillTheHeap() throws IOException {
        assertHarmless(repeat(6, new SetData.Request("/wide", new byte[1_000_000], -1), 300));
    }

    @Test
    void aListOfMoreThanSixteenMebibytesArrives() throws IOException {
        try (RawClient client = RawClient.session(port)) {
            RawClient.Reply reply = client.call(new GetChildren.Request("/long", false));
            assertThat(reply.body().readStrings().stream()
                            .filter(name -> name.endsWith(MEGABYTE))
                            .count())
                    .isEqualTo(LONG_NAMES);
        }
    }

    private Duration longestWriteUntil(RawClient witness, CompletableFuture<?> over) throws IOException {
        long longest = 0;
        do {
            long begin = serverNanos();
            assertThat(witness.call(new SetData.Request("/witness", null, -1))
                            .header()
                            .err())
                    .isZero();
            longest = Math.max(longest, serverNanos() - begin);
        } while (!completesSoon(over));
        return Duration.ofNanos(longest);
    }

    private static CompletableFuture<?> after(Duration time) {
        return new CompletableFuture<>().completeOnTimeout(time, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Waits briefly for the attack to finish. The pause keeps the client that measures latency from adding load of its
     * own.
     */
    private static boolean completesSoon(CompletableFuture<?> over) {
        return over.handle((result, failure) -> true)
                .completeOnTimeout(false, 5, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Encodes a repeated request only once. The server accepts the repeated xid. */
    private static List<byte[]> encode(RawClient client, List<OpRequest> requests) {
        List<byte[]> frames = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            boolean repeated = i > 0 && requests.get(i) == requests.get(i - 1);
            frames.add(repeated ? frames.get(i - 1) : client.encode(requests.get(i)));
        }
        return frames;
    }

    private static void send(RawClient client, List<byte[]> frames, boolean thenClose) {
        try {
            for (byte[] frame : frames) {
                client.send(frame);
            }
            if (thenClose) {
                client.send(client.encode(new CloseSession.Request()));
            }
        } catch (IOException closed) {
            // The server may close the connection of an attacker.
        }
    }

    private static void drain(RawClient client) {
        try {
            client.socket().getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException closed) {
            // The server may reset the connection of an attacker.
        }
    }

    private static Attack repeat(int count, OpRequest request, int silentCount) {
        return new Attack(Collections.nCopies(count, request), silentCount);
    }

    private static OpRequest create(String path, int flags) {
        return new Create.Request(path, null, Acl.OPEN, flags);
    }

    private static OpRequest digest(String user) {
        return new Auth.Request(0, "digest", (user + ":p").getBytes(StandardCharsets.UTF_8));
    }

    private static OpRequest multi(int count, IntFunction<OpRequest> operation) {
        return new Multi.Request(listOf(count, operation));
    }

    private static OpRequest multiRead(int count, OpRequest read) {
        return new MultiRead.Request(Collections.nCopies(count, read));
    }

    private static <T> List<T> listOf(int count, IntFunction<T> element) {
        return IntStream.range(0, count).mapToObj(element).toList();
    }

    /** Returns one of 177,147 strings with the same {@link String#hashCode}. */
    private static String colliding(int index) {
        StringBuilder text = new StringBuilder();
        for (int digit = 0, rest = index; digit < 11; digit++, rest /= 3) {
            text.append(List.of("an", "bO", "c0").get(rest % 3));
        }
        return text.toString();
    }
}
