package dev.baton.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.internal.FaultHooks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the output of {@code srvr} while a member is not serving. {@code baton status} relies on it to assess the
 * member.
 */
@Tag("extended")
class CatchingUpTest {
    @TempDir
    Path dir;

    @Test
    void aMemberSaysThatItIsCatchingUpAndThatItsDiskIsSlow() {
        try (ChangingEnsemble ensemble = new ChangingEnsemble(dir)) {
            ensemble.start(2, 1, 2, 3);
            ensemble.start(3, 1, 2, 3);
            ensemble.awaitServing(2, 3);
            // Member 1 stores the current epoch now, so that its next start writes nothing before it synchronizes.
            ensemble.start(1, 1, 2, 3);
            ensemble.awaitServing(1, 2, 3);
            ensemble.stop(1);
            ensemble.create(2, "/missed");

            HungDisk disk = new HungDisk();
            try {
                BatonServer member = disk.install(() -> {
                    ensemble.start(1, 1, 2, 3);
                    return ensemble.server(1);
                });
                await().atMost(Duration.ofSeconds(30))
                        .untilAsserted(() -> assertThat(srvr(member))
                                .startsWith("This ZooKeeper instance is not currently serving requests\n")
                                .contains("\nCatching up: with member ")
                                .containsPattern("\nConditions: .*disk-slow"));
            } finally {
                disk.onEnd();
            }
        }
    }

    private static String srvr(BatonServer server) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            socket.getOutputStream().write("srvr".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Blocks each thread that opens a file after the server has loaded its data. */
    private static final class HungDisk extends FaultHooks {
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();
        private volatile boolean started;

        @Override
        public void onStart(Executor eventLoop) {
            started = true;
        }

        @Override
        public FileChannel onFile(FileChannel file) {
            if (started) {
                released.join();
            }
            return file;
        }

        @Override
        public void onEnd() {
            released.complete(true);
        }
    }
}
