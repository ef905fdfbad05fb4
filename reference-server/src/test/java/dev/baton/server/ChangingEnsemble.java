package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.Sync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs members in this JVM with real sockets and files. Each start of a member can use a different member list. */
public final class ChangingEnsemble implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration TICK = Duration.ofMillis(200);

    /** A syncLimit of ten seconds, so that a stall on a busy machine does not make a member lose its leader. */
    private static final int SYNC_LIMIT_TICKS = 50;

    private static final int SESSION_MILLIS_MAX = 60_000;

    private final Path dir;
    private final List<PortReservation> ports = new ArrayList<>();
    private final SortedMap<Long, EnsembleMember> members = new TreeMap<>();
    private final SortedMap<Long, EnsembleConfig> lists = new TreeMap<>();
    private final SortedMap<Long, BatonServer> running = new TreeMap<>();

    ChangingEnsemble(Path dir) {
        this.dir = dir;
    }

    /** Starts members 1 to 3, each with an HTTP port. */
    public static ChangingEnsemble withHttp(Path dir, UnaryOperator<ServerOptions> settings) {
        ChangingEnsemble ensemble = new ChangingEnsemble(dir);
        for (long id = 1; id <= 3; id++) {
            ensemble.start(
                    id,
                    ensemble.list(1, 2, 3),
                    options -> settings.apply(
                            options.with(AdminOptions.ENABLED, true).with(AdminOptions.PORT, 0)));
        }
        return ensemble;
    }

    private int port() {
        PortReservation port = PortReservation.open();
        ports.add(port);
        return port.port();
    }

    EnsembleMember member(long id) {
        return members.computeIfAbsent(
                id,
                unknown -> EnsembleMember.of(id, "127.0.0.1", port(), port()).withClientAddress("127.0.0.1", port()));
    }

    /** Assigns a new address to a member. Existing member lists keep the old one. */
    void move(long id) {
        members.remove(id);
    }

    EnsembleConfig list(long... ids) {
        return EnsembleConfig.of(LongStream.of(ids).mapToObj(this::member).toList());
    }

    Path dataDir(long id) {
        return dir.resolve(Long.toString(id));
    }

    private ServerOptions options(long id) {
        return ServerOptions.DEFAULT
                .withDataDir(dataDir(id))
                .withClientPort(member(id).clientPort())
                .withTickTime(TICK)
                .with(OptionTable.SYNC_LIMIT, SYNC_LIMIT_TICKS)
                .with(OptionTable.LEADER_TIMEOUT, (int) TICK.toMillis() * SYNC_LIMIT_TICKS)
                .with(OptionTable.MAX_SESSION_TIMEOUT, SESSION_MILLIS_MAX)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with(OptionTable.PRE_ALLOC_SIZE, 64)
                .with(OptionTable.MAX_CLIENT_CNXNS, 0);
    }

    void startAlone(long id) {
        startAlone(id, options -> options);
    }

    void startAlone(long id, UnaryOperator<ServerOptions> settings) {
        running.put(id, BatonServer.start(settings.apply(options(id))));
    }

    /** Starts a standalone server on a member's data. */
    void separate(long id) {
        startAlone(id, options -> options.with(OptionTable.ENSEMBLE_NAME, "separate"));
    }

    void start(long id, long... listed) {
        start(id, list(listed), options -> options);
    }

    /** Starts a server with the member list that it last used. */
    void startWithFormerList(long id) {
        start(id, lists.get(id), options -> options);
    }

    void start(long id, EnsembleConfig listed, UnaryOperator<ServerOptions> settings) {
        lists.put(id, listed);
        running.put(id, BatonServer.start(settings.apply(options(id)).withEnsembleConfig(listed, id)));
    }

    void stop(long... ids) {
        for (long id : ids) {
            running.remove(id).close();
        }
    }

    public BatonServer server(long id) {
        return running.get(id);
    }

    void deleteData(long id) {
        try (Stream<Path> paths = Files.walk(dataDir(id))) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the data of a stopped member. */
    void copyData(long id, Path target) {
        copy(dataDir(id), target);
    }

    /** Replaces the data of a stopped member with an earlier copy. */
    void restoreData(long id, Path source) {
        deleteData(id);
        copy(source, dataDir(id));
    }

    private static void copy(Path source, Path target) {
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.toList()) {
                Files.copy(path, target.resolve(source.relativize(path).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until these members serve the same leader, and returns that leader. */
    public long awaitServing(long... ids) {
        long[] leader = new long[1];
        await().atMost(LIMIT).until(() -> {
            SortedSet<Long> leaders = new TreeSet<>();
            for (long id : ids) {
                ServerStatus status = running.get(id).status();
                leaders.add(status.isServing() ? status.leader() : -1);
            }
            leader[0] = leaders.first();
            return leaders.size() == 1 && leaders.first() != -1;
        });
        return leader[0];
    }

    RawClient connect(long id) {
        return RawClient.awaitSession(member(id).clientPort());
    }

    /** Creates a znode, which the server must acknowledge. */
    void create(long through, String path) {
        createAll(through, List.of(path));
    }

    void create(long through, String prefix, int count) {
        createAll(
                through,
                IntStream.range(0, count).mapToObj(i -> "/" + prefix + i).toList());
    }

    private void createAll(long through, List<String> paths) {
        try (RawClient client = connect(through)) {
            for (String path : paths) {
                RawClient.Reply reply = client.call(new Create.Request(path, new byte[10], Acl.OPEN, 0));
                assertThat(reply.header().err()).as(path).isEqualTo(ErrorCode.OK.code());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the children of the root on one member, after a sync. */
    List<String> children(long through) {
        try (RawClient client = connect(through)) {
            assertThat(client.call(new Sync.Request("/")).header().err()).isEqualTo(ErrorCode.OK.code());
            RawClient.Reply reply = client.call(new GetChildren.Request("/", false));
            assertThat(reply.header().err()).isEqualTo(ErrorCode.OK.code());
            return GetChildren.Response.read(reply.body()).children().stream()
                    .filter(child -> !child.equals("zookeeper"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the names of the files that a member has kept from replaced histories. */
    List<String> replacedFiles(long id) throws IOException {
        try (Stream<Path> all = Files.walk(dataDir(id).resolve("version-2"))) {
            return all.filter(path -> path.toString().contains("baton-replaced") && Files.isRegularFile(path))
                    .map(path -> String.valueOf(path.getFileName()))
                    .toList();
        }
    }

    @Override
    public void close() {
        running.values().forEach(BatonServer::close);
        ports.forEach(PortReservation::close);
    }
}
