package dev.baton.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.IpAddress;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.ZxidRanges;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a command changes nothing once its sender has stopped waiting for the response. */
class AbandonedRequestsTest {
    /** The tasks queued on the event loop. */
    private final Queue<Runnable> eventLoop = new ArrayDeque<>();

    private final Server server = new Server(
            ServerConfig.standalone(SessionPasswords.apacheCompatible()),
            new RecoveredState(
                    new DataTree(),
                    0,
                    RecoveredState.NO_SNAPSHOT,
                    0,
                    0,
                    0,
                    0,
                    0,
                    ZxidRanges.startingAt(0),
                    EnsembleRecord.NONE));
    private final ServerView view = server.view();
    private boolean waits = true;
    private boolean discarded;
    private Consumer<OptionalLong> checked = ok -> {};
    private final ServerInfo info = fake(
            ServerInfo.class,
            Map.of(
                    "snapshots",
                    new Snapshots(new Snapshots.Settings(true, true, 0), new Store(), eventLoop::add),
                    "requiresClientCertificates",
                    false,
                    "readFiles",
                    CompletableFuture.completedFuture(FileFacts.NONE)));

    /** Returns an object whose methods return these values, and pass events to the server. */
    @SuppressWarnings("unchecked")
    private <T> T fake(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            if (method.getName().equals("submit")) {
                ((Consumer<Server>) given[0]).accept(server);
            }
            return answers.get(method.getName());
        }));
    }

    @BeforeEach
    void start() {
        server.beginTurn(0, 0);
    }

    /** Receives a snapshot, and reports the result of its check when the test says so. */
    private final class Store implements Snapshots.Store {
        @Override
        public Path fileOf(long zxid) {
            return Path.of("snapshot");
        }

        @Override
        public SnapshotReceiver receive(long zxid, Consumer<OptionalLong> result) {
            checked = result;
            return new SnapshotReceiver() {
                @Override
                public long zxid() {
                    return zxid;
                }

                @Override
                public void write(byte[] bytes, int offset, int length) {}

                @Override
                public void finish() {}

                @Override
                public void abort() {
                    discarded = true;
                }
            };
        }

        @Override
        public long pendingBytes() {
            return 0;
        }
    }

    private CompletableFuture<CommandAnswer> send(String command) {
        Operator operator = new Operator(IpAddress.of(new byte[4]), true, List.of(), "digest", new byte[0]);
        RequestBody body = (target, pending, bytesMax) -> CompletableFuture.completedFuture(null);
        return new AdminCommands(List.of(), eventLoop::add, view, info)
                .run(
                        Objects.requireNonNull(CommandTable.find(command)),
                        new AdminRequest(Map.of("percentage", "0"), operator, body, () -> waits),
                        Runnable::run);
    }

    private void runEventLoop() {
        for (Runnable task = eventLoop.poll(); task != null; task = eventLoop.poll()) {
            task.run();
        }
    }

    /** The event loop can hang for longer than the client waits, and a queued command must not start after that. */
    @Test
    void noCommandBeginsAfterItsClientHasLeft() {
        CompletableFuture<CommandAnswer> answer = send("restore");
        waits = false;
        runEventLoop();
        assertThat(answer).isCompletedExceptionally();
        checked.accept(OptionalLong.of(1L << 32));
        runEventLoop();
        assertThat(server.out().storageOps()).isEmpty();
    }

    @Test
    void noFileIsReadAfterTheClientHasLeft(@TempDir Path dir) {
        StoredData stored = new StoredData(dir, dir, dir.toString(), Runnable::run, Thread::new);
        AdminContext context = new AdminContext(
                view, info, FileFacts.NONE, new AdminRequest(Map.of(), Operator.UNKNOWN, null, () -> false));

        assertThat(stored.backups(context).handle((backups, failure) -> failure).join())
                .hasMessageContaining("closed its connection");
        assertThat(stored.history(context, "/", 0)
                        .handle((history, failure) -> failure)
                        .join())
                .hasMessageContaining("closed its connection");
    }

    /** Checking the snapshot on disk can take longer than the client waits. */
    @Test
    void aRestoreWhoseClientHasLeftKeepsTheData() {
        CompletableFuture<CommandAnswer> answer = send("restore");
        runEventLoop();
        waits = false;
        checked.accept(OptionalLong.of(1L << 32));
        runEventLoop();
        assertThat(server.out().storageOps()).isEmpty();
        assertThat(answer).isCompletedExceptionally();
        assertThat(discarded).isTrue();

        waits = true;
        send("restore");
        runEventLoop();
        checked.accept(OptionalLong.of(1L << 32));
        runEventLoop();
        assertThat(server.out().storageOps()).singleElement().isInstanceOf(StorageOp.InstallSnapshot.class);
    }

    /** The event loop must serve clients between two admin requests, or a burst of them would keep clients waiting. */
    @Test
    void theEventLoopServesClientsBetweenTwoRequests() {
        AdminCommands commands = new AdminCommands(List.of(), eventLoop::add, view, info);
        Queue<Runnable> worker = new ArrayDeque<>();
        AdminCommand<?> ruok = Objects.requireNonNull(CommandTable.find("ruok"));
        for (int i = 0; i < 10; i++) {
            commands.run(ruok, AdminRequest.ANONYMOUS, worker::add);
        }
        for (int i = 0; i < 10; i++) {
            for (Runnable task = worker.poll(); task != null; task = worker.poll()) {
                task.run();
            }
            assertThat(eventLoop).hasSize(1);
            runEventLoop();
        }
    }
}
