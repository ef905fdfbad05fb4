package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.TestServers;
import dev.baton.server.internal.FaultHooks;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.Exists;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class AbandonedHandshakeTest {
    private static final int SESSION_MILLIS = 30_000;

    @Test
    void aServerThatWakesFromAPauseIgnoresTheHandshakeOfAClientThatHasLeft(@TempDir Path dir) throws Exception {
        CompletableFuture<Executor> eventLoop = new CompletableFuture<>();
        CompletableFuture<Void> paused = new CompletableFuture<>();
        CompletableFuture<Void> woken = new CompletableFuture<>();
        FaultHooks hooks = new FaultHooks() {
            @Override
            public void onStart(Executor loop) {
                eventLoop.complete(loop);
            }

            @Override
            public void onEnd() {
                woken.complete(null);
            }
        };
        try (BatonServer server = hooks.install(() -> TestServers.start(dir));
                RawClient client = new RawClient(server.clientPort())) {
            ConnectResponse session = client.handshake(0, new byte[16], SESSION_MILLIS);
            WireWriter resume = new WireWriter();
            int mark = resume.beginFrame();
            new ConnectRequest(0, 0, SESSION_MILLIS, session.sessionId(), session.password(), false).writeTo(resume);
            resume.endFrame(mark);
            eventLoop.get().execute(() -> {
                paused.complete(null);
                woken.join();
            });
            paused.get();

            try (RawClient abandoned = new RawClient(server.clientPort())) {
                abandoned.send(resume.toByteArray());
                abandoned.socket().shutdownOutput();
                woken.complete(null);
                assertThat(abandoned.readToEnd()).isEmpty();
            }

            assertThat(client.call(new Exists.Request("/", false)).header().err())
                    .isZero();
        }
    }
}
