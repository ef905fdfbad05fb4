package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.ServerStatus.Role;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigFiles;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Reconfig;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ReservedXids;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the members of ensembles in this JVM, and checks weighted votes, with real sockets and files. */
@Timeout(300)
@Order(2) // This class is slow, so it starts early.
class ReconfigTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String CONFIG = "/zookeeper/config";

    /** Base64(SHA-1("super:secret")). */
    private static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    @TempDir
    Path dir;

    private final List<PortReservation> ports = new ArrayList<>();
    private final SortedMap<Long, EnsembleMember> members = new ConcurrentSkipListMap<>();
    private final SortedMap<Long, BatonServer> running = new TreeMap<>();

    @AfterEach
    void end() {
        running.values().forEach(BatonServer::close);
        ports.forEach(PortReservation::close);
    }

    private EnsembleMember member(long id) {
        return members.computeIfAbsent(id, this::somewhere);
    }

    private EnsembleMember somewhere(long id) {
        int[] own = new int[3];
        for (int i = 0; i < own.length; i++) {
            PortReservation port = PortReservation.open();
            ports.add(port);
            own[i] = port.port();
        }
        return EnsembleMember.of(id, "127.0.0.1", own[0], own[1]).withClientAddress("127.0.0.1", own[2]);
    }

    private EnsembleConfig of(long... ids) {
        return EnsembleConfig.of(LongStream.of(ids).mapToObj(this::member).toList());
    }

    private void start(long id, EnsembleConfig told) {
        start(id, told, ServerOptions.DEFAULT.withClientPort(told.member(id).clientPort()));
    }

    private void start(long id, EnsembleConfig told, ServerOptions base) {
        running.put(
                id,
                BatonServer.start(base.withDataDir(dir.resolve(Long.toString(id)))
                        .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                        .withTickTime(Duration.ofMillis(500))
                        .with(OptionTable.INIT_LIMIT, 20)
                        .with(OptionTable.SYNC_LIMIT, 20)
                        .with(OptionTable.LEADER_TIMEOUT, Integer.MAX_VALUE)
                        .with(OptionTable.MAX_SESSION_TIMEOUT, 60_000)
                        .with(OptionTable.PRE_ALLOC_SIZE, 1024)
                        .with(OptionTable.MAX_CLIENT_CNXNS, 0)
                        .with(OptionTable.RECONFIG_ENABLED, true)
                        .with(OptionTable.SUPER_DIGEST, SUPER_DIGEST)
                        .with(OptionTable.SESSION_SECRET, "the same on all of them")
                        .withEnsembleConfig(told, id)));
    }

    private void kill(long id) {
        running.remove(id).kill();
    }

    private Role role(long id) {
        return running.get(id).status().role();
    }

    private long leader() {
        await().atMost(LIMIT).until(() -> running.keySet().stream().anyMatch(id -> role(id) == Role.LEADER));
        return running.keySet().stream()
                .filter(id -> role(id) == Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    private RawClient connect(long id) {
        return RawClient.awaitSession(member(id).clientPort());
    }

    private static void becomeSuper(RawClient client) throws IOException {
        var out = new dev.baton.wire.io.WireWriter();
        int mark = out.beginFrame();
        out.writeInt(ReservedXids.AUTH);
        var request = new Auth.Request(0, "digest", "super:secret".getBytes(StandardCharsets.UTF_8));
        out.writeInt(request.op().code());
        request.writeTo(out);
        out.endFrame(mark);
        client.send(out.toByteArray());
        assertThat(client.reply().header().err()).isZero();
    }

    /**
     * Reconfigures the ensemble. If the member's leader changes, the connection breaks and the reply is lost, but the
     * change still takes effect.
     */
    private void reconfigure(long through, Reconfig.Request request, long... voters) throws Exception {
        try (RawClient client = connect(through)) {
            becomeSuper(client);
            assertThat(errorOrLostWithTheConnection(
                            () -> client.call(request).header().err()))
                    .isZero();
        }
        awaitVoters(voters);
    }

    private static int errorOrLostWithTheConnection(Callable<Integer> call) throws Exception {
        try {
            return call.call();
        } catch (EOFException | SocketException lost) {
            return 0;
        }
    }

    private void awaitVoters(long... voters) {
        for (long id : voters) {
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> voters(id)
                            .equals(new TreeSet<>(LongStream.of(voters).boxed().toList())));
        }
    }

    private TreeSet<Long> voters(long at) throws IOException {
        try (RawClient client = RawClient.session(member(at).clientPort())) {
            client.call(new Sync.Request(CONFIG));
            RawClient.Reply reply = client.call(new GetData.Request(CONFIG, false));
            String text = new String(GetData.Response.read(reply.body()).data(), StandardCharsets.UTF_8);
            return new TreeSet<>(
                    dev.baton.server.ensemble.EnsembleConfig.parse(text).voters());
        }
    }

    private String entries(long... ids) {
        return LongStream.of(ids).mapToObj(id -> member(id).toString()).collect(Collectors.joining(","));
    }

    /** Writes continuously through any member that serves clients, and records the acknowledged writes. */
    private final class Load implements AutoCloseable {
        private final ConcurrentLinkedQueue<String> acknowledged = new ConcurrentLinkedQueue<>();
        private final CountDownLatch stopped = new CountDownLatch(1);
        private final Thread thread = new Thread(this::run, "load");

        Load() {
            thread.setDaemon(true);
            thread.start();
        }

        private void run() {
            int number = 0;
            for (int next = 0; !stopsWithin(EnsembleWriters.RETRY_MILLIS); next++) {
                List<EnsembleMember> all = List.copyOf(members.values());
                try (RawClient client =
                        RawClient.session(all.get(next % all.size()).clientPort())) {
                    while (!stopsWithin(EnsembleWriters.PAUSE_MILLIS)) {
                        String path = "/load-" + number++;
                        if (client.call(new Create.Request(path, new byte[10], Acl.OPEN, 0))
                                        .header()
                                        .err()
                                == ErrorCode.OK.code()) {
                            acknowledged.add(path);
                        }
                    }
                } catch (IOException e) {
                    // Continue with another member. The last write has an unknown outcome.
                }
            }
        }

        private boolean stopsWithin(long millis) {
            try {
                return stopped.await(millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                return true;
            }
        }

        void awaitProgress() {
            int before = acknowledged.size();
            await().atMost(LIMIT).until(() -> acknowledged.size() > before + 20);
        }

        @Override
        public void close() throws InterruptedException {
            stopped.countDown();
            thread.join(LIMIT.toMillis());
        }
    }

    @Test
    void growsToFiveAndShrinksToThreeUnderLoad() throws Exception {
        LongStream.rangeClosed(1, 5).forEach(this::member);
        EnsembleConfig first = of(1, 2, 3);
        for (long id = 1; id <= 3; id++) {
            start(id, first);
        }
        leader();
        List<String> acknowledged;
        List<Long> stay;
        try (Load load = new Load()) {
            load.awaitProgress();
            try (RawClient nobody = connect(1)) {
                assertThat(nobody.call(new Reconfig.Request(null, "9", null, -1))
                                .header()
                                .err())
                        .isEqualTo(ErrorCode.NO_AUTH.code());
            }
            start(4, of(1, 2, 3, 4));
            start(5, of(1, 2, 3, 5));
            await().atMost(LIMIT).until(() -> role(4) == Role.FOLLOWER && role(5) == Role.FOLLOWER);
            reconfigure(1, new Reconfig.Request(entries(4, 5), null, null, -1), 1, 2, 3, 4, 5);
            load.awaitProgress();

            long removed = leader();
            long other = removed == 1 ? 2 : 1;
            stay = LongStream.rangeClosed(1, 5)
                    .filter(id -> id != removed && id != other)
                    .boxed()
                    .toList();
            long[] left = stay.stream().mapToLong(Long::longValue).toArray();
            reconfigure(removed, new Reconfig.Request(null, removed + "," + other, null, -1), left);
            load.awaitProgress();
            assertThat(stay).contains(leader());
            kill(removed);
            kill(other);
            load.awaitProgress();

            // This member's options list the first three members, while its stored files list the current ones.
            long again = stay.get(0);
            kill(again);
            load.awaitProgress();
            try (Stream<Path> files = Files.list(dir.resolve(Long.toString(again)))) {
                assertThat(files.map(file -> file.getFileName().toString()))
                        .filteredOn(name -> name.matches("zoo\\.cfg\\.dynamic\\.[0-9a-f]+"))
                        .hasSizeGreaterThanOrEqualTo(3);
            }
            start(again, of(1, 2, 3, again));
            assertThat(running.get(again)
                            .options()
                            .ensembleConfig()
                            .orElseThrow()
                            .voters())
                    .containsExactlyElementsOf(new TreeSet<>(stay));
            await().atMost(LIMIT).until(() -> running.get(again).status().isServing());
            load.awaitProgress();
            load.close();
            acknowledged = List.copyOf(load.acknowledged);
        }
        for (long id : stay) {
            try (RawClient client = connect(id)) {
                client.call(new Sync.Request("/"));
                for (String path : acknowledged) {
                    assertThat(client.call(new Exists.Request(path, false))
                                    .header()
                                    .err())
                            .as(path + " at " + id)
                            .isZero();
                }
            }
        }
    }

    /**
     * The server cannot write next to a read-only zoo.cfg, and configuration management tools may restore earlier
     * files.
     */
    @Test
    void membersWithoutConfigurationFilesKnowTheLastMembers() throws Exception {
        for (long id = 1; id <= 3; id++) {
            start(id, of(1, 2, 3));
        }
        start(4, of(1, 2, 3, 4));
        start(5, of(1, 2, 3, 5));
        await().atMost(LIMIT).until(() -> role(4) == Role.FOLLOWER && role(5) == Role.FOLLOWER);
        reconfigure(3, new Reconfig.Request(entries(4, 5), null, null, -1), 1, 2, 3, 4, 5);
        reconfigure(3, new Reconfig.Request(null, "1,2", null, -1), 3, 4, 5);
        for (long id = 1; id <= 5; id++) {
            kill(id);
            try (Stream<Path> files = Files.list(dir.resolve(Long.toString(id)))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.delete(file);
                }
            }
        }
        start(3, of(1, 2, 3));
        start(4, of(1, 2, 3, 4));
        start(5, of(1, 2, 3, 5));
        awaitVoters(3, 4, 5);
    }

    /** Changes all ports of a member, running or not, and returns its previous entry. */
    private EnsembleMember move(long id, long through) throws IOException {
        EnsembleMember before = member(id);
        EnsembleMember after = somewhere(id);
        try (RawClient client = connect(through)) {
            becomeSuper(client);
            Reconfig.Request request = new Reconfig.Request(after.toString(), null, null, -1);
            assertThat(client.call(request).header().err()).isZero();
            members.put(id, after);
        }
        return before;
    }

    private void awaitMoved(long id, EnsembleMember before) {
        await().atMost(LIMIT)
                .until(() -> running.get(id).clientPort() == member(id).clientPort());
        assertThatThrownBy(() -> RawClient.session(before.clientPort())).isInstanceOf(IOException.class);
        awaitVoters(1, 2, 3);
    }

    private void awaitAllServing() {
        await().atMost(LIMIT)
                .until(() -> running.values().stream()
                        .allMatch(server -> server.status().isServing()));
    }

    @Test
    void movesAllMembersUnderLoad() throws Exception {
        EnsembleConfig first = of(1, 2, 3);
        for (long id = 1; id <= 3; id++) {
            start(id, first);
        }
        leader();
        awaitAllServing();
        List<String> acknowledged;
        try (Load load = new Load();
                RawClient connected = connect(1)) {
            load.awaitProgress();
            for (long id = 1; id <= 3; id++) {
                awaitMoved(id, move(id, id == 1 ? 2 : 1));
                load.awaitProgress();
                assertThat(connected
                                .call(new Exists.Request("/", false))
                                .header()
                                .err())
                        .as("clients that were connected stay connected")
                        .isZero();
            }
            // All connections now use ports that no member had at the start.
            long leader = leader();
            kill(leader);
            load.awaitProgress();
            start(leader, first);
            assertThat(running.get(leader).clientPort())
                    .as("its stored configuration has its new address")
                    .isEqualTo(member(leader).clientPort());
            awaitAllServing();
            load.awaitProgress();
            load.close();
            acknowledged = List.copyOf(load.acknowledged);
        }
        try (RawClient client = connect(leader())) {
            for (String path : acknowledged) {
                assertThat(client.call(new Exists.Request(path, false)).header().err())
                        .as(path)
                        .isZero();
            }
        }
    }

    /** The stopped member's files have outdated addresses: either its own, or those of all other members. */
    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void aStoppedMemberFindsMovedMembers(long sleeper) throws Exception {
        EnsembleConfig first = of(1, 2, 3);
        for (long id = 1; id <= 3; id++) {
            start(id, first);
        }
        leader();
        awaitAllServing();
        kill(sleeper);
        for (long id = 1; id <= 3; id++) {
            boolean own = sleeper == 1;
            if ((id == sleeper) == own) {
                EnsembleMember before = move(id, sleeper == 1 ? 2 : 1);
                if (id != sleeper) {
                    await().atMost(LIMIT)
                            .until(() -> running.values().stream()
                                    .map(BatonServer::clientPort)
                                    .noneMatch(port -> port == before.clientPort()));
                }
            }
        }
        start(sleeper, first);
        awaitAllServing();
        await().atMost(LIMIT)
                .until(() ->
                        running.get(sleeper).clientPort() == member(sleeper).clientPort());
        awaitVoters(1, 2, 3);
    }

    /**
     * The first member has three of the four votes, so it is a quorum by itself. The third has weight 0 and never
     * leads.
     */
    @Test
    void weightsDetermineTheQuorum() throws IOException {
        EnsembleConfig weighted = of(1, 2, 3)
                .withGroups(
                        new TreeMap<>(java.util.Map.of(1L, new TreeSet<>(List.of(1L, 2L, 3L)))),
                        new TreeMap<>(java.util.Map.of(1L, 3L, 2L, 1L, 3L, 0L)));
        for (long id = 1; id <= 3; id++) {
            start(id, weighted);
        }
        await().atMost(LIMIT)
                .until(() -> LongStream.rangeClosed(1, 3)
                        .allMatch(id -> running.get(id).status().isServing()));
        assertThat(leader()).isIn(1L, 2L);
        kill(2);
        kill(3);
        await().atMost(LIMIT).until(() -> role(1) == Role.LEADER);
        try (RawClient client = connect(1)) {
            assertThat(client.call(new Create.Request("/alone", new byte[1], Acl.OPEN, 0))
                            .header()
                            .err())
                    .isZero();
            RawClient.Reply reply = client.call(new GetData.Request(CONFIG, false));
            assertThat(new String(GetData.Response.read(reply.body()).data(), StandardCharsets.UTF_8))
                    .contains("group.1=1:2:3\nweight.1=3\nweight.2=1\nweight.3=0\nversion=");
        }
        kill(1);
        start(2, weighted);
        start(3, weighted);
        await().during(Duration.ofMillis(1500))
                .atMost(LIMIT)
                .until(() -> !running.get(2L).status().isServing()
                        && !running.get(3L).status().isServing());
        start(1, weighted);
        await().atMost(LIMIT)
                .until(() -> LongStream.rangeClosed(1, 3)
                        .allMatch(id -> running.get(id).status().isServing()));
        assertThat(leader()).isIn(1L, 2L);
    }

    @Test
    void aMemberSwitchesFromPlaintextToTls() throws Exception {
        ServerOptions withKey = ServerOptions.DEFAULT
                .with("ssl.keyStore.location", "src/test/resources/tls/member.pem")
                .with("ssl.clientAuth", "none");
        EnsembleConfig first = EnsembleConfig.of(List.of(member(1), member(2).asObserver()));
        String entry = "server.2=" + member(2).addresses().get(0).text() + ":observer;";
        int plain = member(2).clientPort();
        int secure = somewhere(2).clientPort();
        int moved = somewhere(2).clientPort();
        start(1, first, ServerOptions.DEFAULT.with(OptionTable.STANDALONE_ENABLED, false));
        start(2, first, withKey);
        connect(2).close();

        try (RawClient operator = connect(1)) {
            becomeSuper(operator);
            assertThat(operator.call(new Reconfig.Request(entry + plain + ";" + plain, null, null, -1))
                            .header()
                            .err())
                    .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        }

        // The TLS port is not open before the restart, so the member must keep the only port that it has.
        reconfigure(1, new Reconfig.Request(entry + ";" + moved, null, null, -1), 1);
        reconfigure(1, new Reconfig.Request(entry + plain + ";" + secure, null, null, -1), 1);
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> new ConfigFiles(null, dir.resolve("2"))
                                .newest()
                                .member(2)
                                .secureClient()
                                .port()
                        == secure);
        connect(2).close();
        kill(2);
        start(2, first, withKey);
        assertThat(running.get(2L).secureClientPort()).isEqualTo(secure);

        try (RawClient connected = connect(2)) {
            reconfigure(1, new Reconfig.Request(entry + ";" + moved, null, null, -1), 1);
            await().atMost(LIMIT).until(() -> running.get(2L).secureClientPort() == moved);
            assertThatThrownBy(() -> connected.call(new Sync.Request("/"))).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> RawClient.session(plain)).isInstanceOf(IOException.class);
        }
    }
}
