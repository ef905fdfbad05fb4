package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.server.backup.Backup;
import dev.baton.server.backup.History;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.backup.Restore;
import dev.baton.server.file.NewHistory;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deletes all znodes of an ensemble, and restores the state from just before into a second ensemble while the first is
 * still running.
 */
@Timeout(300)
class RestoredEnsembleTest {
    private static final UnaryOperator<ServerOptions> RECONFIGURABLE =
            options -> options.with(OptionTable.RECONFIG_ENABLED, true);

    @TempDir
    Path dir;

    private ChangingEnsemble live;
    private ChangingEnsemble restored;
    private final List<ServerSocket> traps = new ArrayList<>();

    @AfterEach
    void end() throws IOException {
        for (ServerSocket trap : traps) {
            trap.close();
        }
        restored.close();
        live.close();
    }

    @Test
    void theStateBeforeADeletionServesBesideTheLiveEnsemble() throws IOException {
        live = new ChangingEnsemble(dir.resolve("live"));
        restored = new ChangingEnsemble(dir.resolve("restored"));
        for (long id = 1; id <= 3; id++) {
            live.start(id, live.list(1, 2, 3), RECONFIGURABLE);
        }
        live.awaitServing(1, 2, 3);
        live.create(1, "n", 5);
        Instant before = Instant.now();
        await().pollDelay(Duration.ZERO).until(() -> Instant.now().toEpochMilli() > before.toEpochMilli());
        deleteAll();

        String servers = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> restored.member(id).toString().replaceFirst("^server\\.", ""))
                .collect(Collectors.joining(","));
        Path backup = Backup.save(
                        live.dataDir(2),
                        live.dataDir(2),
                        dir.resolve("backup.zip"),
                        Instant.now(),
                        ProgressListener.NONE)
                .file();
        try (History history = History.open(backup, null)) {
            NewHistory next = NewHistory.after(history.range().lastZxid(), Instant.now());
            Restore.ensemble(history.at(history.zxidAt(before)), servers, dir.resolve("restored"), next);
        }
        startRestored();

        assertThat(restored.children(3)).containsExactly("n0", "n1", "n2", "n3", "n4");
        live.create(2, "/live");
        assertThat(live.children(1)).containsExactly("live");
        assertThat(fencingToken(restored)).isGreaterThan(fencingToken(live));

        restored.stop(1, 2, 3);
        live.stop(1, 2, 3);
        AtomicInteger packets = new AtomicInteger();
        for (long id = 1; id <= 3; id++) {
            trap(live.member(id).quorumPort(), packets);
            trap(live.member(id).electionPort(), packets);
        }
        startRestored();
        assertThat(restored.children(1)).hasSize(6);
        assertThat(packets).hasValue(0);
    }

    private void deleteAll() throws IOException {
        try (RawClient client = live.connect(1)) {
            for (String child : live.children(1)) {
                assertThat(client.call(new Delete.Request("/" + child, -1))
                                .header()
                                .err())
                        .isZero();
            }
        }
    }

    private void startRestored() {
        for (long id = 1; id <= 3; id++) {
            restored.start(id, restored.list(1, 2, 3), RECONFIGURABLE);
        }
        restored.awaitServing(1, 2, 3);
    }

    /** Returns the creation zxid of a new znode, which is the fencing token of a lock. */
    private static long fencingToken(ChangingEnsemble ensemble) throws IOException {
        try (RawClient client = ensemble.connect(1)) {
            RawClient.Reply reply = client.call(new Create.Request("/lock", new byte[0], Acl.OPEN, 0));
            assertThat(reply.header().err()).isZero();
            return reply.header().zxid();
        }
    }

    /** Listens on a port that the original ensemble used before it stopped, and counts the connections to it. */
    private void trap(int port, AtomicInteger packets) throws IOException {
        ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        traps.add(socket);
        Thread thread = new Thread(() -> {
            while (true) {
                try {
                    socket.accept().close();
                    packets.incrementAndGet();
                } catch (IOException closed) {
                    return;
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
