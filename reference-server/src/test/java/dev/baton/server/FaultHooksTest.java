package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.internal.FaultHooks;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks when a server calls its hooks. */
class FaultHooksTest {
    @TempDir
    Path dir;

    /** A process that is killed while paused must not read anything that arrived during the pause. */
    @RepeatedTest(20)
    @Timeout(60)
    void aServerThatIsKilledInAPauseReadsNothingMore() throws IOException {
        PauseUntilTheEnd faults = new PauseUntilTheEnd();
        BatonServer server = faults.install(() -> TestServers.start(dir));
        try (RawClient client = RawClient.session(server.clientPort())) {
            faults.pause();
            client.send(client.encode(new Create.Request("/late", null, Acl.OPEN, 0)));
            server.kill();
        }
        try (BatonServer next = TestServers.start(dir);
                RawClient client = RawClient.session(next.clientPort())) {
            assertThat(client.call(new Exists.Request("/late", false)).header().err())
                    .isNotZero();
        }
    }

    private static final class PauseUntilTheEnd extends FaultHooks {
        private final CompletableFuture<Executor> eventLoop = new CompletableFuture<>();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        void pause() {
            CompletableFuture<Boolean> paused = new CompletableFuture<>();
            eventLoop.join().execute(() -> {
                paused.complete(true);
                ended.join();
            });
            paused.join();
        }

        @Override
        public void onStart(Executor started) {
            eventLoop.complete(started);
        }

        @Override
        public void onEnd() {
            ended.complete(true);
        }
    }
}
