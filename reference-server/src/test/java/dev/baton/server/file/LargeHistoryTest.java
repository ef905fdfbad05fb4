package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.server.PortReservation;
import dev.baton.server.RawClient;
import dev.baton.server.main.BatonServerMain;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.Create;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts two server processes on prepared directories. Member 2 has more history, and can lead only after member 1 has
 * caught up within its heap.
 */
@Tag("extended")
@Isolated("A new process briefly inherits every socket, which keeps other tests from reusing their ports.")
class LargeHistoryTest {
    private static final byte[] DATA = new byte[100_000];

    @TempDir
    Path dir;

    private final List<Process> servers = new ArrayList<>();
    private final List<PortReservation> ports = new ArrayList<>();

    /** Writes a member's data directory. */
    private final class History implements AutoCloseable {
        private final Recorder recorder = new Recorder();
        private final FileStorage storage;
        private long zxid = Zxid.start(1);

        History(int member) {
            storage = new FileStorage(Disks.options(dir.resolve("member" + member)), recorder, FileOpener.REAL);
            storage.recover();
            storage.submit(new StorageOp.SetEpochs(1, 1, 1));
        }

        void append(TxnType type, Txn txn) {
            WireWriter out = new WireWriter();
            new TxnEntry(new TxnHeader(1, 1, ++zxid, Entries.TIME, type), txn, null).encode(out);
            storage.submit(new StorageOp.Append(zxid, zxid, out.toByteArray()));
            if (zxid % 200 == 0) {
                recorder.awaitPersisted(zxid); // bounds the memory of this test
            }
        }

        void createZnodes(int count) {
            for (int i = 0; i < count; i++) {
                append(TxnType.CREATE, new CreateTxn("/n" + i, DATA, Acl.OPEN, false, i + 1));
            }
        }

        void overwrite(int count, byte[] data) {
            for (int i = 0; i < count; i++) {
                append(TxnType.SET_DATA, new SetDataTxn("/n0", data, (int) Zxid.counter(zxid)));
            }
        }

        @Override
        public void close() {
            storage.close();
        }
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process server : servers) {
            server.destroyForcibly().waitFor();
        }
        ports.forEach(PortReservation::close);
    }

    private int port() {
        ports.add(PortReservation.open());
        return ports.get(ports.size() - 1).port();
    }

    /** Starts both members, checks that member 1 accepts a write, and returns its log. */
    private String catchUp(int heapMebibytes) throws IOException {
        String members =
                "server.1=127.0.0.1:%d:%d\nserver.2=127.0.0.1:%d:%d\n".formatted(port(), port(), port(), port());
        int clientPort = port();
        Process learner = start(1, heapMebibytes, members + "clientPort=" + clientPort);
        start(2, 800, members + "clientPort=" + port());
        Path log = dir.resolve("1.log");
        await().atMost(Duration.ofSeconds(90)).until(() -> {
            String text = Files.readString(log);
            return !learner.isAlive() || text.contains("serving mode=") || text.contains("abandoned");
        });
        assertThat(Files.readString(log)).contains("serving mode=follower");
        try (RawClient client = RawClient.awaitSession(clientPort)) {
            assertThat(client.call(new Create.Request("/new", new byte[0], Acl.OPEN, 0))
                            .header()
                            .err())
                    .isZero();
        }
        return Files.readString(log);
    }

    private Process start(int member, int heapMebibytes, String settings) throws IOException {
        Path data = dir.resolve("member" + member);
        Files.writeString(data.resolve("myid"), Integer.toString(member));
        Path config = Files.writeString(dir.resolve(member + ".cfg"), """
                dataDir=%s
                clientPortAddress=127.0.0.1
                initLimit=30
                syncLimit=30
                admin.enableServer=false
                forceSync=no
                %s
                """.formatted(data, settings));
        Process server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heapMebibytes + "m",
                        "-XX:+UseG1GC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BatonServerMain.class.getName(),
                        config.toString())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve(member + ".log").toFile())
                .start();
        servers.add(server);
        return server;
    }

    @Test
    void aMemberThatMissedMoreThanItsHeapGetsTheSmallTree() throws IOException {
        try (History behind = new History(1);
                History ahead = new History(2)) {
            behind.createZnodes(1);
            ahead.createZnodes(1);
            ahead.overwrite(800, DATA);
            ahead.overwrite(800, new byte[1]);
        }

        assertThat(catchUp(64)).contains("by=SNAP");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"DIFF", "SNAP"})
    void aMemberWhoseTreeFillsHalfOfItsHeapCatchesUp(String by) throws IOException {
        try (History behind = new History(1);
                History ahead = new History(2)) {
            behind.createZnodes(800);
            ahead.createZnodes(800);
            ahead.overwrite(by.equals("DIFF") ? 750 : 850, DATA);
        }

        assertThat(catchUp(150)).contains("by=" + by);
    }

    /** A log can contain an oversized transaction. Followers that rejected it could never catch up. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"DIFF", "SNAP"})
    void anEnsembleWithAnOversizedTransactionRecovers(String by) throws IOException {
        int znodes = by.equals("DIFF") ? 750 : 1;
        try (History behind = new History(1);
                History ahead = new History(2)) {
            behind.createZnodes(znodes);
            ahead.createZnodes(znodes);
            List<String> ephemerals = Collections.nCopies(70, "/" + "x".repeat(1_000_000));
            ahead.append(TxnType.CLOSE_SESSION, new CloseSessionTxn(ephemerals));
        }

        assertThat(catchUp(800)).contains("by=" + by);
    }
}
